/** The figure of chapter 8: the files of a log, a slow consumer, and the files to download. */
import "./segments.css";
import type { SegmentsChapterState } from "../../../engine/chapters/segments.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { SegmentFilesView } from "../drawing/segment-files.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const segmentsFigure: TutorialFigureDefinition<SegmentsChapterState> = { pace: 90, idlePace: 300, scene, tasks };

const people: readonly string[] = ["Grete", "Franz", "Felice", "Gregor"];
const captions: Readonly<Record<string, string>> = {
  diary: "The diary’s files. Their limit is 500 bytes",
  homes: "Who moved where: the files of this log",
};

function scene(figure: TutorialFigureControls<SegmentsChapterState>): HTMLElement {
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
  const caption = createElement("p", { className: "caption quiet" });
  const files = new SegmentFilesView({
    classOf: ({ key }) => (key === null ? "" : `key-${people.indexOf(key) + 1}`),
    readers: ["Reader"],
  });
  figure.whenShown((frame, nowMs) => {
    const { topic, next } = frame.state;
    hosts.show(frame, nowMs);
    setText(caption, captions[topic] ?? topic);
    const replica = frame.replicas.find((each) => each.topic === topic);
    files.element.classList.toggle("alone", topic !== "diary");
    files.show(replica, topic === "diary" ? { Reader: next } : {});
  });
  return createElement("div", {}, hosts.element, caption, files.element);
}

function tasks(figure: TutorialFigureControls<SegmentsChapterState>): TutorialExercise[] {
  return [
    {
      name: "segment",
      title: "Fill a file",
      text: "Write into the diary until a new file begins.",
      controls: [createButton("Write three days", () => figure.act("write"))],
    },
    {
      name: "retention",
      title: "Write too much",
      text: "The diary’s limit is 500 bytes. Write until it has more.",
      guess: {
        question: "What will the broker do then?",
        answers: {
          refused: "Refuse new entries",
          entry: "Delete the oldest entry",
          file: "Delete the oldest file, with all that is in it",
        },
      },
      controls: [createButton("Write three more", () => figure.act("write"))],
    },
    {
      name: "compact",
      title: "Delete what is out of date",
      text: "Another log says who has moved where. You only need to know where everybody lives now.",
      guess: {
        question: "Which entries can the broker delete?",
        answers: { oldest: "The oldest ones", replaced: "Those of people who moved again later" },
      },
      controls: [createButton("Keep the newest of each person", () => figure.act("compact"))],
    },
    {
      name: "leave",
      title: "Send the reader on holiday",
      text: "Meanwhile you write twelve more days, and the broker deletes old files.",
      isBreak: true,
      guess: {
        question: "The reader comes back, but its next entry is deleted. What does it get?",
        answers: {
          next: "That entry, the broker has kept it",
          nothing: "Nothing, it has to stop",
          oldest: "The oldest entry that is left",
        },
      },
      controls: [createButton("Send the reader away", () => figure.act("leave"))],
    },
    {
      name: "save",
      title: "Download the files",
      text: "These are real files of Kafka’s format.",
      controls: [createButton("Show the files", () => figure.act("save")), downloads(figure)],
    },
  ];
}

function downloads(figure: TutorialFigureControls<SegmentsChapterState>): HTMLElement {
  const list = createElement("ul", { className: "downloads", ariaLabel: "Files to download" });
  let shown: SegmentsChapterState["files"] = [];
  figure.whenShown(({ state: { files } }) => {
    if (files === shown) return;
    shown = files;
    list.replaceChildren(
      ...files.map(({ name, base64 }) => {
        const href = `data:application/octet-stream;base64,${base64}`;
        return createElement("li", {}, createElement("a", { href, download: name }, name));
      }),
    );
  });
  return list;
}
