// The ruler stays pinned above the timeline. It shows the run's steps, its markers, and the time axis of all panels.

/** @type {Panel} */
const rulerPanel = {
  title: '',
  where: 'ruler',
  top: 34,
  hasTimes: true,
  isOfOneRun: true,
  has: () => true,
  height: () => 36 + HEIGHT_OF_X_AXIS,
  data: run => [[0, run.end], [null, null]],
  series: () => [{}],
  y: () => [0, 1],
  axis: () => ({ splits: () => [] }),

  draw(pen, run) {
    pen.phases(run);
    pen.deeds(run, 17, 1);
  },

  read: () => [],
  rest: () => [],
  key: () => [],
};
