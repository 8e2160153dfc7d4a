// The page's tables: what each fault cost, latencies, errors, the nodes of a live cluster, differences between runs.

const MOST_ROWS = 100;
/** @type {Record<string, { name: string, title: string, colour: number }>} */
const CURVES = {
  service: { name: translate('web.percentiles.service'), title: translate('web.percentiles.service-title'), colour: 0 },
  response:
    { name: translate('web.percentiles.response'), title: translate('web.percentiles.response-title'), colour: 1 },
  e2e: { name: translate('web.percentiles.e2e'), title: translate('web.percentiles.e2e-title'), colour: 2 },
  acknowledgements: {
    name: translate('web.percentiles.acks'),
    title: translate('web.percentiles.acks-title'),
    colour: 3,
  },
  commit: { name: translate('web.percentiles.commit'), title: translate('web.percentiles.commit-title'), colour: 4 },
};

/**
 * Makes a table; a head is a text, or a text, a class and an explanation.
 * @param {string} kind @param {(string | string[])[]} heads @param {HTMLElement[]} rows
 * @param {Run} [run] the run that a comparison names in the caption
 */
function table(kind, heads, rows, run) {
  const head = heads.map(entry => {
    const [text, mark, title] = [entry].flat();
    return el('th', { scope: 'col', class: mark, title }, text);
  });
  const caption = run && hasSeveralRuns() ? el('caption', {}, run.name) : null;
  return el('table', { class: kind }, caption, el('thead', {}, el('tr', {}, head)), el('tbody', {}, rows));
}

/** @param {string} text */
const paragraph = text => el('p', { class: 'none' }, text);

/** @type {(state: string) => string} */
const lastKnown = state => state + ' (' + translate('web.cluster.last-known') + ')';

// ---- Faults ----

/** The heads of the table of faults, and what explains them. */
const FAULT_HEADS = [
  [translate('web.outages.fault'), ''],
  [translate('web.outages.time'), translate('web.outages.time-hint')],
  [translate('web.outages.controller'), translate('web.outages.controller-hint')],
  [translate('web.outages.first-writable'), translate('web.outages.first-writable-hint')],
  [translate('web.outages.all-writable'),
    translate('web.outages.all-writable-hint')],
  [translate('web.outages.restored'), translate('web.outages.restored-hint')],
  [translate('web.outages.in-sync'),
    translate('web.outages.in-sync-hint')],
];

/** @param {Run} run */
const hasFaults = run => run.outages.length + run.memberFaults.length > 0;

/** @param {Run} run */
function faultTable(run) {
  const { outages } = run;
  if (!outages.length) {
    return memberFaults(run);
  }
  const rows = outages.slice(0, MOST_ROWS).map(outage => faultRow(run, outage));
  const isCut = outages.length > rows.length;
  return el('div', {},
    table('cards faults', FAULT_HEADS.map(([text, title]) => [text, '', title]), rows, run),
    phaseTable(run),
    isCut
      ? paragraph(translate('web.outages.limit', rows.length, outages.length))
      : null,
    memberFaults(run));
}

/** Names the members of consumer groups that were killed or paused. @param {Run} run */
function memberFaults(run) {
  if (!run.memberFaults.length) {
    return null;
  }
  const faults = run.memberFaults.slice(0, MOST_ROWS).map(({ member, state, t }) => state === 'killed'
    ? translate('web.outages.member-killed', member, timeOfDay(run, t))
    : translate('web.outages.member-paused', member, timeOfDay(run, t)));
  const more = run.memberFaults.length > MOST_ROWS ? ', \u2026' : '';
  return paragraph(aboutRun(run, translate('web.outages.member-faults', faults.join(', ') + more)));
}

/** @param {Run} run @param {FaultCost} outage */
function faultRow(run, outage) {
  const cells = [
    [clock(run, outage.at), rel(outage.at)],
    electionCell(run, outage),
    firstAckCell(run, outage),
    momentCell(run, outage, 'allAck', NO_VALUE),
    momentCell(run, outage, 'restored',
      LIVE ? translate('web.outages.not-yet') : translate('web.outages.not-observed')),
    inSyncCell(run, outage),
  ];
  return el('tr', {},
    el('td', { 'data-label': FAULT_HEADS[0][0] }, faultButton(outage)),
    cells.map(([value, small], i) => {
      const content = el('span', {}, value, small ? el('small', {}, small) : null);
      return el('td', { 'data-label': FAULT_HEADS[i + 1][0] }, content);
    }));
}

/**
 * Returns after how long something happened, and when; or what to say where it did not.
 * @param {Run} run @param {FaultCost} outage @param {Moment} moment @param {string} none
 */
