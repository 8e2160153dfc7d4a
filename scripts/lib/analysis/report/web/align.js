// Several runs are laid over each other at their first fault.

/** Makes data that has just arrived ready to be drawn. */
function prepare() {
  data.aligned = data.runs.length > 1 && data.runs.every(run => run.faults.length > 0);
  for (const run of data.runs) {
    run.begin = 0;
    run.shifted = 0;
    if (data.aligned) {
      shift(run, run.faults[0].t);
    }
  }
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
  move(run, 'begin', 'end', 'lastAck', 'worst');
  const clients = [run.rate, run.errorTimes, run.single, run.delays, run.windows, run.processed, run.refusedCommits];
  const cluster = [run.controller, run.isr, ...Object.values(run.nodes), ...run.partitions];
  for (const series of [...clients, ...cluster, ...run.owned].filter(Boolean)) {
    move(series, 'x');
  }
  move(run.windows, 'from');
  run.writers.forEach(writer => move(writer, 'from', 'to', 'allStalledSince', 'someStalledSince'));
  run.isr.frozen = run.isr.frozen.map(t => t < 0 ? t : moved(t));
  const gaps = [...run.gaps, ...run.partitions.flatMap(partition => partition.gaps)];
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
