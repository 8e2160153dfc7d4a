// The percentile curve: latencies of load and producer, both scales logarithmic.

/** @type {uPlot | null} */
let curvePlot = null;

const CURVE_HEIGHT = 240;
const OTHER_COLOUR = 5;
/** Where the axis has ticks: the places of 0, 50, 90, 99, ... percent. */
const NINES = [0, .30103, 1, 2, 3, 4, 5, 6, 7];

/** @param {number} percentile */
const placeOf = percentile => -Math.log10(1 - percentile / 100);
/** @param {number} place */
const percentileAt = place => 100 - 10 ** (2 - place);

/** @type {(runs: Run[]) => DrawnCurve[]} */
function curvesOf(runs) {
  /** @type {DrawnCurve[]} */
  const curves = runs.flatMap((run, i) => Object.entries(run.curves).map(([tag, curve]) => {
    const { name, colour } = Object.hasOwn(CURVES, tag) ? CURVES[tag] : { name: tag, colour: OTHER_COLOUR };
    return {
      curve,
      isFirstRun: i === 0,
      tag,
      name: name + (runs.length > 1 ? ', ' + run.name : ''),
      colour: () => C.lines[colour],
    };
  }));

  // A dashed line can distinguish only two runs.
  return runs.length > 2 ? curves.map((curve, i) => ({ ...curve, colour: () => ownerColour(i) })) : curves;
}

function drawCurve() {
  const root = byId('curve');
  root.replaceChildren();
  const curves = curvesOf(data.runs);
  if (!curves.length) {
    return;
  }
  const out = el('output', {}, remarkOn(curves));
  const box = el('div', {});
  const subtitle = el('small', {}, translate('web.percentiles.log-scales'));
  const title = el('h3', {}, translate('web.percentiles.title'), subtitle);
  const key = keyOf(curves.map(({ isFirstRun, colour, name }) =>
    [isFirstRun ? asLine(colour()) : 'l d ' + colour(), name]));
  root.append(el('section', { class: 'panel', 'data-kind': 'percentiles' },
    el('header', {}, title, out), box, el('div', { class: 'key' }, key)));
  /** @type {uPlot.AlignedData[]} */
  const columns = curves.map(({ curve }) => [curve.p.map(placeOf), curve.ms.map(v => Math.max(v, .001))]);
  const joined = uPlot.join(columns, columns.map(() => [2, 2]));
  curvePlot = new uPlot(curveOptions(curves, out), joined, box);
}

/** @param {DrawnCurve[]} curves */
function remarkOn(curves) {
  const tags = curves.map(({ tag }) => tag);
  if (tags.includes('response')) {
    return '';
  }
  return tags.includes('service')
    ? translate('web.percentiles.unlimited-rate')
    : translate('web.percentiles.producer-only');
}

const curveWidth = () => Math.max(240, byId('curve').clientWidth);

/** @type {(curves: DrawnCurve[], out: HTMLElement) => uPlot.Options} */
function curveOptions(curves, out) {
  const end = Math.min(7, max(curves.map(({ curve }) => placeOf(last(curve.p))), 1));
  const low = min(curves.map(({ curve }) => Math.max(.001, curve.ms[0])));
  const range = decades(low, max(curves.map(({ curve }) => curve.max)));
  return {
    width: curveWidth(),
    height: CURVE_HEIGHT,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
    scales: {
      x: { time: false, auto: false, range: () => [0, end] },
      y: { distr: LOGARITHMIC, auto: false, range: () => range },
    },
    axes: [
      axis(HEIGHT_OF_X_AXIS, {
        splits: () => NINES.filter(place => place <= end),
        values: (plot, splits) => splits.map(place => percentileTick(plot, place)),
      }),
      axis(Y_AXIS_SIZE, LOG_AXIS),
    ],
    series: [{}, ...curves.map(({ name, colour, isFirstRun }) =>
      line(name, colour, { spanGaps: true, dash: isFirstRun ? undefined : [6, 4] }))],
    hooks: { setCursor: [plot => sayPercentile(plot, curves, out)] },
  };
}

/** @param {uPlot} plot @param {number} place */
function percentileTick(plot, place) {
  if (place === 0) {
    return plot.width < 500 ? '' : translate('web.percentiles.percent', 0);
  }
  return translate('web.percentiles.percent', decimal(place < 1 ? 50 : +percentileAt(place).toFixed(5)));
}

/** @param {uPlot} plot @param {DrawnCurve[]} curves @param {HTMLElement} out */
function sayPercentile(plot, curves, out) {
  const { left = -1 } = plot.cursor;
  const isInside = left >= 0;
  out.className = isInside ? 'at' : '';
  if (!isInside) {
    out.textContent = remarkOn(curves);
    return;
  }
  const place = plot.posToVal(left, 'x');
  const percentile = percentileAt(place);
  const values = curves.map(({ curve, name }) => name + ' ' + ms(valueAt(curve, percentile)));
  const share = decimal(+percentile.toFixed(place < 1 ? 1 : Math.ceil(place)));
  out.textContent = translate('web.percentiles.percent', share) + ': ' + values.join(SEPARATOR);
}

/** @param {Curve} curve @param {number} percentile */
function valueAt(curve, percentile) {
  const i = curve.p.findIndex(p => p >= percentile);
  return i < 0 ? curve.max : curve.ms[i];
}
