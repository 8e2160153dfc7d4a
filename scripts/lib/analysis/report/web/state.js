/* eslint prefer-const: off -- other files assign them */
'use strict';
// What all of the page's script shares. The files are one script, in the order that ReportPage has.

const LIVE = document.body.dataset.live === 'true';

/** Returns an element that the page has. @param {string} id */
const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {PageData} */
let data = JSON.parse(byId('data').textContent);
/** Live, when the server gave the last sign of life. */
let heardAt = Date.now();
/** This is true once the server has announced that it stops. */
let hasServerStopped = false;
/** Live, until when the data has what there was: of later times, nobody here knows anything. */
let knownUntil = performance.timeOrigin;
/** A timeline for each run. @type {Timeline[]} */
let views = [];
/** From when to when the timelines show. @type {Span} */
let span = [0, 1];
/** The time under the cursor, or null. @type {number | null} */
let hovered = null;
/** The ruler can't stay in view on paper, so each panel then gets its own time axis. */
let isPrinting = false;
/** Colours, as the style has them. */
let C = /** @type {Colours} */ ({});
