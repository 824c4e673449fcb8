/** The figure of chapter 10: the broker with the orders, the cooks of one group, and Dora of another group. */
import "./groups.css";
import type { GroupMemberView, GroupsChapterState } from "../../../engine/chapters/groups.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { createPartitionBadge, PartitionRow } from "../drawing/partition-row.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const groupsFigure: TutorialFigureDefinition<GroupsChapterState> = { pace: 60, idlePace: 350, scene, tasks };

const names = { ada: "Ada", ben: "Ben", cleo: "Cleo", dora: "Dora" } as const;
const isCook = (host: string): boolean => host !== "dora";

function scene(figure: TutorialFigureControls<GroupsChapterState>): HTMLElement {
  const rows = [0, 1, 2].map((partition) => partitionRow(figure, partition));
  return createElement(
    "div",
    { className: "restaurant" },
    map(figure),
    createElement("p", { className: "caption quiet" }, "The log of orders, and who has made each one"),
    createElement("div", { className: "partitions" }, ...rows),
  );
}

function map(figure: TutorialFigureControls<GroupsChapterState>): HTMLElement {
  const staff = Object.entries(names).map(([host, name], at) => {
    const position = { name, x: 12.5 + 25 * at, y: 70, content: duty(figure, host) };
    return [host, position] as const;
  });
  const hosts = new HostDiagram({
    hosts: {
      you: { name: "You", x: 12.5, y: 30 },
      "node-1": { name: "Broker", x: 50, y: 30 },
      ...Object.fromEntries(staff),
    },
    ways: [["you", "node-1"], ...staff.map(([host]) => ["node-1", host] as const)],
  });
  hosts.element.prepend(
    createElement("div", { className: "party" }, createElement("span", {}, "Group “kitchen”")),
    createElement("div", { className: "party other" }, createElement("span", {}, "Group “books”")),
  );
  figure.whenShown((frame, nowMs) => {
    hosts.show(frame, nowMs);
    for (const { host, state } of frame.state.staff) {
      hosts.mark(host, "down", isCook(host) && state === "away");
      hosts.mark(host, "frozen", state === "frozen" || (!isCook(host) && state === "away"));
    }
  });
  return hosts.element;
}

/** What a member of the staff is doing, and the numbers of its partitions in their colours. */
function duty(figure: TutorialFigureControls<GroupsChapterState>, host: string): HTMLElement {
  const work = createElement("span", { className: "work" });
  const share = createElement("span", { className: "share" });
  let partitions = "";
  figure.whenShown(({ state }) => {
    const shown = state.staff.find((each) => each.host === host);
    if (shown === undefined) return;
    const read = state.finished.filter((done) => done.host === host).length;
    setText(work, workOf(shown, read));
    work.classList.toggle("busy", shown.state === "works" && shown.inHand !== undefined);
    if (partitions === String(shown.partitions)) return;
    partitions = String(shown.partitions);
    const text = createElement("span", { className: "hidden-text" }, "partitions ");
    share.replaceChildren(...(partitions === "" ? [] : [text, ...shown.partitions.map(createPartitionBadge)]));
  });
  return createElement("div", { className: "duty" }, share, work);
}

function workOf({ host, state, inHand }: GroupMemberView, finished: number): string {
  if (state === "frozen") return state;
  if (state === "away") return isCook(host) ? "crashed" : "not here";
  return inHand ?? (isCook(host) ? "waits" : `${finished} read`);
}

/** The orders of a partition, each with the cooks who have made it. */
function partitionRow(figure: TutorialFigureControls<GroupsChapterState>, partition: number): HTMLElement {
  let finished: GroupsChapterState["finished"] = [];
  const makersOf = (offset: number) =>
    finished.filter((done) => isCook(done.host) && done.partition === partition && done.offset === offset);
  const row = new PartitionRow(partition, {
    classOf({ offset }) {
      const { length } = makersOf(offset);
      return length === 0 ? "waiting" : length > 1 ? "twice" : "";
    },
    noteOf: ({ offset }) =>
      makersOf(offset)
        .map(({ host }) => names[host as keyof typeof names])
        .join(", "),
  });
  figure.whenShown(({ state, replicas }) => {
    finished = state.finished;
    row.log.show(replicas.find((replica) => replica.partition === partition));
  });
  return row.element;
}

function tasks(figure: TutorialFigureControls<GroupsChapterState>): TutorialExercise[] {
  return [
    {
      name: "order",
      title: "Order three dishes",
      controls: [createButton("Order three dishes", () => figure.act("order"), "button main")],
    },
    {
      name: "again",
      title: "Let Dora join",
      text: "Dora is the bookkeeper. She joins as another group, “books”.",
      guess: {
        question: "Which orders will she get?",
        answers: {
          none: "Those that the cooks leave",
          new: "Those that come from now on",
          all: "Every order, from the first one on",
        },
      },
      controls: [createButton("Let Dora read", () => figure.act("again"))],
    },
    {
      name: "kill",
      title: "Crash Ada’s computer",
      text: "It crashes while she is making an order.",
      isBreak: true,
      guess: {
        question: "Who will make that order?",
        answers: { nobody: "Nobody, it is lost", other: "Another cook", ada: "Ada, when she comes back" },
      },
      controls: [
        createButton("Crash the computer", () => figure.act("kill")),
        createButton("Let Ada come back", () => figure.act("revive")),
      ],
    },
    {
      name: "freeze",
      title: "Freeze Ben’s computer",
      text: "It freezes while he is making an order, and continues later.",
      isBreak: true,
      guess: {
        question: "How often will the order be made?",
        answers: { once: "Once", twice: "Twice" },
      },
      controls: [createButton("Freeze the computer", () => figure.act("freeze"))],
    },
  ];
}
