// Shows the figures at the top of the dashboard: the brokers, the active controller, the partitions and the replicas.

/** Updates the figures. They are all out of date once no updates arrive. */
function showClusterFigures() {
  const run = data.runs[0];
  if (!run.cluster) {
    fill('cluster', []);
    return;
  }

  const { brokersOnline, brokers, controller, leaderless, outdated, total } = run.cluster.overview;
  const isDisconnected = hasLostContact(run);
  const isControllerDown = controller >= 0 && !isControllerUp(run, controller);
  const isMetadataOld = isDisconnected || outdated;

  fill('cluster', [
    { label: translate('web.cluster.brokers'), ...shareOf(brokersOnline, brokers), isOld: isDisconnected },
    {
      label: translate('web.cluster.controller'),
      value: nameController(run.cluster.overview),
      isWrong: leaderless || isControllerDown,
      isOld: isDisconnected || isControllerDown,
    },
    { label: translate('web.cluster.online'), ...shareOf(total.online, total.partitions), isOld: isMetadataOld },
    {
      label: translate('web.cluster.under-replicated'),
      value: num(total.underReplicated),
      isWrong: total.underReplicated > 0,
      isOld: isMetadataOld,
    },
    { label: translate('web.isr.title'), ...shareOf(total.inSync, total.replicas), isOld: isMetadataOld },
  ].map(clusterFigure));
}

/** @type {(count: number, all: number) => { value: string, isWrong: boolean }} */
const shareOf = (count, all) => ({ value: translate('web.isr.count', count, all), isWrong: count < all });

/**
 * @param {ClusterOverview} overview
 * @returns {string}
 */
function nameController({ controller, leaderless }) {
  if (controller >= 0) {
    return translate('web.answer.node', String(controller));
  }
  return leaderless ? translate('web.cluster.none') : translate('web.compare.unknown');
}

/**
 * @param {{ label: string, value: string, isWrong: boolean, isOld: boolean }} figure
 * @returns {HTMLElement}
 */
function clusterFigure({ label, value, isWrong, isOld }) {
  return el('div', { class: isOld ? 'old' : null },
    el('dt', {}, label),
    el('dd', { class: isWrong ? 'bad' : null }, value),
    el('dd', { class: 'warn' }, isOld ? translate('web.cluster.last-known') : ''));
}
