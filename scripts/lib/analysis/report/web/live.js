// Live: the server says that there is something new, and the page asks for it when it can.

const CURVE_INTERVAL_MS = 2000;

class Connection {
  constructor() {
    this.isLoading = false;
    this.hasMissed = false;
    this.lamp = el('span', { class: 'live' });
    this.text = el('span', {});
    byId('state').append(this.lamp, this.text);
  }

  start() {
    document.addEventListener('visibilitychange', () => this.loadIfSeen());
    setInterval(() => {
      this.show();
      holdingPointedRow(showLiveStatus);
    }, 500);
    this.listen();
    this.show();
  }

  listen() {
    const source = new EventSource('changes');
    source.onmessage = () => {
      heardAt = Date.now();
      hasServerStopped = false;
      this.show();
      this.loadIfSeen();
    };
    source.addEventListener('end', event => {
      heardAt = Date.now();
      knownUntil = heardAt;
      hasServerStopped = true;
      holdingPointedRow(() => showNew(JSON.parse(event.data)));
      this.show();
    });
    source.onerror = () => {
      this.show();
      if (source.readyState === EventSource.CLOSED) {
        setTimeout(() => this.listen(), 1000);
      }
    };
  }

  loadIfSeen() {
    if (!document.hidden) {
      this.load();
    }
  }

  /** Loads the data, once at a time; what changes meanwhile is loaded after that. */
  async load() {
    if (this.isLoading) {
      this.hasMissed = true;
      return;
    }
    this.isLoading = true;
    try {
      const askedAt = Date.now();
      const answer = await fetch('data', { cache: 'no-store' });
      if (!answer.ok) {
        throw new Error(String(answer.status));
      }
      const loaded = await answer.json();
      heardAt = Date.now();
      knownUntil = askedAt - Number(answer.headers.get('Read-Ago'));
      if (loaded.language !== LANGUAGE) {
        location.reload(); // the run's first step has said its language
        return;
      }
      holdingPointedRow(() => showNew(loaded));
    } catch {
      // The next change, or the next connection, asks again.
    } finally {
      this.isLoading = false;
      this.show();
    }
    if (this.hasMissed) {
      this.hasMissed = false;
      this.load();
    }
  }

  show() {
    holdingPointedRow(() => this.showState());
  }

  showState() {
    const isLost = hasLostServer();
    if (isLost !== this.lamp.classList.contains('off')) {
      this.lamp.classList.toggle('off', isLost);
      fillWords();
      views.forEach(view => view.say(hovered));
    }

    const isOver = !byId('top').querySelector('[data-now]');
    const state = isOver ? translate('web.live.ended') : translate('web.live.label');
    this.text.textContent = isLost ? this.whyLost(isOver) : state;
  }

  /** @param {boolean} isOver */
  whyLost(isOver) {
    const since = new Date(heardAt).toISOString().slice(11, 19);
    if (isOver) {
      return translate('web.live.open-report');
    }
    return hasServerStopped
      ? translate('web.live.stopped', since)
      : translate('web.live.disconnected', since);
  }
}

/** @param {PageData} loaded */
function showNew(loaded) {
  const before = whole();
  const showedAll = isSame(span, before);
  const showedUsual = isSame(span, opening());
  data = loaded;
  fill('top', parsed(loaded.top ?? ''));
  storyPlaces().forEach((place, i) => views[i] && place.replaceWith(views[i].places.story));
  assignNodeColours();
  if (data.runs.length !== views.length) {
    build();
    return;
  }
  fillWords();
  if (isFollowing) {
    span = lastMinute();
  } else if (showedUsual) {
    span = opening();
  } else if (showedAll) {
    span = whole();
  }
  views.forEach((view, i) => view.update(data.runs[i]));
  sayWhere();
  updateCurve();
}

/** Returns the elements of the top, which the server has made, with all text escaped. @param {string} html */
const parsed = html => [...new DOMParser().parseFromString(html, 'text/html').body.childNodes];

/** Draws the percentile curve anew, if it has changed, and not more often than is worth it. */
function updateCurve() {
  const { dataset } = byId('curve');
  const counts = data.runs.map(run => Object.entries(run.curves).map(([tag, curve]) => [tag, curve.n]));
  const now = JSON.stringify(counts);
  if (dataset.was === now || Date.now() - Number(dataset.at ?? 0) <= CURVE_INTERVAL_MS) {
    return;
  }
  dataset.was = now;
  dataset.at = String(Date.now());
  curvePlot?.destroy();
  curvePlot = null;
  drawCurve();
}

if (LIVE) {
  new Connection().start();
}
