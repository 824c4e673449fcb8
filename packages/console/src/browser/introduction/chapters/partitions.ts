/** The figure of chapter 9: lamps that the user switches, the partitions, and a consumer. */
import "./partitions.css";
import type { LampView, PartitionsState } from "../../../engine/chapters/partitions.ts";
import { HostMap } from "../drawing/host-map.ts";
import { PartitionRow } from "../drawing/partition-row.ts";
import { button, element, setText } from "../element.ts";
import type { Figure, FigureKind, Task } from "../figure/kind.ts";

export const partitionsFigure: FigureKind<PartitionsState> = { scene, tasks };

const lamps: readonly string[] = ["bed", "desk", "hall", "kitchen"];

function scene(figure: Figure<PartitionsState>): HTMLElement {
  const hosts = new HostMap({
    places: {
      you: { name: "You", x: 13, y: 74 },
      "node-1": { name: "Broker", x: 50, y: 74 },
      reader: { name: "Reader", x: 87, y: 74 },
    },
    ways: [
      ["you", "node-1"],
      ["node-1", "reader"],
    ],
  });
  figure.whenShown((frame, nowMs) => hosts.show(frame, nowMs));
  const rows = [0, 1, 2].map((partition) => partitionRow(figure, partition));
  const shown = lamps.map((name) => lamp(figure, name));
  return element(
    "div",
    {},
    hosts.element,
    element("ul", { className: "lamps", ariaLabel: "Lamps" }, ...shown),
    element("div", { className: "partitions" }, ...rows),
  );
}

function lamp(figure: Figure<PartitionsState>, name: string): HTMLElement {
  const written = element("span");
  const read = element("span");
  const item = element("li", {}, element("strong", {}, name), written, read);
  figure.whenShown(({ state }) => {
    const shown = state.lamps.find((each) => each.name === name);
    if (shown === undefined) return;
    setText(written, `It is ${shown.isOn ? "on" : "off"}.`);
    setText(read, opinionOf(shown));
    item.classList.toggle("on", shown.isOn);
    item.classList.toggle("wrong", shown.seemsOn !== undefined && shown.seemsOn !== shown.isOn);
  });
  return item;
}

function opinionOf({ isOn, seemsOn }: LampView): string {
  if (seemsOn === undefined) return "Reader: ?";
  return `${seemsOn === isOn ? "Reader" : "Wrong"}: ${seemsOn ? "on" : "off"}`;
}

function partitionRow(figure: Figure<PartitionsState>, partition: number): HTMLElement {
  let read: PartitionsState["read"] = [];
  const row = new PartitionRow(partition, {
    classOf: ({ key }) => `key-${lamps.indexOf(key ?? "") + 1}`,
    noteOf({ offset }) {
      const at = read.findIndex((each) => each.partition === partition && each.offset === offset);
      return at < 0 ? "" : `read #${at + 1}`;
    },
  });
  figure.whenShown(({ state, replicas }) => {
    read = state.read;
    row.element.hidden = partition >= state.partitions;
    row.log.show(replicas.find((replica) => replica.partition === partition));
  });
  return row.element;
}

function tasks(figure: Figure<PartitionsState>): Task[] {
  return [
    {
      name: "same",
      title: "Switch a lamp",
      text: "Watch which partition the entry goes to.",
      controls: lamps.map((name) => button(`Switch ${name}`, () => figure.act("switch", name))),
    },
    {
      name: "order",
      title: "Read all partitions",
      text: "A reader reads one partition after the other. That is not the order in which the lamps were switched.",
      guess: {
        question: "Will the reader know which lamps are on?",
        answers: { right: "Yes, every lamp", wrong: "No, it will have some wrong" },
      },
      controls: [button("Read everything", () => figure.act("read", "two"))],
    },
    {
      name: "grow",
      title: "Add a partition",
      text: "Add one. Then switch the hall lamp, and let the reader start again.",
      isBreak: true,
      guess: {
        question: "Will the reader still know which lamps are on?",
        answers: { right: "Yes, every lamp", wrong: "No, it will have one wrong" },
      },
      controls: [
        button("Add a partition", () => figure.act("grow")),
        button("Switch the hall lamp", () => figure.act("switch", "hall")),
        button("Read everything again", () => figure.act("read")),
      ],
    },
  ];
}
