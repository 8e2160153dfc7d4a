// Several runs are laid over each other at their first fault.

/** Makes data that has just arrived ready to be drawn. */
function prepare() {
  data.aligned = data.runs.length > 1 && data.runs.every(run => run.faults.length > 0);
  for (const run of data.runs) {
    run.begin = 0;
    run.shifted = 0;
    addOpenGap(run);
    if (data.aligned) {
      shift(run, run.faults[0].t);
    }
  }
}

/**
 * Live, a gap is one before it ends: as long as the producer goes on, or, where it does not say so, a step of the lab,
 * or the stream knows of none.
 * @param {Run} run
 */
function addOpenGap(run) {
  const lastAck = run.lastAck ?? Infinity;
  const began = Math.max(lastAck, run.producer ? run.producer[0] : 0);
  run.open = LIVE && !run.verdict && run.end - began > 1 && isProducing(run);
  if (!run.open) {
    return;
  }
  const acknowledged = run.partitions.filter(partition => partition.acks);
  for (const gaps of [run.gaps, run.silences, ...acknowledged.map(partition => partition.gaps)]) {
    gaps.push([began, run.end]);
  }
  for (const outage of run.outages) {
    if (outage.firstAck == null && outage.at >= lastAck - .5) {
      outage.isOpen = true;
    }
  }
}

/** @param {Run} run */
function isProducing(run) {
  if (run.producer) {
    return run.producer[1] == null;
  }
  return !run.phases.length || last(run.phases).to == null;
}

/** Moves all times of a run. @param {Run} run @param {number} by */
function shift(run, by) {
  /** @param {number} t */
  const moved = t => t == null ? t : +(t - by).toFixed(3);
  /** @type {(object: any, ...fields: string[]) => void} */
  const move = (object, ...fields) => {
    for (const field of fields.filter(name => object[name] != null)) {
      const value = object[field];
      object[field] = Array.isArray(value) ? value.map(moved) : moved(value);
    }
  };
  run.t0 += by * 1000;
  run.shifted = by;
  move(run, 'begin', 'end', 'lastAck', 'producer', 'worst');
  const clients = [run.rate, run.errorTimes, run.single, run.delays, run.windows, run.processed, run.refusedCommits];
  const cluster = [run.controller, run.isr, ...Object.values(run.nodes), ...run.partitions];
  for (const series of [...clients, ...cluster, ...run.owned].filter(Boolean)) {
    move(series, 'x');
  }
  move(run.windows, 'from');
  run.waiting = run.waiting.map(([since, usual]) => [moved(since), usual]);
  run.isr.frozen = run.isr.frozen.map(t => t < 0 ? t : moved(t));
  const gaps = [...run.gaps, ...run.silences, ...run.partitions.flatMap(partition => partition.gaps)];
  const stalls = run.owned.flatMap(partition => partition.stalls);
  for (const gap of [...gaps, ...stalls, ...run.rebalances]) {
    gap.splice(0, 2, ...gap.map(moved));
  }
  [...run.faults, ...run.restored, ...run.memberFaults, ...run.deeds].forEach(mark => move(mark, 't'));
  move(run.lostRecords ?? {}, 'x');
  move(run.pending?.writes ?? {}, 'since');
  run.waits.flatMap(({ phases }) => phases).forEach(phase => move(phase, 'x'));
  run.links.forEach(link => move(link, 'x'));
  run.phases.forEach(step => move(step, 'from', 'to'));
  run.errors.forEach(error => move(error, 'first'));
  const moments = ['at', 'restored', 'elected', 'firstAck', 'allAck', 'inSync'];
  run.outages.forEach(outage => move(outage, ...moments));
}
