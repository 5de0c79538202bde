// tests/lint/run copies this file to the folder in which it installs these packages.
import js from '@eslint/js';
import globals from 'globals';

const page = ['labs/console/page/**'];

export default [
  js.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error' } },
  { files: page, languageOptions: { globals: globals.browser } },
  { ignores: page, languageOptions: { globals: globals.node } },
];
