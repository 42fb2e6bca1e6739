// Finds names that are not what they seem, by the rules of SafeText.java.

const SCRIPTS = ['Latin', 'Cyrillic', 'Greek', 'Armenian', 'Cherokee', 'Arabic', 'Hebrew'].map(
  (name) => /** @type {const} */ ([name, new RegExp(`\\p{sc=${name}}`, 'u')]),
);
const NEUTRAL = /[\p{sc=Common}\p{sc=Inherited}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Bopomofo}\p{sc=Hangul}]/gu;
const TWINS = /^[аеорсухіјѕԁԛԝһӏАВЕКМНОРСТХІЈЅοινρΑΒΕΖΗΙΚΜΝΟΡΤΥΧ]+$/u;
const VARIANTS = /[ıɑɡǀ‐‑‒−⁄∕]/u;
const INVISIBLE = /[\p{C}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Z}| {3}/u;

/**
 * Returns the reasons why a name could be mistaken for another.
 * @param {string} what begins each warning
 * @param {string} name
 */
export function nameWarnings(what, name) {
  const scriptOf = (/** @type {string} */ letter) => SCRIPTS.find(([, script]) => script.test(letter))?.[0] ?? 'other';
  const scripts = new Set([...name.replace(NEUTRAL, '')].map(scriptOf));
  const spelled = name.replace(/[^ -~]/gu, (letter) => `<U+${letter.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}>`);
  const isVariant = (/** @type {string} */ letter) => letter > '~' && /^[!-~]+$/.test(letter.normalize('NFKC'));
  const warnings = [];
  if (scripts.size > 1) {
    warnings.push(`${what} mixes ${[...scripts].join(' and ')} letters: ${spelled}`);
  } else if (VARIANTS.test(name) || [...name].some(isVariant) || TWINS.test(name.replace(/\P{L}/gu, ''))) {
    warnings.push(`${what} has characters that look like others: ${spelled}`);
  }
  if (INVISIBLE.test(name)) warnings.push(`${what} has invisible characters or a run of spaces`);
  return warnings;
}
