# SPDX-License-Identifier: Apache-2.0
"""What an administrator sees and does in the console, by keyboard alone. A bats file makes the cluster: visit.py groups|disk."""

import os
import pathlib
import re
import signal
import subprocess
import sys
import time

from selenium.webdriver import Keys

from page import Page

FOLDER = pathlib.Path(os.environ['T'])
MARKUP = '<img src=x onerror=alert(1)> &amp; full'


def send(process, number):
    os.kill(int(os.environ[process]), number)


def row(table, name):
    return f'#{table} tr[data-key={name}]'


def signs_in(page):
    page.screen(1100, 1250, 'light')
    page.driver.get(os.environ['CONSOLE'])
    page.until('the field of the password', lambda: page.focus() == 'password')
    page.keys('a guess', Keys.ENTER)
    page.shows('#refusal', 'wrong password')
    assert 'demo' not in page.text('body')
    page.keys(os.environ['PASSWORD'], Keys.ENTER)
    page.shows('header', 'demo .* as alpha sees it')


def beats(page):
    first = int(page.shows('#beat', r'until the stop.*Renewal (\d+)')[1])
    page.shows('#beat', rf'Renewal (?!{first} )\d+')


def is_healthy(page):
    page.shows('#health', 'healthy')
    page.shows('#votes', '3 of 3 votes are here, 2 are needed: quorum')
    page.shows(row('groups', 'database'), 'online beta .* postgres')
    page.shows('#why', 'Quorate: .*3 of 3 votes')
    beats(page)


def acts(page, button, choice, consequence):
    """A select takes the choice whose first letters are typed."""
    page.tab_to(button)
    page.keys(Keys.ENTER)
    page.until('the question', lambda: page.focus() in ('choice', 'no'))
    if page.focus() == 'choice':
        page.keys(choice, Keys.TAB)
    page.shows('#consequence', consequence)
    page.keys(Keys.TAB, Keys.ENTER)
    page.shows('#outcomes > :last-child', f'{choice}.* Done')
    assert page.focus() == button


def reveals(page, password):
    page.tab_to('reveal-password')
    page.keys(os.environ[password], Keys.ENTER)


def reads_pages(page):
    page.shows('#present h2', '^Groups Nodes')
    page.shows(row('groups', 'files'), 'online gamma')
    page.follow('#node/beta')
    page.shows('#subject', 'Node beta .* up .* Groups .* database online .* History .*database to beta')
    page.follow('#group/database')
    page.shows('#subject', 'Group database .* Failover If beta fails, group database .* Preferred owners beta, gamma .* '
               'postgres online volume, address .*database to beta')
    assert page.text('#present') == ''
    page.tab_to('group:database')
    page.keys(Keys.ENTER)
    page.shows('#consequence', 'Stops: database on beta. Stops first, because of "after": files on gamma.$')
    page.keys(Keys.ESCAPE)
    page.follow('#resource/database/postgres')
    page.shows('#subject', 'Resource database/postgres State online')
    reveals(page, 'PASSWORD')
    page.shows('#revealed', '^wrong password')
    reveals(page, 'SECOND')
    page.shows('#revealed', 'stop_timeout .* parameters.port "?5432.* beta postgres it is postgres that starts')
    assert 'it is volume' not in page.text('#revealed')
    page.screen(1100, 1050, 'light')
    page.picture('console-resource.png')
    page.screen(320, 600, 'dark')
    assert page.run('return document.documentElement.scrollWidth') <= 320
    page.screen(1100, 1250, 'light')
    page.driver.back()
    page.shows('#subject', '^Group database')
    assert page.text('#revealed') == ''
    page.run('location.hash = "group/none"')
    page.shows('#subject', 'no such group')
    page.follow('#')
    page.shows('#present h2', '^Groups')


def hands_over(page):
    leader = page.shows('#nodes', r'(\w+) up leads')[1]
    heir = 'alpha' if leader != 'alpha' else 'gamma'
    page.tab_to(f'node:{heir}')
    page.keys(Keys.ENTER)
    page.shows('#confirm', f'Node {heir}')
    page.keys(Keys.ESCAPE)
    page.until('the question to go', lambda: page.text('#confirm') == '')
    assert page.text('#notes') == ''
    acts(page, f'node:{heir}', f'Hand over to {heir}', 'Groups stay')
    page.shows(row('nodes', heir), 'leads')
    page.shows(row('groups', 'database'), 'online beta')


def steers_a_group(page):
    acts(page, 'group:web', 'Stop web', 'stays stopped.* Stops: web on alpha.$')
    page.shows(row('groups', 'web'), 'web offline')
    assert not list(FOLDER.glob('runs.web.*'))
    acts(page, 'group:web', 'Start web', 'best possible owner')
    page.shows(row('groups', 'web'), 'online alpha')
    acts(page, 'group:web', 'Move web to gamma', 'stops on alpha')
    page.shows(row('groups', 'web'), 'online gamma')
    assert [file.name for file in FOLDER.glob('runs.web.nginx.*')] == ['runs.web.nginx.gamma']


