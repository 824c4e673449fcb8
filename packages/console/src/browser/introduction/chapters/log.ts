/** The figure of chapter 1: the user, the broker with its log, and a consumer that follows the commands in the log. */
import type { LogChapterState } from "../../../engine/chapters/log.ts";
import { parseArithmeticCommand, tutorialInputLengthMax } from "../../../engine/value-commands.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const logFigure: TutorialFigureDefinition<LogChapterState> = { scene, tasks };

function scene(figure: TutorialFigureControls<LogChapterState>): HTMLElement {
  const value = createElement("output", { className: "value-card" });
  const hosts = new HostDiagram({
    hosts: {
      you: { name: "You", x: 13, y: 74 },
      "node-1": { name: "Broker", x: 50, y: 74 },
      reader: { name: "Reader", x: 87, y: 74, content: value },
    },
    ways: [
      ["you", "node-1"],
      ["node-1", "reader"],
    ],
    words: { ApiVersions: "Requests?" },
  });
  const log = new LogDiagram({
    classOf: ({ value: text }) => (parseArithmeticCommand(text ?? "") === undefined ? "" : "command"),
  });
  const copy = createElement("div", { className: "copy", hidden: true });
  figure.whenShown((frame, nowMs) => {
    hosts.show(frame, nowMs);
    hosts.mark(
      "node-1",
      "down",
      frame.nodes.some(({ isRunning }) => !isRunning),
    );
    log.show(frame.replicas.find(({ topic }) => topic === "words"));
    setText(value, `V = ${frame.state.value}`);
  });
  showCopy(figure, copy);
  return createElement(
    "div",
    {},
    hosts.element,
    createElement("p", { className: "caption quiet" }, "The log on the broker’s disk"),
    log.element,
    copy,
  );
}

/** The copy with two swapped entries, if there is one. */
function showCopy(figure: TutorialFigureControls<LogChapterState>, parent: HTMLElement): void {
  let swapped: readonly number[] = [];
  const log = new LogDiagram({ classOf: ({ offset }) => (swapped.includes(offset) ? "command swapped" : "") });
  const caption = createElement("p", { className: "caption quiet" });
  parent.append(caption, log.element);
  figure.whenShown(({ state: { copied }, replicas }) => {
    parent.hidden = copied === undefined;
    if (copied === undefined) return;
    swapped = copied.swapped;
    setText(caption, `The copy, with two entries swapped: V = ${copied.value}`);
    log.show(replicas.find(({ topic }) => topic === copied.topic));
  });
}

function tasks(figure: TutorialFigureControls<LogChapterState>): TutorialExercise[] {
  return [
    {
      name: "append",
      title: "Finish the sentence",
      text: "The log has three words: once upon a … Append the next one.",
      controls: [wordForm(figure)],
    },
    {
      name: "value",
      title: "Lead the reader to V = 7",
      text: "The reader calculates a number, V. It starts with 0, and applies every command in the log. Append some commands:",
      controls: ["+2", "×3", "−1", "×0"].map((command) => createButton(command, () => figure.act("append", command))),
    },
    {
      name: "change",
      title: "Change entry 3",
      isBreak: true,
      guess: {
        question: "You ask the broker to replace entry 3. What will it do?",
        answers: {
          overwritten: "Overwrite the entry",
          both: "Keep the old and the new one",
          impossible: "Nothing, it cannot do that",
        },
      },
      controls: [createButton("Change entry 3", () => figure.act("change", "3"))],
    },
    {
      name: "swap",
      title: "Swap two commands",
      text: "Copy the log, and swap two commands in the copy.",
      isBreak: true,
      guess: {
        question: "Will a reader of the copy get the same V?",
        answers: { same: "Yes, the entries are the same", other: "No, another one" },
      },
      controls: [createButton("Copy and swap", () => figure.act("swap"))],
    },
    {
      name: "flip",
      title: "Flip a bit on the disk",
      text: "Disks make errors. Let this one turn a 0 into a 1, and restart the broker.",
      isBreak: true,
      guess: {
        question: "The damaged entry is in the middle of the log. What will the broker do?",
        answers: {
          repaired: "Repair the entry",
          served: "Keep it as it is",
          cut: "Delete it, and all entries after it",
        },
      },
      controls: [
        createButton("Flip a bit of entry 3", () => figure.act("flip", "3")),
        createButton("Restart the broker", () => figure.act("restart")),
      ],
    },
  ];
}

function wordForm(figure: TutorialFigureControls<LogChapterState>): HTMLElement {
  const word = createElement("input", { className: "field", ariaLabel: "A word", placeholder: "time" });
  word.maxLength = tutorialInputLengthMax;
  const form = createElement(
    "form",
    { className: "word" },
    word,
    createElement("button", { className: "button main" }, "Append"),
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    figure.act("append", word.value.trim() === "" ? word.placeholder : word.value);
    word.value = "";
  });
  return form;
}
