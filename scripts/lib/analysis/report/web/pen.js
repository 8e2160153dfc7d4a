// What panels draw with: canvas pixels, times and rows clipped to the plot.

/** Where a line of labels ends that has none. */
const NOTHING_YET = -1e9;

class Pen {
  /** @param {uPlot} plot */
  constructor(plot) {
    this.plot = plot;
    this.ctx = plot.ctx;
    this.px = uPlot.pxRatio;
    this.left = plot.bbox.left;
    this.right = plot.bbox.left + plot.bbox.width;
    this.top = plot.bbox.top;
    this.bottom = plot.bbox.top + plot.bbox.height;
  }

  /** @param {number} t */
  x(t) {
    return Math.min(this.right, Math.max(this.left, this.plot.valToPos(t, 'x', true)));
  }

  /** @param {number} value */
  y(value) {
    return this.plot.valToPos(value, 'y', true);
  }

  /**
   * Returns an area of the plot, for rect and hatch.
   * @param {number} from @param {number} to @param {number} y @param {number} half
   */
  row(from, to, y, half) {
    return { from, to, top: y - half, bottom: y + half };
  }

  /** @param {number} from @param {number} to */
  column(from, to) {
    return { from, to, top: this.top, bottom: this.bottom };
  }

  /**
   * Draws, and leaves the canvas's settings as they were.
   * @param {Partial<CanvasRenderingContext2D>} settings @param {(ctx: CanvasRenderingContext2D) => void} drawing
   */
  draw(settings, drawing) {
    this.ctx.save();
    Object.assign(this.ctx, settings);
    drawing(this.ctx);
    this.ctx.restore();
  }

  /** @param {{ from: number, to: number }} times */
  isOutside({ from, to }) {
    return to < span[0] || from > span[1];
  }

  /** @param {Area} area @param {string} colour @param {number} alpha */
  rect(area, colour, alpha) {
    if (this.isOutside(area)) {
      return;
    }
    const left = this.x(area.from);
    const width = Math.max(this.x(area.to) - left, this.px);
    this.draw({ globalAlpha: alpha, fillStyle: colour }, ctx => {
      ctx.fillRect(left, area.top, width, area.bottom - area.top);
    });
  }

  /** @param {Area} area @param {string} colour */
  hatch(area, colour) {
    if (this.isOutside(area)) {
      return;
    }
    const left = this.x(area.from);
    const right = Math.max(this.x(area.to), left + this.px);
    const height = area.bottom - area.top;
    const step = 6 * this.px;
    this.draw({ globalAlpha: .1, fillStyle: colour, strokeStyle: colour, lineWidth: this.px }, ctx => {
      ctx.beginPath();
      ctx.rect(left, area.top, right - left, height);
      ctx.clip();
      ctx.fillRect(left, area.top, right - left, height);
      ctx.globalAlpha = .55;
      ctx.beginPath();
      for (let x = Math.floor((left - height) / step) * step; x < right; x += step) {
        ctx.moveTo(x, area.bottom);
        ctx.lineTo(x + height, area.top);
      }
      ctx.stroke();
    });
  }

  /**
   * Draws a line through points of a time and a y.
   * @param {[t: number, y: number][]} points @param {string} colour @param {number} width
   * @param {number[]} [dash] @param {number} [alpha]
   */
  path(points, colour, width, dash = [], alpha = 1) {
    const isOutside = points.every(([t]) => t < span[0]) || points.every(([t]) => t > span[1]);
    if (isOutside) {
      return;
    }
    this.draw({ globalAlpha: alpha, strokeStyle: colour, lineWidth: width * this.px }, ctx => {
      ctx.setLineDash(dash.map(length => length * this.px));
      ctx.beginPath();
      points.forEach(([t, y]) => ctx.lineTo(this.x(t), y));
      ctx.stroke();
    });
  }

  /** @param {number} t @param {string} colour */
  tick(t, colour) {
    if (t >= span[0] && t <= span[1]) {
      this.ctx.fillStyle = colour;
      this.ctx.fillRect(this.x(t), this.bottom - 7 * this.px, 2 * this.px, 7 * this.px);
    }
  }

