// Panels of what clients saw: acknowledgements and their latency, and the load test.

/** A burst that catches up would flatten all else: then the scale is logarithmic from 10 on. @param {Bins} bins */
function hasBurst(bins) {
  const counts = inOrder(bins.n);
  return counts.length > 0 && last(counts) > 5 * counts[counts.length >> 1];
}

const POWERS = [1, 2, 3, 4, 5, 6, 7].map(e => 10 ** e);
/** @type {uPlot.Axis} */
const BURST_AXIS = {
  splits: (plot, index, low, high) => [0, ...POWERS.filter(power => power <= high)],
  filter: (plot, splits) => splits,
};

/** All runs share one scale. */
const isBursting = () => data.runs.some(run => hasBurst(run.processed));

/** @param {Bins} bins @param {number} t */
function countAt(bins, t) {
  const i = before(bins.x, t);
  return i >= 0 && t < bins.x[i] + bins.width ? bins.n[i] : 0;
}

/**
 * Says how many there were in the second, or the longer while, that holds a time.
 * @param {Bins} bins @param {number} t
 */
function rateAt(bins, t) {
  const count = countAt(bins, t);
  return bins.width === 1
    ? translate('web.writes.this-second', count)
    : translate('web.writes.rate-over', count / bins.width, bins.width);
}

/** Microseconds as milliseconds that a logarithmic scale can show. @param {number[]} list */
const drawable = list => list.map(us => Math.max(us, 1) / 1000);

/** @type {Panel} */
const latencyPanel = {
  title: translate('web.writes.latency-title'),
  unit: () => translate('web.latency.log-scale'),
  under: (pen, run) => pen.gaps(run),
  scale: () => LOGARITHMIC,
  has: run => run.acks > 0,
  height: () => 132,
  axis: () => LOG_AXIS,

  data(run) {
    const { single, delays } = run;
    return single ? [single.x, drawable(single.us)] : [delays.x, drawable(delays.max), drawable(delays.mean)];
  },

  series(run) {
    if (run.single) {
      return [dots('latency', () => C.lines[0], 4)];
    }
    return [
      { ...dots('maximum', () => C.lines[1], 2.5), width: 1 },
      dots('mean', () => C.lines[0], 2.5),
    ];
  },

  y(run) {
    const us = run.single ? run.single.us : run.delays.mean.concat(run.delays.max);
    return decades(Math.max(min(us), 1) / 1000, max(us) / 1000);
  },

  read: (run, t) => run.single ? singleInWords(run.single, t) : summedInWords(run.delays, t),

  rest(run) {
    const curve = run.curves.acknowledgements;
    const maximum = translate('web.latency.maximum-value', ms(curve.max));
    return [translate('web.latency.median', ms(curve.p50)), 'p99 ' + ms(curve.p99), maximum];
  },

  key: run => run.single
    ? []
    : [[C.lines[1], translate('web.latency.maximum')],
      [C.lines[0], translate('web.latency.mean-per', ms(run.delays.width * 1000))]],
};

/** @param {NonNullable<Run['single']>} single @param {number} t */
function singleInWords(single, t) {
  const i = nearest(single.x, t);
  const at = rel(single.x[i], .05);
  const message = translate('web.latency.record', String(single.seq[i]), String(single.p[i]), at);
  return [ms(single.us[i] / 1000), message];
}

/** @param {Bins} delays @param {number} t */
function summedInWords(delays, t) {
  const i = nearest(delays.x, t);
  return [
    translate('web.latency.mean', ms(delays.mean[i] / 1000)),
    translate('web.latency.maximum-value', ms(delays.max[i] / 1000)),
    translate('web.latency.acks', delays.n[i], ms(delays.width * 1000)),
  ];
}

// ---- The load test ----

/**
 * Returns values as steps, each from the start of its window to the end. There is a hole only where no test ran.
 * @type {(windows: LoadWindows, columns: (number | null)[][]) => uPlot.AlignedData}
 */
function windowSteps(windows, columns) {
  /** @type {number[]} */
  const x = [];
  /** @type {(number | null)[][]} */
  const steps = columns.map(() => []);
  /** @type {(t: number, i: number | null) => void} */
  const add = (t, i) => {
    x.push(t);
    steps.forEach((column, k) => column.push(i === null ? null : columns[k][i]));
  };

  windows.x.forEach((to, i) => {
    add(windows.from[i], i);
    const isLast = i === windows.x.length - 1;
    if (isLast || windows.from[i + 1] > to + .001) {
      add(to, i);
      if (!isLast) {
        add(to + .0005, null);
      }
    }
  });
  return [x, ...steps];
}

/** A window without acknowledgements has no latency. @type {(latenciesMs: number[]) => (number | null)[]} */
const measured = latenciesMs => latenciesMs.map(value => value || null);

/** @type {(i: number) => string} */
const partColour = i => ownerColour(i + 1);

/** @type {Panel} */
const loadPanel = {
  title: translate('web.load.title'),
  unit: () => translate('web.load.unit'),
  has: run => run.windows.x.length > 0,
  times: run => [run.windows.from[0], last(run.windows.x)],
  height: () => 100,
  data: run => windowSteps(run.windows, [run.windows.rate, ...run.windows.parts]),
  series: run => [
    stepLine('records/s', () => C.lines[0], { fill: () => C.lines[0] + '26' }),
    ...run.windows.parts.map((rates, i) => stepLine('test ' + (i + 1), () => partColour(i), { width: 1 })),
  ],
  y: run => [0, max(run.windows.rate) * 1.15],

  read(run, t) {
    const { rate, from, x } = run.windows;
    const i = windowAt(run, t);
    return [translate('web.load.rate', rate[i]), translate('web.load.range', rel(from[i], .5), rel(x[i], .5))];
  },

  rest(run) {
    const { x, rate } = run.windows;
    return [translate('web.load.intervals', x.length), translate('web.load.peak', max(rate))];
  },

  key: run => [
    ...(run.windows.parts.length ? [[asLine(C.lines[0]), translate('web.load.total')]] : []),
    ...run.windows.parts.map((rates, i) => [asLine(partColour(i)), translate('web.load.part', i + 1)]),
  ],
};

/** @type {Panel} */
const loadLatencyPanel = {
  title: translate('web.load.latency-title'),
  unit: () => translate('web.latency.log-scale'),
  scale: () => LOGARITHMIC,
  has: run => run.windows.x.length > 0,
  times: run => [run.windows.from[0], last(run.windows.x)],
  height: () => 112,
  axis: () => LOG_AXIS,
  data: run => windowSteps(run.windows, [run.windows.max, run.windows.p99, run.windows.p50].map(measured)),
  series: () => [
    stepLine('maximum', () => C.lines[2]),
    stepLine('p99', () => C.lines[1]),
    stepLine('p50', () => C.lines[0]),
  ],
  y(run) {
    const highest = max(run.windows.max) || 1;
    return decades(Math.min(min(run.windows.p50.filter(Boolean)), highest), highest);
  },

  read(run, t) {
    const { p50, p99, max } = run.windows;
    const i = windowAt(run, t);
    return ['p50 ' + ms(p50[i]), 'p99 ' + ms(p99[i]), translate('web.latency.maximum-value', ms(max[i]))];
  },

  rest: () => [],
  key: () =>
    [[asLine(C.lines[0]), 'p50'], [asLine(C.lines[1]), 'p99'], [asLine(C.lines[2]), translate('web.latency.maximum')]],
};
