/**
 * Chapter 5: Ada asks and Ben answers, so everybody knows what came first. Offsets have the same order. Timestamps do
 * not, once a clock is wrong.
 */
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import { ArithmeticConsumer } from "../value-reader.ts";

const topic = "chat";
const talks = [
  ["Tea?", "Yes!"],
  ["Milk?", "No."],
  ["Sugar?", "Two."],
  ["Cake?", "Later."],
  ["Now?", "Now!"],
] as const;
const hourMs = 3_600_000;

export interface ClocksChapterState {
  /** The correct time when the run began, in milliseconds since 1970. */
  readonly startedAt: number;
  readonly benAheadMs: number;
}

export const clocksChapter: TutorialChapter<ClocksChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "Produce" || api === "ListOffsets" || values.length > 0,
  async begin(stage) {
    const { clock } = stage.simulation.world("ada");
    const startedAt = clock.nowMs() - Math.floor(stage.simulation.nowMs);
    const adasKafka = stage.client("ada");
    const [ada, ben] = [adasKafka.producer(), stage.client("ben").producer()];
    await adasKafka.admin().topics.create([{ name: topic, partitions: 1 }]);
    const [adasEar, bensEar] = ["ada", "ben"].map((host) => new ArithmeticConsumer(stage, { host, topic }));
    let [turn, benAheadMs] = [0, 0];
    let respondedAtMs = 0;
    /** A question has an earlier time than the answer before it. */
    let isTimeWrong = false;
    await exchange();
    stage.explain(
      "Ada and Ben chat through a log. Below each entry is its time, by the clock of the one who wrote it.",
    );

    /** Ben answers each question that he reads, and Ada continues when she has read the answer. */
    async function exchange(): Promise<void> {
      const [question, response] = talks[turn++ % talks.length] ?? talks[0];
      if (clock.nowMs() < respondedAtMs) isTimeWrong = true;
      const first = await ada.send(topic, { key: "Ada", value: question });
      await bensEar?.hasRead(first.offset + 1);
      respondedAtMs = stage.simulation.world("ben").clock.nowMs();
      const reply = await ben.send(topic, { key: "Ben", value: response });
      await adasEar?.hasRead(reply.offset + 1);
    }

    async function talk(): Promise<void> {
      stage.explain("Ada writes a question. Ben reads it, and writes his answer.");
      await exchange();
      stage.finish("talk");
      stage.explain(
        "Ben can only answer what he has read. So an answer always has a higher number than its question.",
        {
          code: { file: "packages/log/src/partition-log.ts", name: "append" },
          command: `samsa consume ${topic} --from-beginning --property print.timestamp=true`,
        },
      );
    }

    async function setAhead(): Promise<void> {
      benAheadMs = hourMs;
      stage.simulation.skewClock("ben", benAheadMs);
      await stage.pause("Ben’s clock is an hour ahead now. He does not notice, and the chat goes on.");
      await exchange();
      await exchange();
      stage.finish("ahead", isTimeWrong ? "times" : "numbers");
      stage.explain(
        "Sorted by time, Ben’s new answers come after all of Ada’s questions. Sorted by number, each answer still follows its question.",
        {
          command: `samsa consume ${topic} --from-beginning --property print.timestamp=true`,
        },
      );
    }

    async function find(): Promise<void> {
      stage.explain("You ask the broker for the first entry after 9:30.");
      const time = startedAt + hourMs / 2;
      const [found] = await adasKafka.admin().records.offsets([{ topic, partition: 0 }], time);
      if (found === undefined || found.error !== undefined) throw new Error("The broker could not answer.");
      if (found.offset >= 0) stage.finish("find", "something");
      stage.explain(
        found.offset < 0
          ? "The broker finds nothing, and that is right: it is not that late yet."
          : `The broker finds entry ${found.offset}, though it is only 9 o’clock. It only knows the time that Ben’s clock showed.`,
        {
          code: { file: "packages/broker/src/handlers/records/list-offsets.ts", name: "listOffsetsHandler" },
          command: `samsa offsets ${topic} --time ${time}`,
        },
      );
    }

    return { actions: runActionsInSequence({ talk, setAhead, find }), state: () => ({ startedAt, benAheadMs }) };
  },
};
