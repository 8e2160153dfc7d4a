// Formats messages, numbers and durations for the report's language. ReportTranslator.java does the same job for the
// report's header.

const LANGUAGE = document.documentElement.lang;

/**
 * The messages from report-messages.properties whose keys start with "web.".
 * @type {Record<string, string>}
 */
const MESSAGES = JSON.parse(byId('words').textContent);

/** Matches %1$s, which inserts an argument, {1|record|records}, which selects a plural form for it, and %%. */
const PLACEHOLDER = /%(\d)\$s|\{(\d)\|([^}]*)\}|%%/g;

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
 * Looks up a message and fills in its placeholders.
 * @param {string} key must be a literal, so that MessageBundlesTest can check it, unless it comes from the server
 * @param {...(string | number)} args
 * @returns {string}
 */
function translate(key, ...args) {
  return MESSAGES[key].replace(PLACEHOLDER, (placeholder, position, countPosition, pluralForms) => {
    if (position) {
      return formatArgument(args[position - 1]);
    }
    return countPosition ? selectPluralForm(args[countPosition - 1], pluralForms) : '%';
  });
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
    return translate('web.format.seconds', decimal(Number((millis / 1000).toFixed(2))));
  }
  if (millis >= 99.95) {
    return translate('web.format.milliseconds', millis.toFixed(0));
  }
  return translate('web.format.milliseconds', decimal(millis.toFixed(millis >= 9.995 ? 1 : 2)));
}

/**
 * Formats seconds exactly as ReportTranslator.duration does, which explains the rounding.
 * @param {number | null} [seconds]
 * @returns {string}
 */
function dur(seconds) {
  if (seconds == null) {
    return NO_VALUE;
  }

  const millis = Math.round(seconds * 1000);
  if (millis < 59950) {
    const decimals = millis < 995 ? 2 : 1;
    const rounded = Math.round(millis / 10 ** (3 - decimals)) / 10 ** decimals;
    return translate('web.format.seconds', decimal(rounded.toFixed(decimals)));
  }

  const roundedSeconds = Math.round(millis / 1000);
  const minutes = Math.floor(roundedSeconds / 60);
  if (minutes < 60) {
    return translate('web.format.minutes', minutes, roundedSeconds % 60);
  }
  return translate('web.format.hours', Math.floor(minutes / 60), minutes % 60);
}
