/** Draws a log as a strip on a canvas: single records if they fit, or else its segment files. */
import { type LogViewPalette, paletteColorFor } from "./palette.ts";
import { firstVisibleOffset, type OffsetScale, offsetToX, pixelsPerRecord } from "./scale.ts";
import type { PartitionLogViewModel } from "./shown-log.ts";

export interface DrawingArea {
  readonly left: number;
  readonly top: number;
  readonly height: number;
}

/** Newly arrived records, and the strength of their highlight: 1 is new, 0 is old. */
export interface NewRecordsHighlight {
  readonly from: number;
  readonly to: number;
  readonly freshness: number;
}

/** A log as drawn in one frame. While records arrive, `end` is animated towards the actual end. */
export interface LogAnimationFrame {
  readonly log: PartitionLogViewModel;
  readonly end: number;
  readonly arrivals: readonly NewRecordsHighlight[];
}

type Context = CanvasRenderingContext2D;

const cellPixelsMin = 7;
const roundedPixelsMin = 12;
const textPixelsMin = 18;
const radius = 4;
const segmentGap = 2;
/** The height of the band for copies, as a part of the strip's. */
const copiesShare = 0.25;

export function drawLog(
  context: Context,
  drawn: LogAnimationFrame,
  scale: OffsetScale,
  box: DrawingArea,
  palette: LogViewPalette,
): void {
  context.save();
  context.beginPath();
  context.roundRect(box.left, box.top, scale.width, box.height, radius);
  context.fillStyle = palette["log-track"];
  context.fill();
  context.clip();
  context.translate(box.left, box.top);
  const strip = new Strip(context, drawn, scale, box.height, palette);
  if (pixelsPerRecord(scale) >= cellPixelsMin) strip.drawCells();
  else strip.drawSegments();
  strip.drawCopies();
  strip.drawWhatIsNotCommitted();
  strip.fadeWhatCameLater();
  context.restore();
  drawCursors(context, drawn, scale, box, palette);
}

class Strip {
  readonly #context: Context;
  readonly #drawn: LogAnimationFrame;
  readonly #scale: OffsetScale;
  readonly #height: number;
  readonly #palette: LogViewPalette;

  constructor(context: Context, drawn: LogAnimationFrame, scale: OffsetScale, height: number, palette: LogViewPalette) {
    this.#context = context;
    this.#drawn = drawn;
    this.#scale = scale;
    this.#height = height;
    this.#palette = palette;
  }

