/**
 * A partition's log as a strip: each entry with its offset, and the position of the next one. The names of consumers
 * are above the entries that they read next.
 */
import type { RecordSnapshot, ReplicaSnapshot } from "../../../engine/index.ts";
import { createButton, createElement, setText } from "../element.ts";

export interface LogDiagramOptions {
  /** CSS classes of an entry, such as `command` or `swapped`. */
  readonly classOf?: (record: RecordSnapshot) => string;
  /** The text on an entry; its value by default. */
  readonly textOf?: (record: RecordSnapshot) => string;
  /** The text below an entry; nothing if it is empty. */
  readonly noteOf?: (record: RecordSnapshot) => string;
  /** The names of the consumers. */
  readonly readers?: readonly string[];
  /** Makes each entry a button. */
  readonly choose?: (offset: number) => void;
}

/** Between a consumer's name and the end of the line. */
const edgePixels = 4;

/** The next offset of each consumer, by name. Undefined if it is not reading. */
type ReaderOffsets = Readonly<Record<string, number | undefined>>;

interface Entry {
  readonly item: HTMLElement;
  readonly readers: HTMLElement;
  readonly value: HTMLElement;
  readonly offset: HTMLElement;
  readonly note: HTMLElement;
}

export class LogDiagram {
  readonly element = createElement("ol", { className: "log" });
  readonly #options: LogDiagramOptions;
  readonly #entries = new Map<number, Entry>();
  readonly #next = makeEntry(createElement("span", { className: "value" }, "next"));
  #shown = "";

  constructor(options: LogDiagramOptions = {}) {
    this.#options = options;
    this.#next.item.className = "entry next-entry";
    this.element.append(this.#next.item);
    new ResizeObserver(() => {
      for (const entry of [...this.#entries.values(), this.#next]) this.#keepInside(entry);
    }).observe(this.element);
  }

  show(replica: Pick<ReplicaSnapshot, "records" | "logEndOffset"> | undefined, readers: ReaderOffsets = {}): void {
    const { classOf = () => "", textOf = ({ value }) => value ?? "nothing", noteOf = () => "" } = this.#options;
    const looks = (replica?.records ?? [])
      .filter(({ isControl }) => !isControl)
      .map((record) => ({
        offset: record.offset,
        className: `entry ${classOf(record)} ${record.isDamaged ? "damaged" : ""}`.trim(),
        text: textOf(record),
        note: record.isDamaged ? "damaged" : noteOf(record),
      }));
    const end = replica?.logEndOffset ?? 0;
    const shown = JSON.stringify([looks, end, readers]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const offsets = new Set(looks.map(({ offset }) => offset));
    for (const [offset, { item }] of this.#entries) {
      if (offsets.has(offset)) continue;
      item.remove();
      this.#entries.delete(offset);
    }
    for (const { offset, className, text, note } of looks) {
      const entry = this.#entry(offset);
      entry.item.className = className;
      setText(entry.value, text);
      if (this.#options.choose !== undefined) entry.value.ariaLabel = `Entry ${offset}: ${text}`;
      setText(entry.note, note);
      this.#showReaders(entry, offset, readers);
    }
    this.#showReaders(this.#next, end, readers);
  }

  #entry(offset: number): Entry {
    const known = this.#entries.get(offset);
    if (known !== undefined) return known;
    const { choose } = this.#options;
    const value = choose
      ? createButton("", () => choose(offset), "value")
      : createElement("span", { className: "value" });
    const entry = makeEntry(value);
    this.#entries.set(offset, entry);
    this.#next.item.before(entry.item);
    return entry;
  }

  #showReaders(entry: Entry, offset: number, readerOffsets: ReaderOffsets): void {
    const { readers, offset: number } = entry;
    setText(number, String(offset));
    const { readers: known = [] } = this.#options;
    readers.hidden = known.length === 0;
    const here = known.flatMap((name, at) =>
      readerOffsets[name] === offset ? [createElement("span", { className: `reader reader-${at + 1}` }, name)] : [],
    );
    readers.replaceChildren(...here);
    this.#keepInside(entry);
  }

  /**
   * Names that are wider than their entry would be cut off at both ends of a line. Offsets are used because rectangles
   * change while an entry is animated.
   */
  #keepInside({ item, readers }: Entry): void {
    const names = [...readers.querySelectorAll<HTMLElement>(".reader")];
    const half = names.reduce((width, name) => width + name.offsetWidth, 0) / 2 + edgePixels;
    const middle = item.offsetLeft - this.element.offsetLeft + item.offsetWidth / 2;
    const [before, after] = [half - middle, middle + half - this.element.offsetWidth];
    readers.style.translate = `${Math.max(0, before) - Math.max(0, after)}px`;
  }
}

function makeEntry(value: HTMLElement): Entry {
  const readers = createElement("span", { className: "readers" });
  const offset = createElement("span", { className: "offset" });
  const note = createElement("span", { className: "note" });
  return { item: createElement("li", {}, readers, value, offset, note), readers, value, offset, note };
}
