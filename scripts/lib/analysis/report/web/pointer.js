// Keeps the row or the control under the pointer in its place while the dashboard changes.

/** This is the blank space above the page, in pixels. It replaces scrolling when the top of the page is visible. */
let headroom = 0;

/** Several updates in a row are compensated together. */
let isHolding = false;

/**
 * Runs an update, and then scrolls by as much as the update has moved the element under the pointer.
 * @param {() => void} update
 */
function holdingPointedRow(update) {
  if (isHolding) {
    update();
    return;
  }

  const held = [...document.querySelectorAll('main :is(tr, a, button, summary, input):hover')].at(-1);
  const topBefore = held?.getBoundingClientRect().top ?? 0;
  update();

  // The charts apply their new sizes in microtasks.
  isHolding = true;
  queueMicrotask(() => {
    isHolding = false;
    const { style } = document.documentElement;
    if (!held?.isConnected) {
      headroom = 0;
      style.paddingTop = style.minHeight = '';
      return;
    }

    const shift = held.getBoundingClientRect().top - topBefore;
    if (Math.abs(shift) >= 1) {
      const offset = scrollY - headroom + shift;
      headroom = Math.max(0, -offset);
      style.paddingTop = headroom + 'px';
      style.minHeight = offset + innerHeight + 'px';
      scrollTo(scrollX, Math.max(0, offset));
    }
  });
}
