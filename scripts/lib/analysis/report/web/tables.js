// The page's tables: what each fault cost, latencies, errors, the nodes of a live cluster, differences between runs.

const MOST_ROWS = 100;
/** @type {Record<string, { name: string, title: string, colour: number }>} */
const CURVES = {
  service: { name: say('service time'), title: say('Service time'), colour: 0 },
  response: { name: say('response time'), title: say('Response time'), colour: 1 },
  e2e: { name: say('end to end'), title: say('End to end'), colour: 2 },
  acknowledgements: {
    name: say('producer\u2019s acknowledgements'),
    title: say('Producer\u2019s acknowledgements'),
    colour: 3,
  },
  commit: { name: say('commit'), title: say('Commit'), colour: 4 },
};

/**
 * Makes a table; a head is a text, or a text, a class and an explanation.
 * @param {string} kind @param {(string | string[])[]} heads @param {HTMLElement[]} rows
 */
function table(kind, heads, rows) {
  const head = heads.map(entry => {
    const [text, mark, title] = [entry].flat();
    return el('th', { scope: 'col', class: mark, title }, text);
  });
  return el('table', { class: kind }, el('thead', {}, el('tr', {}, head)), el('tbody', {}, rows));
}

/** @param {string} text */
const paragraph = text => el('p', { class: 'none' }, text);

// ---- Faults ----

/** The heads of the table of faults, and what explains them. */
const FAULT_HEADS = [
  [say('Fault'), ''],
  [say('At (UTC)'), say('The time of day, and the time on the axis')],
  [say('New controller'), say('How long it took until another node was the active controller')],
  [say('First partition takes writes again'), say('How long it took until a write was acknowledged again')],
  [say('All partitions do'), say('How long it took until writes to each partition were acknowledged again')],
  [say('Repaired'), say('After how long the node was started again, or the link was healed')],
  [say('All replicas in sync again'), say('How long it took until each replica had caught up with its leader')],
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
    table('cards faults', FAULT_HEADS.map(([text, title]) => [text, '', title]), rows),
    phaseTable(run),
    isCut ? paragraph(say('These are the first {0} of {1} faults.', rows.length, outages.length)) : null,
    memberFaults(run));
}

/** Names the members of consumer groups that were killed or paused. @param {Run} run */
function memberFaults(run) {
  if (!run.memberFaults.length) {
    return null;
  }
  const faults = run.memberFaults.slice(0, MOST_ROWS).map(({ member, state, t }) => state === 'killed'
    ? say('{0} killed at {1}', member, timeOfDay(run, t))
    : say('{0} paused at {1}', member, timeOfDay(run, t)));
  const more = run.memberFaults.length > MOST_ROWS ? ', \u2026' : '';
  return paragraph(say('Members of consumer groups: {0} (UTC).', faults.join(', ') + more));
}

