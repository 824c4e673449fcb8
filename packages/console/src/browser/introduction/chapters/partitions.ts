/** The figure of chapter 9: lamps that the user switches, the partitions, and a consumer. */
import "./partitions.css";
import type { ExampleLampState, PartitionsChapterState } from "../../../engine/chapters/partitions.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { PartitionRow } from "../drawing/partition-row.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const partitionsFigure: TutorialFigureDefinition<PartitionsChapterState> = { scene, tasks };

const lamps: readonly string[] = ["bed", "desk", "hall", "kitchen"];

function scene(figure: TutorialFigureControls<PartitionsChapterState>): HTMLElement {
  const hosts = new HostDiagram({
    hosts: {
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
  return createElement(
    "div",
    {},
    hosts.element,
    createElement("ul", { className: "lamps", ariaLabel: "Lamps" }, ...shown),
    createElement("div", { className: "partitions" }, ...rows),
  );
}

function lamp(figure: TutorialFigureControls<PartitionsChapterState>, name: string): HTMLElement {
  const written = createElement("span");
  const read = createElement("span");
  const item = createElement("li", {}, createElement("strong", {}, name), written, read);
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

function opinionOf({ isOn, seemsOn }: ExampleLampState): string {
  if (seemsOn === undefined) return "Reader: ?";
  return `${seemsOn === isOn ? "Reader" : "Wrong"}: ${seemsOn ? "on" : "off"}`;
}

function partitionRow(figure: TutorialFigureControls<PartitionsChapterState>, partition: number): HTMLElement {
  let read: PartitionsChapterState["read"] = [];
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

function tasks(figure: TutorialFigureControls<PartitionsChapterState>): TutorialExercise[] {
  return [
    {
      name: "same",
      title: "Switch a lamp",
      text: "Watch which partition the entry goes to.",
      controls: lamps.map((name) => createButton(`Switch ${name}`, () => figure.act("switch", name))),
    },
    {
      name: "order",
      title: "Read all partitions",
      text: "A reader reads one partition after the other. That is not the order in which the lamps were switched.",
      guess: {
        question: "Will the reader know which lamps are on?",
        answers: { right: "Yes, every lamp", wrong: "No, it will have some wrong" },
      },
      controls: [createButton("Read everything", () => figure.act("read", "two"))],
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
        createButton("Add a partition", () => figure.act("grow")),
        createButton("Switch the hall lamp", () => figure.act("switch", "hall")),
        createButton("Read everything again", () => figure.act("read")),
      ],
    },
  ];
}
