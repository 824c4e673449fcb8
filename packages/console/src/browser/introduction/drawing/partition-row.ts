/** One of several partitions: its number, and its log beside it. */
import "./partition-row.css";
import { createElement } from "../element.ts";
import { LogDiagram, type LogDiagramOptions } from "./log-strip.ts";

export class PartitionRow {
  readonly element: HTMLElement;
  readonly log: LogDiagram;

  constructor(partition: number, options: LogDiagramOptions) {
    this.log = new LogDiagram(options);
    const caption = createElement(
      "p",
      { className: "caption" },
      createElement("span", {}, "Partition "),
      createPartitionBadge(partition),
    );
    this.element = createElement("div", { className: "partition" }, caption, this.log.element);
  }
}

/** Each partition has a colour of its own. */
export function createPartitionBadge(partition: number): HTMLElement {
  return createElement("span", { className: `partition-number partition-${partition}` }, String(partition));
}