/** @param {Run} run @param {FaultCost} outage */
function faultRow(run, outage) {
  const cells = [
    [clock(run, outage.at), rel(outage.at)],
    electionCell(run, outage),
    firstAckCell(run, outage),
    run.acks ? momentCell(run, outage, 'allAck', NONE) : [NONE],
    momentCell(run, outage, 'restored', LIVE ? say('not yet') : say('not seen')),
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
  return outage[moment] == null
    ? [none]
    : ['+' + dur(outage[moment] - outage.at), clock(run, outage[moment])];
}

/** What to say where a moment was not seen, by the remark of outages on it. */
const CONTROLLER_NOTES = {
  'note.no-controller-watched': say('not watched'),
  'note.controller-unknown': say('not known'),
  'note.not-elected': say('no election seen'),
  'note.no-quorum': say('no quorum'),
  'note.no-election': say('the same'),
};
const IN_SYNC_NOTES = {
  'note.nobody-watched': say('not watched'),
  'note.not-restored': say('not yet'),
  'note.not-in-sync': say('not seen'),
};

/** @param {FaultCost} outage @param {Record<string, string>} words @param {string} otherwise */
const noted = (outage, words, otherwise) =>
  outage.notes.map(note => words[note]).find(word => word) ?? otherwise;

/** @param {Run} run @param {FaultCost} outage */
const electionCell = (run, outage) => momentCell(run, outage, 'elected', noted(outage, CONTROLLER_NOTES, NONE));

/** @param {Run} run @param {FaultCost} outage */
const inSyncCell = (run, outage) =>
  momentCell(run, outage, 'inSync',
    noted(outage, IN_SYNC_NOTES, outage.hasReplicas ? say('not seen') : say('has no replicas')));

/** @param {Run} run @param {FaultCost} outage */
const firstAckCell = (run, outage) => momentCell(run, outage, 'firstAck', withoutAck(run, outage));

/** Says why no partition had to be waited for, or that it still is. @param {Run} run @param {FaultCost} outage */
function withoutAck(run, outage) {
  if (!run.acks) {
    return say('no producer');
  }
  if (outage.isOpen || outage.gap && !outage.gap.ended) {
    return say('none yet');
  }
  if (outage.notes.includes('note.only-back')) {
    return say('no gap before it was back');
  }
  return run.lastAck != null && run.lastAck < outage.at ? say('none seen') : say('no gap over 1 s');
}

/** @param {FaultCost} outage */
function faultButton(outage) {
  const onclick = () => showOutage(outage);
  return el('button', { title: say('Show it in the timeline'), onclick }, outage.name);
}

/** @param {FaultCost} outage */
function showOutage(outage) {
  const moments = [outage.firstAck, outage.elected, outage.allAck].filter(t => t != null);
  showFrom(outage.at, max(moments));
}

/** Shows a time in the timeline, with some of what was before and after it. @param {number} from @param {number} to */
function showFrom(from, to) {
  const width = Math.max(2, to - from);
  zoom(from - width * .15, from + width * 1.25);
  byId('timeline').scrollIntoView();
}

const PHASES = ['before', 'quorum', 'elect', 'lead', 'ack', 'open'];
/** The heads of the table of phases, and what explains them. */
const PHASE_HEADS = [
  [say('Longest wait after'), say('The longest time in which a partition acknowledged nothing')],
  [say('Partition'), ''],
  [say('Before the fault'), say('The partition waited already')],
  [say('No quorum'), say('Too few controllers were left to elect one')],
  [say('Election'), say('Until another controller was active')],
  [say('New leaders'), say('Until the partition had a live leader, and no dead replica had to confirm writes')],
  [say('First acknowledgement'), say('Until the client had found the leader, and its answer had come')],
  [say('Not over'), say('The partition waited still when the events ended')],
  [say('In all'), ''],
];

/** The phases of each fault's longest gap, as outages has worked them out. @param {Run} run */
function phaseTable(run) {
  const rows = run.outages.flatMap(({ name, gap }) => gap ? [cardRow(PHASE_HEADS.map(([text]) => text), 2, [
    name,
    gap.topic + '-' + gap.partition,
    ...PHASES.map(phase => ms(gap[phase + 'Ms'])),
    ms(gap.ms),
  ])] : []);
  return rows.length ? table('cards phases', numericFrom(PHASE_HEADS, 2), rows.slice(0, MOST_ROWS)) : null;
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
  say('Latency'), say('Records'), 'p50', 'p95', 'p99', 'p' + decimal(99.9), say('Maximum'),
];

/** @param {Run} run */
function latencyTable(run) {
  const curves = Object.entries(run.curves);
  if (!run.summaries.length && !curves.length) {
    return null;
  }
  const rows = curves.map(([tag, { n, p50, p95, p99, p999, max }]) => {
    const title = Object.hasOwn(CURVES, tag) ? CURVES[tag].title : tag;
    return cardRow(LATENCY_HEADS, 1, [title, num(n), ...[p50, p95, p99, p999, max].map(ms)]);
  });
  return table('cards', numericFrom(LATENCY_HEADS.map(text => [text]), 1), rows);
}

/** @param {Run} run */
function errorTable(run) {
  if (!run.errors.length) {
    return [];
  }
  const rows = run.errors.map(({ error, first, n }) =>
    el('tr', {}, [error, rel(first, .5), num(n)].map(text => el('td', {}, text))));
  return [el('h2', {}, say('Send errors')), table('errors', [say('Error'), say('First'), say('Times')], rows)];
}

// ---- The nodes of a live cluster ----

/** @param {Run} run */
function clusterTable(run) {
  const { cluster } = run;
  if (!cluster) {
    return [];
  }
  const heads = [
    say('Node'), say('Port'), cluster.runtime === 'docker' ? say('Container') : say('Process'), say('As a broker'),
    say('As a controller'), say('Behind the leader'),
  ];
  const rows = cluster.nodes.map(node => el('tr', {}, nodeCells(cluster, node).map(([text, mark], i) =>
    el('td', { 'data-label': heads[i], class: mark || '' }, text))));
  const since = frozenSince(run);
  return [
    el('h2', {}, say('The nodes, now')),
    table('cards nodes', heads, rows),
    el('p', { class: 'of' }, say('Ports and processes are of {0} UTC.', cluster.asOf.slice(11, 19))
      + (since ? ' ' + say('The metadata has been frozen since {0}.', since) : '')),
  ];
}

/** What can be said of a node. @type {Record<string, string>} */
const STATES = {
  answers: say('answers'),
  refuses: say('refuses'),
  silent: say('silent'),
  running: say('running'),
  down: say('down'),
  paused: say('paused'),
  disconnected: say('disconnected'),
  stopping: say('stopping'),
  unfenced: say('unfenced'),
  fenced: say('fenced'),
  leader: say('leader'),
  follower: say('follower'),
  voter: say('voter'),
};

/** @param {string | null} state */
const stateInWords = state => state ? STATES[state] ?? state : say('not known');

/** @param {ClusterState} cluster @param {ClusterNode} node */
function nodeCells(cluster, node) {
  return [
    [node.address ? say('{0} at {1}', node.id, node.address) : String(node.id)],
    [stateInWords(node.port), toneOf(node.port)],
    [stateInWords(node.state), toneOf(node.state || '')],
    [brokerInWords(cluster, node), brokerTone(cluster, node)],
    [node.voter === 'leader' && toneOf(node.port) !== 'good' ? say('was the leader') : stateInWords(node.voter)],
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
    ? say('{0} (as of {1})', state, cluster.frozenSince.slice(11, 19))
    : say('{0} (frozen)', state);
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
    return say('not known');
  }
  return node.silentMs
    ? say('{0} {0|record|records}, silent for {1}', node.lag, ms(node.silentMs))
    : say('{0} {0|record|records}', node.lag);
}

// ---- Several runs ----

/** Each figure, and how it differs from the first run's. @param {Run[]} runs */
function differences(runs) {
  const figuresOf = runs.map(run => [...figures(run), ...faultFigures(run)]);
  const labels = unique(figuresOf.flat().map(({ label }) => label));
  const rows = labels.map(label => {
    const values = figuresOf.map(list => list.find(figure => figure.label === label));
    return el('tr', {}, el('th', { scope: 'row' }, label), values.map((figure, i) =>
      el('td', { class: 'n' },
        i ? difference(figure, values[0], runs[0].brokeOff || runs[i].brokeOff) : null,
        figure ? figure.form(figure.value) : NONE)));
  });
  const names = runs.map(run => run.brokeOff ? say('{0} (broke off)', run.name) : run.name);
  return table('differences', ['', ...names.map(name => [name, 'n'])], rows);
}

/** @param {Run} run */
function faultFigures(run) {
  const costs = run.outages.slice(0, 6).flatMap((outage, i) => [
    cost(say('Fault {0}: new controller', i + 1), since(outage, 'elected'), dur),
    cost(say('Fault {0}: first partition takes writes again', i + 1), since(outage, 'firstAck'), dur),
    cost(say('Fault {0}: in sync again, after the repair', i + 1), since(outage, 'inSync', 'restored'), dur),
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
  const text = sign + figure.form(Math.abs(by)) + (first.value && share ? ' (' + sign + say('{0} %', share) + ')' : '');
  const tone = by < 0 ? 'good' : 'bad';
  return el('small', { class: figure.less && !isUnlike ? tone : '' }, text);
}