  /** @param {number} size @param {number} [weight] */
  font(size, weight = 400) {
    this.ctx.font = weight + ' ' + size * this.px + 'px system-ui, sans-serif';
    this.ctx.textBaseline = 'middle';
    this.ctx.textAlign = 'left';
  }

  /**
   * Writes between two times, if there is room. Returns whether there is, or nothing of it would be seen.
   * @param {string} text @param {Place} place @param {string} colour @param {number} [inset]
   * @param {number} [size]
   */
  text(text, { from, to, y }, colour, inset = 5, size = 11) {
    if (to <= span[0] || from >= span[1]) {
      return true;
    }
    const left = this.x(from);
    const room = this.x(to) - left;
    let fits = false;
    this.draw({ fillStyle: colour }, ctx => {
      this.font(size);
      fits = ctx.measureText(text).width + 2 * inset * this.px <= room;
      if (fits) {
        ctx.fillText(text, left + inset * this.px, y);
      }
    });
    return fits;
  }

  /**
   * Writes in the middle between two times, if there is room. Returns whether there is.
   * @param {string} text @param {Place} place @param {string} colour @param {number} size
   */
  centred(text, { from, to, y }, colour, size) {
    const [left, right] = [this.x(from), this.x(to)];
    let fits = false;
    this.draw({ fillStyle: colour }, ctx => {
      this.font(size, size > 12 ? 700 : 400);
      const { width } = ctx.measureText(text);
      fits = width + 6 * this.px <= right - left;
      if (fits) {
        this.legible(ctx, text, (left + right - width) / 2, y);
      }
    });
    return fits;
  }

  /**
   * Writes from a time on, if that is shown. Returns where the text ends.
   * @param {string} text @param {number} t @param {number} y @param {string} colour
   */
  textAt(text, t, y, colour) {
    let end = -Infinity;
    if (t >= span[0] && t <= span[1]) {
      this.draw({ fillStyle: colour }, ctx => {
        this.font(11);
        const { width } = ctx.measureText(text);
        end = Math.min(this.x(t) + width, this.right);
        this.legible(ctx, text, end - width, y);
      });
    }
    return end;
  }

  /**
   * Writes over lines, which end around the letters.
   * @param {CanvasRenderingContext2D} ctx @param {string} text @param {number} left @param {number} y
   */
  legible(ctx, text, left, y) {
    if (ctx.fillStyle !== C.bg) {
      Object.assign(ctx, { strokeStyle: C.bg, lineWidth: 4 * this.px, lineJoin: 'round' });
      ctx.strokeText(text, left, y);
    }
    ctx.fillText(text, left, y);
  }

  /**
   * Fills what is below a stepped line, between two times.
   * @param {uPlot.AlignedData} data @param {Span} times @param {string} colour
   */
  steps([xs, ys], [from, to], colour) {
    this.draw({ fillStyle: colour, globalAlpha: .75 }, ctx => {
      ctx.beginPath();
      ctx.rect(this.x(from), this.top, Math.max(this.x(to) - this.x(from), this.px), this.bottom - this.top);
      ctx.clip();
      ctx.beginPath();
      for (let i = 0; i + 1 < xs.length; i++) {
        const top = this.y(ys?.[i] ?? 0);
        ctx.rect(this.x(xs[i]), top, this.x(xs[i + 1]) - this.x(xs[i]), this.bottom - top);
      }
      ctx.fill();
    });
  }

  /**
   * Writes the first of some texts that has room.
   * @param {string[]} texts @param {Place} place @param {string} colour @param {number} inset
   */
  firstText(texts, place, colour, inset) {
    texts.some(text => this.text(text, place, colour, inset));
  }

  /**
   * Writes at the begin of a bar whose it is.
   * @param {string} text @param {Place} place @param {string} colour
   */
  owner(text, place, colour) {
    this.text(text, place, inkOn(colour), 3, 10);
  }

