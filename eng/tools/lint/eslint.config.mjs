import js from '@eslint/js';
import globals from 'globals';

const browserFiles = ['src/internal/Netcd.Console/Web/**'];

export default [
  js.configs.recommended,
  { files: browserFiles, languageOptions: { globals: globals.browser } },
  { ignores: browserFiles, languageOptions: { globals: globals.node } },
];
