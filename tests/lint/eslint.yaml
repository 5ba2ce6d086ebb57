# SPDX-License-Identifier: Apache-2.0
extends: eslint:recommended
env: {browser: true, es6: true}
parserOptions: {ecmaVersion: 2019, sourceType: module}
rules:
  eqeqeq: error
  max-len: [error, 140]
  max-lines-per-function: [error, 70]
  no-eval: error
  no-implied-eval: error
  no-restricted-properties: [error, {property: innerHTML}, {property: outerHTML}, {property: insertAdjacentHTML}]
  no-shadow: error
  no-var: error
  prefer-const: error
  quotes: [error, single, {avoidEscape: true}]
  require-atomic-updates: "off" # it reports every assignment after an await; ESLint 7 no longer recommends it
  semi: error
