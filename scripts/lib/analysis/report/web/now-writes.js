// Describes whether a run in progress can still write. An acknowledgement counts as evidence only if its record was
// sent after the latest fault, so the answer is pending for a moment after each fault.

/** A writer reports every second, so one that has been silent for this long was killed or is frozen. */
const MAX_WRITER_SILENCE_SECONDS = 5;

/** @type {(run: Run) => Writer[]} */
const runningWriters = run =>
  run.writers.filter(({ hasEnded, to }) => !hasEnded && currentSeconds(run) - to < MAX_WRITER_SILENCE_SECONDS);

/** @type {(run: Run) => boolean} */
const isWriting = run => runningWriters(run).length > 0;

/** @type {(run: Run) => boolean} */
const awaitsFirstAck = run => (run.lastAck ?? -Infinity) < min(runningWriters(run).map(({ from }) => from));

/**
 * Explains why it isn't certain that all writes of a running producer are acknowledged.
 * @param {Run} run
 * @returns {string} empty if every partition has acknowledged a write since the latest fault
 */
function describeUnconfirmedWrites(run) {
  if (awaitsFirstAck(run)) {
    return translate('web.now.awaiting-first-ack');
  }

  const writes = run.pending?.writes;
  if (!writes || writes.confirmed === writes.total) {
    return '';
  }
  if (writes.confirmed === 0) {
    return translate('web.now.awaiting-writes');
  }
  return translate('web.now.partitions-written', writes.confirmed, writes.total, timeOfDay(run, writes.since));
}

/**
 * Describes the writes below a headline about the cluster. It gives a time, because writes may stop at any moment.
 * @param {Run} run
 * @returns {string}
 */
function describeWrites(run) {
  if (isWriting(run)) {
    return describeUnconfirmedWrites(run)
      || translate('web.now.last-ack', timeOfDay(run, run.lastAck ?? 0));
  }
  if (run.writers.length) {
    return translate('web.now.no-producer');
  }
  return run.cluster ? '' : translate('web.now.no-producer-events');
}