function momentCell(run, outage, moment, none) {
  const range = outage.ranges[moment];
  if (range) {
    const least = '+' + dur(range.leastMs / 1000);
    return [range.mostMs == null
      ? translate('web.bars.at-least', least)
      : translate('web.outages.range', least, '+' + dur(range.mostMs / 1000))];
  }

  return outage[moment] == null ? [none] : ['+' + dur(outage[moment] - outage.at), clock(run, outage[moment])];
}

/** What to say where a moment was not seen, by the remark of outages on it. */
const CONTROLLER_NOTES = {
  'note.no-controller-watched': translate('web.outages.not-monitored'),
  'note.controller-unknown': translate('web.compare.unknown'),
  'note.not-elected': translate('web.outages.no-election'),
  'note.no-quorum': translate('web.phase-name.quorum'),
  'note.no-election': translate('web.outages.unchanged'),
};
const PENDING_CONTROLLER_NOTES = {
  ...CONTROLLER_NOTES,
  'note.not-elected': translate('web.pending.not-observed'),
  'note.no-election': translate('web.pending.unchanged'),
};
const IN_SYNC_NOTES = {
  'note.nobody-watched': translate('web.outages.not-monitored'),
  'note.not-restored': translate('web.outages.not-yet'),
};

/** @param {FaultCost} outage @param {Record<string, string>} words @param {string} otherwise */
const noted = (outage, words, otherwise) =>
  outage.notes.map(note => words[note]).find(word => word) ?? otherwise;

/** @param {Run} run @param {FaultCost} outage */
function electionCell(run, outage) {
  const notes = run.pending && outage.restored == null ? PENDING_CONTROLLER_NOTES : CONTROLLER_NOTES;
  return momentCell(run, outage, 'elected', noted(outage, notes, NO_VALUE));
}

/** @param {Run} run @param {FaultCost} outage */
function inSyncCell(run, outage) {
  const notSeen = run.pending ? translate('web.pending.not-observed') : translate('web.outages.not-observed');
  const notes = { ...IN_SYNC_NOTES, 'note.not-in-sync': notSeen };
  return momentCell(run, outage, 'inSync',
    noted(outage, notes, outage.hasReplicas ? notSeen : translate('web.outages.no-replicas')));
}

/** @param {Run} run @param {FaultCost} outage */
const firstAckCell = (run, outage) => momentCell(run, outage, 'firstAck', withoutAck(run, outage));

/** Says why no partition had to be waited for, or that it still is. @param {Run} run @param {FaultCost} outage */
function withoutAck(run, outage) {
  if (outage.notes.includes('note.no-producer')) {
    return translate('web.outages.no-producer');
  }
  if (outage.gap && !outage.gap.ended) {
    return translate('web.outages.not-yet');
  }
  if (run.pending?.faults.includes(run.outages.indexOf(outage) + 1)) {
    return translate('web.pending.unknown');
  }
  if (outage.notes.includes('note.only-back')) {
    return translate('web.outages.no-stall');
  }
  return outage.notes.includes('note.no-outage')
    ? translate('web.writes.no-stall')
    : translate('web.outages.not-observed');
}

/** @param {FaultCost} outage */
function faultButton({ name, at, firstAck, elected, allAck }) {
  const seconds = max([firstAck, elected, allAck].filter(t => t != null), at) - at;
  return el('button', { 'title': translate('web.outages.show'), 'data-at': at, 'data-seconds': seconds }, name);
}

const PHASES = ['before', 'quorum', 'elect', 'lead', 'ack', 'open'];
/** The heads of the table of phases, and what explains them. */
const PHASE_HEADS = [
  [translate('web.stalls.longest'), translate('web.stalls.longest-hint')],
  [translate('web.stalls.partition'), ''],
  [translate('web.stalls.before'), translate('web.stalls.before-hint')],
  [translate('web.stalls.quorum'), translate('web.stalls.quorum-hint')],
  [translate('web.stalls.election'), translate('web.stalls.election-hint')],
  [translate('web.stalls.leaders'),
    translate('web.stalls.leaders-hint')],
  [translate('web.stalls.ack'), translate('web.stalls.ack-hint')],
  [translate('web.stalls.open'), translate('web.stalls.open-hint')],
  [translate('web.stalls.total'), ''],
];

/** The phases of each fault's longest gap, as outages has worked them out. @param {Run} run */
function phaseTable(run) {
  const rows = run.outages.flatMap(({ name, gap }) => gap ? [cardRow(PHASE_HEADS.map(([text]) => text), 2, [
    name,
    gap.partition < 0 ? NO_VALUE : gap.topic + '-' + gap.partition,
    ...PHASES.map(phase => gap[phase + 'Ms']).map(millis => millis == null ? NO_VALUE : dur(millis / 1000)),
    dur(gap.ms / 1000),
  ])] : []);
  return rows.length ? table('cards phases', numericFrom(PHASE_HEADS, 2), rows.slice(0, MOST_ROWS), run) : null;
}

