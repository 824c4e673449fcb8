/**
 * Draws logs as strips on a common scale, animated while records arrive. It depends on no server and no framework, so
 * the console and the introduction share it.
 *
 * ```ts
 * const view = new LogView(element, { align: "start", span: 12 });
 * view.onPick = (log, offset) => …;      // the user has selected a record or a cursor
 * view.show([{ id: "0", name: "log", start: 0, end: 3, cellAt: (offset) => ({ text: words[offset] }), sentence: … }]);
 * view.show(…);                          // again after each change; the strips are animated
 * view.close();
 * ```
 *
 * The strips are drawn on one canvas. Names, cursors and facts are elements above it, and each log has a sentence for
 * screen readers.
 */
import "./log-view.css";
import { type DrawingArea, drawLog, type LogAnimationFrame } from "./draw-log.ts";
import { drawHoveredRecord, drawTimeMarker, recordPixelRange, timeMarkerX } from "./draw-marks.ts";
import { type HoveredRecord, moveCursorByKeyboard } from "./keyboard-cursor.ts";
import { LogViewRow } from "./log-row.ts";
import { ThemeColors } from "./palette.ts";
import { type OffsetScale, widestOffsetSpan, xToOffset } from "./scale.ts";
import type { PartitionLogViewModel } from "./shown-log.ts";

export interface LogViewOptions {
  /** See `Scale`. `end` by default. */
  readonly align?: OffsetScale["align"];
  /** The number of records that fit into the width. By default that of the longest log. */
  readonly span?: number | undefined;
  /** The duration of the animation to a new end: the interval between two states. */
  readonly moveMs?: number;
  /** The label of the list for screen readers. */
  readonly label?: string;
  /** Whether the arrow keys move between records, and Enter selects one. */
  readonly isSteered?: boolean;
}

/** Logs with fewer records do not fill the width, so that they look short. */
const spanMin = 20;
/** Views with more logs have thin strips without labels. */
const labelledLogsMax = 16;

export class LogView {
  /** Called when the user selects a record, or a cursor with its next offset. */
  onPick: ((log: PartitionLogViewModel, offset: number) => void) | undefined;
  /** Called with the record under the pointer or the keyboard cursor; with undefined if there is none. */
  onPoint: ((pointed: HoveredRecord | undefined) => void) | undefined;
  readonly #element: HTMLElement;
  readonly #list = document.createElement("ul");
  readonly #canvas = document.createElement("canvas");
  readonly #colors: ThemeColors;
  readonly #rows = new Map<string, LogViewRow>();
  readonly #sizes: ResizeObserver;
  readonly #ending = new AbortController();
  #options: LogViewOptions;
  #pointed: HoveredRecord | undefined;
  #frame = 0;

