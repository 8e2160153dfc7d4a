// The timeline of a run: its panels, which share one span of time and one cursor, also with those of other runs.

/** In the order in which they stand on the page. @type {Record<string, Panel>} */
const PANELS = {
  rate: storyPanel,
  time: rulerPanel,
  nodes: nodesPanel,
  links: linksPanel,
  processed: processedPanel,
  latency: latencyPanel,
  isr: isrPanel,
  parts: partitionsPanel,
  owners: ownersPanel,
  load: loadPanel,
  loadLatency: loadLatencyPanel,
};

const TIME_STEPS = [
  .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1200, 1800,
  3600, 7200, 14400, 21600, 43200, 86400, 172800,
];
const COUNT_STEPS = [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8].flatMap(e => [e, 2 * e, 5 * e]);
const SHORTEST_SPAN = .05;
const HEIGHT_WITHOUT_TIMES = 6;

class Timeline {
  /** @type {DrawnPanel[]} */
  plots = [];
  builtFor = '';

  /** @param {HTMLElement} root @param {Run} run @param {{ story: HTMLElement, ruler: HTMLElement }} places */
  constructor(root, run, places) {
    this.root = root;
    this.run = run;
    this.places = places;
    this.build(run);
  }

  /** What, when it changes, takes other plots. @param {Run} run */
  layout(run) {
    const shown = Object.entries(PANELS).filter(([, panel]) => panel.has(run));
    return JSON.stringify(shown.map(([kind, panel]) =>
      [kind, panel.height(run), panel.series(run).length, panel.scale?.(), panel.unit?.(run), panel.rows?.(run)]));
  }

  /** @param {Run} run */
  build(run) {
    this.run = run;
    this.builtFor = this.layout(run);
    this.plots = [];
    [this.root, this.places.story, this.places.ruler].forEach(place => place.replaceChildren());
    for (const [kind, panel] of Object.entries(PANELS)) {
      if (panel.has(run)) {
        this.plots.push(this.plot(kind, panel));
      }
    }
    this.drawKeys();
    this.say(null);
    this.hideEmpty();
  }

  /** @param {string} kind @param {Panel} panel */
  plot(kind, panel) {
    const out = el('output', {});
    const box = el('div', {});
    const key = el('div', { class: 'key' });
    const name = typeof panel.title === 'string' ? panel.title : panel.title(this.run);
    const runName = hasSeveralRuns() ? el('small', { class: 'run' }, this.run.name) : null;
    const title = el('h3', {}, name, panel.unit ? el('small', {}, panel.unit(this.run)) : null, runName);
    const section = el('section', { class: 'panel', 'data-kind': kind }, el('header', {}, title, out), box, key);
    (panel.where ? this.places[panel.where] : this.root).append(section);
    return { kind, panel, section, out, key, u: new uPlot(this.options(panel), panel.data(this.run), box) };
  }

  width() {
    return Math.max(240, this.root.clientWidth);
  }

  /** @param {Panel} panel */
  size(panel) {
    const printedAxis = isPrinting && !panel.hasTimes ? HEIGHT_OF_X_AXIS - HEIGHT_WITHOUT_TIMES : 0;
    return { width: this.width(), height: panel.height(this.run) + printedAxis };
  }

  // ---- How a panel is plotted ----

  /** @type {(panel: Panel) => uPlot.Options} */
  options(panel) {
    return {
      ...this.size(panel),
      padding: [panel.top || 6, 12, 0, 0],
      legend: { show: false },
      cursor: this.cursor(),
      scales: this.scales(panel),
      axes: [this.timeAxis(panel), this.valueAxis(panel)],
      series: [{}, ...panel.series(this.run)],
      hooks: this.hooks(panel),
    };
  }

  /** @type {() => uPlot.Cursor} */
  cursor() {
    return {
      sync: { key: 'time', setSeries: false },
      y: false,
      points: { show: false },
      drag: { x: true, y: false, setScale: false, dist: 4 },
      bind: { dblclick: () => () => zoom(...whole()) ?? null },
    };
  }