// ---- Tables of figures: from some column on, cells are right-aligned ----

/** @param {string[][]} heads with what explains them @param {number} first */
const numericFrom = (heads, first) => heads.map(([text, title], i) => [text, i >= first ? 'n' : '', title]);

/** @param {string[]} heads @param {number} firstNumber @param {string[]} texts */
function cardRow(heads, firstNumber, texts) {
  return el('tr', {}, texts.map((text, i) =>
    el('td', { class: i >= firstNumber ? 'n' : '', 'data-label': heads[i] }, text)));
}

const LATENCY_HEADS = [
  translate('web.page.latency'), translate('web.column.records'), 'p50', 'p95', 'p99', 'p' + decimal(99.9),
  translate('web.column.maximum'),
];

/** A latency log merges all load tests. Without one, each summary gets its own rows. @param {Run} run */
function latencyTable(run) {
  const hasLog = Object.keys(run.curves).some(tag => tag !== 'acknowledgements');
  const curveRows = Object.entries(run.curves).map(([tag, { n, p50, p95, p99, p999, max }]) =>
    latencyRow(Object.hasOwn(CURVES, tag) ? CURVES[tag].title : tag, n, [p50, p95, p99, p999, max]));
  const rows = [...hasLog ? [] : run.summaries.flatMap(summaryRows), ...curveRows];
  return rows.length ? table('cards', numericFrom(LATENCY_HEADS.map(text => [text]), 1), rows, run) : null;
}

/** @type {(title: string, count: number | undefined, latenciesMs: (number | undefined)[]) => HTMLElement} */
const latencyRow = (title, count, latenciesMs) =>
  cardRow(LATENCY_HEADS, 1, [title, num(count), ...latenciesMs.map(ms)]);

/** @type {(summary: LoadSummary, index: number, all: LoadSummary[]) => HTMLElement[]} */
function summaryRows(summary, index, all) {
  const tests = all.filter(({ steady }) => !steady);
  const testNumber = all.slice(0, index + 1).filter(({ steady }) => !steady).length;
  const remarks = (tests.length > 1 ? ', ' + translate('web.load.part', testNumber) : '')
    + (summary.steady ? translate('web.load.steady') : '');

  const counts = { service: summary.records, response: summary.records, e2e: summary.read, commit: summary.commits };
  return Object.entries(counts).flatMap(([tag, count]) => {
    const latenciesMs = ['P50Ms', 'P95Ms', 'P99Ms', 'P999Ms', 'MaxMs']
      .map(field => summary[tag === 'service' ? field[0].toLowerCase() + field.slice(1) : tag + field]);
    const isMeasured = count !== 0 && latenciesMs.every(Number.isFinite);
    return isMeasured ? [latencyRow(CURVES[tag].title + remarks, count, latenciesMs)] : [];
  });
}

/** @param {Run} run */
function errorTable(run) {
  const heads = [translate('web.column.error'), translate('web.column.first-seen'), translate('web.column.count')];
  const rows = run.errors.map(({ error, first, n }) =>
    el('tr', {}, [error, rel(first, .5), num(n)].map(text => el('td', {}, text))));
  return rows.length ? [table('errors', heads, rows, run)] : [];
}

// ---- The nodes of a live cluster ----

/** @param {Run} run */
function clusterTable(run) {
  const { cluster } = run;
  if (!cluster) {
    return [];
  }
  const heads = [
    translate('web.column.node'), translate('web.column.port'),
    cluster.runtime === 'docker' ? translate('web.column.container') : translate('web.column.process'),
    translate('web.column.broker'),
    translate('web.column.quorum-role'), translate('web.column.lag'),
  ];
  const isOld = hasLostContact(run);
  const rows = cluster.nodes.map(node => el('tr', {}, nodeCells(cluster, node).map(([text, mark], i) => {
    const isOldState = isOld && i > 0 && text !== stateInWords(null);
    return el('td', { 'data-label': heads[i], class: isOld && mark === 'good' ? null : mark },
      isOldState ? lastKnown(text) : text);
  })));
  const since = frozenSince(run);
  return [
    el('h2', {}, isOld ? translate('web.status.last-known-title') : translate('web.status.title')),
    table('cards nodes', heads, rows),
    el('p', { class: 'of' }, translate('web.status.checked-at', cluster.asOf.slice(11, 19))
      + (since ? ' ' + translate('web.now.frozen', since) : '')
      + (run.writers.length ? '' : ' ' + translate('web.now.no-producer-events'))),
  ];
}

