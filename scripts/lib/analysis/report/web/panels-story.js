// The overview chart at the top of the report shows the acknowledged writes per second, the faults, and the phases of
// each write stall. If the faults affected only consumers, it shows the processed records instead.

/** The space above the plot holds the markers' labels and, below them, the values of bursts that exceed the scale. */
const STORY_TOP_PX = 46;
const STORY_PLOT_HEIGHT_PX = 110;

/** The space below the plot holds the phases of each stall. */
const PHASES_HEIGHT_PX = 22;

/** The catch-up burst after a stall would flatten the rest of the chart, so peaks this far above the median are cut. */
const MAX_PEAK_TO_MEDIAN_RATIO = 3;

/** A wait is labeled as affecting all writes if no write was acknowledged for more than this share of it. */
const FULL_STALL_SHARE = .8;

/**
 * Maps kinds of phases to colour names. All other kinds share one colour.
 * @type {Record<string, string>}
 */
const PHASE_COLOURS = { quorum: 'quorum', elect: 'elect', lead: 'lead', owner: 'lead', commit: 'elect' };

/**
 * Returns true if the overview chart shows processed records rather than acknowledged writes.
 * @param {Run} run
 * @returns {boolean}
 */
function storyShowsConsumers({ waits, faults, memberFaults, records, acks }) {
  const affectsOnlyConsumers = memberFaults.length > 0 && !faults.length && waits.every(wait => wait.isOfConsumers);
  return records > 0 && (!acks || affectsOnlyConsumers);
}

/** @type {(run: Run) => Bins} */
const storyBins = run => storyShowsConsumers(run) ? run.processed : run.rate;

/** perf reports no single acknowledgements, so its intervals give the rate. @type {(run: Run) => boolean} */
const storyShowsLoad = run => !run.acks && !run.records && run.writers.length > 0 && run.windows.x.length > 0;

/** @type {(run: Run) => uPlot.AlignedData} */
function storyRates(run) {
  if (storyShowsLoad(run)) {
    return windowSteps(run.windows, [run.windows.rate]);
  }
  return storyShowsConsumers(run) ? dense(run.processed) : ratesAroundStalls(run);
}

/** @type {(wait: Wait) => Span} */
const waitSpan = ({ phases }) => [phases[0].x[0], last(phases).x[1]];

/** @type {Panel} */
const storyPanel = {
  title: run => storyShowsConsumers(run)
    ? translate('web.writes.processed-title')
    : translate('web.writes.title'),
  unit: storySubtitle,
  where: 'story',
  top: STORY_TOP_PX,
  below: PHASES_HEIGHT_PX,
  hasTimes: true,
  has: run => run.acks > 0 || run.records > 0 || storyShowsLoad(run),
  height: () => STORY_TOP_PX + STORY_PLOT_HEIGHT_PX + PHASES_HEIGHT_PX + HEIGHT_OF_X_AXIS,
  data: storyRates,
  series: () => [stepLine('', () => C.lines[0], { fill: () => C.lines[0] + '26' })],
  y: run => [0, rateAxisMaximum(run)],

  under(pen, run) {
    for (const wait of nonOverlappingWaits(run)) {
      pen.rect(pen.column(...waitSpan(wait)), C.gap, .09);
    }
  },

  draw(pen, run) {
    pen.marks(run);
    drawLostRecords(pen, run);
    run.errorTimes.x.forEach(t => pen.tick(t, C.bad));
    nonOverlappingWaits(run).forEach(wait => drawWait(pen, wait, waitCaption(run, wait)));
    drawBursts(pen, storyBins(run));
    pen.deeds(run, 2, 2);
  },

  read(run, t) {
    const errors = countAt(run.errorTimes, t);
    const phase = run.waits.flatMap(({ phases }) => phases).find(({ x: [from, to] }) => t >= from && t < to);
    return [
      storyShowsLoad(run) ? translate('web.load.rate', run.windows.rate[windowAt(run, t)]) : rateAt(storyBins(run), t),
      errors ? translate('web.writes.errors', errors) : null,
      phase ? phase.time + ' ' + phase.name : null,
      storyShowsConsumers(run) ? null : gapAt(run, t),
    ];
  },

  rest(run) {
    const since = runningWriters(run).map(({ allStalledSince }) => allStalledSince ?? Infinity);
    return LIVE && Number.isFinite(max(since, -Infinity))
      ? [translate('web.writes.no-ack-since', timeOfDay(run, max(since, -Infinity)))]
      : [];
  },

  key: run => [
    ...(run.lostRecords ? [lostRecordsLegend(run.lostRecords)] : []),
    ...(run.errorTimes.x.length ? [[asLine(C.bad), translate('web.writes.send-errors')]] : []),
  ],
};

