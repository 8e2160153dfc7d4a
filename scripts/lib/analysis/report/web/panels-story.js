// The first picture of a run: what was acknowledged in each second, the faults by name and, under each time in which
// writes waited, what they waited for. Where only consumers were broken, it shows what they processed.

/** Room above the plot for what was done, below that for what goes beyond the scale, and under it for the phases. */
const STORY_TOP = 46;
const PHASES_HEIGHT = 22;
/** What comes after a wait, all at once, would flatten all else. */
const BURST = 3;
/** The colours of phases by their kinds; the others have one together. @type {Record<string, string>} */
const PHASE_COLOURS = { quorum: 'quorum', elect: 'elect', lead: 'lead', owner: 'lead' };

/** @param {Run} run */
function isOfConsumers({ waits, faults, memberFaults, records, acks }) {
  return records > 0 && (!acks || memberFaults.length > 0 && !faults.length && waits.every(wait => wait.isOfConsumers));
}

/** @param {Run} run */
const storyBins = run => isOfConsumers(run) ? run.processed : run.rate;

/** @type {Panel} */
const storyPanel = {
  title: run => isOfConsumers(run) ? say('Processed records per second') : say('Acknowledged writes per second'),
  unit: unitOfStory,
  where: 'story',
  top: STORY_TOP,
  below: PHASES_HEIGHT,
  hasTimes: true,
  has: run => run.acks > 0 || run.records > 0,
  height: () => STORY_TOP + 110 + PHASES_HEIGHT + HEIGHT_OF_X_AXIS,
  data: run => dense(storyBins(run)),
  series: () => [stepLine('', () => C.lines[0], { fill: () => C.lines[0] + '26' })],
  y: run => [0, highestUsual(storyBins(run))],

  under(pen, run) {
    for (const { phases } of waitsOf(run)) {
      pen.rect(pen.column(phases[0].x[0], last(phases).x[1]), C.gap, .09);
    }
  },

  draw(pen, run) {
    pen.marks(run);
    drawLost(pen, run);
    run.errorTimes.x.forEach(t => pen.tick(t, C.bad));
    waitsOf(run).forEach(wait => drawWait(pen, wait, whatWaited(run, wait)));
    drawBursts(pen, storyBins(run));
    pen.deeds(run, 2, 2);
  },

  read(run, t) {
    const errors = countAt(run.errorTimes, t);
    const phase = run.waits.flatMap(({ phases }) => phases).find(({ x }) => t >= x[0] && t < x[1]);
    return [
      rateAt(storyBins(run), t),
      errors ? say('{0} {0|error|errors}', errors) : null,
      phase ? phase.time + ' ' + phase.name : null,
      isOfConsumers(run) ? null : gapAt(run, t),
    ];
  },

  rest: run => run.open ? [say('nothing since {0}', timeOfDay(run, last(run.gaps)[0]))] : [],

  key: run => [
    ...(run.lostRecords ? [lostKey(run.lostRecords)] : []),
    ...(run.errorTimes.x.length ? [[asLine(C.bad), say('errors of sends')]] : []),
  ],
};

/** @param {Run} run */
function unitOfStory({ lostRecords, waits }) {
  if (lostRecords) {
    return say('and what became of them');
  }
  return waits.length ? say('and what they waited for') : '';
}

/** Returns the top of a scale on which the usual rate can be seen. @param {Bins} bins */
function highestUsual({ n, width }) {
  const rates = inOrder(n.map(count => count / width));
  const median = rates[rates.length >> 1] ?? 1;
  return last(rates) > BURST * median ? 2 * median : (last(rates) ?? 1) * 1.25;
}

// ---- The waits ----

/** Returns the waits that are drawn: of those that overlap, the longest. @param {Run} run */
function waitsOf({ waits }) {
  /** @param {Wait} wait */
  const lengthOf = ({ phases }) => last(phases).x[1] - phases[0].x[0];
  /** @type {Wait[]} */
  const drawn = [];
  for (const wait of waits.slice().sort((a, b) => lengthOf(b) - lengthOf(a))) {
    const [from, to] = [wait.phases[0].x[0], last(wait.phases).x[1]];
    if (drawn.every(({ phases }) => to <= phases[0].x[0] || from >= last(phases).x[1])) {
      drawn.push(wait);
    }
  }
  return drawn;
}

