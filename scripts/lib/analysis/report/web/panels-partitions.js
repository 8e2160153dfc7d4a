// The panel of partitions: who led each, and when it waited.

const OPACITY = { led: 1, offline: 1, old: .3, notKnown: .28 };

/**
 * Returns a row for each partition, and one for each name before the partitions that have it.
 * @type {<P>(partitions: P[], nameOf: (partition: P) => string) => Row<P>[]}
 */
function withHeads(partitions, nameOf) {
  return partitions.flatMap((partition, i) => {
    const head = nameOf(partition);
    const isFirst = !i || nameOf(partitions[i - 1]) !== head;
    return isFirst ? [head, partition] : [partition];
  });
}

/**
 * Returns a name and ever shorter forms of it. They lose the middle, because topics often differ only at one end.
 * @type {(name: string) => string[]}
 */
const abbreviations = name => Array.from({ length: name.length }, (none, omitted) => {
  const kept = name.length - omitted;
  return omitted ? name.slice(0, Math.floor(kept / 2)) + '\u2026' + name.slice(-Math.ceil(kept / 2)) : name;
});

/** @param {Run} run */
const ledRowsOf = run => withHeads(run.partitions, partition => partition.topic);

/**
 * Returns what panels have in common whose rows are partitions, below the names of what they belong to.
 * @template {{ p: number }} P
 * @param {(run: Run) => Row<P>[]} rowsOf
 * @param {(pen: Pen, run: Run, partition: P, y: number, half: number) => void} drawPartition
 * @returns {Omit<Panel, 'title' | 'has' | 'read' | 'rest' | 'key'>}
 */
const panelOfRows = (rowsOf, drawPartition) => ({
  ...lanes(run => rowsOf(run).map(row => typeof row === 'string' ? '' : row.p), { ticks: { show: false } }),
  height: run => 34 + 16 * rowsOf(run).length,

  draw(pen, run) {
    const rows = rowsOf(run);
    const half = Math.abs(pen.y(0) - pen.y(.4));
    rows.forEach((row, i) => {
      const y = pen.y(rows.length - 1 - i);
      if (typeof row === 'string') {
        pen.firstText(abbreviations(row), { from: span[0], to: span[1], y }, C.soft, 5);
      } else {
        drawPartition(pen, run, row, y, half);
      }
    });
  },
});

/** @param {Span[]} waits @param {number} t */
const isWaitingAt = (waits, t) => waits.some(([from, to]) => t >= from && t < to);

/** Says which partitions wait. @param {{ topic: string, p: number }[]} waiting */
function waitsInWords(waiting) {
  if (!waiting.length) {
    return translate('web.partitions.no-stall');
  }
  const names = waiting.slice(0, 6).map(partition => partition.topic + '-' + partition.p);
  return translate('web.partitions.stalled', waiting.length, names.join(', ') + (waiting.length > 6 ? ', \u2026' : ''));
}

const MAX_NAMED_TOPICS = 4;

/** @type {Panel} */
const partitionsPanel = {
  ...panelOfRows(ledRowsOf, drawLeaders),
  title: translate('web.partitions.title'),
  unit: () => translate('web.partitions.subtitle'),
  has: run => run.partitions.length > 0,

  read(run, t) {
    const leaders = run.partitions.map(partition => holds(partition, 'leader', t)).filter(leader => leader != null);
    const waiting = run.partitions.filter(partition => isWaitingAt(partition.gaps, t));
    return [
      ...inOrder(unique(leaders)).map(leader => ledAt(run, t, leader, leaders.filter(led => led === leader).length)),
      frozenAt(run, t),
      waitsInWords(waiting),
    ];
  },

  rest(run) {
    const topics = unique(run.partitions.map(partition => partition.topic));
    const isLed = run.partitions.some(partition => partition.leader.some(leader => leader >= 0));
    return [
      topics.length > MAX_NAMED_TOPICS
        ? translate('web.partitions.count-topics', run.partitions.length, topics.length)
        : translate('web.partitions.count', run.partitions.length, topics.join(', ')),
      isLed ? null : translate('web.partitions.no-leaders'),
    ];
  },

  key(run) {
    /** @param {number} leader */
    const anyLedBy = leader => run.partitions.some(partition => partition.leader.includes(leader));
    const isOld = run.partitions.some(partition => leadersOf(run, partition).some(led => oldParts(run, led).length));
    const isUnknown = run.partitions.some(partition => leadersOf(run, partition).some(led => led.leader === NOT_KNOWN));
    return [
      ...leadingNodes(run).map(id => [nodeColour(id), translate('web.partitions.led-by', id)]),
      ...(isUnknown ? [[C.soft + '47', translate('web.partitions.leader-unknown')]] : []),
      ...(isOld ? [[asHatching(C.soft), translate('web.partitions.last-leader')]] : []),
      ...(anyLedBy(NO_LEADER) ? [[C.bad, translate('web.isr.offline')]] : []),
      ...(run.partitions.some(({ gaps }) => gaps.length)
        ? [[asLine(C.gap), translate('web.partitions.stall')]]
        : []),
    ];
  },
};