/** What can be said of a node. @type {Record<string, string>} */
const STATES = {
  answers: translate('web.status.responding'),
  refuses: translate('web.status.refusing'),
  silent: translate('web.status.silent'),
  running: translate('web.status.running'),
  down: translate('web.status.down'),
  paused: translate('web.status.paused'),
  disconnected: translate('web.status.disconnected'),
  stopping: translate('web.status.stopping'),
  unfenced: translate('web.status.unfenced'),
  fenced: translate('web.status.fenced'),
  leader: translate('web.status.leader'),
  follower: translate('web.status.follower'),
  voter: translate('web.status.voter'),
};

/** @param {string | null} state */
const stateInWords = state => state ? STATES[state] ?? state : translate('web.compare.unknown');

/** @param {ClusterState} cluster @param {ClusterNode} node */
function nodeCells(cluster, node) {
  return [
    [node.address ? translate('web.status.value-at', node.id, node.address) : String(node.id)],
    [stateInWords(node.port), toneOf(node.port)],
    [stateInWords(node.state), toneOf(node.state || '')],
    [brokerInWords(cluster, node), brokerTone(cluster, node)],
    [node.voter === 'leader' && toneOf(node.port) !== 'good'
      ? translate('web.status.last-leader')
      : stateInWords(node.voter)],
    [lagInWords(node)],
  ];
}

/**
 * Says what the metadata has of a broker, and of when that is, if it is old.
 * @param {ClusterState} cluster @param {ClusterNode} node
 */
function brokerInWords(cluster, node) {
  const state = stateInWords(node.broker);
  if (!cluster.lost) {
    return state;
  }
  return cluster.frozenSince
    ? translate('web.status.as-of', state, cluster.frozenSince.slice(11, 19))
    : translate('web.status.stale', state);
}

/** @param {string} state */
function toneOf(state) {
  if (/answers|running/.test(state)) {
    return 'good';
  }
  if (/silent|paused|disconnected|stopping/.test(state)) {
    return 'warn';
  }
  return /refuses|down/.test(state) ? 'bad' : '';
}

/** @param {ClusterState} cluster @param {ClusterNode} node */
function brokerTone(cluster, node) {
  if (cluster.lost) {
    return 'warn';
  }
  return node.broker === 'fenced' ? 'bad' : '';
}

/** @param {ClusterNode} node */
function lagInWords(node) {
  if (node.lag == null) {
    return translate('web.compare.unknown');
  }
  return node.silentMs
    ? translate('web.status.no-fetch', node.lag, ms(node.silentMs))
    : translate('web.setting.records', node.lag);
}

// ---- Several runs ----

/** @type {(run: Run) => boolean} */
const isUnfinished = run => run.brokeOff || run.pending != null;

/** Each figure, and how it differs from the first run's. @param {Run[]} runs */
function differences(runs) {
  const figuresOf = runs.map(run => [...figures(run), ...faultFigures(run)]);
  const labels = unique(figuresOf.flat().map(({ label }) => label));
  const rows = labels.map(label => {
    const values = figuresOf.map(list => list.find(figure => figure.label === label));
    return el('tr', {}, el('th', { scope: 'row' }, label), values.map((figure, i) =>
      el('td', { class: 'n' },
        i ? difference(figure, values[0], isUnfinished(runs[0]) || isUnfinished(runs[i])) : null,
        figure ? figure.form(figure.value) : NO_VALUE)));
  });
  const names = runs.map(run => run.brokeOff ? translate('web.metric.aborted', run.name) : run.name);
  return table('differences', ['', ...names.map(name => [name, 'n'])], rows);
}

/** @param {Run} run */
function faultFigures(run) {
  const costs = run.outages.slice(0, MOST_ROWS).flatMap((outage, i) => [
    costFigure(translate('web.metric.fault-write-stall', i + 1), outage.gap && outage.gap.ms / 1000, dur),
    costFigure(translate('web.metric.fault-consumer-stall', i + 1), outage.consumerStall, dur),
    costFigure(translate('web.metric.time-to-controller', i + 1), since(outage, 'elected'), dur),
    costFigure(translate('web.metric.time-to-writable', i + 1), since(outage, 'firstAck'), dur),
    costFigure(translate('web.metric.time-to-resync', i + 1),
      since(outage, 'inSync', 'restored'), dur),
  ]);
  return costs.filter(isKnown);
}

/**
 * Says by how much a figure differs; it is no better or worse than one of a run that broke off.
 * @param {Figure | undefined} figure @param {Figure | undefined} first @param {boolean} isUnlike
 */
function difference(figure, first, isUnlike) {
  if (!figure || !first || figure.value === first.value) {
    return null;
  }
  const by = figure.value - first.value;
  const sign = by < 0 ? MINUS : '+';
  const share = Math.abs(Math.round(by / first.value * 100));
  const text = sign + figure.form(Math.abs(by))
    + (first.value && share ? ' (' + sign + translate('web.percentiles.percent', share) + ')' : '');
  const tone = by < 0 ? 'good' : 'bad';
  return el('small', { class: figure.less && !isUnlike ? tone : '' }, text);
}
