// Computes the figures that appear in the report's collapsed section and in the table that compares runs.

/** Each entry is a field of the delivery verdict and its label. */
const MAIN_ANOMALIES =
  [['duplicates', translate('web.metric.duplicated')], ['reordered', translate('web.metric.reordered')]];

/**
 * Returns all figures of a run that have a value.
 * @param {Run} run
 * @returns {Figure[]}
 */
function figures(run) {
  return [
    ...deliveryFigures(run),
    ...processingFigures(run),
    ...clientFigures(run),
    ...loadFigures(last(run.summaries) || {}),
  ].filter(isKnown);
}

/** @type {(figure: Figure) => boolean} */
const isKnown = ({ value }) => Number.isFinite(value);

/**
 * Creates a figure whose changes between runs aren't rated as better or worse.
 * @type {(label: string, value: number | null | undefined, format: Figure['form']) => Figure}
 */
const neutralFigure = (label, value, format) => ({ label, value: value ?? NaN, form: format });

/**
 * Creates a figure for which a lower value is better.
 * @type {(label: string, value: number | null | undefined, format: Figure['form']) => Figure}
 */
const costFigure = (label, value, format) => ({ ...neutralFigure(label, value, format), less: true });

/**
 * @param {Run} run
 * @returns {Figure[]}
 */
function deliveryFigures({ verdict, load, acks }) {
  if (!verdict) {
    return [neutralFigure(translate('web.metric.acknowledged'), acks || null, num)];
  }

  const lostLoadRecords = (load?.lost ?? 0) + (load?.inconsistent ?? 0);
  return [
    neutralFigure(translate('web.metric.acknowledged'), verdict.acknowledged + (load?.acknowledged ?? 0), num),
    costFigure(translate('web.metric.lost'), verdict.lost + lostLoadRecords, num),
    ...MAIN_ANOMALIES.map(([field, label]) => costFigure(label, verdict[field], num)),
    costFigure(translate('web.metric.indeterminate'), verdict.indeterminate, num),
  ];
}

/**
 * @param {Run} run
 * @returns {Figure[]}
 */
function processingFigures({ processing, records }) {
  if (!processing) {
    return [neutralFigure(translate('web.metric.processed'), records || null, num)];
  }

  const wasProcessingObserved = processing.processed != null;
  const processedTwice = wasProcessingObserved ? processing.processedTwice ?? 0 : null;
  return [
    neutralFigure(translate('web.metric.processed'), processing.processed, num),
    costFigure(translate('web.metric.skipped'), processing.skipped ?? 0, num),
    costFigure(translate('web.metric.processed-twice'), processedTwice, num),
  ];
}

/**
 * Returns the median latency of the records that weren't in flight during a write stall.
 * @param {Run} run
 * @returns {number | null} null if the run had no stall, or if it has only aggregated latencies
 */
function medianLatencyWithoutStallsMs({ single: acks, gaps }) {
  if (!acks || !gaps.length) {
    return null;
  }

  const latenciesUs = inOrder(acks.us.filter((latencyUs, i) => {
    const ackTime = acks.x[i];
    const sendTime = ackTime - latencyUs / 1e6;
    return !gaps.some(([from, to]) => ackTime > from && sendTime < to);
  }));
  return latenciesUs.length ? latenciesUs[Math.floor(latenciesUs.length / 2)] / 1000 : null;
}

/**
 * @param {Run} run
 * @returns {Figure[]}
 */
function clientFigures(run) {
  const { p50, p99 } = run.curves.acknowledgements || {};
  const sendErrors = run.errors.reduce((sum, error) => sum + error.n, 0);

  /** @param {number} seconds */
  const formatGap = seconds => seconds ? dur(seconds) : translate('web.writes.no-stall');

  return [
    costFigure(translate('web.metric.write-stall'), run.writers.length ? run.longestWriteStall : null, formatGap),
    costFigure(translate('web.metric.stall-of-all'), run.writers.length ? longestGap(run) : null, formatGap),
    costFigure(translate('web.metric.consumer-stall'), run.records ? run.longestStall : null, dur),
    costFigure(translate('web.metric.send-errors'), run.acks ? sendErrors : null, num),
    neutralFigure(translate('web.metric.fewest-in-sync'), run.isr.x.length ? lowest(run) : null, num),
    costFigure(translate('web.metric.median'), p50, ms),
    costFigure(translate('web.metric.median-without-stalls'), medianLatencyWithoutStallsMs(run), ms),
    costFigure(translate('web.metric.p99'), p99, ms),
  ];
}

/**
 * @param {LoadSummary} summary
 * @returns {Figure[]}
 */
function loadFigures(summary) {
  return [
    neutralFigure(translate('web.metric.load-rate'), summary.recordsPerSec, num),
    costFigure(translate('web.metric.load-p99'), summary.p99Ms, ms),
  ];
}
