// Live, as long as nothing was checked: the main thing now. What a writer feels comes first, since the metadata may
// call everything well long after the last write came through; and the time goes on between two events.

/** What is older than this may have changed since. */
const QUIET_SECONDS = 10;
/** A producer waits when its acknowledgement is late by more than this, and than so many of its usual intervals. */
const LATE_SECONDS = 2;
const LATE_INTERVALS = 3;
/** Without a sign of the server for so long, the page does not know any more. */
const CONNECTED_MS = 4000;
/** The page asks for data every second: between two answers, the time goes on for so long. */
const ASKING_MS = 1500;

/** Writes the state of each run that is not over. */
function sayNow() {
  for (const element of byId('top').querySelectorAll('[data-now]')) {
    const run = data.runs[Number(element.getAttribute('data-now'))];
    const [tone, headline, ...rest] = stateOf(run);
    const others = [stepInWords(run), ...rest].filter(text => text !== headline);
    const texts = [headline, others.join(' ').trim()];
    element.className = 'verdict ' + tone;
    texts.forEach((text, i) => {
      if (element.children[i].textContent !== text) {
        element.children[i].textContent = text;
      }
    });
    sayWait(element.parentElement, run);
  }
}

/** Says which step of the lab runs, if one does. @param {Run} run */
function stepInWords({ phases }) {
  const step = last(phases);
  return step && step.to == null ? say('Step {0}: {1}.', phases.length, step.name) : '';
}

/**
 * The wait of the fault that it began with grows while it lasts.
 * @param {Element | null} head @param {Run} run
 */
function sayWait(head, run) {
  const waited = now(run) - longestWaitBegan(lateProducers(run));
  const isAll = lateProducers(run).length === run.waiting.length;
  if (!head || !isAll || Math.floor(waited) <= longestGap(run)) {
    return;
  }
  const text = waited < 60 ? say('{0} s', Math.floor(waited)) : dur(waited);
  head.querySelectorAll('.open:only-child b').forEach(figure => {
    figure.textContent = text;
  });
  head.querySelectorAll('li:has(.open:only-child) p .of').forEach(sum => {
    sum.textContent = say('{0} and more', text);
  });
}

/** Returns the class of a run's state, its main thing, and what else is known. @type {(run: Run) => string[]} */
function stateOf(run) {
  const late = lateProducers(run);
  const cluster = clusterInWords(run);
  if (late.length) {
    const isAll = late.length === run.waiting.length;
    return [isAll ? 'fail' : 'incomplete', lateInWords(run, late), sinceLastAck(run, late) + ' ' + cluster];
  }
  if (frozenSince(run)) {
    return ['fail', quorumLost(run.cluster), frozenInWords(run) + ' ' + writesInWords(run)];
  }
  const node = last(run.controller.node);
  if (node < 0) {
    return ['incomplete', say('No active controller.'), replicasInWords(run) + ' ' + writesInWords(run)];
  }
  const step = stepInWords(run);
  if (node == null && !run.acks) {
    const waiting = run.events ? say('Waiting for a controller.') : say('Waiting for events.');
    return ['none', step || waiting, waiting, replicasInWords(run)];
  }
  if (isQuiet(run)) {
    const since = say('Nothing is new since {0} UTC.', timeOfDay(run, run.end));
    return ['none', since, cluster + ' ' + writesInWords(run)];
  }
  const isShort = run.isr.x.length && last(run.isr.inSync) < last(run.isr.replicas);
  const tone = isShort || !isAnswering(run, node) ? 'incomplete' : 'pass';
  if (isWriting(run)) {
    return [tone, say('Writes are acknowledged.'), cluster];
  }
  return step
    ? [tone, step, cluster]
    : [tone, controllerInWords(run), replicasInWords(run) + ' ' + writesInWords(run)];
}

// ---- What a writer feels ----

/**
 * Returns the time of a live page. It stands still while the data is late, as on a busy machine: that nothing new is
 * here does not mean that nothing has happened. A clock elsewhere may be ahead.
 * @param {Run} run
 */
const now = run => Math.max(run.end, (Math.min(Date.now(), knownUntil + ASKING_MS) - run.t0) / 1000);

/** @param {Run} run */
const isQuiet = run => !run.cluster && now(run) - run.end > QUIET_SECONDS;

/** @param {Run} run */
const isWriting = run => isProducing(run) && run.waiting.length > 0;

/**
 * Returns the producers that have waited for too long: since when, and their usual interval. While the count grows,
 * it is the events that are late, and not the writes.
 * @param {Run} run
 */
