/** The figure of chapter 5: Ada and Ben with their clocks, their entries by offset, and the same entries by time. */
import "./clocks.css";
import type { ClocksChapterState } from "../../../engine/chapters/clocks.ts";
import type { RecordSnapshot } from "../../../engine/index.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const clocksFigure: TutorialFigureDefinition<ClocksChapterState> = { pace: 60, scene, tasks };

/** The local time of Ada and Ben when the run begins: nine in the morning. */
const morningMs = 9 * 3_600_000;

function timeOfDay(ms: number): string {
  return new Date(ms + morningMs).toISOString().slice(11, 16).replace(/^0/, "");
}

function scene(figure: TutorialFigureControls<ClocksChapterState>): HTMLElement {
  const speaker = ({ key }: RecordSnapshot): string => (key ?? "").toLowerCase();
  const labelOf = ({ key, timestampMs }: RecordSnapshot): string => `${key} ${timeOfDay(timestampMs)}`;
  const log = new LogDiagram({ classOf: speaker, noteOf: labelOf });
  const sorted = createElement("ol", { className: "log sorted" });
  let shown = "";
  figure.whenShown(({ replicas }) => {
    log.show(replicas[0]);
    const records = replicas[0]?.records.toSorted((one, other) => one.timestampMs - other.timestampMs) ?? [];
    const order = JSON.stringify(records);
    if (order === shown) return;
    shown = order;
    sorted.replaceChildren(
      ...records.map((record) =>
        createElement(
          "li",
          { className: `entry ${speaker(record)}` },
          createElement("span", { className: "value" }, record.value ?? ""),
          createElement("span", { className: "note" }, labelOf(record)),
        ),
      ),
    );
  });
  return createElement(
    "div",
    { className: "talking" },
    map(figure),
    createElement("p", { className: "caption quiet" }, "The log, in the order of the numbers"),
    log.element,
    createElement("p", { className: "caption quiet" }, "The same entries, sorted by time"),
    sorted,
  );
}

function map(figure: TutorialFigureControls<ClocksChapterState>): HTMLElement {
  const ada = createElement("span", { className: "value-card" });
  const ben = createElement("span", { className: "value-card" });
  const hosts = new HostDiagram({
    hosts: {
      ada: { name: "Ada", x: 13, y: 68, content: ada },
      "node-1": { name: "Broker", x: 50, y: 68 },
      ben: { name: "Ben", x: 87, y: 68, content: ben },
    },
    ways: [
      ["ada", "node-1"],
      ["node-1", "ben"],
    ],
    words: { ListOffsets: "after 9:30" },
  });
  figure.whenShown((frame, nowMs) => {
    const { startedAt, benAheadMs } = frame.state;
    hosts.show(frame, nowMs);
    hosts.mark("ben", "wrong", benAheadMs !== 0);
    setText(ada, timeOfDay(startedAt + nowMs));
    setText(ben, timeOfDay(startedAt + nowMs + benAheadMs));
  });
  return hosts.element;
}

function tasks(figure: TutorialFigureControls<ClocksChapterState>): TutorialExercise[] {
  return [
    {
      name: "talk",
      title: "Let Ada ask, and Ben answer",
      controls: [createButton("Ask and answer", () => figure.act("talk"))],
    },
    {
      name: "ahead",
      title: "Put Ben’s clock an hour ahead",
      isBreak: true,
      guess: {
        question: "The chat goes on. Which order will be wrong?",
        answers: { numbers: "The order by number", times: "The order by time" },
      },
      controls: [createButton("Put Ben’s clock ahead", () => figure.act("setAhead"))],
    },
    {
      name: "find",
      title: "Ask for what came after 9:30",
      isBreak: true,
      guess: {
        question: "It is only 9 o’clock. What does the broker find?",
        answers: { nothing: "Nothing", something: "An entry" },
      },
      controls: [createButton("Find what was said after 9:30", () => figure.act("find"))],
    },
  ];
}