def steers_a_node(page):
    acts(page, 'node:gamma', 'Pause gamma', 'keep running')
    page.shows(row('nodes', 'gamma'), 'paused')
    page.shows(row('groups', 'web'), 'online gamma')
    acts(page, 'node:gamma', 'Drain gamma', 'groups move.* Stops: files on gamma, web on gamma.$')
    assert not list(FOLDER.glob('runs.*.gamma'))
    page.shows(row('groups', 'web'), 'online alpha')
    acts(page, 'node:gamma', 'Resume gamma', 'again')
    page.until('the pause to end', lambda: 'paused' not in page.text('#nodes'))
    page.screen(360, 640, 'dark')
    for name in ('group:web', 'second', 'least'):
        page.tab_to(name)
        assert page.run('return document.activeElement.getBoundingClientRect().bottom <= '
                        'document.getElementById("notes").getBoundingClientRect().top'), f'the notes cover {name}'
    page.screen(1100, 1250, 'light')
    page.tab_to('dismiss')
    page.keys(Keys.ENTER)
    assert page.text('#notes') == '' and page.focus() == 'node:gamma'


def types_a_line(page, line):
    page.tab_to('text')
    page.driver.switch_to.active_element.send_keys(Keys.CONTROL, Keys.END)
    page.keys(line, Keys.TAB, Keys.ENTER)


def configures(page):
    page.tab_to('second')
    page.keys(os.environ['PASSWORD'], Keys.ENTER)
    page.shows('#findings', 'wrong password')
    page.keys(os.environ['SECOND'], Keys.ENTER)
    page.until('the editor', lambda: page.focus() == 'text')
    types_a_line(page, f'  mail: {{command: "/bin/sleep 1000", priority: {MARKUP}}}')
    page.shows('#findings', rf'Not valid .*line \d+.*{re.escape(MARKUP)}')
    assert page.run('const text = document.activeElement; return text.value.slice(text.selectionStart)').startswith('  mail:')
    page.keys(Keys.TAB, Keys.TAB, Keys.ENTER)
    page.shows('#findings', 'Check it first')
    types_a_line(page, Keys.BACKSPACE * (len(MARKUP) + 1) + '5}\n')
    page.shows('#findings', '^Valid .*What differs .*groups.mail.* What would happen .*mail')
    page.screen(1100, 900, 'light')
    page.picture('console-configure.png', '#configuration')
    page.screen(320, 600, 'dark')
    page.keys(Keys.TAB, Keys.ENTER)
    page.shows('#confirm', 'Apply this configuration.*as root')
    assert page.focus() == 'no' and page.run('return document.documentElement.scrollWidth') <= 320
    page.keys(Keys.TAB, Keys.ENTER)
    page.shows('#outcomes', 'done: every member has stored the change')
    page.shows(row('groups', 'mail'), 'online')
    page.screen(1100, 1250, 'light')
    page.until('the new version', lambda: page.text('#findings') == '')
    acts(page, 'group:mail', 'Stop mail', 'stays stopped')
    types_a_line(page, '# this copy would start it again')
    page.shows('#findings', 'changed meanwhile')
    page.keys(Keys.TAB, Keys.TAB, Keys.ENTER)
    assert page.focus() == 'second' and page.run('return document.getElementById("text").value') == ''
    assert os.environ['SECOND'] not in page.run('return JSON.stringify([sessionStorage, localStorage])')


def sees_a_death(page):
    page.driver.refresh()  # the session stays
    page.shows('#health', 'healthy')
    page.tab_to('filter')
    if os.environ.get('SCREENSHOTS'):
        page.until('some beats to show', lambda: page.run('return document.querySelectorAll("#beat rect").length') > 20)
    send('NODE_PID_2', signal.SIGKILL)
    page.shows(row('nodes', 'beta'), 'down')
    page.shows('#health', 'degraded')
    page.shows('#votes', '2 of 3 votes are here, 2 are needed: quorum')
    page.shows(row('groups', 'database'), 'online gamma')
    page.shows('#failovers', r'database to gamma: beta was lost, online after [\d.]+ s')
    page.run('for (const failover of document.querySelectorAll("#failovers details")) failover.open = true')
    page.shows('#failovers', 'beta is missed.*postgres starts')
    page.shows('#log', 'group database: belongs to gamma')
    assert page.focus() == 'filter'
    page.keys('files')
    page.until('one group', lambda: page.text('#groups tbody th') == 'files')
    page.keys(Keys.ESCAPE)
    page.until('all groups', lambda: page.text('#groups tbody th') == 'database files web mail')
    page.run('document.activeElement.blur()')
    page.screen(1100, 1400, 'light')
    page.picture('console.png')


