// What panels have in common: scales, lines, and the colours, which follow the browser's theme.

function readColours() {
  const css = getComputedStyle(document.documentElement);
  /** @param {string} name */
  const colour = name => css.getPropertyValue('--' + name).trim();
  C = {
    lines: [1, 2, 3, 4, 5, 6].map(i => colour('n' + i)),
    owners: Array.from({ length: MOST_NODES }, (none, i) => colour('o' + (i + 1))),
  };
  const names = ['bg', 'ink', 'soft', 'line', 'wash', 'good', 'bad', 'warn', 'gap', 'quorum', 'elect', 'lead', 'other'];
  for (const name of names) {
    C[name] = colour(name);
  }
}

/** Returns the colour of a node or member by its place among all. @param {number} place */
const ownerColour = place => C.owners[Math.max(0, place) % C.owners.length];

/** Maps each node's ID to the place of its colour. @type {Map<number, number>} */
const nodePlaces = new Map();

/** A small ID has the same colour in every report. The other nodes get the colours that are left. */
function assignNodeColours() {
  const ids = inOrder(unique(data.runs.flatMap(run => [...nodesOf(run), ...leadingNodes(run)])));
  const freePlaces = [...Array(MOST_NODES).keys()].filter(place => !ids.includes(place + 1));
  nodePlaces.clear();
  ids.forEach((id, i) => nodePlaces.set(id, id >= 1 && id <= MOST_NODES ? id - 1 : freePlaces.shift() ?? i));
}

/** Returns a node's colour, the same in all runs. @param {number} id */
const nodeColour = id => ownerColour(nodePlaces.get(id) ?? 0);

/** Returns what can be read on a colour. @param {string} colour */
function inkOn(colour) {
  const [red, green, blue] = [1, 3, 5].map(i => parseInt(colour.slice(i, i + 2), 16));
  return .3 * red + .59 * green + .11 * blue > 140 ? '#000000' : '#ffffff';
}

// A key's colour may have classes before it: l is a line, d a dashed one.
/** @param {string} colour */
const asLine = colour => 'l ' + colour;
/** @param {string} colour */
const asHatching = colour => 'h ' + colour;
/** @param {string} colour */
const asDashes = colour => 'l d ' + colour;

/** Returns a drawn key: a box or a line for each colour, and what it means. @param {KeyEntry[]} entries */
function keyOf(entries) {
  return entries.map(([style, meaning]) => {
    const classes = style.split(' ');
    const colour = classes.pop() ?? '';
    const sample = el('i', { class: classes.join(' ') });
    sample.style[classes.length ? 'color' : 'background'] = colour;
    return el('span', {}, sample, meaning);
  });
}

// ---- Series ----

/** @type {(label: string, stroke: () => string, more?: uPlot.Series) => uPlot.Series} */
const line = (label, stroke, more) =>
  Object.assign({ label, stroke, width: 1.75, points: { show: false }, spanGaps: false }, more);
/** @type {(label: string, stroke: () => string, more?: uPlot.Series) => uPlot.Series} */
const stepLine = (label, stroke, more) =>
  line(label, stroke, { paths: uPlot.paths.stepped?.({ align: 1 }), ...more });
/** @param {string} label @param {() => string} colour @param {number} size */
const dots = (label, colour, size) =>
  line(label, colour, { paths: () => null, points: { show: true, size, width: 0, fill: colour } });

/** Returns bins' counts as a rate, with zeros where there are no bins. @type {(bins: Bins) => uPlot.AlignedData} */
function dense(bins) {
  if (!bins.x.length) {
    return [[], []];
  }
  const xs = [];
  const ys = [];
  let i = 0;
  for (let t = bins.x[0]; i < bins.x.length; t = +(t + bins.width).toFixed(3)) {
    const isThere = Math.abs(bins.x[i] - t) < bins.width / 2;
    xs.push(isThere ? bins.x[i] : t);
    ys.push(isThere ? bins.n[i++] / bins.width : 0);
    if (!isThere && xs.length > 9000) {
      break;
    }
  }
  xs.push(+(last(xs) + bins.width).toFixed(3));
  ys.push(last(ys));
  return [xs, ys];
}

/**
 * Returns columns of what holds from a moment on, the last values until the run's end.
 * @type {<F extends string>(run: Run, steps: Record<F | 'x', number[]>, ...fields: F[]) => uPlot.AlignedData}
 */
function extended(run, steps, ...fields) {
  const x = steps.x.slice();
  const values = fields.map(field => steps[field].slice());
  if (x.length && last(x) < run.end) {
    x.push(run.end);
    values.forEach(column => column.push(last(column)));
  }
  return [x, ...values];
}

/**
 * Returns what all panels with lanes have in common. The first label belongs to the top lane.
 * @param {(run: Run) => (string | number)[]} labelsOf
 * @param {uPlot.Axis} [axisOptions]
 * @returns {Pick<Panel, 'isOfOneRun' | 'data' | 'series' | 'y' | 'rows' | 'axis'>}
 */
const lanes = (labelsOf, axisOptions) => ({
  isOfOneRun: true,
  data: run => [[0, run.end], [null, null]],
  series: () => [{}],
  y: run => [-.5, labelsOf(run).length - .5],
  rows: labelsOf,

  axis(run) {
    const labels = labelsOf(run).slice().reverse();
    return { splits: () => [...labels.keys()], values: () => labels, grid: { show: false }, ...axisOptions };
  },
});

// ---- Scales ----

// As uPlot numbers them.
const LINEAR = 1;
const LOGARITHMIC = 3;
const ASINH = 4;

/** Returns the powers of ten around values in milliseconds. @type {(low: number, high: number) => Span} */
function decades(low, high) {
  const least = Math.floor(Math.log10(Math.max(low, 1e-3)));
  const most = Math.ceil(Math.log10(Math.max(high, low * 1.01, 1e-3)));
  return [10 ** least, 10 ** Math.max(most, least + 1)];
}

/** @param {number} low @param {number} high */
function powersBetween(low, high) {
  const powers = [];
  for (let e = Math.round(Math.log10(low)); e <= Math.round(Math.log10(high)); e++) {
    powers.push(10 ** e);
  }
  return powers;
}

/** @type {uPlot.Axis} */
const LOG_AXIS = {
  splits: (plot, index, low, high) => powersBetween(low, high),
  filter: (plot, splits) => splits,
  values: (plot, splits) =>
    splits.map(v => v >= 1000
      ? translate('web.format.seconds', v / 1000)
      : translate('web.format.milliseconds', +v.toPrecision(2))),
};

/** Returns values for ticks that divide n into equal parts. @param {number} n */
function dividing(n) {
  if (n % 3 === 0) {
    return [0, n / 3, 2 * n / 3, n];
  }
  return n % 2 ? [0, n] : [0, n / 2, n];
}

const AXIS_FONT = '11px system-ui, sans-serif';
const Y_AXIS_SIZE = 70;
const HEIGHT_OF_X_AXIS = 26;

/** Returns what all axes have in common. @param {number} size @param {uPlot.Axis} [more] */
function axis(size, more) {
  const grid = { stroke: () => C.line, width: 1 };
  return { stroke: () => C.soft, font: AXIS_FONT, grid, ticks: { size: 4, ...grid }, size, ...more };
}
