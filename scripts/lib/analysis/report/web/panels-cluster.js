// Panels of the cluster: nodes and controller, in-sync replicas, partitions that are under-replicated or offline.

/** @type {Panel} */
const nodesPanel = {
  ...lanes(run => nodesOf(run).map(id => translate('web.answer.node', String(id)))),
  title: translate('web.nodes.title'),
  top: 22,
  has: run => nodesOf(run).length > 0,
  height: run => 28 + 25 * nodesOf(run).length,

  draw(pen, run) {
    const ids = nodesOf(run);
    /** @type {NodeRows} */
    const rows = {
      ids,
      y: i => pen.y(ids.length - 1 - i),
      half: Math.abs(pen.y(0) - pen.y(.33)),
    };
    ids.forEach((id, i) => drawNode(pen, run, id, rows.y(i), rows.half));
    intervals(run.controller.x, run.end).forEach(([from, to], k) => {
      const row = ids.indexOf(run.controller.node[k]);
      if (row < 0) {
        drawNoController(pen, from, to, rows);
      } else {
        drawController(pen, run, k, rows);
      }
    });
  },

  read(run, t) {
    return [controllerAt(run, t), ...nodesOf(run).map(id => troubleAt(run, id, t))];
  },

  rest(run) {
    const active = run.controller.node.filter(node => node >= 0);
    const changes = active.filter((node, i) => i && node !== active[i - 1]).length;
    if (!active.length) {
      return [translate('web.nodes.no-controller-seen')];
    }
    if (changes) {
      return [translate('web.nodes.changes', changes, last(active))];
    }

    // Only the lab watches the controller from before its first fault until its end.
    const mayHaveMissed = run.faults.length > 0 && !run.phases.length;
    const hasDied = deathAfter(run, active[0], run.controller.x[0]) <= run.end;
    return mayHaveMissed || hasDied || run.controller.node.includes(NO_LEADER)
      ? [translate('web.nodes.only-controller', active[0])]
      : [translate('web.nodes.same-controller', active[0])];
  },

  key(run) {
    const ids = nodesOf(run);
    /** @param {number} state */
    const wasAny = state => ids.some(id => nodeStates(run, id).some(known => known[1] === state));
    return [
      [asLine(C.ink), translate('web.nodes.active-controller')],
      ...(wasAny(DOWN) ? [[asHatching(C.bad), translate('web.status.down')]] : []),
      ...(run.faults.some(fault => fault.isPowerLoss) ? [[C.ink, translate('web.nodes.no-power')]] : []),
      ...(wasAny(SILENT) ? [[asHatching(C.warn), translate('web.nodes.unresponsive')]] : []),
    ];
  },
};

/** @param {Pen} pen @param {Run} run @param {number} id @param {number} y @param {number} half */
function drawNode(pen, run, id, y, half) {
  const states = nodeStates(run, id);
  intervals(states.map(([t]) => t), run.end).forEach(([from, to], k) => {
    const state = states[k][1];
    const area = pen.row(from, to, y, half);
    if (state === UP) {
      pen.rect(area, nodeColour(id), .35);
    } else if (state === DOWN || state === SILENT) {
      drawBroken(pen, run, id, area, state);
    }
  });
}

/**
 * Draws a node that does not work as what it is: dead, silent, or without power.
 * @param {Pen} pen @param {Run} run @param {number} id @param {Area} area @param {number} state
 */
function drawBroken(pen, run, id, area, state) {
  const fault = last(run.faults.filter(({ node, t }) => node === id && t <= area.from + SIMULTANEOUS_SECONDS));
  if (!fault?.isPowerLoss) {
    pen.hatch(area, state === SILENT ? C.warn : C.bad);
    return;
  }
  pen.rect(area, C.ink, .8);
  pen.text(translate('web.nodes.no-power'), { ...area, y: (area.top + area.bottom) / 2 }, C.bg);
}

/** @param {Pen} pen @param {number} from @param {number} to @param {NodeRows} rows */
function drawNoController(pen, from, to, rows) {
  const lowest = rows.ids.length - 1;
  const top = rows.y(0) - rows.half * 1.4;
  const bottom = rows.y(lowest) + rows.half * 1.4;
  pen.rect({ from, to, top, bottom }, C.gap, .13);
  pen.text(translate('web.nodes.no-controller'), { from, to, y: top - 6 * pen.px }, C.bad, 2);
}

