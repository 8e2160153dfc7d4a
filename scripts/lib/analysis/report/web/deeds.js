// What was done to nodes, links and members: the marks of the timeline.

const TOGETHER_SECONDS = 1;
/** The mode of a fault, as RunModel.java has it. */
const POWER_CUT = 'power cut';

/**
 * Returns whether it was done to the node that was the active controller, and to no other.
 * @type {(run: Run, deed: Deed) => boolean}
 */
function isOfController({ controller, faults }, { t, isRepair }) {
  const together = faults.filter(fault => Math.abs(fault.t - t) < TOGETHER_SECONDS);
  return !isRepair && together.length === 1 && holds(controller, 'node', t - .05) === together[0].node;
}

/** With more than so many, only what kept clients waiting for longest is named in the timeline. */
const MOST_NAMED = 16;

/** Returns what is named of what is shown: of forty faults the worst. @type {(run: Run) => Deed[]} */
function namedDeeds({ deeds, worst }) {
  const shown = deeds.filter(({ t }) => t >= span[0] && t <= span[1]);
  /** @param {Deed} deed */
  const isWorst = ({ t, isRepair }) => !isRepair && worst.some(at => Math.abs(at - t) < .1);
  return shown.length > MOST_NAMED ? shown.filter(isWorst) : shown;
}