  /** @type {(panel: Panel) => uPlot.Scales} */
  scales(panel) {
    return {
      x: { time: false, auto: false, range: () => span },
      y: { auto: false, distr: panel.scale ? panel.scale() : LINEAR, asinh: 10, range: () => this.range(panel) },
    };
  }

  /** Several runs have one scale, or they could not be compared. @type {(panel: Panel) => Span} */
  range(panel) {
    if (panel.isOfOneRun) {
      return panel.y(this.run);
    }
    const ranges = data.runs.filter(run => panel.has(run)).map(run => panel.y(run));
    return [min(ranges.map(([low]) => low)), max(ranges.map(([, high]) => high), -Infinity)];
  }

  /** @type {(panel: Panel) => uPlot.Axis} */
  timeAxis({ hasTimes, below = 0 }) {
    const showsTimes = () => hasTimes || isPrinting;
    const common = axis(HEIGHT_OF_X_AXIS);
    return {
      ...common,
      size: () => showsTimes() ? HEIGHT_OF_X_AXIS + below : HEIGHT_WITHOUT_TIMES,
      grid: { dash: [2, 4], ...common.grid },
      ticks: { ...common.ticks, show: hasTimes && !below },
      gap: 3 + below,
      space: 64,
      incrs: TIME_STEPS,
      values: (plot, splits, axis, space, step) => splits.map(t => showsTimes() ? rel(t, step) : null),
    };
  }

  /** @param {Panel} panel */
  valueAxis(panel) {
    const isLogarithmic = panel.scale && panel.scale() === LOGARITHMIC;
    return axis(Y_AXIS_SIZE, {
      gap: 4,
      space: 24,
      incrs: isLogarithmic ? undefined : COUNT_STEPS,
      values: (plot, splits) => splits.map(shortened),
      ...(panel.axis ? panel.axis(this.run) : {}),
    });
  }

  /** @type {(panel: Panel) => Partial<uPlot.Hooks.Arrays>} */
  hooks(panel) {
    return {
      drawClear: [plot => panel.under?.(new Pen(plot), this.run)],
      draw: [plot => {
        const pen = new Pen(plot);
        panel.draw?.(pen, this.run);
        if (!panel.where) {
          pen.marks(this.run);
        }
      }],
      setCursor: [cursorMoved],
      setSelect: [selected],
    };
  }

  // ---- What changes ----

  /** Leaves out the panels that have nothing to show of these times. */
  hideEmpty() {
    for (const { panel, section } of this.plots.filter(plot => plot.panel.times)) {
      const [from, to] = panel.times?.(this.run) ?? span;
      const seen = Math.min(to, span[1]) - Math.max(from, span[0]);
      section.hidden = seen < Math.min(to - from, .05 * (span[1] - span[0]));
    }
  }

  drawKeys() {
    this.plots.forEach(({ panel, key }) => key.replaceChildren(...keyOf(panel.key(this.run))));
  }

  /** Says in words what holds at a time, or, without a time, what there is. @param {number | null} t */
  say(t) {
    this.holdStill(t != null);
    for (const { panel, out } of this.plots) {
      out.textContent = listed(t == null ? panel.rest(this.run) : panel.read(this.run, t));
      out.className = t == null ? '' : 'at';
    }
  }

  /** Keeps charts where they are while words change above them. @param {boolean} isStill */
  holdStill(isStill) {
    const headers = this.plots.map(({ out }) => /** @type {HTMLElement} */ (out.parentElement));
    const heights = headers.map(header => isStill ? header.getBoundingClientRect().height + 'px' : '');
    headers.forEach((header, i) => {
      header.style.height = heights[i];
    });
  }

  /** @param {Run} run */
  update(run) {
    if (this.layout(run) !== this.builtFor) {
      this.build(run);
      return;
    }
    this.run = run;
    for (const { u, panel } of this.plots) {
      u.batch(() => {
        u.setData(panel.data(run), false);
        u.setScale('x', { min: span[0], max: span[1] });
        const [low, high] = this.range(panel);
        u.setScale('y', { min: low, max: high });
      });
    }
    this.drawKeys();
    this.say(hovered);
    this.hideEmpty();
  }

