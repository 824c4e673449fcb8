/**
 * Chapter 3: a log of commands. Ada has followed them all, and any past state of hers can be replayed. Ben reads the
 * log later and gets the same value, until a command depends on something local: a random number or the time.
 */
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";
import { applyArithmeticCommand } from "../value-commands.ts";
import { ArithmeticConsumer } from "../value-reader.ts";

const topic = "commands";
const begun = ["+5", "×2", "−3", "×4", "−8", "+1", "×2", "−2"];
/** V had this value only once. */
const targetValue = 28;
const ownCommands = ["+luck", "+clock"] as const;
/** The luck command adds a random number up to this one. */
const luckMax = 100;
/** The difference between the two clocks. */
const clockAheadMs = 7_000;
const entryMs = 80;

type OwnCommand = (typeof ownCommands)[number];

export interface ReplayChapterState {
  /** The values before the first entry, and after each one that was read. */
  readonly ada: readonly number[];
  readonly ben: readonly number[] | undefined;
  /** The number of entries that Ada had read at the selected time. */
  readonly lookedAt: number;
}

const isOwn = (command: string): command is OwnCommand => ownCommands.some((own) => own === command);

export const replayChapter: TutorialChapter<ReplayChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "Produce" || values.length > 0,
  async begin(stage) {
    stage.simulation.skewClock("ben", clockAheadMs);
    const writer = stage.client("you");
    const producer = writer.producer();
    await writer.admin().topics.create([{ name: topic, partitions: 1 }]);
    await producer.send(
      topic,
      begun.map((value) => ({ value })),
    );
    const ada = new ArithmeticConsumer(stage, { host: "ada", topic, follow: obeyAt(stage, "ada") });
    let ben: ArithmeticConsumer | undefined;
    let lookedAt = begun.length;
    await ada.hasRead(begun.length);
    stage.explain(
      `Ada has applied the ${begun.length} commands in this log, one after the other. Her V is ${ada.value} now.`,
    );

    async function look(position: string): Promise<void> {
      const count = Number(position);
      const value = ada.values[count];
      if (value === undefined) throw new Error("The log does not go that far.");
      lookedAt = count;
      if (value === targetValue) stage.finish("look");
      stage.explain(
        count === 0
          ? "Before the first entry V was 0."
          : `After entry ${count - 1}, V was ${value}. Nobody has stored that number. It was calculated from the log.`,
        {
          code: { file: "packages/console/src/engine/value-commands.ts", name: "applyArithmeticCommand" },
          ...(count === 0 ? {} : { command: `samsa consume ${topic} --from-beginning --max-messages ${count}` }),
        },
      );
    }

    async function replay(): Promise<void> {
      lookedAt = ada.next;
      stage.explain("Ben starts with entry 0 and V = 0, as Ada did.");
      await ben?.close();
      ben = new ArithmeticConsumer(stage, { host: "ben", topic, entryMs, follow: obeyAt(stage, "ben") });
      await ben.hasRead(ada.next);
      const isSame = ben.value === ada.value;
      if (isSame) stage.finish("second", "same");
      stage.explain(
        isSame
          ? `Ben has the same V as Ada: ${ben.value}. He has applied the same commands in the same order.`
          : `This time Ben’s V is ${ben.value}. The log is the same, but he has drawn another number.`,
        {
          code: { file: "packages/client/src/consumer/consumer.ts", name: "Consumer" },
          command: `samsa consume ${topic} --from-beginning`,
        },
      );
    }

    async function append(command: string): Promise<void> {
      if (!isOwn(command)) throw new Error(`The command ${command} is unknown.`);
      if (ben === undefined) throw new Error("Let Ben read the log first.");
      stage.explain(`You append “${command}”. Ada and Ben read the same entry.`);
      const { offset } = await producer.send(topic, { value: command });
      await Promise.all([ada.hasRead(offset + 1), ben.hasRead(offset + 1)]);
      lookedAt = offset + 1;
      const added = [ada, ben].map(({ values }) => (values[offset + 1] ?? 0) - (values[offset] ?? 0));
      if (ada.value !== ben.value) stage.finish(command.slice(1), "other");
      stage.explain(explanationOf(command, added), {
        code: { file: "packages/console/src/engine/chapters/replay.ts", name: "obeyAt" },
        command: `echo '${command}' | samsa produce ${topic}`,
      });
    }

    return {
      actions: runActionsInSequence({ look, replay, append }),
      state: () => ({ ada: [...ada.values], ben: ben && [...ben.values], lookedAt }),
    };
  },
};

function explanationOf(command: OwnCommand, [ada = 0, ben = 0]: readonly number[]): string {
  if (ada === ben) return `By chance both had ${ada}. Try it again.`;
  return command === "+luck"
    ? `Ada drew ${ada}, and Ben drew ${ben}. So the same log gives them different values.`
    : `Ada’s clock showed ${ada} seconds, and Ben’s ${ben}. So the same log gives them different values.`;
}

/** Follows the commands, with the random numbers and the clock of its own host. */
function obeyAt(stage: SimulationEnvironment, host: string): (value: number, command: string) => number {
  const { random, clock } = stage.simulation.world(host);
  return (value, command) => {
    if (command === "+luck") return value + 1 + random.integer(luckMax);
    if (command === "+clock") return value + (Math.floor(clock.nowMs() / 1000) % 60);
    return applyArithmeticCommand(value, command);
  };
}
