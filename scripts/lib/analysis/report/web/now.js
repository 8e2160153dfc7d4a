// Writes the dashboard's headline while a run has no result yet. Stalled writes take priority over the cluster's
// metadata, which can look healthy long after the last successful write.

/** After this long without an event, the last known state may be out of date. */
const STALE_AFTER_SECONDS = 10;

/** A shorter stall doesn't become the headline. */
const MIN_STALL_SECONDS = 2;

/** The dashboard counts as disconnected after this long without a message from the server. */
const CONNECTION_TIMEOUT_MS = 4000;

/** The dashboard fetches data every second. Its clock may run this far ahead of the latest data. */
const MAX_EXTRAPOLATION_MS = 1500;

/**
 * @typedef {object} LiveStatus
 * @property {Outcome | 'none'} severity the headline's CSS class
 * @property {string} headline
 * @property {string[]} details
 */

/** Updates the headline of each run that is still in progress. */
function showLiveStatus() {
  for (const element of byId('top').querySelectorAll('[data-now]')) {
    const run = data.runs[Number(element.getAttribute('data-now'))];
    const { severity, headline, details } = unlessOutdated(run, liveStatus(run));
    const paragraph = details.join(' ').trim();

    element.className = 'verdict ' + severity;
    [headline, paragraph].forEach((text, i) => {
      if (element.children[i].textContent !== text) {
        element.children[i].textContent = text;
      }
    });
  }
}

/** @type {() => boolean} */
const hasLostServer = () => hasServerStopped || Date.now() - heardAt > CONNECTION_TIMEOUT_MS;

/**
 * Returns true if the page has lost its server, or if the server's watch of the cluster has stopped.
 * @type {(run: Run) => boolean}
 */
const hasLostContact = run => hasLostServer() || Boolean(run.cluster?.expired);

/**
 * Good news counts only while it is current. Bad news stays, with a warning unless it explains the stale data itself.
 * @param {Run} run
 * @param {LiveStatus} status
 * @returns {LiveStatus}
 */
function unlessOutdated(run, status) {
  const overview = run.cluster?.overview;
  if (!hasLostContact(run) && !overview?.outdated) {
    return status;
  }

  const warning = translate('web.live.outdated');
  if (status.severity === 'pass') {
    return { severity: 'incomplete', headline: warning, details: status.details };
  }

  const isExplained = !hasLostContact(run) && overview
    && (overview.leaderless || overview.brokersOnline < overview.brokers);
  return isExplained ? status : { ...status, headline: status.headline + ' ' + warning };
}

/**
 * Chooses the most important fact about the run's current state.
 * @param {Run} run
 * @returns {LiveStatus}
 */
function liveStatus(run) {
  const stall = statusOfStall(run);
  if (stall) {
    return stall;
  }
  if (run.cluster && leadsWithFindings(run, run.cluster.overview)) {
    return statusFromFindings(run, run.cluster);
  }

  if (frozenSince(run)) {
    const details = [describeFrozenMetadata(run), describeWrites(run)];
    return { severity: 'fail', headline: translate('web.now.quorum-lost'), details };
  }

  const controllerId = last(run.controller.node);
  if (controllerId < 0) {
    const details = [describeReplicas(run), describeWrites(run)];
    return { severity: 'incomplete', headline: translate('web.live.no-controller'), details };
  }

  const failure = run.pending?.failures[0];
  if (failure && !isWriting(run)) {
    const headline = (failure + ' ' + describeFindings(run.cluster?.overview.headline ?? [])).trim();
    return { severity: 'fail', headline, details: [translate('web.pending.others')] };
  }

  if (controllerId == null && !run.writers.length) {
    const waiting = run.events ? translate('web.live.awaiting-controller') : translate('web.live.awaiting-events');
    return { severity: 'none', headline: waiting, details: [describeReplicas(run)] };
  }

  if (isStale(run)) {
    const headline = translate('web.live.no-events', timeOfDay(run, run.end));
    return { severity: 'none', headline, details: [describeCluster(run), describeWrites(run)] };
  }
  return statusOfAvailableCluster(run, controllerId);
}

/**
 * While a producer writes to a cluster that only lacks replicas, its writes are the news.
 * @param {Run} run
 * @param {ClusterOverview} overview
 * @returns {boolean}
 */
function leadsWithFindings(run, { headline, severity, leaderless }) {
  const hasOtherNews = isWriting(run) || Boolean(run.pending?.failures.length);
  return headline.length > 0 && (severity === 'fail' || leaderless || !hasOtherNews);
}

