// The figures of a run that are folded, and that several runs are compared by.

/** Fields of a verdict, and their labels. */
const MAIN_ANOMALIES = [['duplicates', say('Duplicated')], ['reordered', say('Reordered')]];

/** @param {Run} run */
function figures(run) {
  return [
    ...deliveryFigures(run),
    ...processingFigures(run),
    ...clientFigures(run),
    ...loadFigures(last(run.summaries) || {}),
  ].filter(isKnown);
}

/** @param {Figure} figure */
const isKnown = ({ value }) => Number.isFinite(value);
/** @type {(label: string, value: number | null | undefined, form: Figure['form']) => Figure} */
const figure = (label, value, form) => ({ label, value: value ?? NaN, form });
/** @type {(label: string, value: number | null | undefined, form: Figure['form']) => Figure} */
const cost = (label, value, form) => ({ ...figure(label, value, form), less: true });

/** @param {Run} run */
function deliveryFigures(run) {
  const { verdict, load } = run;
  if (!verdict) {
    return [figure(say('Acknowledged'), run.acks || null, num)];
  }
  const lostOfLoad = (load?.lost ?? 0) + (load?.inconsistent ?? 0);
  return [
    figure(say('Acknowledged'), verdict.acknowledged + (load?.acknowledged ?? 0), num),
    cost(say('Lost'), verdict.lost + lostOfLoad, num),
    ...MAIN_ANOMALIES.map(([field, label]) => cost(label, verdict[field], num)),
    cost(say('Not known whether written'), verdict.indeterminate, num),
  ];
}

/** @param {Run} run */
function processingFigures({ processing, records }) {
  if (!processing) {
    return [figure(say('Processed'), records || null, num)];
  }
  const isSeen = processing.processed != null;
  return [
    figure(say('Processed'), processing.processed, num),
    cost(say('Skipped'), processing.skipped ?? 0, num),
    cost(say('Processed twice'), isSeen ? processing.processedTwice ?? 0 : null, num),
  ];
}

/**
 * Returns how soon half of the messages were acknowledged that were not under way in an outage, in milliseconds; null
 * if there was none, or where only sums are known.
 * @param {Run} run
 */
function usualLatency({ single, gaps }) {
  if (!single || !gaps.length) {
    return null;
  }
  /** @param {number} us @param {number} i */
  const isDelayed = (us, i) => gaps.some(([from, to]) => single.x[i] > from && single.x[i] - us / 1e6 < to);
  const usual = single.us.filter((us, i) => !isDelayed(us, i)).sort((one, other) => one - other);
  return usual.length ? usual[Math.floor(usual.length / 2)] / 1000 : null;
}

/** @param {Run} run */
function clientFigures(run) {
  const { p50, p99 } = run.curves.acknowledgements || {};
  const errors = run.errors.reduce((sum, error) => sum + error.n, 0);
  return [
    cost(
      say('Longest gap'),
      run.acks ? longestGap(run) : null,
      seconds => seconds ? dur(seconds) : say('under {0} s', run.leastGap),
    ),
    cost(say('Longest stall'), run.records ? run.longestStall : null, dur),
    cost(say('Send errors'), run.acks ? errors : null, num),
    figure(say('Fewest replicas in sync'), run.isr.x.length ? lowest(run) : null, num),
    cost(say('Half acknowledged within'), p50, ms),
    cost(say('Half, without outages, within'), usualLatency(run), ms),
    cost(say('99 % acknowledged within'), p99, ms),
  ];
}

/** @param {Run['summaries'][0]} summary */
const loadFigures = summary => [
  figure(say('Load, records/s'), summary.recordsPerSec, num),
  cost(say('99 % of the load within'), summary.p99Ms, ms),
];
