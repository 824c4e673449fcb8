/** The files of a log, each with its name, its size and its entries. The last one is the active segment. */
import "./segment-files.css";
import type { ReplicaSnapshot } from "../../../engine/index.ts";
import { createElement, setText } from "../element.ts";
import { LogDiagram, type LogDiagramOptions } from "./log-strip.ts";

interface File {
  readonly item: HTMLElement;
  readonly caption: HTMLElement;
  readonly log: LogDiagram;
}

export class SegmentFilesView {
  readonly element = createElement("ol", { className: "segments", ariaLabel: "Files" });
  readonly #options: LogDiagramOptions;
  readonly #files = new Map<number, File>();

  constructor(options: LogDiagramOptions = {}) {
    this.#options = options;
  }

  /** `readers` has the next offset of each consumer. */
  show(replica: ReplicaSnapshot | undefined, readers: Readonly<Record<string, number | undefined>> = {}): void {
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
      log.show({ records, logEndOffset: replica?.logEndOffset ?? 0 }, readers);
    }
  }

  #file(baseOffset: number): File {
    const known = this.#files.get(baseOffset);
    if (known !== undefined) return known;
    const caption = createElement("p", { className: "file" });
    const log = new LogDiagram(this.#options);
    const item = createElement("li", {}, caption, log.element);
    const next = [...this.#files].filter(([other]) => other > baseOffset).sort(([a], [b]) => a - b)[0]?.[1].item;
    this.element.insertBefore(item, next ?? null);
    const made = { item, caption, log };
    this.#files.set(baseOffset, made);
    return made;
  }
}
