/**
 * Chapter 6: producers send batches, and the broker acknowledges each one. If a response is lost, the producer cannot
 * know whether the batch arrived, so it retries. The broker only recognizes the duplicate if the batch has a sequence
 * number.
 */
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";

const topic = "orders";
const menu = ["tea", "soup", "rice", "cake", "stew", "bread", "toast", "salad"];
/** The producer's request timeout. */
const timeoutMs = 250;
/** How long the broker tries to send a response over the cut connection. */
const lostMs = 150;

export interface ProducersChapterState {
  /** The offsets of duplicates, which the producer has sent again. */
  readonly doubles: readonly number[];
  /** Whether responses are being lost. */
  readonly isCut: boolean;
}

const appendCode = { file: "packages/log/src/partition-log.ts", name: "append" };

export const producersChapter: TutorialChapter<ProducersChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api }) => api === "Produce",
  async begin(stage) {
    const you = stage.client("you", { requestTimeoutMs: timeoutMs });
    /** With acks=1 the producer is not idempotent, so its batches have no sequence numbers. */
    const plain = you.producer({ acks: 1 });
    const numbered = you.producer();
    const doubles: number[] = [];
    let ordered = 0;
    let isCut = false;
    stage.simulation.network.conditions.retransmissionMs = lostMs;
    await you.admin().topics.create([{ name: topic, partitions: 1 }]);
    await numbered.send(topic, { value: next() });
    stage.explain("You order food. The broker keeps the orders in a log, and the first one is there.");

    function next(): string {
      return menu[ordered++ % menu.length] ?? "";
    }

    function end(): number {
      return stage.cluster.inspect(1)?.partitions.find((each) => each.topic === topic)?.logEndOffset ?? 0;
    }

    async function send(): Promise<void> {
      const value = next();
      stage.explain(`You order ${value}, and wait for the broker’s answer.`);
      const { offset } = await plain.send(topic, { value });
      stage.finish("send");
      stage.explain(
        `The broker answers that the ${value} is entry ${offset}. Only now do you know that it is stored.`,
        {
          code: appendCode,
          command: `echo ${value} | samsa produce ${topic}`,
        },
      );
    }

    async function sendMany(): Promise<void> {
      const values = Array.from({ length: 4 }, next);
      stage.explain("You send four orders in one request.");
      await plain.send(
        topic,
        values.map((value) => ({ value })),
      );
      stage.finish("batch");
      stage.explain(
        "Four orders took only one request and one answer. That is how Kafka stores a great many entries per second.",
        {
          code: { file: "packages/client/src/producer/placing/accumulator.ts", name: "RecordAccumulator" },
          command: `printf '${values.join("\\n")}\\n' | samsa produce ${topic}`,
        },
      );
    }

    /** The request arrives, but its response is lost, and the producer retries. */
    async function lose(kind: string): Promise<void> {
      const isNumbered = kind === "numbered";
      const [before, value] = [end(), next()];
      stage.explain(`You order ${value}${isNumbered ? ", and the order has a number" : ""}.`);
      const sent = (isNumbered ? numbered : plain).send(topic, { value }).then(() => {});
      await dropResponse(value);
      await sent;
      const isDouble = end() - before > 1;
      if (isDouble) doubles.push(end() - 1);
      if (isDouble !== isNumbered) stage.finish(isNumbered ? "once" : "double", isDouble ? "twice" : "once");
      stage.explain(
        isDouble
          ? `You could not know that the ${value} had arrived, so you sent it again. Now it is in the log twice.`
          : `You sent the ${value} again, with the same number. The broker knew the number, so it did not store the order again.`,
        {
          code: isNumbered ? { file: "packages/log/src/producers/producer-state.ts", name: "check" } : appendCode,
          command: `echo ${value} | samsa produce ${topic}${isNumbered ? "" : " --request-required-acks 1"}`,
        },
      );
    }

    async function dropResponse(value: string): Promise<void> {
      const { network } = stage.simulation;
      const before = end();
      // Cuts the connection only after the request has arrived, because the producer may have to connect first.
      while (end() === before) await stage.sleep(1);
      isCut = true;
      network.partition("node-1", "you", { oneWay: true });
      await stage.pause(`The broker has stored the order of ${value}. But its answer is lost on the way.`);
      stage.explain("You wait for an answer.");
      await stage.sleep(timeoutMs);
      network.heal("node-1", "you");
      isCut = false;
    }

    return { actions: runActionsInSequence({ send, sendMany, lose }), state: () => ({ doubles: [...doubles], isCut }) };
  },
};