/** Says who waited: some, if others went on. @param {Run} run @param {Wait} wait */
function whatWaited(run, { phases, isOfConsumers: areRecords }) {
  if (areRecords) {
    return say('records waited');
  }
  const [from, to] = [phases[0].x[0], last(phases).x[1]];
  const silent = run.gaps.reduce((sum, gap) => sum + Math.max(0, Math.min(gap[1], to) - Math.max(gap[0], from)), 0);
  return silent > .8 * (to - from) ? say('writes waited') : say('some writes waited');
}

/**
 * Writes how long clients waited, and below the plot what for.
 * @param {Pen} pen @param {Wait} wait @param {string} who
 */
function drawWait(pen, { phases, time }, who) {
  const place = { from: phases[0].x[0], to: last(phases).x[1] };
  const y = pen.top + .24 * (pen.bottom - pen.top);
  const isWide = pen.centred(time, { ...place, y }, C.bad, 20) || pen.centred(time, { ...place, y }, C.bad, 13);
  if (isWide) {
    pen.centred(who, { ...place, y: y + 18 * pen.px }, C.bad, 12);
  }
  for (const phase of phases) {
    drawPhase(pen, phase);
  }
}

/** @param {Pen} pen @param {WaitPhase} phase */
function drawPhase(pen, { kind, name, time, x: [from, to] }) {
  const top = pen.bottom + 5 * pen.px;
  const area = { from, to, top, bottom: top + (PHASES_HEIGHT - 4) * pen.px };
  const colour = C[PHASE_COLOURS[kind] ?? 'other'];
  if (kind === 'open') {
    pen.hatch(area, C.soft);
  } else {
    pen.rect(area, colour, 1);
  }
  const ink = kind === 'open' ? C.ink : inkOn(colour);
  pen.firstText([time + ' ' + name, time], { from, to, y: (area.top + area.bottom) / 2 }, ink, 4);
}

/** Says how many there were where they go beyond the scale. @param {Pen} pen @param {Bins} bins */
function drawBursts(pen, { x, n, width }) {
  const most = pen.plot.scales.y.max ?? Infinity;
  let written = -Infinity;
  for (let i = 0; i < x.length; i++) {
    let highest = 0;
    const from = x[i];
    for (; i < x.length && n[i] / width > most; i++) {
      highest = Math.max(highest, n[i] / width);
    }
    if (highest && pen.x(from) > written) {
      written = pen.textAt('\u2191 ' + num(Math.round(highest)), from, pen.top - 7 * pen.px, C.lines[0]);
    }
  }
}

// ---- The records that are lost ----

/** @param {LostRecords} lost */
const lostKey = lost => lost.areAll
  ? [C.bad, say('among these records are the lost ones')]
  : [asLine(C.bad), say('the first {0} of {1} lost records: when the others were acknowledged is not here',
    lost.x.length, lost.n)];

/**
 * Paints the seconds in which the lost records were acknowledged, or marks those few of which that is known.
 * @param {Pen} pen @param {Run} run
 */
function drawLost(pen, run) {
  if (!run.lostRecords) {
    return;
  }
  const { n, x, areAll } = run.lostRecords;
  const [from, to] = [x[0], last(x)];
  const place = { from, to, y: pen.bottom - 14 * pen.px };
  if (!areAll) {
    x.forEach(t => pen.mark(t, C.bad, []));
    pen.textBefore(say('the first {0} of {1} lost', x.length, n), place, C.bad);
    return;
  }
  pen.steps(dense(run.rate), [from, to], C.bad);
  const texts = [say('{0} acknowledged, and lost', n), say('{0} lost', n)];
  if (!texts.some(text => pen.centred(text, place, C.bad, 15))) {
    pen.textAt(texts[1], from, place.y, C.bad);
  }
}
