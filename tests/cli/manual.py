# SPDX-License-Identifier: Apache-2.0
"""Checks pages of the manual against the programs: manual.py configurations|commands|messages PAGE...

Prints a line for each mistake, then how many items it has checked. Run it from the top of the tree, with quorumctl in PATH.
"""
import functools
import pathlib
import re
import subprocess
import sys
import tempfile

FENCE = re.compile(r'^( *)```(\w*)\n(.*?)^\1```$', re.M | re.S)
HERE_DOCUMENT = re.compile(r'\.yaml <<END\n(.*?)^END$', re.M | re.S)
# What a fragment gets where it does not have the setting itself.
MINIMAL_CLUSTER = {
    'cluster': 'shop',
    'node': 'alpha',
    'key_file': '/etc/quorumd/shop.key',
    'nodes': '{%s}' % ', '.join(f'{name}: {{id: {n}, addresses: [10.1.0.{n}]}}' for n, name in enumerate(('alpha', 'beta', 'gamma', 'delta'), 1)),
}


def line_of(text, match):
    return text.count('\n', 0, match.start()) + 1


def blocks(text):
    """Line, language and unindented text of each fenced block."""
    for match in FENCE.finditer(text):
        yield line_of(text, match), match[2], re.sub(f'(?m)^{match[1]}', '', match[3])


def quorumctl(*arguments):
    return subprocess.run(['quorumctl', *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def check_configuration(yaml):
    missing = ''.join(f'{key}: {value}\n' for key, value in MINIMAL_CLUSTER.items() if not re.search(f'(?m)^{key}:', yaml))
    with tempfile.NamedTemporaryFile('w', suffix='.yaml') as file:
        file.write(yaml + missing)
        file.flush()
        result = quorumctl('config', 'check', file.name)
    return result.stdout.strip() if result.returncode else None


def configurations(text):
    """YAML blocks, and YAML files that a shell block writes."""
    for line, language, body in blocks(text):
        if language == 'yaml':
            yield line, check_configuration(body)
        for yaml in HERE_DOCUMENT.findall(body):
            for name, value in re.findall(r'(?m)^(\w+)=(\S+)$', body):
                yaml = yaml.replace(f'${name}', value)
            yield line, check_configuration(yaml)


@functools.cache
def help_of(*verbs):
    return quorumctl(*verbs, '--help').stdout


def check_command(words):
    verbs = []
    while words and re.match(r'usage: [a-z ]+ COMMAND ', help_of(*verbs)) and not words[0].startswith('-'):
        if words[0] not in re.findall(r'(?m)^  ([a-z-]+) +[A-Z]', help_of(*verbs)):
            return f'{" ".join(["quorumctl", *verbs, words[0]])}: no such command'
        verbs.append(words.pop(0))
    known = ['--help', *re.findall(r'--[a-z][a-z-]*', help_of(*verbs))]
    unknown = [word for word in words if word.startswith('--') and word.split('=')[0] not in known]
    return f'{" ".join(["quorumctl", *verbs])}: no option {unknown[0]}' if unknown else None


def commands(text):
    """Calls of quorumctl in shell blocks and in code spans."""
    code = [(line, body) for line, language, body in blocks(text) if language == 'sh']
    prose = FENCE.sub(lambda match: '\n' * match[0].count('\n'), text)
    code += [(line_of(prose, match), match[1].replace('\n', ' ')) for match in re.finditer(r'`([^`]+)`', prose)]
    for line, body in code:
        # A quoted argument is another program's command line, unless it calls quorumctl.
        body = re.sub(r"'[^'\n]*'", 'ARGUMENT', body.replace('\\\n', ' '))
        for call in re.findall(r'(?=\bquorumctl +([^\n#;|&<>()"]+))', body):
            yield line, check_command(call.split())


@functools.cache
def source_strings():
    """All string literals of the programs, one a line; adjacent literals are joined."""
    token = re.compile(r'''/\*.*?\*/|'(?:\\.|[^'\\])+'|((?:"(?:\\.|[^"\\])*"\s*(?:PRI\w+\s*)?)+)''', re.S)
    strings = []
    for folder in ('src', 'tools', 'witness'):
        for path in pathlib.Path(folder).rglob('*.[ch]'):
            for literals in token.findall(path.read_text()):
                strings.append(''.join(re.findall(r'"((?:\\.|[^"\\])*)"', literals)).replace('\\"', '"'))
    return '\n'.join(strings)


def messages(text):
    """Code spans in the first column of tables; `...` stands for what a format fills in."""
    for row in re.finditer(r'(?m)^\| (`.*?`) \|', text):
        for message in re.findall(r'`([^`]+)`', row[1]):
            found = re.search('%.*'.join(map(re.escape, message.split('...'))), source_strings())
            yield line_of(text, row), None if found else f'no program says "{message}"'


def main(kind, *pages):
    check = {'configurations': configurations, 'commands': commands, 'messages': messages}[kind]
    results = [(page, line, mistake) for page in pages for line, mistake in check(pathlib.Path(page).read_text())]
    mistakes = [f'{page}:{line}: {mistake}' for page, line, mistake in results if mistake]
    print(*mistakes, f'{len(results)} {kind} checked', sep='\n')
    return 1 if mistakes or not results else 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
