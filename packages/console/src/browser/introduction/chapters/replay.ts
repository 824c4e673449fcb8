/** The figure of chapter 3: a log of commands, its consumers Ada and Ben, and V as it was after any entry. */
import "./replay.css";
import type { ReplayChapterState } from "../../../engine/chapters/replay.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const replayFigure: TutorialFigureDefinition<ReplayChapterState> = { scene, tasks };

function scene(figure: TutorialFigureControls<ReplayChapterState>): HTMLElement {
  return createElement(
    "div",
    { className: "replay" },
    map(figure),
    createElement("p", { className: "caption quiet" }, "The log, and who reads which entry next"),
    commands(figure),
  );
}

function map(figure: TutorialFigureControls<ReplayChapterState>): HTMLElement {
  const ada = createElement("output", { className: "value-card" });
  const ben = createElement("output", { className: "value-card" });
  const hosts = new HostDiagram({
    hosts: {
      you: { name: "You", x: 13, y: 60 },
      "node-1": { name: "Broker", x: 48, y: 60 },
      ada: { name: "Ada", x: 86, y: 35, content: ada },
      ben: { name: "Ben", x: 86, y: 83, content: ben },
    },
    ways: [
      ["you", "node-1"],
      ["node-1", "ada"],
      ["node-1", "ben"],
    ],
  });
  hosts.element.classList.add("high");
  figure.whenShown((frame, nowMs) => {
    const { state } = frame;
    hosts.show(frame, nowMs);
    hosts.mark("ben", "absent", state.ben === undefined);
    setText(ada, `V = ${state.ada.at(-1)}`);
    setText(ben, state.ben === undefined ? "not here" : `V = ${state.ben.at(-1)}`);
  });
  return hosts.element;
}

/** A press on an entry shows V as it was after that entry. */
function commands(figure: TutorialFigureControls<ReplayChapterState>): HTMLElement {
  let lookedAt = 0;
  const log = new LogDiagram({
    classOf: ({ offset, value: command }) =>
      `command ${offset < lookedAt ? "" : "later"} ${/[a-z]/.test(command ?? "") ? "own" : ""}`,
    readers: ["Ada", "Ben"],
    choose: (offset) => figure.act("look", String(offset + 1)),
  });
  figure.whenShown(({ state: { ada, ben, lookedAt: shown }, replicas }) => {
    lookedAt = shown;
    log.show(replicas[0], { Ada: ada.length - 1, Ben: ben && ben.length - 1 });
  });
  return log.element;
}

function tasks(figure: TutorialFigureControls<ReplayChapterState>): TutorialExercise[] {
  return [
    {
      name: "look",
      title: "Find V = 28",
      text: "Ada’s V was 28 at some point. Choose an entry of the log to see what V was after it.",
      controls: [],
    },
    {
      name: "second",
      title: "Let Ben read the log",
      text: "Ben starts much later, and does not know Ada’s V.",
      guess: {
        question: "He reads the whole log from its beginning. Which V will he get?",
        answers: { same: "The same as Ada", other: "Another one" },
      },
      controls: [createButton("Let Ben read the log", () => figure.act("replay"))],
    },
    {
      name: "luck",
      title: "Add some luck",
      text: "“+luck” is a new command. It says: draw a random number, and add it.",
      isBreak: true,
      guess: {
        question: "Ada and Ben both read this entry. Will they still have the same V?",
        answers: { same: "Yes, it is the same log", other: "No" },
      },
      controls: [
        createButton("Append +luck", () => figure.act("append", "+luck")),
        createButton("Let Ben read it all again", () => figure.act("replay")),
      ],
    },
    {
      name: "clock",
      title: "Add the time",
      text: "“+clock” says: add the seconds that your own clock shows.",
      isBreak: true,
      controls: [createButton("Append +clock", () => figure.act("append", "+clock"))],
    },
  ];
}
