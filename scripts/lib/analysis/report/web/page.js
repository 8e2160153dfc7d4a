// The page: what is where on it, and what happens when it is resized, printed, or its theme changes.

const hasSeveralRuns = () => data.runs.length > 1;

/** @type {(run: Run, text: string) => string} */
const aboutRun = (run, text) => hasSeveralRuns() ? run.name + ': ' + text : text;

/** Returns a grid with a column for each run. @param {HTMLElement[]} children */
function inColumns(children) {
  const grid = el('div', { class: 'columns' }, children);
  grid.style.setProperty('--columns', String(children.length));
  return grid;
}

/**
 * Updates an element's content. The focus stays with its topic or fault, even if that moves to another row.
 * @param {string} id @param {(Node | string | null)[]} children
 */
function fill(id, children) {
  const controls = () => [...byId(id).querySelectorAll('a, button, summary')];
  const focused = controls().find(control => control === document.activeElement);
  const subject = focused && subjectOf(focused);

  patchChildren(byId(id), el('div', {}, children));

  if (focused && !(focused.isConnected && subjectOf(focused) === subject)) {
    const moved = /** @type {HTMLElement | undefined} */ (controls().find(control => subjectOf(control) === subject));
    moved?.focus({ preventScroll: true });
  }
}

/** @type {(control: Element) => string} */
const subjectOf = control => listed([control.textContent, control.getAttribute('data-at')]);

/** Keeps unchanged nodes, so that a selection survives. @type {(shown: Element, next: Element) => void} */
function patchChildren(shown, next) {
  const [oldNodes, newNodes] = [[...shown.childNodes], [...next.childNodes]];
  oldNodes.forEach((node, i) => i < newNodes.length ? patch(node, newNodes[i]) : node.remove());
  shown.append(...newNodes.slice(oldNodes.length));
}

/** The server sends these parts of the header empty, because the script fills them in. */
const PLACEHOLDERS = ['.story', '[data-now]'];

/** Only the reader opens or closes a details element. @type {(shown: ChildNode, next: ChildNode) => void} */
function patch(shown, next) {
  if (shown.isEqualNode(next)) {
    return;
  }

  const isAlike = shown instanceof Element && next instanceof Element && shown.tagName === next.tagName
    && PLACEHOLDERS.every(selector => shown.matches(selector) === next.matches(selector));
  if (!isAlike) {
    shown.replaceWith(next);
  } else if (!shown.matches(PLACEHOLDERS.join())) {
    const obsolete = shown.getAttributeNames().filter(name => name !== 'open' && !next.hasAttribute(name));
    obsolete.forEach(name => shown.removeAttribute(name));
    next.getAttributeNames().forEach(name => shown.setAttribute(name, next.getAttribute(name) ?? ''));
    patchChildren(shown, next);
  }
}

// ---- Words ----

function fillWords() {
  showClusterFigures();
  showLiveStatus();
  showTopics();
  fill('now', data.runs.flatMap(clusterTable));
  const isPending = data.runs.some(run => run.pending);
  fill('figures', [
    isPending ? paragraph(translate('web.pending.metrics')) : null,
    hasSeveralRuns() ? differences(data.runs) : figureList(data.runs[0]),
  ]);
  fill('faults', withHeading(translate('web.page.fault-impact'), data.runs.filter(hasFaults).map(faultTable)));
  fill('tables', data.runs.map(latencyTable));
  fill('errors', withHeading(translate('web.metric.send-errors'), data.runs.flatMap(errorTable)));
  hideWithoutContent();
  const explained = byId('times').hidden ? null : el('p', {}, legend());
  fill('foot', [...data.runs.map(run => el('p', {}, sourceOf(run))), explained]);
}

/** @type {(title: string, parts: (HTMLElement | null)[]) => (HTMLElement | null)[]} */
const withHeading = (title, parts) => parts.length ? [el('h2', {}, title), ...parts] : [];

/** Leaves out the parts of the page that have nothing to show, as those of a run that has just begun. */
function hideWithoutContent() {
  const { runs } = data;
  const panels = Object.values(PANELS).filter(panel => !panel.where);
  byId('more').hidden = !runs.some(run => hasFaults(run) || figures(run).length);
  byId('times').hidden = !runs.some(run => panels.some(panel => panel.has(run)));
  byId('latency').hidden = !byId('tables').hasChildNodes();
}

/** @param {Run} run */
function figureList(run) {
  const list = figures(run).map(({ label, value, form }) =>
    el('div', {}, el('dt', {}, label), el('dd', {}, form(value))));
  return el('dl', { class: 'figures' }, list);
}

