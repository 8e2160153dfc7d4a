// Shows the dashboard's table of topics. A topic opens to show its partitions.

/** Beyond this many rows, the table lists only unhealthy topics. The server sends the worst topics first. */
const MAX_TOPIC_ROWS = 25;

/** @type {Set<string>} */
const openTopics = new Set();

const TOPIC_HEADS = [
  translate('web.topics.topic'), translate('web.topics.partitions'), translate('web.topics.replication-factor'),
  translate('web.topics.min-isr'), translate('web.topics.out-of-sync'), translate('web.column.records'),
  translate('web.topics.size'), translate('web.topics.state'),
];
const PARTITION_HEADS = [
  translate('web.stalls.partition'), translate('web.topics.leader'), translate('web.topics.replicas'), 'ISR',
  translate('web.column.records'), translate('web.topics.state'),
];

/** @type {Record<string, string>} */
const PARTITION_STATE_LABELS = {
  'no-leader': translate('web.topics.no-leader'),
  'under-min-isr': translate('web.topics.under-min-isr'),
  'one-copy-left': translate('web.topics.one-copy-left'),
  'at-min-isr': translate('web.topics.at-min-isr'),
  'under-replicated': translate('web.topics.under-replicated'),
  'healthy': translate('web.topics.healthy'),
  'unknown': translate('web.compare.unknown'),
};

/** The focused topic stays in the table, even if worse topics push it past the limit. */
function showTopics() {
  const overview = data.runs[0].cluster?.overview;
  byId('topics').hidden = !overview;
  if (!overview) {
    return;
  }

  const filter = /** @type {HTMLInputElement} */ (byId('topic-filter'));
  filter.hidden = overview.topics.length <= MAX_TOPIC_ROWS && !filter.value;
  const matches = overview.topics.filter(({ name }) => name.toLowerCase().includes(filter.value.trim().toLowerCase()));
  const unhealthy = matches.filter(({ state }) => !['healthy', 'unknown'].includes(state.name));
  const limit = Math.max(MAX_TOPIC_ROWS, unhealthy.length);
  const focusedTopic = document.activeElement?.getAttribute('data-topic');
  const shown = keepOrderUnderPointer(matches, matches.filter(({ name }, i) => i < limit || name === focusedTopic));
  const rows = shown.flatMap(topicRows);
  const notes = [
    overview.outdated || hasLostContact(data.runs[0]) ? translate('web.topics.last-known') : '',
    matches.length > shown.length ? translate('web.topics.limit', shown.length, matches.length) : '',
  ];
  fill('topic-list', [
    rows.length ? table('topics', numericFrom(TOPIC_HEADS.map(text => [text]), 1), rows) : null,
    el('p', { class: 'warn' }, notes.join(' ').trim()),
    paragraph(rows.length ? translate('web.topics.method') : translate('web.topics.none')),
  ]);
}

/**
 * While the pointer is over the table, its topics stay in their rows, and further ones are added at the end.
 * @param {TopicRow[]} matches
 * @param {TopicRow[]} wanted
 * @returns {TopicRow[]}
 */
function keepOrderUnderPointer(matches, wanted) {
  const buttons = [...pointedAt('#topic-list > *')?.querySelectorAll('[data-topic]') ?? []];
  const byName = new Map(matches.map(topic => [topic.name, topic]));
  const kept = buttons.flatMap(button => byName.get(button.getAttribute('data-topic') ?? '') ?? []);
  return [...new Set([...kept, ...wanted])];
}

/** @param {Event} event */
function toggleTopic(event) {
  const name = event.target instanceof HTMLElement && event.target.dataset.topic;
  if (name) {
    if (!openTopics.delete(name)) {
      openTopics.add(name);
    }
    showTopics();
  }
}

/** @type {(state: PartitionState) => string} */
const labelOfState = ({ name }) =>
  hasLostContact(data.runs[0]) ? lastKnown(PARTITION_STATE_LABELS[name]) : PARTITION_STATE_LABELS[name];

/**
 * @param {PartitionState} state
 * @returns {string} a CSS class
 */
function toneOfState({ name, blocksWrites }) {
  if (name === 'healthy') {
    return '';
  }
  return blocksWrites ? 'bad' : 'warn';
}

/**
 * Returns the topic's row, and a row for its partitions, which is hidden until the topic is opened.
 * @param {TopicRow} topic
 * @returns {HTMLElement[]}
 */
function topicRows({ name, state, replicationFactors, minIsr, outOfSync, partitions }) {
  const isOpen = openTopics.has(name);
  const cells = [
    [num(partitions.length)],
    [replicationFactors.join(', ')],
    [ifKnown(minIsr, num), state.name === 'under-min-isr' ? 'bad' : ''],
    [num(outOfSync), outOfSync ? 'bad' : ''],
    [ifKnown(totalOf(partitions.map(({ records }) => records)), num)],
    [ifKnown(totalOf(partitions.map(({ bytes }) => bytes)), formatBytes)],
    [labelOfState(state), toneOfState(state)],
  ];

  return [
    el('tr', { class: 'topic' },
      el('td', {}, el('button', { 'data-topic': name, 'aria-expanded': isOpen }, name)),
      cells.map(([text, tone], i) => el('td', { class: 'n ' + (tone ?? ''), 'data-label': TOPIC_HEADS[i + 1] }, text))),
    el('tr', { hidden: isOpen ? null : '' },
      el('td', { colspan: TOPIC_HEADS.length },
        isOpen ? table('partitions', PARTITION_HEADS, partitions.map(partitionRow)) : null)),
  ];
}

/**
 * @param {PartitionRow} partition
 * @returns {HTMLElement}
 */
function partitionRow(partition) {
  const { id, state, leader, replicas, adding, inSync, records } = partition;
  const none = translate('web.cluster.none');
  const assigned = replicas.join(', ');
  const isLeaderDown = leader != null && (leader < 0 || !isResponsive(data.runs[0], leader));
  return el('tr', {},
    el('td', {}, id),
    el('td', { class: isLeaderDown ? 'bad' : null }, ifKnown(leader, node => node < 0 ? none : String(node))),
    el('td', {}, adding.length ? translate('web.topics.adding', assigned, adding.join(', ')) : assigned),
    el('td', { class: state.name === 'healthy' ? null : 'bad' }, inSync.join(', ') || none),
    el('td', {}, ifKnown(records, num)),
    el('td', { class: toneOfState(state) }, labelOfState(state)));
}

/**
 * A total is unknown if any of its parts is unknown.
 * @type {(values: (number | null)[]) => number | null}
 */
const totalOf = values => values.reduce((sum, value) => sum == null || value == null ? null : sum + value, 0);

/** @type {(value: number | null, format: (value: number) => string) => string} */
const ifKnown = (value, format) => value == null ? translate('web.compare.unknown') : format(value);

/**
 * @param {number} bytes
 * @returns {string}
 */
function formatBytes(bytes) {
  const units = translate('web.topics.byte-units').split(' ');
  const exponent = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return num(bytes / 1024 ** exponent) + ' ' + units[exponent];
}
