// The steps and the times of all panels, which stay in sight.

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
