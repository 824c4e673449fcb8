/** The figure of chapter 2: a disk as a row of blocks, its moving head, and the time that fifty blocks took. */
import "./disk.css";
import type { DiskChapterState } from "../../../engine/chapters/disk.ts";
import { drawBeetle } from "../drawing/beetle.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";
import { areAnimationsOff } from "../motion.ts";

export const diskFigure: TutorialFigureDefinition<DiskChapterState> = { idlePace: 45, scene, tasks };

const blocks = 100;
/** The blocks that the payment uses. */
const positions = { ada: 12, log: 50, ben: 88 } as const;

function scene(figure: TutorialFigureControls<DiskChapterState>): HTMLElement {
  return createElement("div", { className: "disk" }, platter(figure), purses(figure), times(figure));
}

function platter(figure: TutorialFigureControls<DiskChapterState>): HTMLElement {
  const cells = Array.from({ length: blocks }, () => createElement("span"));
  const head = createElement("div", { className: "writer" });
  head.append(drawBeetle());
  const element = createElement("div", { className: "platter", ariaHidden: "true" }, ...cells, head);
  const power = createElement("p", { className: "caption quiet" });
  figure.whenShown(({ state }, nowMs) => {
    const written = new Set(state.purses === undefined ? state.written : Object.values(positions));
    cells.forEach((cell, block) => void cell.classList.toggle("written", written.has(block)));
    element.classList.toggle("off", !state.isOn);
    moveHead(head, state.head, nowMs);
    head.classList.toggle("held", !state.isOn);
    setText(power, state.isOn ? "A disk with a hundred blocks" : "A disk without power");
  });
  return createElement("div", {}, power, element);
}

function moveHead(head: HTMLElement, { from, to, leavesMs, arrivesMs }: DiskChapterState["head"], nowMs: number): void {
  const part = areAnimationsOff() ? 1 : (nowMs - leavesMs) / Math.max(0.001, arrivesMs - leavesMs);
  const way = Math.min(1, Math.max(0, part));
  head.style.left = `${((from + (to - from) * way + 0.5) * 100) / blocks}%`;
  head.classList.toggle("leftwards", to < from);
  head.classList.toggle("resting", way === 1);
}

/** The contents of the payment's three blocks, each below its block. */
function purses(figure: TutorialFigureControls<DiskChapterState>): HTMLElement {
  const names = { ada: "Ada", log: "Log", ben: "Ben" } as const;
  const labels = { ada: createElement("strong"), log: createElement("strong"), ben: createElement("strong") };
  const cards = Object.entries(positions).map(([name, block]) => {
    const key = name as keyof typeof positions;
    const card = createElement("div", { className: "purse" }, createElement("span", {}, names[key]), labels[key]);
    card.style.left = `${block + 0.5}%`;
    return card;
  });
  const element = createElement("div", { className: "purses" }, ...cards);
  figure.whenShown(({ state }) => {
    element.classList.toggle("empty", state.purses === undefined);
    if (state.purses === undefined) return;
    const { ada, ben, log } = state.purses;
    setText(labels.ada, coins(ada));
    setText(labels.ben, coins(ben));
    setText(labels.log, log === "" ? "empty" : meant(log));
  });
  return element;
}

const coins = (count: number): string => `${count} coins`;

function meant(log: string): string {
  const { ada, ben }: { ada: number; ben: number } = JSON.parse(log);
  return `Ada ${ada}, Ben ${ben}`;
}

/** Two bars that compare the times for fifty blocks. */
function times(figure: TutorialFigureControls<DiskChapterState>): HTMLElement {
  const rows = { inOrderMs: timeRow("In order"), atRandomMs: timeRow("At random") };
  figure.whenShown(({ state }) => {
    const most = Math.max(state.inOrderMs ?? 0, state.atRandomMs ?? 0, 1);
    for (const key of ["inOrderMs", "atRandomMs"] as const) {
      const took = state[key];
      setText(rows[key].text, took === undefined ? "not yet" : `${took} ms`);
      rows[key].bar.style.width = `${((took ?? 0) * 100) / most}%`;
    }
  });
  return createElement("dl", { className: "times" }, ...rows.inOrderMs.parts, ...rows.atRandomMs.parts);
}

function timeRow(name: string) {
  const bar = createElement("span", { className: "bar" });
  const text = createElement("span");
  const track = createElement("span", { className: "track" }, bar);
  return { bar, text, parts: [createElement("dt", {}, name), createElement("dd", {}, track, text)] };
}

function tasks(figure: TutorialFigureControls<DiskChapterState>): TutorialExercise[] {
  return [
    {
      name: "order",
      title: "Write fifty blocks in order",
      controls: [createButton("Write in order", () => figure.act("order"), "button main")],
    },
    {
      name: "random",
      title: "Write fifty blocks at random",
      guess: {
        question: "Again fifty blocks, but at random places. How long will it take?",
        answers: { same: "About as long as in order", longer: "More than five times as long" },
      },
      controls: [createButton("Write at random", () => figure.act("random"))],
    },
    {
      name: "half",
      title: "Pull the plug",
      text: "Ada pays Ben 5 coins. That takes two writes: one for her purse, and one for his. The power fails between them.",
      isBreak: true,
      guess: {
        question: "Who has the 5 coins when the power is back?",
        answers: { whole: "Ada or Ben", gone: "Nobody" },
      },
      controls: [createButton("Pay, and pull the plug", () => figure.act("half"))],
    },
    {
      name: "logged",
      title: "The same with a log",
      text: "Before it changes a purse, the program writes into a log what both purses will contain.",
      isBreak: true,
      controls: [createButton("Log, pay, and pull the plug", () => figure.act("logged"))],
    },
  ];
}
