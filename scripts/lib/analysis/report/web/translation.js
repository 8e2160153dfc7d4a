// Translates text, and formats numbers and durations for the report's language. The English text at each call site is
// the key of its Russian translation in page_ru.json. ReportTranslator.java does the same job for the report's header.

const LANGUAGE = document.documentElement.lang;

/**
 * Maps English texts to their translations. It is empty in an English report.
 * @type {Record<string, string>}
 */
const TRANSLATIONS = JSON.parse(byId('words').textContent);

/** Matches {0}, which inserts an argument, and {0|record|records}, which selects a plural form for it. */
const PLACEHOLDER = /\{(\d)(?:\|([^}]*))?\}/g;

/**
 * Gives the position of each plural category in a placeholder's list of forms.
 * @type {Record<string, number>}
 */
const PLURAL_FORM_INDEXES = { one: 0, few: 1, many: 2 };
const PLURAL_RULES = new Intl.PluralRules(LANGUAGE);

const DECIMAL_POINT = (.5).toLocaleString(LANGUAGE).charAt(1);
const NO_VALUE = '\u2013';
const MINUS = '\u2212';

/**
 * Translates a text and fills in its placeholders.
 * @param {string} english must be a literal, because a test finds the translation keys in the source
 * @param {...(string | number)} args
 * @returns {string}
 */
function translate(english, ...args) {
  const template = Object.hasOwn(TRANSLATIONS, english) ? TRANSLATIONS[english] : english;
  return template.replace(PLACEHOLDER, (placeholder, index, pluralForms) =>
    pluralForms == null ? formatArgument(args[index]) : selectPluralForm(args[index], pluralForms));
}

/** @type {(argument: string | number) => string} */
const formatArgument = argument => typeof argument === 'number' ? num(argument) : argument;

/**
 * @param {string | number} count
 * @param {string} pluralForms the forms, separated by vertical bars
 * @returns {string}
 */
function selectPluralForm(count, pluralForms) {
  const forms = pluralForms.split('|');
  const index = PLURAL_FORM_INDEXES[PLURAL_RULES.select(Number(count))] ?? PLURAL_FORM_INDEXES.many;
  return forms[Math.min(index, forms.length - 1)];
}

/**
 * Replaces the decimal point with the language's decimal separator.
 * @type {(digits: string | number) => string}
 */
const decimal = digits => String(digits).replace('.', DECIMAL_POINT);

/** @type {(value: number) => string} */
const groupThousands = value => Math.abs(value) < 1e15 ? value.toLocaleString(LANGUAGE) : String(value);

/**
 * Formats a number. Fractions below 1,000 keep three or four significant digits, and larger ones are rounded.
 * @param {number | null} [value]
 * @returns {string}
 */
function num(value) {
  if (value == null) {
    return NO_VALUE;
  }
  if (Number.isInteger(value)) {
    return groupThousands(value);
  }

  const magnitude = Math.abs(value);
  if (magnitude >= 1000) {
    return groupThousands(Math.round(value));
  }
  return decimal(Number(value.toPrecision(magnitude >= 100 ? 4 : 3)));
}

/**
 * Formats milliseconds in a suitable unit. Each threshold is the smallest value that rounds up to the next format.
 * @param {number | null} [millis]
 * @returns {string}
 */
function ms(millis) {
  if (millis == null) {
    return NO_VALUE;
  }
  if (millis >= 59995) {
    return dur(millis / 1000);
  }
  if (millis >= 999.5) {
    return translate('{0} s', decimal(Number((millis / 1000).toFixed(2))));
  }
  if (millis >= 99.95) {
    return translate('{0} ms', millis.toFixed(0));
  }
  return translate('{0} ms', decimal(millis.toFixed(millis >= 9.995 ? 1 : 2)));
}

/**
 * Formats seconds in suitable units. Each threshold is the smallest value that rounds up to the next format.
 * @param {number | null} [seconds]
 * @returns {string}
 */
function dur(seconds) {
  if (seconds == null) {
    return NO_VALUE;
  }
  if (seconds < 59.95) {
    return translate('{0} s', decimal(seconds.toFixed(seconds < 9.995 ? 2 : 1)));
  }

  const roundedSeconds = Math.round(seconds);
  const minutes = Math.floor(roundedSeconds / 60);
  if (minutes < 60) {
    return translate('{0} min {1} s', minutes, roundedSeconds % 60);
  }
  return translate('{0} h {1} min', Math.floor(minutes / 60), minutes % 60);
}