/** Says what the page of a run was made from, and what it does not show. @param {Run} run */
function sourceOf(run) {
  const unknown = Object.entries(run.undrawn).map(([type, n]) => type + ' (' + n + ')').join(', ');
  const sentences = [
    translate('web.footer.events', run.events),
    run.damaged
      ? translate('web.footer.damaged-lines', run.damaged, run.firstDamage)
      : '',
    ...run.summed,
    unknown ? translate('web.footer.unknown-events', unknown) : '',
  ];
  return aboutRun(run, sentences.filter(Boolean).join(' '));
}

function legend() {
  return [
    translate('web.footer.clocks'),
    data.runs[0].isAligned
      ? translate('web.footer.since-fault')
      : translate('web.footer.since-start'),
    translate('web.footer.stall-definition'),
    translate('web.zoom.help'),
  ].join(' ');
}

// ---- Plots ----

function build() {
  readColours();
  assignNodeColours();
  fillWords();
  document.body.classList.toggle('wide', hasSeveralRuns());
  span = linkedSpan() ?? opening();
  const roots = data.runs.map(() => el('div', {}));
  const rulers = data.runs.map(() => el('div', {}));
  const stories = storyPlaces();
  byId('ruler').replaceChildren(inColumns(rulers));
  byId('timeline').replaceChildren(inColumns(data.runs.map((run, i) =>
    el('div', {}, hasSeveralRuns() ? el('h2', {}, run.name) : null, roots[i]))));
  views = data.runs.map((run, i) => new Timeline(roots[i], run, { story: stories[i], ruler: rulers[i] }));
  drawCurve();
  sayWhere();
}

/** Returns where the top of the page has room for a run's first chart. @type {() => HTMLElement[]} */
const storyPlaces = () => [...byId('top').querySelectorAll('.story')].map(place => /** @type {HTMLElement} */ (place));

function addTools() {
  /** @type {(text: string, label: string, onclick: () => void) => HTMLElement} */
  const button = (text, label, onclick) => el('button', { 'aria-label': label, title: label, onclick }, text);
  const follow = button(translate('web.zoom.last-minute'), translate('web.zoom.follow'), () => {
    zoom(...lastMinute());
    isFollowing = true;
  });
  byId('tools').append(
    button(translate('web.zoom.whole-run'), translate('web.zoom.show-whole-run'), () => zoom(...whole())),
    button(MINUS, translate('web.zoom.out'), () => magnify(2)),
    button('+', translate('web.zoom.in'), () => magnify(.5)),
    button('\u2190', translate('web.zoom.earlier'), () => move(-.4)),
    button('\u2192', translate('web.zoom.later'), () => move(.4)),
    ...(LIVE ? [follow] : []),
    el('output', { id: 'where' }));
  byId('timeline').addEventListener('keydown', keyPressed);
}

/** Shows the fault of a clicked link or button in the timeline, with some time around it. @param {Event} event */
function showIncident(event) {
  const link = event.target instanceof Element ? event.target.closest('[data-seconds]') : null;
  if (!link) {
    return;
  }
  event.preventDefault();

  const at = Number(link.getAttribute('data-at'));
  const seconds = Math.max(2, Number(link.getAttribute('data-seconds')));
  zoom(at - seconds * .15, at + seconds * 1.25);

  // The section starts above the pinned ruler, which would cover the first lanes if they were scrolled to the top.
  byId('times').scrollIntoView();
  byId('timeline').focus({ preventScroll: true });
}

/** What is folded is printed as well, and folded again. @param {boolean} isPrinted */
function layOutForPrint(isPrinted) {
  for (const details of document.querySelectorAll('details')) {
    if (isPrinted) {
      details.dataset.was = String(details.open);
    }
    details.open = isPrinted || details.dataset.was === 'true';
  }
  isPrinting = isPrinted;
  resize();
}

function resize() {
  views.forEach(view => view.resize());
  curvePlot?.setSize({ width: curveWidth(), height: CURVE_HEIGHT });
}

function redraw() {
  readColours();
  views.forEach(view => view.redraw());
  curvePlot?.redraw(true, true);
}

function followWindow() {
  addEventListener('hashchange', () => zoom(...linkedSpan() ?? opening()));
  let width = innerWidth;
  addEventListener('resize', () => {
    if (innerWidth !== width) {
      width = innerWidth;
      resize();
    }
  });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
  addEventListener('beforeprint', () => layOutForPrint(true)); // later, the pages are counted already
  addEventListener('afterprint', () => layOutForPrint(false));
  matchMedia('print').addEventListener('change', () => {
    redraw();
    resize();
  });
}

byId('plots').hidden = false;
/** @type {HTMLDetailsElement} */ (byId('more')).open = hasSeveralRuns();
document.body.addEventListener('click', showIncident);
byId('topics').addEventListener('click', toggleTopic);
byId('topic-list').addEventListener('mouseleave', () => holdingPointedRow(showTopics));
byId('topic-filter').addEventListener('input', showTopics);
addTools();
build();
followWindow();
document.documentElement.dataset.ready = performance.now().toFixed(0);
