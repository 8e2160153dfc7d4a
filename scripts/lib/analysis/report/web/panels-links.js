// The panel of the links between nodes: those that were cut or slow at some time.

/** @type {Panel} */
const linksPanel = {
  title: say('Links between nodes'),
  isOfOneRun: true,
  has: run => run.links.length > 0,
  height: run => 40 + 22 * run.links.length,
  data: run => [[0, run.end], [null, null]],
  series: () => [{}],
  y: run => [-.5, run.links.length - .5],

  axis(run) {
    const names = run.links.map(link => link.name).reverse();
    return { splits: () => names.map((name, i) => i), values: () => names, grid: { show: false } };
  },

  draw(pen, run) {
    const half = Math.abs(pen.y(0) - pen.y(.33));
    run.links.forEach((link, i) => drawLink(pen, run, link, pen.y(run.links.length - 1 - i), half));
  },

  read: (run, t) => run.links.map(link => linkAt(link, t)),
  rest: run => [say('{0} {0|was|were} cut or slow', run.links.length)],
  key: () => [[C.bad, say('cut')], [C.warn, say('slow')]],
};

/** @param {Pen} pen @param {Run} run @param {NodeLink} link @param {number} y @param {number} half */
function drawLink(pen, run, link, y, half) {
  intervals(link.x, run.end).forEach(([from, to], k) => {
    const area = pen.row(from, to, y, half);
    if (link.state[k] === CUT) {
      pen.hatch(area, C.bad);
      pen.text(say('cut'), { from, to, y }, C.bad);
    } else if (link.state[k] === SLOW) {
      pen.rect(area, C.warn, .25);
      pen.text('+' + ms(link.delayMs[k]), { from, to, y }, C.warn);
    }
  });
}

/** @param {NodeLink} link @param {number} t */
function linkAt(link, t) {
  const i = before(link.x, t);
  if (i < 0 || link.state[i] > SLOW) {
    return null;
  }
  return link.state[i] === CUT ? say('{0} cut', link.name) : say('{0} slow by {1}', link.name, ms(link.delayMs[i]));
}
