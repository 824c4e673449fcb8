/** The figure of chapter 7: a log of orders, Ada who cooks them, and Dora who does the bookkeeping. */
import "./consumers.css";
import type { ConsumersChapterState } from "../../../engine/chapters/consumers.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const consumersFigure: TutorialFigureDefinition<ConsumersChapterState> = { pace: 65, scene, tasks };

type Fate = "waiting" | "made" | "twice" | "never";

const notes: Readonly<Record<Fate, string>> = { waiting: "", made: "made", twice: "twice", never: "never" };

function scene(figure: TutorialFigureControls<ConsumersChapterState>): HTMLElement {
  return createElement(
    "div",
    { className: "consumers" },
    map(figure),
    createElement("p", { className: "caption quiet" }, "The orders, and who reads which one next"),
    orders(figure),
  );
}

function map(figure: TutorialFigureControls<ConsumersChapterState>): HTMLElement {
  const [ada, dora] = [createElement("span"), createElement("span")];
  const [adasLag, dorasLag] = [createElement("span"), createElement("span")];
  const hosts = new HostDiagram({
    hosts: {
      guests: { name: "Guests", x: 15, y: 60 },
      "node-1": { name: "Broker", x: 48, y: 60 },
      ada: { name: "Ada", x: 84, y: 35, content: createElement("div", { className: "doing" }, ada, adasLag) },
      dora: { name: "Dora", x: 84, y: 83, content: createElement("div", { className: "doing" }, dora, dorasLag) },
    },
    ways: [
      ["guests", "node-1"],
      ["node-1", "ada"],
      ["node-1", "dora"],
    ],
    words: { OffsetCommit: "Done!", OffsetFetch: "My place?" },
  });
  hosts.element.classList.add("high");
  figure.whenShown((frame, nowMs) => {
    const { inHand, isAdaRunning, made, committed, booked } = frame.state;
    hosts.show(frame, nowMs);
    hosts.mark("ada", "down", !isAdaRunning);
    setText(ada, !isAdaRunning ? "crashed" : inHand === undefined ? "cook" : `makes ${inHand.value}`);
    setText(adasLag, `${made.length - committed} to go`);
    setText(dora, "bookkeeper");
    setText(dorasLag, `${made.length - booked} to go`);
  });
  return hosts.element;
}

function orders(figure: TutorialFigureControls<ConsumersChapterState>): HTMLElement {
  let shown: ConsumersChapterState | undefined;
  const fateOf = (offset: number): Fate => {
    if (shown === undefined) return "waiting";
    const { made, committed, inHand } = shown;
    const times = made[offset] ?? 0;
    if (times > 0) return times === 1 ? "made" : "twice";
    return offset < committed && offset !== inHand?.offset ? "never" : "waiting";
  };
  const log = new LogDiagram({
    classOf: ({ offset }) => fateOf(offset),
    noteOf: ({ offset }) => notes[fateOf(offset)],
    readers: ["Ada", "Dora"],
  });
  figure.whenShown(({ state, replicas }) => {
    shown = state;
    log.show(replicas[0], { Ada: state.committed, Dora: state.booked });
  });
  return log.element;
}

function tasks(figure: TutorialFigureControls<ConsumersChapterState>): TutorialExercise[] {
  return [
    {
      name: "work",
      title: "Let Ada make an order",
      controls: [createButton("Make the next order", () => figure.act("work"))],
    },
    {
      name: "book",
      title: "Let Dora read all orders",
      guess: {
        question: "Dora counts the orders, and reads all of them. Which orders are left for Ada?",
        answers: { nothing: "None, Dora has taken them", all: "All that she has not made yet" },
      },
      controls: [createButton("Let Dora read", () => figure.act("book"))],
    },
    {
      name: "crash",
      title: "Crash Ada’s computer",
      text: "So far, Ada has told the broker after each order that it is made.",
      controls: [createButton("Crash the computer", () => figure.act("crashAfterCommit"))],
    },
    {
      name: "twice",
      title: "Work first, then tell",
      isBreak: true,
      guess: {
        question: "Ada makes an order, and crashes before she can tell the broker. How often will it be made?",
        answers: { once: "Once", twice: "Twice", never: "Never" },
      },
      controls: [createButton("Make, then crash", () => figure.act("crashBeforeCommit"))],
    },
    {
      name: "never",
      title: "Tell first, then work",
      isBreak: true,
      guess: {
        question:
          "Ada tells the broker that an order is made, and crashes before she makes it. How often will it be made?",
        answers: { once: "Once", twice: "Twice", never: "Never" },
      },
      controls: [createButton("Tell, then crash", () => figure.act("crashBeforeWork"))],
    },
  ];
}