  redraw() {
    this.plots.forEach(({ u }) => u.redraw(true, true));
    this.drawKeys();
  }

  scale() {
    this.plots.forEach(({ u }) => u.setScale('x', { min: span[0], max: span[1] }));
    this.hideEmpty();
  }

  resize() {
    this.plots.forEach(({ u, panel }) => u.setSize(this.size(panel)));
  }
}

/** @param {number} value */
function shortened(value) {
  if (value >= 1e6) {
    return translate('web.format.millions', value / 1e6);
  }
  return value >= 1e4 ? translate('web.format.thousands', value / 1e3) : decimal(value);
}

/** @param {uPlot} plot */
function cursorMoved(plot) {
  const { left = -1, event } = plot.cursor;
  const isInside = left >= 0;
  if (event || !isInside) {
    hover(isInside ? plot.posToVal(left, 'x') : null);
  }
}

/** @param {uPlot} plot */
function selected(plot) {
  const { left, width } = plot.select;
  if (width > 3) {
    plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
    zoom(plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x'));
  }
}

// ---- The span that is shown, and the cursor ----

/** Returns the span that holds all runs. @type {() => Span} */
function whole() {
  const low = min(data.runs.map(run => run.begin));
  const high = max(data.runs.map(run => run.end), low + 1);
  return [low, high + (high - low) * .01];
}

/**
 * Returns the span that the page opens with: from the first producer, or an earlier fault, to the last client, or a
 * later repair. What was before, such as booting the cluster, and the checks after it are beside that.
 * @type {() => Span}
 */
function opening() {
  const [low, high] = whole();
  const begins = data.runs.flatMap(run =>
    run.writers.length ? [...run.writers.map(({ from }) => from), ...run.faults.map(({ t }) => t)] : [low]);
  const from = min(begins);
  const to = Math.max(from + 1, max(data.runs.map(lastOfInterest), -Infinity));
  const margin = .02 * (to - from);
  return [Math.max(low, +(from - margin).toFixed(3)), Math.min(high, +(to + margin).toFixed(3))];
}

/** Returns when the last client ended, or what was broken was whole again, if that was later. @param {Run} run */
function lastOfInterest(run) {
  const isOver = run.writers.length ? run.writers.every(({ hasEnded }) => hasEnded) : run.verdict != null;
  if (!isOver || LIVE && !run.verdict) {
    return run.end;
  }
  const repairs = [...run.restored.map(({ t }) => t), ...run.outages.map(outage => outage.inSync ?? 0)];
  const clients = [...run.writers.map(({ to }) => to), run.lastAck, last(run.processed.x)];
  return Math.min(run.end, max([...clients.map(t => t ?? 0), ...repairs], run.begin));
}

const FOLLOWED_SECONDS = 60;

/** This is true from a click on "Last minute" until the next zoom or move. */
let isFollowing = false;

/** @type {() => Span} */
function lastMinute() {
  const end = max(data.runs.map(run => run.end));
  return within(...whole(), end - FOLLOWED_SECONDS, end);
}

/** Shows a span of time, within the whole and not shorter than can be seen. @param {number} from @param {number} to */
function zoom(from, to) {
  isFollowing = false;
  span = within(...whole(), ...longEnough(from, to));
  views.forEach(view => view.scale());
  sayWhere();
  noteLink();
}

// ---- A moment as a link ----

const LINKED = /^#t=(-?[\d:.]+)-(-?[\d:.]+)$/;
const LINK_DELAY_MS = 300;
let linkTimer = 0;

/** A link has the format of the axis, but is the same in every language. @param {number} t */
const asLink = t => rel(t, .1).replace(MINUS, '-').replace(DECIMAL_POINT, '.').replace(/\.0$/, '');

/** Returns the seconds of a time in a link, such as 3:26. @param {string} time */
function linkedTime(time) {
  const seconds = time.replace('-', '').split(':').reduce((sum, part) => 60 * sum + Number(part), 0);
  return time.startsWith('-') ? -seconds : seconds;
}

/** Returns the span that the page's address names, if it does. @type {() => Span | null} */
function linkedSpan() {
  const times = LINKED.exec(location.hash)?.slice(1).map(linkedTime) ?? [];
  return times.length === 2 && times[0] < times[1] ? [times[0], times[1]] : null;
}

/** Puts the shown span into the page's address, when it has stayed for a moment. */
function noteLink() {
  clearTimeout(linkTimer);
  linkTimer = setTimeout(() => {
    const link = isSame(span, opening()) ? '#' : '#t=' + span.map(asLink).join('-');
    if (location.hash !== link && (location.hash || link !== '#')) {
      history.replaceState(null, '', link);
    }
  }, LINK_DELAY_MS);
}

/** @param {Span} one @param {Span} other */
const isSame = (one, other) => one[0] === other[0] && one[1] === other[1];

/** @type {(from: number, to: number) => Span} */
function longEnough(from, to) {
  if (to - from >= SHORTEST_SPAN) {
    return [from, to];
  }
  const start = (from + to - SHORTEST_SPAN) / 2;
  return [start, start + SHORTEST_SPAN];
}

/** @type {(low: number, high: number, from: number, to: number) => Span} */
function within(low, high, from, to) {
  if (to - from >= high - low) {
    return [low, high];
  }
  if (from < low) {
    return [low, to + (low - from)];
  }
  return to > high ? [from - (to - high), high] : [from, to];
}

/** @param {number | null} t */
function hover(t) {
  if (t !== hovered) {
    hovered = t;
    views.forEach(view => view.say(t));
    sayWhere();
  }
}

function sayWhere() {
  const where = byId('where');
  if (hovered == null) {
    const [from, to] = span.map(t => rel(t));
    where.textContent = isLong()
      ? translate('web.zoom.showing-hours', from, to)
      : translate('web.zoom.showing-minutes', from, to);
  } else {
    const [run] = data.runs;
    const isAlone = data.runs.length === 1;
    where.textContent = listed([
      rel(hovered, .05),
      ...isAlone ? [clock(run, hovered) + ' UTC', stepAt(run, hovered)] : [],
    ]);
  }
  where.title = where.textContent;
}

/** @param {Run} run @param {number} t */
function stepAt(run, t) {
  const i = run.phases.findIndex(step => t >= step.from && t < endOf(step, run));
  return i < 0 ? null : translate('web.nodes.step', i + 1, run.phases[i].name);
}

/** Moves the span by a part of itself. @param {number} part */
function move(part) {
  const by = part * (span[1] - span[0]);
  zoom(span[0] + by, span[1] + by);
}

/** @param {number} by */
function magnify(by) {
  const centre = hovered ?? (span[0] + span[1]) / 2;
  zoom(centre - (centre - span[0]) * by, centre + (span[1] - centre) * by);
}

/** @param {number} steps */
function moveCursor(steps) {
  const by = steps * (span[1] - span[0]) / 100;
  const t = Math.min(span[1], Math.max(span[0], (hovered ?? (span[0] + span[1]) / 2) + by));
  for (const { u } of views.flatMap(view => view.plots)) {
    u.setCursor({ left: u.valToPos(t, 'x'), top: 5 }, false);
  }
  hover(t);
}

/** @type {Record<string, (event: KeyboardEvent) => void>} */
const KEYS = {
  ArrowLeft: event => event.shiftKey ? move(-.25) : moveCursor(-1),
  ArrowRight: event => event.shiftKey ? move(.25) : moveCursor(1),
  '+': () => magnify(.5),
  '=': () => magnify(.5),
  '-': () => magnify(2),
  '0': () => zoom(...whole()),
  Home: () => zoom(...whole()),
  Escape: () => hover(null),
};

/** @param {KeyboardEvent} event */
function keyPressed(event) {
  const isPlain = !event.ctrlKey && !event.metaKey && !event.altKey;
  if (isPlain && views[0].plots.length && Object.hasOwn(KEYS, event.key)) {
    event.preventDefault();
    KEYS[event.key](event);
  }
}