  constructor(element: HTMLElement, options: LogViewOptions = {}) {
    this.#element = element;
    this.#options = options;
    element.classList.add("log-view");
    this.#list.ariaLabel = options.label ?? "Logs";
    this.#canvas.ariaHidden = "true";
    this.#colors = new ThemeColors(element);
    const behind = document.createElement("div");
    behind.className = "log-canvas";
    behind.append(this.#canvas);
    element.append(behind, this.#list);
    this.#sizes = new ResizeObserver(() => this.#draw());
    this.#sizes.observe(element);
    this.#sizes.observe(this.#list);
    const { signal } = this.#ending;
    element.addEventListener("scroll", () => this.#draw(), { signal, passive: true });
    element.addEventListener("pointermove", (event) => this.#point(this.#recordAt(event)), { signal });
    for (const leaving of ["pointerleave", "blur"])
      element.addEventListener(leaving, () => this.#point(undefined), { signal });
    element.addEventListener("keydown", (event) => this.#steer(event), { signal });
    if (options.isSteered) element.tabIndex = 0;
    element.addEventListener("click", (event) => this.#click(event), { signal });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#draw(), { signal });
  }

  /** Options that are not given stay the same. */
  set(options: LogViewOptions): void {
    this.#options = { ...this.#options, ...options };
    this.#draw();
  }

  show(logs: readonly PartitionLogViewModel[]): void {
    const nowMs = performance.now();
    const ids = new Set(logs.map(({ id }) => id));
    for (const [id, row] of this.#rows) {
      if (ids.has(id)) continue;
      row.element.remove();
      this.#rows.delete(id);
    }
    for (const [at, log] of logs.entries()) {
      const row = this.#rows.get(log.id) ?? this.#addRow(log);
      row.show(log, nowMs, this.#moveMs);
      if (this.#list.children[at] !== row.element)
        this.#list.insertBefore(row.element, this.#list.children[at] ?? null);
    }
    this.#element.classList.toggle("log-thin", logs.length > labelledLogsMax);
    this.#draw();
  }

  close(): void {
    cancelAnimationFrame(this.#frame);
    this.#ending.abort();
    this.#sizes.disconnect();
    this.#element.replaceChildren();
  }

  #addRow(log: PartitionLogViewModel): LogViewRow {
    const row = new LogViewRow(log, ({ offset }) => this.onPick?.(row.log, offset));
    this.#rows.set(log.id, row);
    return row;
  }

  get #moveMs(): number {
    return matchMedia("(prefers-reduced-motion: reduce)").matches ? 0 : (this.#options.moveMs ?? 1000);
  }

  /** Draws a frame, and requests the next one while something is moving. */
  #draw(): void {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => {
      const nowMs = performance.now();
      this.#drawAt(nowMs);
      if ([...this.#rows.values()].some((row) => row.isMoving(nowMs, this.#moveMs))) this.#draw();
    });
  }

  #drawAt(nowMs: number): void {
    const rows = this.#rowsInOrder();
    const context = this.#canvas.getContext("2d");
    if (context === null) return;
    const { clientWidth: width, clientHeight: height, scrollTop } = this.#element;
    this.#resize(width, height);
    const density = devicePixelRatio;
    context.setTransform(density, 0, 0, density, 0, 0);
    context.clearRect(0, 0, width, height);
    const drawn = rows.map((row) => row.drawnAt(nowMs, this.#moveMs));
    const scale = this.#scaleOf(rows, drawn);
    const areas: DrawingArea[] = [];
    for (const [at, row] of rows.entries()) {
      const log = drawn[at];
      const top = row.strip.offsetTop - scrollTop;
      if (log === undefined || top > height || top + row.strip.offsetHeight < 0) continue;
      const box = { left: row.strip.offsetLeft, top, height: row.strip.offsetHeight };
      if (log.log.trouble === undefined) drawLog(context, log, scale, box, this.#colors.palette);
      if (row.log.id === this.#pointed?.log.id)
        drawHoveredRecord(context, box, recordPixelRange(this.#pointed.offset, log, scale), this.#colors.palette.ink);
      if (rows.length <= labelledLogsMax) row.placeLabels(scale, log.end);
      if (log.log.moment !== undefined) areas.push({ ...box, left: box.left + timeMarkerX(log, scale) });
    }
    drawTimeMarker(context, areas, this.#colors.palette["log-fresh"]);
  }

  #rowsInOrder(): LogViewRow[] {
    const byElement = new Map(Array.from(this.#rows.values(), (row) => [row.element as Element, row]));
    return Array.from(this.#list.children, (element) => byElement.get(element)).filter((row) => row !== undefined);
  }

  #scaleOf(rows: readonly LogViewRow[], drawn: readonly LogAnimationFrame[]): OffsetScale {
    const { align = "end", span } = this.#options;
    const width = rows[0]?.strip.offsetWidth ?? 0;
    const longest = widestOffsetSpan(drawn.map(({ log, end }) => ({ start: log.start, end })));
    return { align, width, span: span ?? Math.max(longest, spanMin) };
  }

  #resize(width: number, height: number): void {
    const [wide, high] = [Math.round(width * devicePixelRatio), Math.round(height * devicePixelRatio)];
    if (this.#canvas.width === wide && this.#canvas.height === high) return;
    this.#canvas.width = wide;
    this.#canvas.height = high;
    this.#canvas.style.width = `${width}px`;
    this.#canvas.style.height = `${height}px`;
  }

  #point(pointed: HoveredRecord | undefined): void {
    if (pointed?.log.id === this.#pointed?.log.id && pointed?.offset === this.#pointed?.offset) return;
    this.#pointed = pointed;
    this.onPoint?.(pointed);
    this.#draw();
  }

  #steer(event: KeyboardEvent): void {
    if (!this.#options.isSteered || event.target !== this.#element) return;
    const rows = this.#rowsInOrder();
    if (event.key === "Enter" && this.#pointed !== undefined) this.onPick?.(this.#pointed.log, this.#pointed.offset);
    else {
      const logs = rows.map(({ log }) => log);
      const next = moveCursorByKeyboard(logs, this.#pointed, event, this.#options.span ?? widestOffsetSpan(logs));
      if (next === undefined) return;
      this.#rows.get(next.log.id)?.element.scrollIntoView({ block: "nearest" });
      this.#point(next);
    }
    event.preventDefault();
  }

  #click(event: MouseEvent): void {
    const found = this.#recordAt(event);
    if (found !== undefined) this.onPick?.(found.log, found.offset);
  }

  #recordAt({ target, clientX }: MouseEvent): HoveredRecord | undefined {
    const rows = this.#rowsInOrder();
    const row = rows.find(({ strip }) => strip === target);
    if (row === undefined) return undefined;
    const nowMs = performance.now();
    const scale = this.#scaleOf(
      rows,
      rows.map((each) => each.drawnAt(nowMs, this.#moveMs)),
    );
    const { end } = row.drawnAt(nowMs, this.#moveMs);
    const x = clientX - row.strip.getBoundingClientRect().left;
    const offset = xToOffset(x, scale, { start: row.log.start, end });
    return offset === undefined ? undefined : { log: row.log, offset };
  }
}
