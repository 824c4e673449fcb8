/** The figure of chapter 6: a producer, a broker, the connection between them, and a log that shows its batches. */
import "./producers.css";
import type { ProducersChapterState } from "../../../engine/chapters/producers.ts";
import { HostDiagram } from "../drawing/host-map.ts";
import { LogDiagram } from "../drawing/log-strip.ts";
import { createButton, createElement } from "../element.ts";
import type { TutorialExercise, TutorialFigureControls, TutorialFigureDefinition } from "../figure/kind.ts";

export const producersFigure: TutorialFigureDefinition<ProducersChapterState> = { scene, tasks };

function scene(figure: TutorialFigureControls<ProducersChapterState>): HTMLElement {
  const hosts = new HostDiagram({
    hosts: { you: { name: "You", x: 15, y: 74 }, "node-1": { name: "Broker", x: 85, y: 74 } },
    ways: [["you", "node-1"]],
  });
  let doubles: readonly number[] = [];
  const log = new LogDiagram({
    classOf: ({ offset, batch }) =>
      `${offset === batch ? "first-of-batch" : ""} ${doubles.includes(offset) ? "double" : ""}`,
    noteOf: ({ offset }) => (doubles.includes(offset) ? "again" : ""),
  });
  figure.whenShown((frame, nowMs) => {
    hosts.cut("node-1", "you", frame.state.isCut);
    hosts.show(frame, nowMs);
    doubles = frame.state.doubles;
    log.show(frame.replicas[0]);
  });
  return createElement(
    "div",
    { className: "producing" },
    hosts.element,
    createElement("p", { className: "caption quiet" }, "The log, with a gap after each request"),
    log.element,
  );
}

function tasks(figure: TutorialFigureControls<ProducersChapterState>): TutorialExercise[] {
  return [
    {
      name: "send",
      title: "Order something",
      controls: [createButton("Order", () => figure.act("send"))],
    },
    {
      name: "batch",
      title: "Order four things at once",
      controls: [createButton("Order four things", () => figure.act("sendMany"))],
    },
    {
      name: "double",
      title: "Lose the broker’s answer",
      text: "Your order arrives, but the broker’s answer does not. So you send the order again.",
      isBreak: true,
      guess: {
        question: "How often will the order be in the log?",
        answers: { once: "Once", twice: "Twice" },
      },
      controls: [createButton("Order, and lose the answer", () => figure.act("lose", "plain"))],
    },
    {
      name: "once",
      title: "Number the orders",
      text: "Lose an answer again. But this time the order has a number, and it has the same number when you send it again.",
      isBreak: true,
      guess: {
        question: "How often will the order be in the log?",
        answers: { once: "Once", twice: "Twice" },
      },
      controls: [createButton("Number it, and lose the answer", () => figure.act("lose", "numbered"))],
    },
  ];
}
