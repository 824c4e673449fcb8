/**
 * The figure of chapter 12: a stream of moves, the two tables that an application derives from it, and their
 * changelogs.
 */
import "./tables.css";
import type { TablesChapterState } from "../../../engine/chapters/tables.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { KeyValueTableView } from "../drawing/row-table.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const tablesFigure: TutorialFigureDefinition<TablesChapterState> = { pace: 70, idlePace: 300, scene, tasks };

const persons = ["Ada", "Ben", "Cleo"];
const rooms = ["garden", "kitchen", "library"];

function scene(figure: TutorialFigureControls<TablesChapterState>): HTMLElement {
  const moves = new LogDiagram({ textOf: ({ key, value }) => (value === null ? `${key} leaves` : `${key}: ${value}`) });
  const changes = new LogDiagram({ classOf: () => "command", textOf: ({ key, value }) => `${key}: ${value}` });
  figure.whenShown(({ replicas }) => {
    moves.show(replicas.find(({ topic }) => topic === "moves"));
    changes.show(replicas.find(({ topic }) => topic === "house-people-changelog"));
  });
  const { where, people } = tablesOf(figure);
  return createElement(
    "div",
    { className: "house" },
    map(figure),
    createElement(
      "div",
      { className: "stream" },
      createElement("p", { className: "quiet" }, "A log: who went where"),
      moves.element,
    ),
    where,
    people,
    createElement(
      "div",
      { className: "stream changes" },
      createElement("p", { className: "quiet" }, "Another log: each change of the second table"),
      changes.element,
    ),
  );
}

function map(figure: TutorialFigureControls<TablesChapterState>): HTMLElement {
  const state = createElement("span", { className: "role" });
  const hosts = new HostDiagram({
    hosts: {
      you: { name: "You", x: 13, y: 70 },
      "node-1": { name: "Broker", x: 47, y: 70 },
      application: { name: "Application", x: 82, y: 70, content: state },
    },
    ways: [
      ["you", "node-1"],
      ["node-1", "application"],
    ],
    words: { Produce: "leaves" },
  });
  figure.whenShown((frame, nowMs) => {
    hosts.show(frame, nowMs);
    hosts.mark("application", "down", !frame.state.isThere);
    setText(state, frame.state.isThere ? "has both tables" : "has no tables");
  });
  return hosts.element;
}

function tablesOf(figure: TutorialFigureControls<TablesChapterState>): {
  readonly where: HTMLElement;
  readonly people: HTMLElement;
} {
  const where = new KeyValueTableView("A table: who is where", ["Who", "Room"]);
  const people = new KeyValueTableView("A table: head count", ["Room", "People"]);
  figure.whenShown(({ state }) => {
    where.show(state.where);
    people.show(state.people);
    for (const { element: table } of [where, people]) table.classList.toggle("lost", !state.isThere);
  });
  where.element.classList.add("where");
  people.element.classList.add("people");
  return { where: where.element, people: people.element };
}

function tasks(figure: TutorialFigureControls<TablesChapterState>): TutorialExercise[] {
  return [
    {
      name: "move",
      title: "Send somebody to a room",
      text: "Follow the change from the log to both tables, and to the second log.",
      controls: [moveForm(figure)],
    },
    {
      name: "leave",
      title: "Let Ben leave the house",
      controls: [createButton("Ben leaves", () => figure.act("leave", "Ben"))],
    },
    {
      name: "lose",
      title: "Lose the tables",
      text: "Both tables are only in the application’s memory. Let it crash, and start a new one.",
      isBreak: true,
      guess: {
        question: "What will the new application know?",
        answers: { nothing: "Nothing, it starts anew", back: "All that the old one knew" },
      },
      controls: [
        createButton("Crash the application", () => figure.act("lose")),
        createButton("Start a new one", () => figure.act("start")),
      ],
    },
  ];
}

function moveForm(figure: TutorialFigureControls<TablesChapterState>): HTMLElement {
  const person = choice("Who", persons);
  const room = choice("Room", rooms);
  const form = createElement(
    "form",
    { className: "word" },
    person,
    room,
    createElement("button", { className: "button main" }, "Go"),
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    figure.act("move", `${person.value} ${room.value}`);
  });
  return form;
}

function choice(name: string, values: readonly string[]): HTMLSelectElement {
  const options = values.map((value) => createElement("option", { value }, value));
  return createElement("select", { className: "field", ariaLabel: name }, ...options);
}