  /**
   * Writes something that ends where a time begins; without room, something that begins there.
   * @param {string} text @param {Place} place @param {string} colour
   */
  textBefore(text, { from, y }, colour) {
    if (from < span[0] || from > span[1]) {
      return;
    }
    this.draw({ fillStyle: colour }, ctx => {
      this.font(11);
      const { width } = ctx.measureText(text);
      const left = this.x(from) - width - 4 * this.px;
      ctx.fillText(text, left < this.left ? Math.min(this.x(from) + 6 * this.px, this.right - width) : left, y);
    });
  }

  // ---- What is the same in several panels ----

  /**
   * Shades the times without any acknowledgement, and those of them without a controller once more.
   * @param {Run} run
   */
  gaps(run) {
    for (const [from, to] of run.gaps) {
      this.rect(this.column(from, to), C.gap, .11);
    }
    intervals(run.controller.x, run.end).forEach(([vacant, elected], i) => {
      if (run.controller.node[i] >= 0) {
        return;
      }
      for (const [from, to] of run.gaps.filter(gap => gap[0] < elected && gap[1] > vacant)) {
        this.rect(this.column(Math.max(from, vacant), Math.min(to, elected)), C.gap, .13);
      }
    });
  }

  /** Shades the times in which not every partition had an owner. @param {Run} run */
  rebalances(run) {
    run.rebalances.forEach(([from, to]) => this.rect(this.column(from, to), C.warn, .13));
  }

  /** Draws a line for each thing that was done, dashed where it was undone. @param {Run} run */
  marks(run) {
    for (const { t, isRepair } of run.deeds) {
      this.mark(t, isRepair ? C.good : C.bad, isRepair ? [4, 3] : []);
    }
  }

  /** @param {number} t @param {string} colour @param {number[]} dash */
  mark(t, colour, dash) {
    this.path([[t, this.top], [t, this.bottom]], colour, 1, dash, .8);
  }

  /** Draws, above the first panel, the steps of the experiment. @param {Run} run */
  phases(run) {
    run.phases.forEach((step, i) => {
      const area = { from: step.from, to: endOf(step, run), top: 0, bottom: 15 * this.px };
      if (!this.isOutside(area)) {
        this.rect(area, i % 2 ? C.line : C.wash, 1);
        this.firstText([(i + 1) + ' ' + step.name, '' + (i + 1)], { ...area, y: 8 * this.px }, C.soft, 2);
      }
    });
  }

  /**
   * Names what was done above the plot, and where there is room, whether to the active controller.
   * @param {Run} run @param {number} top @param {number} lines
   */
  deeds(run, top, lines) {
    const ends = Array.from({ length: lines }, () => NOTHING_YET);
    for (const { t, isRepair } of run.deeds) {
      this.path([[t, top * this.px], [t, this.top]], isRepair ? C.good : C.bad, 1);
    }
    for (const deed of labeledMarkers(run)) {
      const text = (deed.isRepair ? '\u25b8 ' : '\u2715 ') + deed.text;
      this.label(text, deed.t, top, ends, deed.isRepair ? C.good : C.bad);
    }
    if (ends[1] === NOTHING_YET) {
      ends[0] = Infinity;
      const ofController = labeledMarkers(run).filter(deed => targetsActiveController(run, deed));
      ofController.forEach(({ t }) => this.label(translate('web.nodes.active-controller'), t, top, ends, C.soft));
    }
  }

  /**
   * Writes from a time on into the first line that has room after its last label.
   * @param {string} text @param {number} t @param {number} top @param {number[]} ends @param {string} colour
   */
  label(text, t, top, ends, colour) {
    this.draw({ fillStyle: colour }, ctx => {
      this.font(12, colour === C.soft ? 400 : 600);
      const { width } = ctx.measureText(text);
      const left = Math.min(this.x(t) + 4 * this.px, this.right - width);
      const line = ends.findIndex(end => end < left - 6 * this.px);
      if (line >= 0) {
        this.legible(ctx, text, left, (top + 7 + line * 15) * this.px);
        ends[line] = left + width;
      }
    });
  }
}