/**
 * A long run has wide bins, which would average a stall away. The rate is therefore zero during each stall, and the
 * bin's records belong to the rest of its time.
 * @param {Run} run
 * @returns {uPlot.AlignedData}
 */
function ratesAroundStalls({ rate: bins, gaps }) {
  const [times, rates] = dense(bins);
  if (bins.width <= 1) {
    return [times, rates];
  }

  const stalls = joinedSpans(gaps);
  const highestRate = max(Array.from(rates, rate => rate ?? 0), 0);

  /** @type {[t: number, rate: number][]} */
  const steps = [];
  for (let i = 0; i + 1 < times.length; i++) {
    const flowing = without(stalls, times[i], times[i + 1]);
    const flowingSeconds = flowing.reduce((sum, [from, to]) => sum + to - from, 0);
    for (const [from, to] of flowing) {
      if (steps.length && last(steps)[0] === from) {
        steps.pop();
      }
      steps.push([from, Math.min(highestRate, (rates[i] ?? 0) * bins.width / flowingSeconds)], [to, 0]);
    }
  }

  // The end of the data isn't a stall.
  if (steps.length) {
    last(steps)[1] = steps[steps.length - 2][1];
  }
  return [steps.map(([t]) => t), steps.map(([, rate]) => rate)];
}

/**
 * @param {Run} run
 * @returns {string}
 */
function storySubtitle({ lostRecords, waits }) {
  if (lostRecords) {
    return translate('web.writes.with-losses');
  }
  return waits.length ? translate('web.writes.with-causes') : '';
}

/**
 * Chooses the top of the y axis so that the typical rate remains readable.
 * @param {Run} run
 * @returns {number}
 */
function rateAxisMaximum(run) {
  const { n: counts, width } = storyBins(run);
  const rates = inOrder(counts.map(count => count / width));
  const median = rates[Math.floor(rates.length / 2)] ?? Infinity;
  const peak = max(Array.from(storyRates(run)[1], rate => rate ?? 0)) || 1;
  return peak > MAX_PEAK_TO_MEDIAN_RATIO * median ? 2 * median : 1.25 * peak;
}

/**
 * Selects the waits to draw. If waits overlap, only the longest is kept.
 * @param {Run} run
 * @returns {Wait[]}
 */
function nonOverlappingWaits({ waits }) {
  /** @param {Wait} wait */
  const duration = wait => waitSpan(wait)[1] - waitSpan(wait)[0];
  const longestFirst = waits.slice().sort((a, b) => duration(b) - duration(a));

  /** @type {Wait[]} */
  const selected = [];
  for (const wait of longestFirst) {
    const [from, to] = waitSpan(wait);
    if (selected.map(waitSpan).every(([otherFrom, otherTo]) => to <= otherFrom || from >= otherTo)) {
      selected.push(wait);
    }
  }
  return selected;
}

/**
 * States whether the wait affected consumers, all writes, or only some writes.
 * @param {Run} run
 * @param {Wait} wait
 * @returns {string}
 */
function waitCaption(run, wait) {
  if (wait.isOfConsumers) {
    return translate('web.writes.consumers-stalled');
  }

  const [from, to] = waitSpan(wait);
  let secondsWithoutAcks = 0;
  for (const [gapFrom, gapTo] of joinedSpans(run.gaps)) {
    secondsWithoutAcks += Math.max(0, Math.min(gapTo, to) - Math.max(gapFrom, from));
  }

  const affectsAllWrites = secondsWithoutAcks > FULL_STALL_SHARE * (to - from);
  return affectsAllWrites ? translate('web.writes.stalled') : translate('web.writes.some-stalled');
}

