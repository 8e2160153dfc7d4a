// Shows the dashboard's table of topics. A topic opens to show its partitions.

/** With more topics than this, the table offers a filter, and lists the topics with a problem first. */
const MAX_TOPIC_ROWS = 25;

/** @type {Set<string>} */
const openTopics = new Set();

const TOPIC_HEADS = [
  translate('web.topics.topic'), translate('web.topics.partitions'), translate('web.topics.replication-factor'),
  translate('web.topics.min-isr'), translate('web.topics.out-of-sync'), translate('web.column.records'),
  translate('web.topics.size'),
];
const PARTITION_HEADS = [
  translate('web.stalls.partition'), translate('web.topics.leader'), translate('web.topics.replicas'), 'ISR',
  translate('web.column.records'),
];

/** Changes only the cells that differ, so that an update doesn't take away the focus or swallow a click. */
function showTopics() {
  const overview = data.runs[0].cluster?.overview;
  byId('topics').hidden = !overview;
  if (!overview) {
    return;
  }

  const filter = /** @type {HTMLInputElement} */ (byId('topic-filter'));
  filter.hidden = overview.topics.length <= MAX_TOPIC_ROWS && !filter.value;
  const matches = overview.topics.filter(({ name }) => name.toLowerCase().includes(filter.value.trim().toLowerCase()));
  if (matches.length > MAX_TOPIC_ROWS) {
    matches.sort((a, b) => Number(hasProblem(b)) - Number(hasProblem(a)));
  }

  const rows = matches.slice(0, MAX_TOPIC_ROWS).flatMap(topicRows);
  const notes = [
    overview.outdated ? translate('web.topics.last-known') : '',
    matches.length > MAX_TOPIC_ROWS ? translate('web.topics.limit', MAX_TOPIC_ROWS, matches.length) : '',
  ];
  patch(byId('topic-list'), el('div', { id: 'topic-list' },
    rows.length ? table('topics', numericFrom(TOPIC_HEADS.map(text => [text]), 1), rows) : null,
    el('p', { class: 'warn' }, notes.join(' ').trim()),
    paragraph(rows.length ? translate('web.topics.method') : translate('web.topics.none'))));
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

/** @type {(partition: PartitionRow) => number} */
const outOfSync = partition => partition.replicas.length - partition.inSync.length;

/** @type {(topic: TopicRow) => boolean} */
const hasProblem = topic => topic.partitions.some(partition => partition.leader == null || outOfSync(partition) > 0);

/**
 * Returns the topic's row, and a row for its partitions, which is hidden until the topic is opened.
 * @param {TopicRow} topic
 * @returns {HTMLElement[]}
 */
function topicRows({ name, minIsr, partitions }) {
  const isOpen = openTopics.has(name);
  const missingReplicas = totalOf(partitions.map(outOfSync));
  const cells = [
    [num(partitions.length)],
    [inOrder(unique(partitions.map(({ replicas }) => replicas.length))).join(', ')],
    [ifKnown(minIsr, num), partitions.some(({ inSync }) => inSync.length < (minIsr ?? 0)) ? 'bad' : ''],
    [num(missingReplicas), missingReplicas ? 'bad' : ''],
    [ifKnown(totalOf(partitions.map(({ records }) => records)), num)],
    [ifKnown(totalOf(partitions.map(({ bytes }) => bytes)), formatBytes)],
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
  const { id, leader, replicas, inSync, records } = partition;
  const isLeaderUp = leader != null && isResponsive(data.runs[0], leader);
  return el('tr', {},
    el('td', {}, id),
    el('td', { class: isLeaderUp ? null : 'bad' }, ifKnown(leader, String)),
    el('td', {}, replicas.join(', ')),
    el('td', { class: outOfSync(partition) ? 'bad' : null }, inSync.join(', ') || translate('web.cluster.none')),
    el('td', {}, ifKnown(records, num)));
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
