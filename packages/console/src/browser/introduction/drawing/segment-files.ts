/** The files of a log, each with its name, its size and its entries. The last one is the active segment. */
import "./segment-files.css";
import type { ReplicaSnapshot } from "../../../engine/index.ts";
import { element, setText } from "../element.ts";
import { LogStrip, type LogStripOptions } from "./log-strip.ts";

interface File {
  readonly item: HTMLElement;
  readonly caption: HTMLElement;
  readonly log: LogStrip;
}

export class SegmentFiles {
  readonly element = element("ol", { className: "segments", ariaLabel: "Files" });
  readonly #options: LogStripOptions;
  readonly #files = new Map<number, File>();

  constructor(options: LogStripOptions = {}) {
    this.#options = options;
  }

  /** `places` has the next offset of each consumer. */
  show(replica: ReplicaSnapshot | undefined, places: Readonly<Record<string, number | undefined>> = {}): void {
    const segments = replica?.segments ?? [];
    for (const [baseOffset, { item }] of this.#files) {
      if (segments.some((segment) => segment.baseOffset === baseOffset)) continue;
      item.remove();
      this.#files.delete(baseOffset);
    }
    for (const [at, segment] of segments.entries()) {
      const end = segments[at + 1]?.baseOffset ?? Number.POSITIVE_INFINITY;
      const records = replica?.records.filter(({ offset }) => offset >= segment.baseOffset && offset < end) ?? [];
      const { item, caption, log } = this.#file(segment.baseOffset);
      setText(caption, `${segment.baseOffset}.log,\n${segment.sizeInBytes} bytes`);
      item.classList.toggle("written-to", at === segments.length - 1);
      log.show({ records, logEndOffset: replica?.logEndOffset ?? 0 }, places);
    }
  }

  #file(baseOffset: number): File {
    const known = this.#files.get(baseOffset);
    if (known !== undefined) return known;
    const caption = element("p", { className: "file" });
    const log = new LogStrip(this.#options);
    const item = element("li", {}, caption, log.element);
    const next = [...this.#files].filter(([other]) => other > baseOffset).sort(([a], [b]) => a - b)[0]?.[1].item;
    this.element.insertBefore(item, next ?? null);
    const made = { item, caption, log };
    this.#files.set(baseOffset, made);
    return made;
  }
}