def fits_a_phone_in_the_dark(page):
    page.screen(380, 1000, 'dark')
    page.picture('console-phone.png')
    page.screen(320, 600, 'dark')
    assert page.run('return document.documentElement.scrollWidth') <= 320
    assert page.run('return getComputedStyle(document.body).backgroundColor.match(/\\d+/g).every((part) => part < 64)')
    page.screen(1100, 470, 'dark')


def keeps_text_as_text(page):
    says = FOLDER / 'says.web.nginx.alpha'
    says.touch()
    page.until('the words of the agent', lambda: MARKUP in page.text(row('groups', 'web')))
    says.unlink()
    assert page.run('return document.querySelectorAll("main img").length') == 0


def finds_one_of_many(page):
    subprocess.run([os.environ['CTL'], 'config', 'apply', FOLDER / 'many', '--yes'], check=True, stdout=subprocess.DEVNULL,
                   env={'QUORUMD_SOCKET': FOLDER / 'n1/run/api.sock'})
    page.shows('#groups', 'part1:.*part194')
    page.shows(row('groups', 'front'), '127.0.0.77')
    page.run('document.getElementById("filter").focus()')
    page.keys('157')
    page.shows('#groups tbody', '^spare157 offline .*part157: offline its wanted state is offline$')
    page.keys(Keys.ESCAPE, 'pool')
    acts(page, 'group:pool@alpha', 'Start pool on every node', 'each of its possible owners')
    page.shows('#groups tbody', 'pool@alpha online .*pool@gamma online')
    page.follow('#group/pool@gamma')
    page.follow('#resource/pool@gamma/pool')
    page.shows('#subject', '^Resource pool@gamma/pool')
    reveals(page, 'SECOND')
    page.shows('#revealed', 'stop_timeout .* gamma pool it is pool that starts')
    page.follow('#')
    page.shows('#present h2', '^Groups')
    page.tab_to('filter')
    page.keys(Keys.ESCAPE)


def is_lost(page, reason):
    page.shows('#lost', f'No connection since .*{reason}')
    assert page.text('#health') == 'no connection' and page.driver.title == 'demo: no connection'
    assert page.text('#present') == '' and page.text('#seen-by') == ''


def loses_its_node(page):
    send('API_PID', signal.SIGSTOP)  # no refusal and no end of a connection: as when the network is cut
    try:
        send('NODE_PID_3', signal.SIGKILL)  # the quorum goes while the page cannot know
        is_lost(page, 'does not answer')
        page.picture('console-lost.png')
    finally:
        send('API_PID', signal.SIGCONT)
    page.shows('#health', 'no quorum')
    page.shows('#votes', '1 of 3 votes are here, 2 are needed: no quorum')
    page.shows('#beat', 'No lease')
    page.shows(row('groups', 'database'), 'unknown')
    page.until('the notice to go', lambda: page.text('#lost') == '')
    send('NODE_PID_1', signal.SIGKILL)
    is_lost(page, '')


def shows_the_disk(page):
    page.shows('#votes', 'alpha holds the disk.*disk path 0: ready')
    page.shows(row('groups', 'web'), 'online alpha')
    beats(page)
    assert page.text('.act, #configuration') == '' and 'debug: ' not in page.text('#log')
    page.tab_to('least')
    page.keys(Keys.UP)
    page.shows('#log', 'debug: ')


def signs_out(page):
    page.tab_to('sign-out')
    page.keys(Keys.ENTER)
    page.shows('#sign-in', 'Password')
    assert 'alpha' not in page.run('return document.body.textContent') and page.run('return sessionStorage.length') == 0


def outlives_its_session(page):
    page.keys(os.environ['PASSWORD'], Keys.ENTER)
    page.shows('#votes', 'alpha holds the disk')
    send('API_PID', signal.SIGTERM)  # it is started again, and knows nobody
    page.shows('#refusal', 'The session has expired')


VISITS = {
    'groups': [signs_in, is_healthy, reads_pages, hands_over, steers_a_group, steers_a_node, configures, sees_a_death,
               fits_a_phone_in_the_dark, keeps_text_as_text, finds_one_of_many, loses_its_node],
    'disk': [signs_in, shows_the_disk, signs_out, outlives_its_session],
}


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit('out of time'))
    page = Page(FOLDER / 'profile')
    try:
        for step in VISITS[sys.argv[1]]:
            print(time.strftime('%T'), step.__name__, flush=True)
            step(page)
            complaints = page.complaints()
            assert not complaints, complaints
    finally:
        page.driver.quit()


main()
