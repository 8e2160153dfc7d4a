import js from '@eslint/js';

export default [
  js.configs.recommended,
  {
    languageOptions: { sourceType: 'script' },
    rules: {
      'no-undef': 'off', // The files form one script, and the type checker finds undefined names in it.
      'no-unused-vars': ['error', { vars: 'local' }], // A global may be used in another file.

      'arrow-body-style': 'error',
      'curly': 'error',
      'eqeqeq': ['error', 'always', { null: 'ignore' }],
      'max-len': ['error', 120],
      'max-statements-per-line': 'error',
      'no-nested-ternary': 'error',
      'no-shadow': 'error',
      'no-var': 'error',
      'object-shorthand': 'error',
      'prefer-const': 'error',
      'semi': 'error',
    },
  },
];
