// Elements, how the page writes times, and lists in the order of time.

/**
 * Makes an element. What is not an element becomes text, and stays text whatever is in it.
 * @param {string} tag @param {Record<string, any>} attributes @param {...any} children
 */
function el(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value != null) {
      element.setAttribute(name, value);
    }
  }
  const present = children.flat().filter(child => child != null);
  element.append(...present.map(child => child instanceof Node ? child : String(child)));
  return element;
}

const SEPARATOR = ' \u00b7 ';

/** @param {Words} words */
const listed = words => words.filter(word => word != null).join(SEPARATOR);

// ---- Times ----

/** Writes a time of a run as time of day, with milliseconds. @param {Run} run @param {number} t */
const clock = (run, t) => new Date(run.t0 + t * 1000).toISOString().slice(11, 23);

/** @param {Run} run @param {number} t */
const timeOfDay = (run, t) => clock(run, t).slice(0, 8);

/** @param {number} n */
const twoDigits = n => String(n).padStart(2, '0');

/** This doesn't depend on the zoom, so that all times on the page have one format. */
const isLong = () => data.runs.some(run => run.end - run.begin >= 3600);

/**
 * Writes a time of the axis as minutes and seconds, as exactly as its step needs it; in a long run, with hours.
 * @param {number} t @param {number} [step]
 */
function rel(t, step = 1) {
  const sign = t < -1e-9 ? MINUS : '';
  const decimals = decimalsFor(step);
  const size = Number(Math.abs(t).toFixed(decimals)); // before it is divided: 59.9 s are 1:00
  const seconds = (size % 60).toFixed(decimals);
  const minutes = Math.floor(size / 60);
  const leading = isLong() ? Math.floor(minutes / 60) + ':' + twoDigits(minutes % 60) : minutes;
  return sign + leading + ':' + decimal(size % 60 < 10 ? '0' + seconds : seconds);
}

/** @param {number} step */
function decimalsFor(step) {
  if (step >= 1) {
    return 0;
  }
  return step < .1 ? 2 : 1;
}

// ---- Lists in the order of time ----

/** @param {number[]} list @param {number} [least] */
const max = (list, least = 0) => list.reduce((a, b) => b > a ? b : a, least);
/** @param {number[]} list */
const min = list => list.reduce((a, b) => b < a ? b : a, Infinity);
/** @template T @param {T[]} list */
const last = list => list[list.length - 1];
/** @param {number[]} list */
const inOrder = list => list.slice().sort((a, b) => a - b);
/** @template T @param {T[]} list */
const unique = list => [...new Set(list)];

/** Returns the last index whose x is not after t, or -1. @param {number[]} xs @param {number} t */
function before(xs, t) {
  let low = 0;
  let high = xs.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (xs[middle] <= t) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low - 1;
}

/** @param {number[]} xs @param {number} t */
function nearest(xs, t) {
  const i = before(xs, t);
  if (i < 0) {
    return 0;
  }
  const nextIsNearer = i + 1 < xs.length && xs[i + 1] - t < t - xs[i];
  return nextIsNearer ? i + 1 : i;
}

/**
 * Returns a field of what holds at a time, or null before anything does.
 * @template {string} F @param {Record<F | 'x', number[]>} steps @param {F} field @param {number} t
 */
function holds(steps, field, t) {
  const i = before(steps.x, t);
  return i < 0 ? null : steps[field][i];
}

/**
 * Returns from when to when each of some states holds, the last one until the end.
 * @type {(xs: number[], end: number) => Span[]}
 */
const intervals = (xs, end) => xs.map((from, i) => [from, i + 1 < xs.length ? xs[i + 1] : end]);
