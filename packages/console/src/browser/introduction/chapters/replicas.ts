/** The figure of chapter 11: the user, and five brokers with their replicas. */
import "./replicas.css";
import type { ReplicasChapterState } from "../../../engine/chapters/replicas.ts";
import type { SimulationFrame } from "../../../engine/index.ts";
import { tutorialInputLengthMax } from "../../../engine/value-commands.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const replicasFigure: TutorialFigureDefinition<ReplicasChapterState> = { pace: 60, idlePace: 400, scene, tasks };

const brokers = [1, 2, 3, 4, 5] as const;
/** In percent of the map's width. The brokers are below each other, and the messages between them pass on their left. */
const columns = { you: 10, gate: 25, brokers: 63.5 } as const;

function scene(figure: TutorialFigureControls<ReplicasChapterState>): HTMLElement {
  const caption = createElement("p", { className: "caption quiet" });
  figure.whenShown(({ state }) => setText(caption, `The log “${state.topic}” on the disk of each broker`));
  return createElement("div", { className: "copies" }, caption, map(figure));
}

function map(figure: TutorialFigureControls<ReplicasChapterState>): HTMLElement {
  const positions = brokers.map((id, at) => {
    const position = { x: columns.brokers, y: 10 + 20 * at, gate: columns.gate, name: `Broker ${id}` };
    return [`node-${id}`, { ...position, content: copyOf(figure, id) }] as const;
  });
  const hosts = new HostDiagram({
    hosts: { you: { name: "You", x: columns.you, y: 50 }, ...Object.fromEntries(positions) },
    ways: positions.flatMap(([host], at) => [["you", host] as const, [host, positions[at + 1]?.[0] ?? host] as const]),
  });
  figure.whenShown((frame, nowMs) => {
    hosts.show(frame, nowMs);
    for (const { id, isRunning } of frame.nodes) {
      const host = `node-${id}`;
      hosts.mark(host, "down", !isRunning);
      hosts.mark(host, "leads", isRunning && frame.state.leader === id);
      hosts.mark(host, "muted", frame.state.muted === id);
    }
  });
  return hosts.element;
}

function roleOf({ nodes, replicas, state }: SimulationFrame<ReplicasChapterState>, id: number): string {
  if (nodes.find((node) => node.id === id)?.isRunning === false) return "down";
  if (state.leader === id) return state.muted === id ? "leads, cut off" : "leads";
  const copy = replicas.find(({ node, topic }) => node === id && topic === state.topic);
  if (copy === undefined) return "has no copy";
  return copy.isLeader ? "thinks it leads" : "copies";
}

/**
 * What a broker does, and its replica. An entry is committed when all in-sync replicas have it, which the leader knows
 * first.
 */
function copyOf(figure: TutorialFigureControls<ReplicasChapterState>, id: number): HTMLElement {
  let counting = 0;
  const log = new LogDiagram({ classOf: ({ offset }) => (offset < counting ? "" : "open") });
  const role = createElement("span", { className: "role" });
  figure.whenShown((frame) => {
    const copies = frame.replicas.filter(({ topic }) => topic === frame.state.topic);
    counting = Math.max(0, ...copies.map(({ highWatermark }) => highWatermark));
    log.show(copies.find(({ node }) => node === id));
    setText(role, roleOf(frame, id));
  });
  return createElement("div", { className: "copy" }, role, log.element);
}

function tasks(figure: TutorialFigureControls<ReplicasChapterState>): TutorialExercise[] {
  return [
    {
      name: "write",
      title: "Write a word",
      text: "Watch it go to the leader, and from there to the others.",
      controls: [wordForm(figure)],
    },
    {
      name: "two",
      title: "Stop two brokers",
      text: "Stop the leader, and then the next leader. Then write.",
      guess: {
        question: "Two of five brokers are down, and both were leaders. Can you still write?",
        answers: { yes: "Yes", no: "No" },
      },
      controls: [
        createButton("Stop the leader", () => figure.act("stop", "two")),
        createButton("Write “still”", () => figure.act("write", "still")),
      ],
    },
    {
      name: "three",
      title: "Stop a third one",
      text: "Stop one more, and write. Then start them all.",
      isBreak: true,
      guess: {
        question: "Three of five brokers are down. Can you still write?",
        answers: { yes: "Yes", no: "No" },
      },
      controls: [
        createButton("Stop a third one", () => figure.act("stop")),
        createButton("Write “hello?”", () => figure.act("write", "hello?")),
        createButton("Start all", () => figure.act("start")),
      ],
    },
    {
      name: "mute",
      title: "Cut off the leader",
      text: "It can receive messages from the others, but not send them any. Then somebody writes “alone” to it, without waiting for the copies.",
      isBreak: true,
      guess: {
        question: "What happens to that word when the network is repaired?",
        answers: { copied: "The others copy it", cut: "It is deleted" },
      },
      controls: [createButton("Cut off the leader", () => figure.act("mute"))],
    },
    {
      name: "unclean",
      title: "Let an old copy lead",
      text: "Another log has two copies, and the newer one is on a broker that is down. You cannot wait for it.",
      isBreak: true,
      guess: {
        question: "The older copy leads, and one entry is missing there. What happens to that entry?",
        answers: { back: "It comes back with its broker", gone: "It is lost" },
      },
      controls: [
        createButton("Stop the newer copy", () => figure.act("lose")),
        createButton("Let the older one lead", () => figure.act("elect")),
      ],
    },
  ];
}

function wordForm(figure: TutorialFigureControls<ReplicasChapterState>): HTMLElement {
  const word = createElement("input", { className: "field", ariaLabel: "A word", placeholder: "Grete" });
  word.maxLength = tutorialInputLengthMax;
  const form = createElement(
    "form",
    { className: "word" },
    word,
    createElement("button", { className: "button main" }, "Write"),
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    figure.act("write", word.value.trim() === "" ? word.placeholder : word.value);
    word.value = "";
  });
  return form;
}
