# SPDX-License-Identifier: Apache-2.0
"""Checks pages of the manual against the programs: manual.py configurations|commands|shell|messages|links PAGE...

Prints a line for each mistake, then how many items it has checked. Run it from the top of the tree, with quorumctl in PATH.
"""
import functools
import itertools
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import textwrap
import tempfile

FENCE = re.compile(r'^( *)```(\w*)\n(.*?)^\1```$', re.M | re.S)
HERE_DOCUMENT = re.compile(r'\.yaml <<END\n(.*?)^END$', re.M | re.S)
# Programs in the manual that the tests' packages need not bring: only the syntax around them is checked.
NOT_INSTALLED = {'firewall-cmd', 'iscsiadm', 'mail', 'modprobe', 'pg_isready', 'psql', 'scp', 'ssh', 'targetcli', 'udevadm', 'vi'}
SHELL_WORDS = {'cd', 'umask', 'done'}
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


def run(*command, text=''):
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def complaint(*command, text=''):
    result = run(*command, text=text)
    return result.stdout.strip() if result.returncode else None


def check_configuration(yaml):
    missing = ''.join(f'{key}: {value}\n' for key, value in MINIMAL_CLUSTER.items() if not re.search(f'(?m)^{key}:', yaml))
    with tempfile.NamedTemporaryFile('w', suffix='.yaml') as file:
        file.write(yaml + missing)
        file.flush()
        return complaint('quorumctl', 'config', 'check', file.name)


def check_mount(line):
    """A line of /etc/fstab has the options that quorumd asks for where it refuses a share."""
    fields = line.split()
    if len(fields) != 6:
        return 'a line of fstab has 6 fields'
    asked = [option for found in re.findall(r'vers=4[\w.,=]+', source_strings()) for option in found.split(',')]
    missing = [option for option in asked if option not in fields[3].split(',')]
    return f'the mount lacks {missing[0]}' if missing else None if asked else 'quorumd asks for no options'


def configurations(page):
    """Every block that is not for the shell, and YAML files that a shell block writes."""
    for line, language, body in blocks(page.read_text()):
        if body.startswith('- hosts:'):  # a play, which ends with the configuration
            body = textwrap.dedent(body.split('quorumd_configuration:\n')[1])
        if language == 'console' and page.name == 'read-the-status.md':
            continue  # manual_outputs.bats compares them with a cluster
        if language != 'sh':
            check = {'yaml': check_configuration, 'fstab': check_mount}.get(language)
            yield line, check(body) if check else f'nothing checks a block of the language "{language}"'
        for yaml in HERE_DOCUMENT.findall(body):
            for name, value in re.findall(r'(?m)^(\w+)=(\S+)$', body):
                yaml = yaml.replace(f'${name}', value)
            yield line, check_configuration(yaml)


@functools.cache
def help_of(*verbs):
    return run('quorumctl', *verbs, '--help').stdout


def check_command(words):
    verbs = []
    while words and re.match(r'usage: [a-z ]+ COMMAND ', help_of(*verbs)) and not words[0].startswith('-'):
        if words[0] not in re.findall(r'(?m)^  ([a-z-]+) +[A-Z]', help_of(*verbs)):
            return f'{" ".join(["quorumctl", *verbs, words[0]])}: no such command'
        verbs.append(words.pop(0))
    known = ['--help', *re.findall(r'--[a-z][a-z-]*', help_of(*verbs))]
    unknown = [word for word in words if word.startswith('--') and word.split('=')[0] not in known]
    return f'{" ".join(["quorumctl", *verbs])}: no option {unknown[0]}' if unknown else None


