/**
 * Chapter 4: a new system gets a snapshot of the old one with the next offset, and replays the log from there. If it
 * starts one entry too early or too late, the two systems differ from then on.
 */
import { text } from "@samsa/client";
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import { parseArithmeticCommand } from "../value-commands.ts";
import { ArithmeticConsumer } from "../value-reader.ts";

const topic = "commands";
const copies = "copies";
const begun = ["+5", "×2", "−3", "×3", "−1", "+4"];
const entryMs = 80;

/** The state of a system, and the next offset that it reads. */
export interface ReplicatedState {
  readonly value: number;
  readonly next: number;
}

export interface CopyChapterState {
  readonly old: ReplicatedState;
  readonly new: ReplicatedState | undefined;
  /** The last snapshot. */
  readonly copy: ReplicatedState | undefined;
  /** The offset from which the new system replayed the log. */
  readonly start: number | undefined;
}

const followCode = { file: "packages/console/src/engine/value-commands.ts", name: "applyArithmeticCommand" };

export const copyChapter: TutorialChapter<CopyChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "Produce" || values.length > 0,
  async begin(stage) {
    const you = stage.client("you");
    const producer = you.producer();
    await you.admin().topics.create([topic, copies].map((name) => ({ name, partitions: 1 })));
    await producer.send(
      topic,
      begun.map((value) => ({ value })),
    );
    const old = new ArithmeticConsumer(stage, { host: "old", topic });
    const oldProducer = stage.client("old").producer();
    let copied: ReplicatedState | undefined;
    let start: number | undefined;
    let fresh: ArithmeticConsumer | undefined;
    await old.hasRead(begun.length);
    stage.explain(
      `The old system has applied ${old.next} commands, and its V is ${old.value}. A new system is going to replace it.`,
    );

    async function copy(): Promise<void> {
      stage.explain("The old system sends two numbers: its V, and the number of the entry that it reads next.");
      await fresh?.close();
      [fresh, copied, start] = [undefined, undefined, undefined];
      const { offset } = await oldProducer.send(copies, { value: `V = ${old.value}, next ${old.next}` });
      stage.explain("The new system receives both numbers.");
      copied = await receive(offset);
      stage.finish("copy");
      stage.explain(
        `The new system has V = ${copied.value}, and knows that entry ${copied.next} comes next. It did not have to read the log.`,
        {
          command: `samsa consume ${copies} --partition 0 --offset ${offset} --max-messages 1`,
        },
      );
    }

    /** The snapshot is sent through the cluster, too. */
    async function receive(offset: number): Promise<ReplicatedState> {
      // The client is closed after its consumer. Closing both at once would give an order that differs between engines.
      await using kafka = stage.client("new");
      for await (const record of kafka.consumer({
        partitions: [{ topic: copies, partition: 0, offset }],
        value: text,
      })) {
        const [, value, next] = /^V = (-?\d+), next (\d+)$/.exec(record.value) ?? [];
        return { value: Number(value), next: Number(next) };
      }
      throw new Error("The copy did not arrive.");
    }

    async function append(command: string): Promise<void> {
      if (parseArithmeticCommand(command) === undefined) throw new Error(`The command ${command} is unknown.`);
      stage.explain(`You append “${command}”.`);
      const { offset } = await producer.send(topic, { value: command });
      await Promise.all([old.hasRead(offset + 1), fresh?.hasRead(offset + 1)]);
      if (copied !== undefined) stage.finish("append");
      stage.explain(
        fresh === undefined
          ? `The old system has applied it: its V is ${old.value} now. The new one has not read it yet.`
          : `Both have applied it. The old system has V = ${old.value}, and the new one V = ${fresh.value}.`,
        { code: followCode, command: `echo '${command}' | samsa produce ${topic}` },
      );
    }

    /** `shift` is the distance from the correct offset. */
    async function replay(shift: string): Promise<void> {
      if (copied === undefined) throw new Error("Copy the old system’s V first.");
      if (copied.next === old.next) throw new Error("Nothing came after the copy yet. Append a command first.");
      start = copied.next + Number(shift);
      stage.explain(`The new system has V = ${copied.value}, and reads on from entry ${start}.`);
      await fresh?.close();
      fresh = new ArithmeticConsumer(stage, { host: "new", topic, from: start, value: copied.value, entryMs });
      await fresh.hasRead(old.next);
      const task = start === copied.next ? "sync" : start > copied.next ? "late" : "early";
      if ((fresh.value === old.value) === (task === "sync")) stage.finish(task, task === "sync" ? undefined : "wrong");
      stage.explain(explanationOf(copied.next, start, fresh.value, old.value), {
        code: followCode,
        command: `samsa consume ${topic} --partition 0 --offset ${start}`,
      });
    }

    return {
      actions: runActionsInSequence({ copy, append, replay }),
      state: () => ({
        old: knowledgeOf(old),
        new: fresh === undefined ? copied : knowledgeOf(fresh),
        copy: copied,
        start,
      }),
    };
  },
};

const knowledgeOf = ({ value, next }: ArithmeticConsumer): ReplicatedState => ({ value, next });

function explanationOf(next: number, start: number, value: number, target: number): string {
  if (start === next) return `Both have V = ${value}, and both read every new entry from now on.`;
  return start > next
    ? `The new system has never read entry ${next}. Its V is ${value} instead of ${target}, and there is no error.`
    : `The copied V already included entry ${start}, so it counts twice. V is ${value} instead of ${target}.`;
}