  drawCells(): void {
    const { log, end } = this.#drawn;
    const pixels = pixelsPerRecord(this.#scale);
    const first = Math.max(this.#start, Math.floor(this.#first));
    for (let offset = first; offset < Math.min(end, first + this.#scale.span + 2); offset++) {
      const cell = log.cellAt?.(offset);
      const color = cell?.kind === undefined ? this.#palette["log-record"] : paletteColorFor(this.#palette, cell.kind);
      this.#drawCell(offset, pixels, color);
      const freshness = this.#drawn.arrivals.find(({ from, to }) => offset >= from && offset < to)?.freshness ?? 0;
      if (freshness > 0) {
        this.#context.globalAlpha = freshness;
        this.#drawCell(offset, pixels, this.#palette["log-fresh"]);
        this.#context.globalAlpha = 1;
      }
      const text = cell?.text ?? (pixels >= textPixelsMin ? String(offset) : "");
      this.#drawText(text, this.#xOf(offset) + pixels / 2, pixels - 4);
    }
  }

  #drawCell(offset: number, pixels: number, color: string): void {
    const context = this.#context;
    context.fillStyle = color;
    if (pixels < roundedPixelsMin) {
      context.fillRect(this.#xOf(offset), 0, pixels - 1, this.#height);
      return;
    }
    context.beginPath();
    context.roundRect(this.#xOf(offset) + 1, 0, pixels - 2, this.#height, radius);
    context.fill();
  }

  #drawText(text: string, middle: number, room: number): void {
    const context = this.#context;
    context.font = `${Math.min(13, this.#height * 0.6)}px ${this.#palette.font}`;
    if (text === "" || context.measureText(text).width > room) return;
    context.fillStyle = this.#palette.ink;
    context.textAlign = "center";
    context.textBaseline = "middle";
    context.fillText(text, middle, this.#height / 2 + 1);
  }

  /** Segment files alternate between two shades, so that deletions are visible. */
  drawSegments(): void {
    const { log, end, arrivals } = this.#drawn;
    const start = this.#start;
    const starts = [start, ...(log.segments ?? []).filter((offset) => offset > start && offset < end)];
    // Counted from the end, so a file keeps its shade when the oldest one is deleted.
    for (const [at, start] of starts.entries()) {
      const next = starts[at + 1];
      const shade = (starts.length - at) % 2 === 1 ? "log-record" : "log-record-next";
      this.#fill(start, next ?? end, this.#palette[shade], { gap: next === undefined ? 0 : segmentGap });
    }
    for (const { from, to, freshness } of arrivals) {
      this.#context.globalAlpha = freshness;
      this.#fill(from, Math.min(to, end), this.#palette["log-fresh"]);
      this.#context.globalAlpha = 1;
    }
  }

  /** Copies in remote storage are a band at the bottom. Where the broker has no records, only the band is left. */
  drawCopies(): void {
    const { log, end } = this.#drawn;
    if (log.stored === undefined) return;
    const height = Math.max(3, Math.round(this.#height * copiesShare));
    this.#fill(log.start, Math.min(log.stored.end, end), this.#palette["log-stored"], { top: this.#height - height });
  }

  /** Records above the high watermark, which consumers cannot see yet. */
  drawWhatIsNotCommitted(): void {
    const { log, end } = this.#drawn;
    if (log.highWatermark === undefined || log.highWatermark >= log.end) return;
    this.#context.globalAlpha = 0.7;
    this.#fill(Math.min(log.highWatermark, end), end, this.#palette.surface);
    this.#context.globalAlpha = 1;
    this.#context.fillStyle = this.#palette["log-edge"];
    this.#context.fillRect(this.#xOf(log.highWatermark) - 1, 0, 2, this.#height);
  }

  fadeWhatCameLater(): void {
    const { log, end } = this.#drawn;
    if (log.moment === undefined) return;
    this.#context.globalAlpha = 0.72;
    this.#fill(log.moment, end, this.#palette["log-track"]);
    this.#context.globalAlpha = 1;
  }

  /** At least two pixels wide, so that a short log is visible beside long ones. */
  #fill(from: number, to: number, color: string, { gap = 0, top = 0 } = {}): void {
    if (to <= from) return;
    const right = this.#xOf(to) - gap;
    const left = Math.min(Math.max(0, this.#xOf(from)), right - 2);
    this.#context.fillStyle = color;
    this.#context.fillRect(left, top, Math.max(2, right - left), this.#height - top);
  }

  /** The first offset on the broker. */
  get #start(): number {
    const { start, stored } = this.#drawn.log;
    return Math.max(start, stored?.localStart ?? start);
  }

  get #first(): number {
    return firstVisibleOffset(this.#scale, { start: this.#drawn.log.start, end: this.#drawn.end });
  }

  #xOf(offset: number): number {
    return (offset - this.#first) * pixelsPerRecord(this.#scale);
  }
}

function drawCursors(
  context: Context,
  { log, end }: LogAnimationFrame,
  scale: OffsetScale,
  box: DrawingArea,
  palette: LogViewPalette,
): void {
  for (const { offset, kind } of log.cursors ?? []) {
    const x = offsetToX(Math.min(offset, end), scale, { start: log.start, end });
    const left = box.left + Math.min(scale.width, Math.max(0, x));
    context.fillStyle = palette.ink;
    context.fillRect(left - 1, box.top - 2, 2, box.height + 4);
    context.beginPath();
    context.arc(left, box.top + box.height + 3, 3.5, 0, Math.PI * 2);
    context.fillStyle = paletteColorFor(palette, kind);
    context.fill();
    context.strokeStyle = palette.ink;
    context.lineWidth = 1;
    context.stroke();
  }
}