/**
 * Draws a wait's duration and caption inside the plot if they fit, and its phases below the plot.
 * @param {Pen} pen
 * @param {Wait} wait
 * @param {string} caption
 */
function drawWait(pen, wait, caption) {
  const [from, to] = waitSpan(wait);
  const y = pen.top + .24 * (pen.bottom - pen.top);
  const durationFits = [20, 13].some(fontSize => pen.centred(wait.time, { from, to, y }, C.bad, fontSize));
  if (durationFits) {
    pen.centred(caption, { from, to, y: y + 18 * pen.px }, C.bad, 12);
  }

  for (const phase of wait.phases) {
    drawPhase(pen, phase);
  }
}

/**
 * @param {Pen} pen
 * @param {WaitPhase} phase
 */
function drawPhase(pen, { kind, name, time: duration, x: [from, to] }) {
  const top = pen.bottom + 5 * pen.px;
  const bottom = top + (PHASES_HEIGHT_PX - 4) * pen.px;
  const colour = C[PHASE_COLOURS[kind] ?? 'other'];
  const isOngoing = kind === 'open';
  if (isOngoing) {
    pen.hatch({ from, to, top, bottom }, C.soft);
  } else {
    pen.rect({ from, to, top, bottom }, colour, 1);
  }

  const textColour = isOngoing ? C.ink : inkOn(colour);
  pen.firstText([duration + ' ' + name, duration], { from, to, y: (top + bottom) / 2 }, textColour, 4);
}

/**
 * Labels each series of consecutive bins that exceed the scale with its peak rate.
 * @param {Pen} pen
 * @param {Bins} bins
 */
function drawBursts(pen, { x: times, n: counts, width }) {
  const axisMaximum = pen.plot.scales.y.max ?? Infinity;
  let previousLabelEnd = -Infinity;

  for (let i = 0; i < times.length; i++) {
    const burstStart = times[i];
    let peak = 0;
    while (i < times.length && counts[i] / width > axisMaximum) {
      peak = Math.max(peak, counts[i] / width);
      i++;
    }

    if (peak && pen.x(burstStart) > previousLabelEnd) {
      previousLabelEnd = pen.textAt('\u2191 ' + num(Math.round(peak)), burstStart, pen.top - 7 * pen.px, C.lines[0]);
    }
  }
}

/**
 * @param {LostRecords} lostRecords
 * @returns {KeyEntry}
 */
function lostRecordsLegend({ n: count, x: times, areAll: coversAllRecords }) {
  if (coversAllRecords) {
    return [C.bad, translate('web.writes.loss-period')];
  }
  return [
    asLine(C.bad),
    translate('web.writes.first-lost-records', times.length, count),
  ];
}

/**
 * Highlights the period in which the lost records were acknowledged. If only some of their times are known, it draws a
 * line at each of those times instead.
 * @param {Pen} pen
 * @param {Run} run
 */
function drawLostRecords(pen, run) {
  if (!run.lostRecords) {
    return;
  }

  const { n: count, x: times, areAll: coversAllRecords } = run.lostRecords;
  const place = { from: times[0], to: last(times), y: pen.bottom - 14 * pen.px };
  if (!coversAllRecords) {
    times.forEach(t => pen.mark(t, C.bad, []));
    pen.textBefore(translate('web.writes.first-lost', times.length, count), place, C.bad);
    return;
  }

  pen.steps(dense(run.rate), [place.from, place.to], C.bad);

  const longLabel = translate('web.writes.acknowledged-lost', count);
  const shortLabel = translate('web.writes.lost', count);
  const fitsInPeriod = [longLabel, shortLabel].some(label => pen.centred(label, place, C.bad, 15));
  if (!fitsInPeriod) {
    pen.textAt(shortLabel, place.from, place.y, C.bad);
  }
}
