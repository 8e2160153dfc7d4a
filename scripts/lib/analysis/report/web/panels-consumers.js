// Panels of what consumers did: the records that they processed, and which member owned which partition.

const NOBODY = -1;

/** Nodes 1 to 3 and members 1 to 3 have different colours. @param {number} member */
const memberColour = member => ownerColour(member + 3);

/** Says in words how long the longest of some rebalances took. @param {Run} run */
function rebalancesInWords({ rebalances }) {
  if (!rebalances.length) {
    return translate('web.group.no-rebalances');
  }
  const longest = dur(max(rebalances.map(([from, to]) => to - from)));
  return translate('web.group.rebalances', rebalances.length, longest);
}

/** @param {Run} run */
const stallInWords = run => translate('web.group.longest-stall', dur(run.longestStall));

const REBALANCE_KEY = () => [C.warn + '2b', translate('web.group.rebalance')];

/** @type {Panel} */
const processedPanel = {
  title: translate('web.group.processed-title'),
  unit: () => isBursting() ? translate('web.writes.log-rate') : translate('web.writes.rate'),
  scale: () => isBursting() ? ASINH : LINEAR,
  axis: () => isBursting() ? BURST_AXIS : {},
  data: run => dense(run.processed),
  y: run => [0, max(run.processed.n) / run.processed.width * (isBursting() ? 2.2 : 1.25)],
  under: (pen, run) => pen.rebalances(run),
  has: run => run.records > 0 && !storyShowsConsumers(run),
  height: () => 120,
  series: () => [stepLine('processed/s', () => C.lines[3], { fill: () => C.lines[3] + '26' })],

  draw(pen, run) {
    const y = pen.top + 9 * pen.px;
    run.rebalances.forEach(([from, to]) => pen.text(dur(to - from), { from, to, y }, C.warn));
    run.refusedCommits.x.forEach(t => pen.tick(t, C.bad));
  },

  read(run, t) {
    const refused = countAt(run.refusedCommits, t);
    const rebalance = run.rebalances.find(([from, to]) => t >= from && t < to);
    return [
      rateAt(run.processed, t),
      refused ? translate('web.group.commits-rejected', refused) : null,
      rebalance
        ? translate('web.group.rebalance-at', dur(rebalance[1] - rebalance[0]), clock(run, rebalance[0]))
        : null,
    ];
  },

  rest: run => [translate('web.group.processed', run.records), stallInWords(run), rebalancesInWords(run)],
  key: run => [
    ...(run.rebalances.length ? [REBALANCE_KEY()] : []),
    ...(run.refusedCommits.x.length ? [[asLine(C.bad), translate('web.group.rejected-commits')]] : []),
  ],
};

/** @param {Run} run */
const ownedRowsOf = run => withHeads(run.owned, ({ group, topic }) => translate('web.group.name', group, topic));

/** Returns the members that ever owned something. @param {Run} run */
const ownersOf = run => inOrder(unique(run.owned.flatMap(({ owner }) => owner)).filter(owner => owner >= 0));

/** @type {Panel} */
const ownersPanel = {
  ...panelOfRows(ownedRowsOf, drawOwners),
  title: translate('web.group.title'),
  unit: () => translate('web.group.subtitle'),
  under: (pen, run) => pen.rebalances(run),
  has: run => run.owned.length > 0,

  read(run, t) {
    const owners = run.owned.map(partition => holds(partition, 'owner', t));
    const ownerless = owners.filter(owner => owner === NOBODY).length;
    const waiting = run.owned.filter(partition => isWaitingAt(partition.stalls, t));
    return [
      ...ownersOf(run).filter(owner => owners.includes(owner)).map(owner => ownedInWords(run, owner, t)),
      ownerless ? translate('web.group.unassigned', ownerless) : null,
      waitsInWords(waiting),
    ];
  },

  rest(run) {
    const sizes = [run.owned.length, ownersOf(run).length];
    return [translate('web.group.size', ...sizes), rebalancesInWords(run)];
  },

  key: run => [
    ...ownersOf(run).slice(0, MOST_NODES).map(owner => [memberColour(owner), run.members[owner]]),
    ...(run.rebalances.length ? [REBALANCE_KEY()] : []),
    [asLine(C.gap), translate('web.group.stall')],
  ],
};

/** @param {Pen} pen @param {Run} run @param {OwnedPartition} partition @param {number} y @param {number} half */
function drawOwners(pen, run, partition, y, half) {
  intervals(partition.x, run.end).forEach(([from, to], k) => {
    const owner = partition.owner[k];
    if (owner >= 0 && from < to) {
      pen.rect(pen.row(from, to, y, half), memberColour(owner), OPACITY.led);
      pen.owner(run.members[owner], { from, to, y }, memberColour(owner));
    }
  });
  for (const [from, to] of partition.stalls) {
    pen.path([[from, y], [to, y]], C.bg, 5);
    pen.path([[from, y], [to, y]], C.gap, 1.5);
  }
}

/**
 * Says which partitions a member owns, such as "m-1 owns 0 1 2".
 * @param {Run} run @param {number} owner @param {number} t
 */
function ownedInWords(run, owner, t) {
  const owned = run.owned.filter(partition => holds(partition, 'owner', t) === owner);
  const names = owned.slice(0, 12).map(partition => partition.p);
  return translate('web.group.owns', run.members[owner], names.join(' ') + (owned.length > 12 ? ' \u2026' : ''));
}
