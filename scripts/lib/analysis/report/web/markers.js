// Helpers for the timeline's fault and recovery markers, which TimelineMarkers.java builds.

/** Faults that are closer together than this are treated as simultaneous. */
const SIMULTANEOUS_SECONDS = 1;

/** The active controller is looked up this long before a fault, so that the fault hasn't affected it yet. */
const CONTROLLER_LOOKBACK_SECONDS = .05;

/** If more markers are visible, only the faults that caused the longest waits get a label. */
const MAX_LABELED_MARKERS = 16;

/**
 * Returns true if the marker is a fault that hit the active controller and no other node.
 * @param {Run} run
 * @param {Deed} marker
 * @returns {boolean}
 */
function targetsActiveController({ controller, faults }, { t, isRepair }) {
  const simultaneous = faults.filter(fault => Math.abs(fault.t - t) < SIMULTANEOUS_SECONDS);
  if (isRepair || simultaneous.length !== 1) {
    return false;
  }
  return holds(controller, 'node', t - CONTROLLER_LOOKBACK_SECONDS) === simultaneous[0].node;
}

/**
 * Returns the markers in the visible time range that get a label.
 * @param {Run} run
 * @returns {Deed[]}
 */
function labeledMarkers({ deeds: markers }) {
  const visible = markers.filter(({ t }) => t >= span[0] && t <= span[1]);
  return visible.length <= MAX_LABELED_MARKERS ? visible : visible.filter(({ isWorst }) => isWorst);
}