/** @param {Pen} pen @param {Run} run @param {LedPartition} partition @param {number} y @param {number} half */
function drawLeaders(pen, run, partition, y, half) {
  for (const led of leadersOf(run, partition)) {
    const { colour, opacity } = lookOf(led.leader);
    const old = oldParts(run, led);
    without(old, led.from, led.to).forEach(([from, to]) => pen.rect(pen.row(from, to, y, half), colour, opacity));
    for (const [from, to] of old) {
      pen.rect(pen.row(from, to, y, half), colour, OPACITY.old);
      pen.hatch(pen.row(from, to, y, half), C.soft);
    }
  }
  for (const [from, to] of partition.gaps) {
    pen.rect(pen.row(from, to, y, half + 1), C.bg, 1);
    pen.path([[from, y], [to, y]], C.gap, 1);
  }
  for (const led of leadersOf(run, partition).filter(({ leader }) => leader >= 0)) {
    for (const [from, to] of without(joinedSpans([...partition.gaps, ...oldParts(run, led)]), led.from, led.to)) {
      pen.owner(String(led.leader), { from, to, y }, nodeColour(led.leader));
    }
  }
}

/** Returns the parts of a time that are in no gap. @type {(gaps: Span[], from: number, to: number) => Span[]} */
function without(gaps, from, to) {
  /** @type {Span[]} */
  const parts = [];
  let begin = from;
  for (const [gapBegins, gapEnds] of gaps.filter(gap => gap[0] < to && gap[1] > from)) {
    parts.push([begin, gapBegins]);
    begin = gapEnds;
  }
  parts.push([begin, to]);
  return parts.filter(part => part[0] < part[1]);
}

/** @param {number} leader */
function lookOf(leader) {
  if (leader >= 0) {
    return { colour: nodeColour(leader), opacity: OPACITY.led };
  }
  return leader === NO_LEADER
    ? { colour: C.bad, opacity: OPACITY.offline }
    : { colour: C.soft, opacity: OPACITY.notKnown };
}

/**
 * Returns who led when, and before that, from the first acknowledgement on, that it is not known.
 * @param {Run} run @param {LedPartition} partition
 */
function leadersOf(run, partition) {
  const leaders = intervals(partition.x, run.end).map(([from, to], k) => ({ from, to, leader: partition.leader[k] }));
  if (!leaders.length || leaders[0].from > 0) {
    // Without an acknowledgement, nothing shows that the partition existed before its first leader was seen.
    const from = firstAckOf(run, partition) ?? (partition.isWritten ? 0 : leaders[0]?.from ?? 0);
    const to = leaders.length ? leaders[0].from : run.lastAck ?? run.end;
    return from < to ? [{ from, to, leader: NOT_KNOWN }, ...leaders] : leaders;
  }
  return leaders;
}

/** @param {Run} run @param {LedPartition} partition */
const firstAckOf = ({ single }, partition) =>
  single && partition.isWritten ? single.x.find((t, k) => single.p[k] === partition.p) : null;

/**
 * Returns when nobody knew whether a node still led: it did not answer, or there was no quorum to say so.
 * @type {(run: Run, led: { from: number, to: number, leader: number }) => Span[]}
 */
function oldParts(run, { from, to, leader }) {
  const old = [...(leader >= 0 ? brokenTimes(run, leader) : []), ...(leader === NOT_KNOWN ? [] : frozenTimes(run))];
  return joinedSpans(old)
    .filter(([begin, end]) => begin < to && end > from)
    .map(([begin, end]) => [Math.max(begin, from), Math.min(end, to)]);
}

/** Returns spans in the order of time, with those that overlap as one. @type {(spans: Span[]) => Span[]} */
function joinedSpans(spans) {
  /** @type {Span[]} */
  const joinedOnes = [];
  for (const [from, to] of spans.slice().sort((a, b) => a[0] - b[0])) {
    const before = last(joinedOnes);
    if (before && from <= before[1]) {
      before[1] = Math.max(before[1], to);
    } else {
      joinedOnes.push([from, to]);
    }
  }
  return joinedOnes;
}

/**
 * Says how many partitions a node leads at a time, or led, if it is not known to lead them still.
 * @param {Run} run @param {number} t @param {number} leader @param {number} count
 */
function ledAt(run, t, leader, count) {
  if (leader < NO_LEADER) {
    return null;
  }
  if (leader < 0) {
    return translate('web.partitions.leaderless', count);
  }
  if (isBrokenAt(run, leader, t)) {
    return translate('web.partitions.last-led-silent', leader, count);
  }
  return frozenAt(run, t)
    ? translate('web.partitions.last-led', leader, count)
    : translate('web.partitions.led', leader, count);
}
