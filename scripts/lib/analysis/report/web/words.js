// The page's language: an English text stands where it is used, and page_ru.json has the Russian one. PageWords.java
// does the same for the top of the page.

const LANGUAGE = document.documentElement.lang;
/** By the English text; none in an English page. @type {Record<string, string>} */
const TRANSLATIONS = JSON.parse(byId('words').textContent);
/** Where something is filled in: {0}, or the form of a word that goes with it: {0|record|records}. */
const PLACE = /\{(\d)(?:\|([^}]*))?\}/g;
/** In which order a text has the forms of a word. @type {Record<string, number>} */
const FORMS = { one: 0, few: 1, many: 2 };
const PLURAL = new Intl.PluralRules(LANGUAGE);
const DECIMAL_POINT = (.5).toLocaleString(LANGUAGE).charAt(1);

/**
 * Returns a text in the page's language, with its parts filled in.
 * @param {string} english @param {...(string | number)} parts
 */
function say(english, ...parts) {
  const text = Object.hasOwn(TRANSLATIONS, english) ? TRANSLATIONS[english] : english;
  return text.replace(PLACE, (place, i, forms) => forms == null ? written(parts[i]) : formFor(parts[i], forms));
}

/** @param {string | number} part */
const written = part => typeof part === 'number' ? num(part) : part;

/** @param {string | number} n @param {string} forms */
function formFor(n, forms) {
  const all = forms.split('|');
  return all[Math.min(FORMS[PLURAL.select(Number(n))] ?? 2, all.length - 1)];
}

// ---- Numbers and durations ----

const NONE = '\u2013';
const MINUS = '\u2212';

/** @param {string | number} digits */
const decimal = digits => String(digits).replace('.', DECIMAL_POINT);

/** @param {number} n */
const grouped = n => Math.abs(n) < 1e15 ? n.toLocaleString(LANGUAGE) : String(n);

/** @param {number | null} [n] */
function num(n) {
  if (n == null) {
    return NONE;
  }
  if (Number.isInteger(n)) {
    return grouped(n);
  }
  const size = Math.abs(n);
  if (size >= 1000) {
    return grouped(Math.round(n));
  }
  return decimal(+n.toPrecision(size >= 100 ? 4 : 3));
}

/** Writes milliseconds, in the unit that fits. @param {number | null} [value] */
function ms(value) {
  if (value == null) {
    return NONE;
  }
  if (value >= 59995) {
    return dur(value / 1000);
  }
  if (value >= 999.5) {
    return say('{0} s', decimal(+(value / 1000).toFixed(2)));
  }
  if (value >= 99.95) {
    return say('{0} ms', value.toFixed(0));
  }
  return say('{0} ms', decimal(value.toFixed(value >= 9.995 ? 1 : 2)));
}

/** Writes seconds, in the unit that fits once they are rounded. @param {number | null} [seconds] */
function dur(seconds) {
  if (seconds == null) {
    return NONE;
  }
  if (seconds < 59.95) {
    return say('{0} s', decimal(seconds.toFixed(seconds < 9.995 ? 2 : 1)));
  }
  const whole = Math.round(seconds);
  const minutes = Math.floor(whole / 60);
  if (minutes < 60) {
    return say('{0} min {1} s', minutes, whole % 60);
  }
  return say('{0} h {1} min', Math.floor(minutes / 60), minutes % 60);
}
