/**
 * The figure of chapter 4: an old and a new system, the log between them, and the entries that the new one misses or
 * applies twice.
 */
import "./copy.css";
import type { CopyChapterState, ReplicatedState } from "../../../engine/chapters/copy.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const copyFigure: TutorialFigureDefinition<CopyChapterState> = { pace: 60, scene, tasks };

function scene(figure: TutorialFigureControls<CopyChapterState>): HTMLElement {
  return createElement(
    "div",
    { className: "copying" },
    map(figure),
    createElement("p", { className: "caption quiet" }, "The log, and who reads which entry next"),
    commands(figure),
  );
}

function map(figure: TutorialFigureControls<CopyChapterState>): HTMLElement {
  const old = createElement("output", { className: "value-card" });
  const fresh = createElement("output", { className: "value-card" });
  const hosts = new HostDiagram({
    hosts: {
      you: { name: "You", x: 13, y: 60 },
      "node-1": { name: "Broker", x: 48, y: 60 },
      old: { name: "Old", x: 84, y: 35, content: old },
      new: { name: "New", x: 84, y: 83, content: fresh },
    },
    ways: [
      ["you", "node-1"],
      ["node-1", "old"],
      ["node-1", "new"],
    ],
  });
  hosts.element.classList.add("high");
  figure.whenShown((frame, nowMs) => {
    const { state } = frame;
    hosts.show(frame, nowMs);
    hosts.mark("new", "absent", state.new === undefined);
    setText(old, shownValue(state.old));
    setText(fresh, shownValue(state.new));
  });
  return hosts.element;
}

const shownValue = (known: ReplicatedState | undefined): string => `V = ${known?.value ?? "?"}`;

/** `known` entries were not copied, but their effect is part of the copied V. */
type Part = "known" | "missing" | "double" | "command";

const notes: Readonly<Record<Part, string>> = { known: "in V", missing: "missing", double: "twice", command: "" };

function commands(figure: TutorialFigureControls<CopyChapterState>): HTMLElement {
  let shown: CopyChapterState | undefined;
  const partOf = (offset: number): Part => {
    const { copy, start = copy?.next } = shown ?? {};
    if (copy === undefined || start === undefined) return "command";
    if (offset < copy.next) return offset < start ? "known" : "double";
    return offset < start ? "missing" : "command";
  };
  const log = new LogDiagram({
    classOf: ({ offset }) => partOf(offset),
    noteOf: ({ offset }) => notes[partOf(offset)],
    readers: ["Old", "New"],
  });
  figure.whenShown(({ state, replicas }) => {
    shown = state;
    log.show(
      replicas.find(({ topic }) => topic === "commands"),
      { Old: state.old.next, New: state.new?.next },
    );
  });
  return log.element;
}

function tasks(figure: TutorialFigureControls<CopyChapterState>): TutorialExercise[] {
  return [
    {
      name: "copy",
      title: "Copy the old system’s V",
      controls: [createButton("Copy", () => figure.act("copy"))],
    },
    {
      name: "append",
      title: "Append two commands",
      text: "Meanwhile, new entries arrive.",
      controls: ["+3", "×2"].map((command) => createButton(`Append ${command}`, () => figure.act("append", command))),
    },
    {
      name: "sync",
      title: "Catch up",
      text: "Let the new system read what was appended after the copy.",
      controls: [createButton("Read the new entries", () => figure.act("replay", "0"))],
    },
    {
      name: "late",
      title: "Start one entry too late",
      isBreak: true,
      guess: {
        question: "So the new system misses one entry. What happens?",
        answers: { noticed: "It notices the gap, and reads the entry", wrong: "Its V is wrong from then on" },
      },
      controls: [createButton("Start one too late", () => figure.act("replay", "1"))],
    },
    {
      name: "early",
      title: "Start one entry too early",
      isBreak: true,
      guess: {
        question: "So the new system reads an entry that its V already includes. What happens?",
        answers: { noticed: "It notices that, and skips the entry", wrong: "The entry counts twice" },
      },
      controls: [createButton("Start one too early", () => figure.act("replay", "-1"))],
    },
  ];
}