/** @param {Pen} pen @param {Run} run @param {number} k @param {NodeRows} rows */
function drawController(pen, run, k, rows) {
  const { x, node, epoch } = run.controller;
  const y = rows.y(rows.ids.indexOf(node[k]));
  const previous = k ? rows.ids.indexOf(node[k - 1]) : -1;
  if (previous >= 0 && last(activeTimes(run, k - 1))?.[1] === x[k]) {
    pen.path([[x[k], rows.y(previous)], [x[k], y]], C.ink, 3);
  }

  const labels = epoch[k] >= 0 ? [translate('web.nodes.epoch', String(epoch[k])), '' + epoch[k]] : [];
  for (const [from, to] of activeTimes(run, k)) {
    pen.path([[from, y], [to, y]], C.ink, 3);
    pen.firstText(labels, { from, to, y: y - rows.half - 1 }, C.ink, 3);
  }
}

/** @param {Run} run @param {number} t */
function controllerAt(run, t) {
  const node = holds(run.controller, 'node', t);
  if (node == null) {
    return null;
  }
  if (node < 0) {
    return translate('web.nodes.no-controller');
  }
  const termStart = holds(run.controller, 'x', t) ?? 0;
  return isBrokenAt(run, node, t) || deathAfter(run, node, termStart) <= t
    ? translate('web.nodes.last-controller', node)
    : translate('web.nodes.controller', node, String(holds(run.controller, 'epoch', t)));
}

/** @param {Run} run @param {number} id @param {number} t */
function troubleAt(run, id, t) {
  const state = last(nodeStates(run, id).filter(([from]) => from <= t))?.[1];
  if (state === SILENT) {
    return translate('web.nodes.node-unresponsive', id);
  }
  return state === DOWN ? translate('web.nodes.node-down', id) : null;
}

/** @param {Run} run */
const mostReplicas = run => Math.max(1, max(run.isr.replicas));

/**
 * Hatches the time without a quorum: what the metadata says then is of before.
 * @param {Pen} pen @param {Run} run
 */
function drawFrozen(pen, run) {
  for (const [from, to] of frozenTimes(run)) {
    pen.hatch(pen.column(from, to), C.soft);
    pen.text(translate('web.nodes.stale'), { from, to, y: pen.bottom - 9 * pen.px }, C.soft);
  }
}

/** @type {Panel} */
const isrPanel = {
  title: translate('web.isr.title'),
  unit: () => translate('web.isr.all-partitions'),
  has: run => run.isr.x.length > 0 && (LIVE || lowest(run) < max(run.isr.replicas)),
  height: () => 112,
  data: run => extended(run, run.isr, 'inSync', 'replicas'),
  series: () => [
    stepLine('in sync', () => C.lines[3], { fill: () => C.lines[3] + '1f' }),
    stepLine('replicas', () => C.soft, { width: 1, dash: [4, 4] }),
  ],
  y: run => [0, mostReplicas(run) * 1.12],
  axis: run => ({ splits: () => dividing(mostReplicas(run)) }),

  draw(pen, run) {
    intervals(run.isr.x, run.end).forEach(([from, to], i) => {
      if (offline(run)[i]) {
        pen.rect(pen.column(from, to), C.bad, .25);
      }
    });
    drawFrozen(pen, run);
  },

  read(run, t) {
    const { x, inSync, replicas, urp, partitions } = run.isr;
    const i = before(x, t);
    return i < 0 ? [] : [
      translate('web.isr.count', inSync[i], replicas[i]),
      translate('web.isr.under-replicated', urp[i], partitions[i]),
      translate('web.isr.offline-count', offline(run)[i]),
      frozenAt(run, t),
    ];
  },

  rest(run) {
    const { inSync, replicas } = run.isr;
    const latest = translate('web.isr.count', last(inSync), last(replicas));
    const current = hasLostContact(run) ? lastKnown(latest) : translate('web.pending.now', latest);

    // The total changes when topics are created or deleted, so each count is compared with the total at its own time.
    const missing = replicas.map((all, i) => all - inSync[i]);
    const worst = missing.indexOf(max(missing));
    return [
      missing[worst] ? translate('web.isr.minimum', inSync[worst], replicas[worst]) : translate('web.isr.always'),
      run.pending ? current : translate('web.isr.at-end', latest),
    ];
  },

  key: run => [
    [asLine(C.lines[3]), translate('web.isr.in-sync')],
    [asDashes(C.soft), translate('web.isr.all-replicas')],
    ...(max(offline(run)) ? [[C.bad + '40', translate('web.isr.some-offline')]] : []),
  ],
};
