// This timeline panel has a row for each network link that was cut or slow at some point in the run.

const LINK_PANEL_PADDING_PX = 40;
const LINK_ROW_HEIGHT_PX = 22;

/** @type {Panel} */
const linksPanel = {
  ...lanes(run => run.links.map(link => link.name)),
  title: translate('web.links.title'),
  has: run => run.links.length > 0,
  height: run => LINK_PANEL_PADDING_PX + LINK_ROW_HEIGHT_PX * run.links.length,

  draw(pen, run) {
    const halfHeight = Math.abs(pen.y(0) - pen.y(.33));
    run.links.forEach((link, i) => drawLink(pen, run, link, pen.y(run.links.length - 1 - i), halfHeight));
  },

  read: (run, t) => run.links.map(link => describeLinkAt(link, t)),
  rest: run => [translate('web.links.faulted', run.links.length)],
  key: () => [[C.bad, translate('web.links.cut')], [C.warn, translate('web.links.slow')]],
};

/**
 * @param {Pen} pen
 * @param {Run} run
 * @param {NodeLink} link
 * @param {number} y the center of the row, in canvas pixels
 * @param {number} halfHeight half the height of the bar, in canvas pixels
 */
function drawLink(pen, run, link, y, halfHeight) {
  intervals(link.x, run.end).forEach(([from, to], i) => {
    const area = pen.row(from, to, y, halfHeight);
    if (link.state[i] === CUT) {
      pen.hatch(area, C.bad);
      pen.text(translate('web.links.cut'), { from, to, y }, C.bad);
    } else if (link.state[i] === SLOW) {
      pen.rect(area, C.warn, .25);
      pen.text('+' + ms(link.delayMs[i]), { from, to, y }, C.warn);
    }
  });
}

/**
 * @param {NodeLink} link
 * @param {number} t
 * @returns {string | null} null if the link was healthy at that time
 */
function describeLinkAt(link, t) {
  const i = before(link.x, t);
  if (i < 0 || link.state[i] > SLOW) {
    return null;
  }

  return link.state[i] === CUT
    ? translate('web.links.link-cut', link.name)
    : translate('web.links.link-slowed', link.name, ms(link.delayMs[i]));
}