function lateProducers(run) {
  /** @param {[number, number]} waiting */
  const isLate = ([since, usual]) => now(run) - since > Math.max(LATE_SECONDS, LATE_INTERVALS * usual);
  const late = isProducing(run) ? run.waiting.filter(isLate) : [];
  const isGrowing = run.hasGrown || Date.now() - (run.grewAt ?? 0) < LATE_SECONDS * 1000;
  return isGrowing && late.length === run.waiting.length ? [] : late;
}

/** @param {Run['waiting']} late */
const longestWaitBegan = late => min(late.map(([began]) => began));

/** @param {Run} run @param {Run['waiting']} late */
function lateInWords(run, late) {
  const seconds = Math.floor(now(run) - longestWaitBegan(late));
  const wait = seconds < 60 ? say('{0} s', seconds) : dur(seconds);
  return late.length === run.waiting.length
    ? say('No write acknowledged for {0}.', wait)
    : say('{0} of {1} producers: no write acknowledged for {2}.', late.length, run.waiting.length, wait);
}

/** @param {Run} run @param {Run['waiting']} late */
function sinceLastAck(run, late) {
  const began = timeOfDay(run, longestWaitBegan(late));
  return run.acks ? say('The last one was at {0} UTC.', began) : say('The producer began at {0} UTC.', began);
}

/** Says whether writes come through, or that nothing here can tell. @param {Run} run */
function writesInWords(run) {
  if (isWriting(run)) {
    return say('Writes are still acknowledged.');
  }
  if (run.producer || run.acks) {
    return say('No producer is writing now.');
  }
  return say('Whether writes are acknowledged is not known: no producer\u2019s events are here.') + beforeInWords(run);
}

/** Who came late says so. @param {Run} run */
function beforeInWords(run) {
  const isLate = run.cluster && !run.phases.length && !frozenSince(run);
  return isLate
    ? ' ' + say('What was before {0} UTC, when this dashboard started, is not known.', timeOfDay(run, 0))
    : '';
}

// ---- The cluster ----

/** @param {Run} run */
function clusterInWords(run) {
  return frozenSince(run)
    ? quorumLost(run.cluster) + ' ' + frozenInWords(run)
    : controllerInWords(run) + ' ' + replicasInWords(run);
}

/** Returns whether a node answers now, as far as is known. @param {Run} run @param {number} id */
function isAnswering(run, id) {
  const node = run.cluster?.nodes.find(known => known.id === id);
  return node ? !/refuses|silent/.test(node.port) : !isBrokenAt(run, id, run.end);
}

/** @param {Run} run */
function controllerInWords(run) {
  const node = last(run.controller.node);
  if (node == null) {
    return say('Nothing in the stream says who is the active controller.');
  }
  if (node < 0) {
    return say('No active controller.');
  }
  if (!isAnswering(run, node)) {
    return say('Node {0} was the active controller, and does not answer.', node);
  }
  const epoch = String(last(run.controller.epoch));
  return isQuiet(run)
    ? say('Node {0} was the active controller, epoch {1}.', node, epoch)
    : say('Node {0} is the active controller, epoch {1}.', node, epoch);
}

/** @param {Run} run */
const replicasInWords = ({ isr }) =>
  isr.x.length ? say('{0} of {1} replicas in sync.', last(isr.inSync), last(isr.replicas)) : '';

/**
 * Returns since when the metadata is frozen, as the cluster's own state has it, or else the stream; null if it is not.
 * Who began to watch when it was frozen already does not know since when.
 * @param {Run} run
 */
function frozenSince(run) {
  const { cluster, isr } = run;
  if (cluster) {
    const time = cluster.frozenSince?.slice(11, 23);
    return time && cluster.frozenBefore
      ? say('before {0} UTC, when this dashboard started', time)
      : time && say('{0} UTC', time);
  }
  if (!(last(isr.frozen) >= 0)) {
    return null;
  }
  const time = clock(run, last(isr.frozen));
  return wasFrozenFirst(run)
    ? say('before {0} UTC, when the stream\u2019s first watcher started', time)
    : say('{0} UTC', time);
}

/** @param {ClusterState | null} cluster */
const quorumLost = cluster => cluster
  ? say('Quorum lost: {0} of {1} voters {0|answers|answer}.', cluster.answering, cluster.voters)
  : say('Quorum lost: no active controller.');

/** @param {Run} run */
function frozenInWords(run) {
  const { isr } = run;
  const since = frozenSince(run) ?? '';
  return isr.x.length
    ? say('The metadata has been frozen since {0}, and still says that {1} of {2} replicas are in sync.',
      since, last(isr.inSync), last(isr.replicas))
    : say('The metadata has been frozen since {0}.', since);
}