/**
 * Shows the headline of watch-isr.
 * @param {Run} run
 * @param {ClusterState} cluster
 * @returns {LiveStatus}
 */
function statusFromFindings(run, { overview, lost, answering, voters }) {
  const quorum = overview.leaderless
    ? translate('web.now.voters-responding', answering, voters)
    : describeController(run);
  return {
    severity: lost ? 'fail' : overview.severity,
    headline: describeFindings(overview.headline),
    details: [describeFindings(overview.notes), quorum, describeWrites(run)],
  };
}

/** @type {(findings: Finding[]) => string} */
const describeFindings = findings => findings.map(finding => translate(finding.key, ...finding.arguments)).join(' ');

/**
 * @param {Run} run
 * @param {number} controllerId
 * @returns {LiveStatus}
 */
function statusOfAvailableCluster(run, controllerId) {
  const isUnderReplicated = run.isr.x.length > 0 && last(run.isr.inSync) < last(run.isr.replicas);
  const isDegraded = isUnderReplicated || !isResponsive(run, controllerId) || unresponsiveBrokers(run).length > 0;
  const severity = isDegraded ? 'incomplete' : 'pass';
  const details = [describeCluster(run)];
  if (isWriting(run)) {
    const unconfirmed = describeUnconfirmedWrites(run);
    return unconfirmed
      ? { severity: isDegraded ? 'incomplete' : 'none', headline: unconfirmed, details }
      : { severity, headline: translate('web.live.acknowledging'), details };
  }

  const isLab = run.phases.length > 0;
  if (isLab && run.acks) {
    return { severity: 'none', headline: translate('web.pending.verdict'), details };
  }

  const writes = isLab ? '' : describeWrites(run);
  return { severity, headline: describeController(run), details: [describeReplicas(run), writes] };
}

/**
 * Returns the current time in seconds since the start of the run. The clock stops while the data is late, as it can be
 * on a busy machine, because missing data doesn't prove that writes have stalled. The result is never earlier than the
 * last event, which may come from a machine whose clock is ahead.
 * @param {Run} run
 * @returns {number}
 */
function currentSeconds(run) {
  const nowMs = Math.min(Date.now(), knownUntil + MAX_EXTRAPOLATION_MS);
  return Math.max(run.end, (nowMs - run.t0) / 1000);
}

/** @type {(run: Run) => boolean} */
const isStale = run => !run.cluster && currentSeconds(run) - run.end > STALE_AFTER_SECONDS;

/**
 * Describes the stalls that the running writers have reported as still lasting.
 * @param {Run} run
 * @returns {LiveStatus | null}
 */
function statusOfStall(run) {
  const writers = runningWriters(run);
  const allSince = max(writers.map(({ allStalledSince }) => allStalledSince ?? Infinity), -Infinity);
  const someSince = min(writers.map(writer => writer.someStalledSince ?? writer.allStalledSince ?? Infinity));
  const now = max(writers.map(({ to }) => to), -Infinity);
  if (!(now - someSince >= MIN_STALL_SECONDS)) {
    return null;
  }

  // No-break spaces keep a narrow screen from separating the number and its unit.
  /** @param {number} start */
  const until = start => dur(now - start).replace(/ /g, '\u00a0');
  if (!(now - allSince >= MIN_STALL_SECONDS)) {
    const headline = translate('web.live.some-stalled', until(someSince));
    return { severity: 'incomplete', headline, details: [describeCauseOfStall(run)] };
  }

  const start = awaitsFirstAck(run)
    ? translate('web.live.producer-started', timeOfDay(run, allSince))
    : translate('web.now.last-ack', timeOfDay(run, run.lastAck ?? allSince));
  const headline = translate('web.live.no-ack', until(allSince));
  return { severity: 'fail', headline, details: [describeCauseOfStall(run), start] };
}

/**
 * Names a missing majority of controllers as the cause. In any other case, it only describes the cluster.
 * @param {Run} run
 * @returns {string}
 */
function describeCauseOfStall(run) {
  const { cluster } = run;
  if (!cluster?.lost || 2 * cluster.answering > cluster.voters) {
    return describeCluster(run);
  }
  return cluster.answering
    ? translate('web.now.few-controllers', cluster.answering, cluster.voters)
    : translate('web.now.no-controllers');
}

/**
 * @param {Run} run
 * @returns {string}
 */
