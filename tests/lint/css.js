// SPDX-License-Identifier: Apache-2.0
// Prints what is no CSS in the files that are named: syntax, unknown properties, wrong values, variables that nothing sets.
/* eslint-env node */
const css = require('css-tree');
const fs = require('fs');

for (const file of process.argv.slice(2)) {
  const text = fs.readFileSync(file, 'utf8');
  const say = (line, what) => console.log(`${file}:${line}: ${what}`);
  const tree = css.parse(text, {positions: true, onParseError: (error) => say(error.line, error.message)});
  for (const {property, value, loc} of css.findAll(tree, (node) => node.type === 'Declaration')) {
    const variables = css.generate(value).match(/(?<=var\()--[\w-]+/g) || [];
    for (const name of variables) if (!text.includes(`${name}:`)) say(loc.start.line, `${name} is set nowhere`);
    if (property.startsWith('--')) continue;
    const error = variables.length > 0 ? css.lexer.checkPropertyName(property) : css.lexer.matchProperty(property, value).error;
    if (error) say(loc.start.line, `${property}: ${error.rawMessage || error.message}`);
  }
}
