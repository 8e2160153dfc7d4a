// What the panels and tables read out of a run.

const [DOWN, SILENT, UP] = [0, 1, 2];
const NO_LEADER = -1;
const NOT_KNOWN = -2;
const MOST_NODES = 12;
/** More lanes than this occur only in damaged events. */
const MAX_LANES = 100;
/** How links are, as LinkTimelines.java numbers it; above these they are whole. */
const [CUT, SLOW] = [0, 1];

/** @param {Run} run */
function nodesOf(run) {
  // Every node with a fault and every active controller needs its lane, so the limit applies only to the others.
  const needed = unique([...run.faults.map(fault => fault.node), ...run.controller.node.filter(node => node >= 0)]);
  const ids = unique([...needed, ...inOrder(Object.keys(run.nodes).map(Number))]);
  return inOrder(ids.slice(0, Math.max(MOST_NODES, Math.min(needed.length, MAX_LANES))));
}

/** Returns the nodes that led a partition. They may have no lane. @param {Run} run */
const leadingNodes = run => inOrder(unique(run.partitions.flatMap(({ leader }) => leader)).filter(id => id >= 0));

/**
 * Returns times and states of a node: as seen, and where nothing was seen, as it was done.
 * @param {Run} run @param {number} id
 */
function nodeStates(run, id) {
  const seen = run.nodes[id] ?? { x: [], state: [] };
  /** @type {[t: number, state: number][]} */
  const states = seen.x.map((t, i) => [t, seen.state[i]]);
  const faults = run.faults.filter(({ node }) => node === id);
  for (const fault of faults) {
    states.push([fault.t, fault.isRunning ? SILENT : DOWN]);
  }
  for (const { t } of run.restored.filter(({ node }) => node === id)) {
    const fault = last(faults.filter(earlier => earlier.t <= t));
    const known = before(seen.x, fault?.t ?? t);
    if (known === before(seen.x, t)) { // nobody noticed the fault, so nobody will see its end
      states.push([t, known < 0 ? UP : seen.state[known]]);
    }
  }
  return states.sort((a, b) => a[0] - b[0]);
}

/** Returns the times in which a node did not answer, or was broken. @type {(run: Run, id: number) => Span[]} */
function brokenTimes(run, id) {
  const states = nodeStates(run, id);
  return intervals(states.map(([t]) => t), run.end).filter((span, i) => [DOWN, SILENT].includes(states[i][1]));
}

/** @param {Run} run @param {number} id @param {number} t */
const isBrokenAt = (run, id, t) => [DOWN, SILENT].includes(last(nodeStates(run, id).filter(([at]) => at <= t))?.[1]);

/**
 * Returns the parts of a controller's term in which its node worked. A watcher reports the end of a term late. A paused
 * node can resume its term, but a restarted one needs a new election.
 * @type {(run: Run, term: number) => Span[]}
 */
function activeTimes(run, term) {
  const id = run.controller.node[term];
  const [from, to] = [run.controller.x[term], run.controller.x[term + 1] ?? run.end];
  return without(brokenTimes(run, id), from, Math.min(to, deathAfter(run, id, from)));
}

/** @type {(run: Run, id: number, from: number) => number} */
const deathAfter = (run, id, from) =>
  nodeStates(run, id).find(([t, state]) => state === DOWN && t >= from)?.[0] ?? Infinity;

/**
 * Returns the times without a quorum, in which the metadata stays as it was when they began.
 * @type {(run: Run) => Span[]}
 */
function frozenTimes({ isr, end }) {
  return joinedSpans(intervals(isr.x, end).flatMap(([from, to], i) =>
    isr.frozen[i] < 0 ? [] : [[Math.min(from, isr.frozen[i]), to]]));
}

/** Says of when the metadata is that is frozen at a time, or null. @param {Run} run @param {number} t */
function frozenAt(run, t) {
  const frozen = frozenTimes(run).find(([from, to]) => t >= from && t < to);
  if (!frozen) {
    return null;
  }
  const time = clock(run, frozen[0]).slice(0, 8);
  return wasFrozenFirst(run) ? translate('web.live.updated-before', time) : translate('web.live.as-of', time);
}

/** Returns whether the metadata was frozen all the time, so that nobody saw since when. @param {Run} run */
const wasFrozenFirst = run =>
  run.isr.frozen.every(t => t >= 0) && !run.controller.node.some(node => node >= 0);

/** @param {Run} run */
const longestGap = run => max(run.gaps.map(([from, to]) => to - from));

/** @param {Run} run @param {number} t */
function gapAt(run, t) {
  const gap = run.gaps.find(([from, to]) => t >= from && t < to);
  return gap ? translate('web.live.stall', dur(gap[1] - gap[0]), clock(run, gap[0])) : null;
}

/** @param {Step} step @param {Run} run */
const endOf = (step, run) => step.to == null ? run.end : step.to;

/** @param {Run} run */
const offline = run => run.isr.partitions.map((n, i) => n - run.isr.online[i]);

/** Returns the fewest replicas in sync, of the times at which all were assigned. @param {Run} run */
function lowest(run) {
  const all = max(run.isr.replicas);
  return min(run.isr.inSync.filter((n, i) => run.isr.replicas[i] === all));
}

/** Returns the index of the load test's window that holds a time. @param {Run} run @param {number} t */
function windowAt(run, t) {
  const i = run.windows.x.findIndex(to => to >= t);
  return i < 0 ? run.windows.x.length - 1 : i;
}

/**
 * Returns the seconds from one moment of an outage to another, or null.
 * @param {FaultCost} outage @param {Moment} moment @param {Moment} [from]
 */
function since(outage, moment, from = 'at') {
  const [began, ended] = [outage[from], outage[moment]];
  return began == null || ended == null ? null : ended - began;
}
