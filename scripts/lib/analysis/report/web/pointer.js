// Keeps the row or the control under the mouse pointer in its place while the dashboard changes.

/** This is the blank space above the page, in pixels. It replaces scrolling when the top of the page is visible. */
let headroom = 0;

/** Several updates in a row are compensated together. */
let isHolding = false;

/** A tapped element stays hovered, although no pointer rests on it. */
let isTouched = false;

/** Returns the innermost matching element under the mouse pointer. @param {string} selector */
const pointedAt = selector => isTouched ? undefined : [...document.querySelectorAll(`:is(${selector}):hover`)].at(-1);

/**
 * Runs an update, and then scrolls by as much as the update has moved the element under the pointer.
 * @param {() => void} update
 */
function holdingPointedRow(update) {
  if (isHolding) {
    update();
    return;
  }

  const held = pointedAt('tr, a, button, summary, input');
  const topBefore = held?.getBoundingClientRect().top ?? 0;
  update();

  // The charts apply their new sizes in microtasks.
  isHolding = true;
  queueMicrotask(() => {
    isHolding = false;
    const shift = held?.checkVisibility() ? held.getBoundingClientRect().top - topBefore : 0;
    if (Math.abs(shift) >= 1) {
      scrollBeyondEdges(scrollY - headroom + shift);
    } else if (!pointedAt('main')) {
      headroom = 0;
      Object.assign(document.documentElement.style, { paddingTop: '', minHeight: '' });
    }
  });
}

/** Adds blank space if the page is too short for this position, or if it is negative. @param {number} offset */
function scrollBeyondEdges(offset) {
  const { style } = document.documentElement;
  headroom = Math.max(0, -offset);
  style.paddingTop = headroom + 'px';
  style.minHeight = offset + innerHeight + 'px';
  scrollTo(scrollX, Math.max(0, offset));
}

for (const type of /** @type {const} */ (['pointerdown', 'pointermove'])) {
  addEventListener(type, event => {
    isTouched = event.pointerType === 'touch';
  });
}
