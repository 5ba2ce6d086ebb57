#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compare docs/reference/openapi.yaml with the route tables in the source, in both directions: paths, methods, and the
arguments of orders and of the console's commands. Prints what differs. Run from the top of the tree."""

import glob
import re

import yaml

SPEC = 'docs/reference/openapi.yaml'
PAGE = 'docs/reference/http-api.md'
ANY = None  # the arguments of this route are read by code, not from a table


def source(*folders):
    text = ''
    for folder in folders:
        for path in sorted(glob.glob(folder + '/**/*.c', recursive=True)):
            with open(path, encoding='utf-8') as f:
                text += f.read()
    return text


def arguments(table):
    """{name: whether it is required} of rows like {"id", NUMBER | REQUIRED}."""
    return {name: 'REQUIRED' in kinds for name, kinds in re.findall(r'\{"(\w+)",\s*([A-Z_| ]+)\}', table)}


def routes_of_source():
    """{(method, path): arguments}"""
    api, orders = source('src/api'), source('src/order')
    routes = {(method, path): ANY for path, method in re.findall(r'\{"(/[^"]*)",\s*"([A-Z]+)",', api)}
    common = arguments(re.search(r'COMMON\[\] = (.*?);', orders, re.S)[1])
    for path, table in re.findall(r'"(/[^"]*)",\s*(\{\{.*?\}\})', orders, re.S):
        routes['POST', path] = {**common, **arguments(table)}
    for name, takes in re.findall(r'\] = \{"([a-z]+(?:-[a-z]+)+)",\s*([A-Z| ]+)\}', source('src/api/console')):
        routes['POST', '/commands/' + name] = {word.lower(): word != 'TO' for word in re.findall(r'[A-Z]+', takes)}
    # A path that is in no table: its methods stand beside the flag that the comparison sets.
    for flag, path in re.findall(r'(?:(\w+) = )?strcmp\(url, "(/[^"]*)"\)', api):
        methods = re.findall(flag + r' && strcmp\(method, "([A-Z]+)"\)', api) if flag else []
        routes.update({(method, path): ANY for method in methods or ['GET']})
    return {(method, path.replace('*', '{name}')): taken for (method, path), taken in routes.items()}


def routes_of_spec(spec):
    """The same. HEAD is in no table; tests/cli/openapi.py tries it."""
    routes = {}
    for path, item in spec['paths'].items():
        for method in item.keys() - {'parameters', 'head'}:
            content = item[method].get('requestBody', {}).get('content', {})
            body = content.get('application/json', {}).get('schema', {})
            routes[method.upper(), path] = {name: name in body.get('required', []) for name in body.get('properties', {})}
    return routes


def differences():
    with open(SPEC, encoding='utf-8') as f, open(PAGE, encoding='utf-8') as g:
        text, page = f.read(), g.read()
    spec = yaml.safe_load(text)
    served, described = routes_of_source(), routes_of_spec(spec)
    for route in sorted(served.keys() - described.keys()):
        yield '%s %s is served, and missing in %s' % (*route, SPEC)
    for route in sorted(described.keys() - served.keys()):
        yield '%s %s is in %s, and not served' % (*route, SPEC)
    for route in sorted(served.keys() & described.keys()):
        if served[route] is not ANY and served[route] != described[route]:
            yield '%s %s takes %s, and %s says %s (True: required)' % (*route, served[route], SPEC, described[route])
    for path in spec['paths']:
        if path.removeprefix('/commands/') + '`' not in page:
            yield '%s is missing in %s' % (path, PAGE)
    for kind, name in sorted(set(re.findall(r'"#/components/(\w+)/(\w+)"', text))):
        if name not in spec['components'].get(kind, {}):
            yield '%s refers to %s/%s, which it does not define' % (SPEC, kind, name)


if __name__ == '__main__':
    for line in differences():
        print(line)
