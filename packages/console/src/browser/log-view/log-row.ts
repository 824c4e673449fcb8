/** One log of a view: its name, the space for its strip, its cursor labels, and its facts. */
import { type ConsumerMarkerLabel, colorDotsMax, layOutConsumerMarkerLabels } from "./cursor-labels.ts";
import type { LogAnimationFrame, NewRecordsHighlight } from "./draw-log.ts";
import { type OffsetScale, offsetToX } from "./scale.ts";
import type { ConsumerOffsetMarker, PartitionLogViewModel } from "./shown-log.ts";

/** How long new records are highlighted. */
const freshMs = 1600;
/** Groups of new records that fade separately. */
const arrivalsMax = 4;

interface Wave {
  readonly from: number;
  readonly to: number;
  readonly atMs: number;
}

export class LogViewRow {
  readonly element = document.createElement("li");
  readonly strip = elementOf("div", "log-strip");
  readonly #name = elementOf("span", "log-name");
  readonly #labels = elementOf("div", "log-cursors");
  readonly #facts = elementOf("div", "log-facts");
  readonly #sentence = elementOf("span", "hidden-text");
  readonly #pick: (cursor: ConsumerOffsetMarker) => void;
  #log: PartitionLogViewModel;
  #waves: Wave[] = [];
  /** The start of the animation towards the actual end. */
  #from: number;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #labelsShown = "";

  constructor(log: PartitionLogViewModel, pick: (cursor: ConsumerOffsetMarker) => void) {
    this.#log = log;
    this.#from = log.end;
    this.#pick = pick;
    this.element.className = "log-row";
    for (const seen of [this.#name, this.#facts, this.strip]) seen.ariaHidden = "true";
    this.element.append(this.#name, this.strip, this.#facts, this.#labels, this.#sentence);
    this.#write();
  }

  get log(): PartitionLogViewModel {
    return this.#log;
  }

  show(log: PartitionLogViewModel, nowMs: number, moveMs: number): void {
    const before = this.#log;
    if (log.end !== before.end) {
      const isLonger = log.end > before.end && moveMs > 0;
      this.#from = isLonger ? Math.max(this.#endAt(nowMs, moveMs), log.start) : log.end;
      this.#sinceMs = nowMs;
      if (isLonger) this.#waves = [...this.#waves, { from: before.end, to: log.end, atMs: nowMs }].slice(-arrivalsMax);
    }
    this.#log = log;
    this.#write();
  }

  /** The log as it is drawn at that time. */
  drawnAt(nowMs: number, moveMs: number): LogAnimationFrame {
    this.#waves = this.#waves.filter(({ atMs }) => nowMs - atMs < freshMs);
    const arrivals = this.#waves.map(
      ({ from, to, atMs }): NewRecordsHighlight => ({ from, to, freshness: 1 - Math.max(0, nowMs - atMs) / freshMs }),
    );
    return { log: this.#log, end: this.#endAt(nowMs, moveMs), arrivals };
  }

  isMoving(nowMs: number, moveMs: number): boolean {
    return this.#waves.length > 0 || nowMs - this.#sinceMs < moveMs;
  }

  #endAt(nowMs: number, moveMs: number): number {
    const share = moveMs === 0 ? 1 : Math.min(1, (nowMs - this.#sinceMs) / moveMs);
    return this.#from + (this.#log.end - this.#from) * share;
  }

  placeLabels(scale: OffsetScale, end: number): void {
    const { start, cursors = [] } = this.#log;
    const markers = cursors.map((cursor) => ({
      cursor,
      x: Math.min(scale.width, Math.max(0, offsetToX(Math.min(cursor.offset, end), scale, { start, end }))),
    }));
    const labels = layOutConsumerMarkerLabels(markers, scale.width);
    // Elements are only replaced if their texts change, so a label can be clicked while its log moves.
    const shown = JSON.stringify(labels.map(({ cursors: those, text }) => [text, those.map(({ id }) => id)]));
    if (shown !== this.#labelsShown) this.#labels.replaceChildren(...labels.map((label) => this.#labelOf(label)));
    this.#labelsShown = shown;
    for (const [at, { left }] of labels.entries()) {
      const element = this.#labels.children[at];
      if (element instanceof HTMLElement) element.style.translate = `${Math.round(left)}px`;
    }
  }

  #labelOf({ cursors, text }: ConsumerMarkerLabel): HTMLElement {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "log-cursor";
    button.tabIndex = -1;
    button.title = cursors.map(({ name, offset, note = "" }) => `${name} ${note}, next offset ${offset}`).join("\n");
    for (const { kind } of cursors.slice(0, colorDotsMax)) {
      const dot = elementOf("i", "log-dot");
      dot.style.background = `var(--kind-${((kind - 1) % 6) + 1})`;
      button.append(dot);
    }
    button.append(text);
    const [first] = cursors;
    if (first !== undefined) button.onclick = () => this.#pick(first);
    return button;
  }

  #write(): void {
    const { name, facts = [], sentence, trouble } = this.#log;
    write(this.#name, name);
    write(this.#sentence, sentence);
    write(this.strip, trouble ?? "");
    this.element.classList.toggle("log-trouble", trouble !== undefined);
    while (this.#facts.childElementCount < facts.length) this.#facts.append(document.createElement("span"));
    for (const [at, line] of [...this.#facts.children].entries()) write(line, facts[at] ?? "");
  }
}

function write(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

function elementOf(kind: string, className: string): HTMLElement {
  const element = document.createElement(kind);
  element.className = className;
  return element;
}
