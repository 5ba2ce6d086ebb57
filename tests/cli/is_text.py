# SPDX-License-Identifier: Apache-2.0
"""is_text.py FILE...: each is UTF-8 without a character that steers a terminal, and no line of it begins with "faked". A file
*.json is JSON documents, and the same holds of each string in them, which is one line."""

import json
import sys
import unicodedata


def strings(value):
    if isinstance(value, str):
        yield value
    elif isinstance(value, (list, dict)):
        for part in [*value, *value.values()] if isinstance(value, dict) else value:
            yield from strings(part)


def documents(text):
    while text := text.lstrip():
        document, end = json.JSONDecoder().raw_decode(text)
        yield document
        text = text[end:]


def findings(name):
    with open(name, 'rb') as file:
        text = file.read().decode('utf-8', 'surrogateescape')
    for line in text.split('\n') + (list(strings(list(documents(text)))) if name.endswith('.json') else []):
        if line.startswith('faked') or any(c != '\t' and unicodedata.category(c) in ('Cc', 'Cf', 'Cs', 'Zl', 'Zp') for c in line):
            yield f'{name}: {ascii(line[:300])}'


found = [finding for name in sys.argv[1:] for finding in findings(name)]
sys.exit('\n'.join(found) or None)