def commands(page):
    """Calls of quorumctl in shell blocks and in code spans."""
    text = page.read_text()
    code = [(line, body) for line, language, body in blocks(text) if language == 'sh']
    prose = FENCE.sub(lambda match: '\n' * match[0].count('\n'), text)
    code += [(line_of(prose, match), match[1].replace('\n', ' ')) for match in re.finditer(r'`([^`]+)`', prose)]
    for line, body in code:
        # A quoted argument is another program's command line, unless it calls quorumctl.
        body = re.sub(r"'[^'\n]*'", 'ARGUMENT', body.replace('\\\n', ' '))
        for call in re.findall(r'(?=\bquorumctl +([^\n#;|&<>()"]+))', body):
            yield line, check_command(call.split())


def simple_commands(script):
    """The words of each command, without here-documents, redirections and assignments."""
    script = re.sub(r'(?ms)<<END$.*?^END$', '', script).replace('\\\n', ' ')
    for line in script.splitlines():
        lexer = shlex.shlex(line, posix=True, punctuation_chars=';|&()')
        lexer.whitespace_split = True
        for is_operator, words in itertools.groupby(lexer, lambda word: not word.strip(';|&()')):
            words = [word for word in words if not re.match(r'until$|while$|do$|[<>]', word)]
            if words and not is_operator and '=' not in words[0]:
                yield words


def check_program(program, *words):
    """It exists and has these long options. Units and package files of quorumd are among those that are shipped."""
    for word in words:
        package = re.fullmatch(r'\./(.*)_\*\.deb', word)
        if package and f'\nPackage: {package[1]}\n' not in pathlib.Path('debian/control').read_text():
            return f'{word}: no such package'
        if program == 'systemctl' and word.startswith('quorum') and not pathlib.Path(f'tools/dist/{word}.service.in').exists():
            return f'{word}: no such unit'
    if program in SHELL_WORDS | NOT_INSTALLED | {'quorumctl'}:
        return None
    if not shutil.which(program):
        return f'{program}: no such program'
    own = itertools.takewhile(lambda word: word != '--', words)
    asked = [word.split('=')[0] for word in own if word.startswith('--')] + list(words[:1] if program == 'systemctl' else [])
    usage = run(program, '--help', *['all'] * (program == 'curl')).stdout if asked else ''
    unknown = [word for word in asked if not re.search(f'(?<![\\w-]){re.escape(word)}(?![\\w-])', usage)]
    return f'{program}: no {unknown[0]}' if unknown else None


def shell(page):
    """Shell blocks: their syntax, and each program that they call."""
    for line, language, body in blocks(page.read_text()):
        if language == 'sh':
            yield line, complaint('bash', '-n', text=body)
            for words in simple_commands(body):
                yield line, check_program(*words)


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


def messages(page):
    """Code spans in the first column of tables; `...` stands for what a format fills in."""
    text = page.read_text()
    for row in re.finditer(r'(?m)^\| (`.*?`) \|', text):
        for message in re.findall(r'`([^`]+)`', row[1]):
            found = re.search('%.*'.join(map(re.escape, message.split('...'))), source_strings())
            yield line_of(text, row), None if found else f'no program says "{message}"'


def links(page):
    """Links to a heading."""
    text = page.read_text()
    for link in re.finditer(r'\]\(([\w./-]*)#([^)]+)\)', text):
        headings = re.findall(r'(?m)^#+ (.*)', (page.parent / (link[1] or page.name)).read_text())
        anchors = [re.sub(r'[^\w -]', '', heading.lower()).replace(' ', '-') for heading in headings]
        yield line_of(text, link), None if link[2] in anchors else f'no heading #{link[2]}'


def main(kind, *pages):
    check = {'configurations': configurations, 'commands': commands, 'shell': shell, 'messages': messages, 'links': links}[kind]
    results = [(page, line, mistake) for page in map(pathlib.Path, pages) for line, mistake in check(page)]
    mistakes = [f'{page}:{line}: {mistake}' for page, line, mistake in results if mistake]
    print(*mistakes, f'{len(results)} checks of {kind}', sep='\n')
    return 1 if mistakes or not results else 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