function describeCluster(run) {
  const overview = run.cluster?.overview;
  if (overview?.headline.length) {
    const findings = describeFindings([...overview.headline, ...overview.notes]);
    return overview.leaderless ? findings : findings + ' ' + describeController(run);
  }

  return frozenSince(run)
    ? translate('web.now.quorum-lost') + ' ' + describeFrozenMetadata(run)
    : describeController(run) + ' ' + describeReplicas(run);
}

/**
 * Uses the live state of the node's port if it's available, and the run's events otherwise.
 * @param {Run} run
 * @param {number} nodeId
 * @returns {boolean}
 */
function isResponsive(run, nodeId) {
  const node = run.cluster?.nodes.find(({ id }) => id === nodeId);
  if (node?.port === 'unknown') {
    return node.broker !== 'fenced';
  }
  return node ? !/refuses|silent/.test(node.port) : !isBrokenAt(run, nodeId, run.end);
}

/**
 * A restarted node can be elected several seconds before it opens its port for clients.
 * @param {Run} run
 * @param {number} controllerId
 * @returns {boolean}
 */
function isControllerUp(run, controllerId) {
  const brokenSince = last(joinedSpans(brokenTimes(run, controllerId)))?.[0] ?? Infinity;
  const isElectedSince = last(run.controller.node) === controllerId && last(run.controller.x) > brokenSince;
  return isResponsive(run, controllerId) || (isElectedSince && isNewTerm(run));
}

/** A watcher can report the old term again, which doesn't show that its node is back. @type {(run: Run) => boolean} */
const isNewTerm = ({ controller: { epoch } }) => epoch.length > 1 && last(epoch) > max(epoch.slice(0, -1), -1);

/**
 * @param {Run} run
 * @returns {string}
 */
function describeController(run) {
  const controllerId = last(run.controller.node);
  if (controllerId == null) {
    return translate('web.now.controller-unknown');
  }
  if (controllerId < 0) {
    return translate('web.live.no-controller');
  }
  if (!isControllerUp(run, controllerId)) {
    return translate('web.now.controller-silent', controllerId);
  }

  const epoch = String(last(run.controller.epoch));
  return isStale(run)
    ? translate('web.now.controller-was', controllerId, epoch)
    : translate('web.now.controller-is', controllerId, epoch);
}

/**
 * @param {Run} run
 * @returns {string} empty if the figures show the replicas, or if the run has no ISR events
 */
function describeReplicas(run) {
  if (run.cluster || !run.isr.x.length) {
    return '';
  }

  const [inSync, replicas] = [last(run.isr.inSync), last(run.isr.replicas)];
  const brokers = unresponsiveBrokers(run);
  if (inSync === replicas && brokers.length) {
    return translate('web.now.stale-isr', replicas, brokers.length, brokers.join(', '));
  }
  return translate('web.now.in-sync', inSync, replicas);
}

/** @type {(run: Run) => number[]} */
const unresponsiveBrokers = run =>
  nodesOf(run).filter(id => !run.controllersOnly.includes(id) && !isResponsive(run, id));

/**
 * Describes when the metadata stopped changing because the quorum was lost. The live cluster state takes precedence
 * over the events. If the quorum was already lost when monitoring started, only an upper bound is known.
 * @param {Run} run
 * @returns {string | null | undefined} no text if the metadata isn't frozen
 */
function frozenSince(run) {
  const { cluster, isr } = run;
  if (cluster) {
    const liveTime = cluster.frozenSince?.slice(11, 23); // This is the HH:mm:ss.SSS part of an ISO timestamp.
    if (!liveTime) {
      return liveTime;
    }
    return cluster.frozenBefore
      ? translate('web.now.before-dashboard', liveTime)
      : translate('web.now.utc', liveTime);
  }

  const isFrozen = last(isr.frozen) >= 0;
  if (!isFrozen) {
    return null;
  }

  const time = clock(run, last(isr.frozen));
  return wasFrozenFirst(run)
    ? translate('web.now.before-monitoring', time)
    : translate('web.now.utc', time);
}

/**
 * @param {Run} run
 * @returns {string} empty if the figures mark the metadata as out of date
 */
function describeFrozenMetadata(run) {
  if (run.cluster) {
    return '';
  }

  const { isr } = run;
  const time = frozenSince(run) ?? '';
  if (!isr.x.length) {
    return translate('web.now.frozen', time);
  }

  return translate('web.now.frozen-isr', time, last(isr.listed), last(isr.replicas));
}
