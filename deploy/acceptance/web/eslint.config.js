// Paths are relative to the repository's root, where web-lint.sh runs eslint.
import js from '@eslint/js';
import globals from 'globals';

const PAGES = '**/src/main/resources/**';
const MARKUP = 'Text must stay text: build elements, and set textContent.';
const STORAGE = 'Closing the page must leave nothing behind.';
const STORES = ['localStorage', 'sessionStorage', 'indexedDB', 'caches', 'cookieStore'];
const SINKS = [
  'innerHTML',
  'outerHTML',
  'insertAdjacentHTML',
  'setHTMLUnsafe',
  'parseHTMLUnsafe',
  'createContextualFragment',
  'parseFromString',
  'srcdoc',
  'cssText',
];

export default [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: {
      eqeqeq: 'error',
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-new-func': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: [`${PAGES}/*.js`],
    rules: {
      'no-console': 'error',
      'no-script-url': 'error',
      'no-restricted-globals': ['error', ...STORES.map((name) => ({ name, message: STORAGE }))],
      'no-restricted-properties': [
        'error',
        ...SINKS.map((property) => ({ property, message: MARKUP })),
        ...['write', 'writeln'].map((property) => ({ object: 'document', property, message: MARKUP })),
        ...[...STORES, 'cookie', 'serviceWorker'].map((property) => ({ property, message: STORAGE })),
        { object: 'Math', property: 'random', message: 'Use crypto.getRandomValues.' },
      ],
      'no-restricted-syntax': [
        'error',
        {
          selector: 'CallExpression[callee.property.name="setAttribute"][arguments.0.value=/^(on.*|style|srcdoc)$/i]',
          message: 'The content security policy forbids inline scripts and styles.',
        },
        { selector: `Property[key.name=/^(${SINKS.join('|')})$/]`, message: MARKUP },
        { selector: 'ImportDeclaration[source.value=/^[^.]/]', message: 'Pages import only their own files.' },
      ],
    },
  },
  { files: [`${PAGES}/*.js`], ignores: [`${PAGES}/core/*.js`], languageOptions: { globals: globals.browser } },
  // The core has no DOM, so that it also runs in Node.
  { files: [`${PAGES}/core/*.js`], languageOptions: { globals: globals['shared-node-browser'] } },
  // Browser tests pass functions to the page.
  { files: ['deploy/acceptance/**/*.js'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
