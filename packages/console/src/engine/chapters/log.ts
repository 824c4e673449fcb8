/**
 * Chapter 1: a log on one node. The user appends words and commands, and a consumer follows the commands. Then three
 * things are tried: changing an entry, a flipped bit on the disk, and the same commands in another order.
 */
import { simulatedHostName } from "@samsa/broker/simulated";
import { type Kafka, text } from "@samsa/client";
import type { TutorialChapter } from "../chapter.ts";
import { findValueBytePosition } from "../decode-record-snapshots.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";
import { supportedApiNames } from "../supported-api-names.ts";
import {
  applyArithmeticCommand,
  evaluateArithmeticCommands,
  parseArithmeticCommand,
  tutorialInputLengthMax,
} from "../value-commands.ts";
import { swapNonCommutingCommands } from "./swapped-commands.ts";

const topic = "words";
const file = `/data/${topic}-0/00000000000000000000.log`;
/** The user completes the sentence. */
const begun = ["once", "upon", "a"];
const targetValue = 7;
/** With these the order matters. */
const orderedCommands = ["+2", "×3"];
const downMs = 300;

export interface LogChapterState {
  /** The consumer's value after the last entry that it has read. */
  readonly value: number;
  /** The copy with two swapped entries, and the resulting value. */
  readonly copied: { readonly topic: string; readonly swapped: readonly number[]; readonly value: number } | undefined;
}

export const logChapter: TutorialChapter<LogChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "Produce" || api === "ApiVersions" || values.length > 0,
  async begin(stage) {
    let writer = stage.client("you");
    // The start would restore a synced entry from the journal, and this chapter shows what a checksum finds.
    const producerOptions = { acks: 1 } as const;
    let producer = writer.producer(producerOptions);
    let reader = new Reader(stage);
    let copied: LogChapterState["copied"];
    let isDamaged = false;
    await writer.admin().topics.create([{ name: topic, partitions: 1 }]);
    for (const word of begun) await producer.send(topic, { value: word });
    await reader.hasRead(begun.length);

    stage.explain("The broker is the server that stores the log. This one is real: it runs here, in your browser.");

    async function append(word: string): Promise<void> {
      const value = word.trim().slice(0, tutorialInputLengthMax);
      if (value === "") throw new Error("Type a word first.");
      stage.explain(`You send “${value}” to the broker. It puts the word at the end of its log.`);
      const before = reader.value;
      const { offset } = await producer.send(topic, { value });
      await reader.hasRead(offset + 1);
      stage.finish("append");
      if (reader.value === targetValue) stage.finish("value");
      stage.explain(
        parseArithmeticCommand(value) === undefined
          ? `“${value}” is entry ${offset} now, and will always have that number. The reader has received it, too.`
          : `“${value}” is entry ${offset}. The reader has applied it: V was ${before}, and is ${reader.value} now.`,
        {
          code: { file: "packages/log/src/partition-log.ts", name: "append" },
          command: `echo '${value.replaceAll("'", "'\\''")}' | samsa produce ${topic}`,
        },
      );
    }

    async function change(): Promise<void> {
      stage.explain("You ask the broker which kinds of requests it supports.");
      const names = await supportedApiNames(writer);
      stage.finish("change", "impossible");
      stage.explain(
        `It supports ${names.length} kinds of requests, and none of them changes an entry. To correct a word, append another one.`,
        {
          code: { file: "packages/broker/src/handlers/cluster/api-versions.ts", name: "apiVersionsHandler" },
          command: "samsa api-versions",
        },
      );
    }

    async function flip(offset: string): Promise<void> {
      const disk = stage.simulation.files(simulatedHostName(1));
      // The bit would turn back.
      if (isDamaged) throw new Error("The entry is damaged already. Restart the broker.");
      const at = findValueBytePosition(disk.content(file) ?? Buffer.alloc(0), Number(offset));
      if (at === undefined) throw new Error(`There is no entry ${offset} yet. Append a word first.`);
      disk.flipBit(file, at);
      isDamaged = true;
      stage.explain(
        `One bit of entry ${offset} has flipped on the disk. The broker has not noticed yet. Now restart it.`,
        {
          code: { file: "packages/log/src/batches/batch-check.ts", name: "crcValidationError" },
          command: `samsa dump-log --verify data/${topic}-0`,
        },
      );
    }

    async function restart(): Promise<void> {
      const before = reader.words.length;
      await Promise.all([writer.close(), reader.close()]);
      stage.cluster.kill(1);
      await stage.pause("The broker has crashed. When it starts, it compares each entry with its checksum.");
      await stage.sleep(downMs);
      await stage.cluster.start([1]);
      isDamaged = false;
      writer = stage.client("you");
      producer = writer.producer(producerOptions);
      reader = new Reader(stage);
      const end =
        stage.cluster.inspect(1)?.partitions.find((partition) => partition.topic === topic)?.logEndOffset ?? 0;
      await reader.hasRead(end);
      if (end < before) stage.finish("flip", "cut");
      stage.explain(
        end < before
          ? `Entry ${end} did not match its checksum. So the broker has deleted it, and every entry after it. Chapter 11 shows how copies prevent that.`
          : "All entries match their checksums, so the broker has kept them.",
        {
          code: { file: "packages/log/src/recovery/recover-segment.ts", name: "recoverSegment" },
          command: "samsa start",
        },
      );
    }

    async function swap(): Promise<void> {
      stage.explain("You append the same entries to a second log, but two of them have changed places.");
      let swapped = swapNonCommutingCommands(reader.words);
      if (swapped === undefined) {
        for (const command of orderedCommands) await append(command);
        swapped = swapNonCommutingCommands(reader.words);
      }
      if (swapped === undefined) throw new Error("No swap changes V here. Append another command.");
      const name = `copy-${Number(copied?.topic.slice("copy-".length) ?? 0) + 1}`;
      await writer.admin().topics.create([{ name, partitions: 1 }]);
      await producer.send(
        name,
        swapped.words.map((value) => ({ value })),
      );
      copied = { topic: name, swapped: swapped.indexes, value: evaluateArithmeticCommands(swapped.words) };
      stage.finish("swap", copied.value === reader.value ? "same" : "other");
      stage.explain(`The same entries in another order give V = ${copied.value}, and not ${reader.value}.`, {
        code: { file: "packages/console/src/engine/value-commands.ts", name: "evaluateArithmeticCommands" },
        command: `samsa consume ${name} --from-beginning`,
      });
    }

    return {
      actions: runActionsInSequence({ append, change, flip, restart, swap }),
      state: () => ({ value: reader.value, copied }),
    };
  },
};

/** Reads the log from the beginning, and follows the commands in it. */
class Reader {
  readonly words: string[] = [];
  value = 0;
  readonly #kafka: Kafka;
  #waiting: { readonly count: number; readonly resolve: () => void } | undefined;

  constructor(stage: SimulationEnvironment) {
    this.#kafka = stage.client("reader");
    void this.#read();
  }

  async #read(): Promise<void> {
    const partitions = [{ topic, partition: 0, offset: 0 }];
    for await (const { value } of this.#kafka.consumer({ partitions, value: text })) {
      this.words.push(value);
      this.value = applyArithmeticCommand(this.value, value);
      if (this.words.length >= (this.#waiting?.count ?? Number.POSITIVE_INFINITY)) this.#waiting?.resolve();
    }
  }

  /** Resolves when `count` entries have been read. */
  hasRead(count: number): Promise<void> {
    if (this.words.length >= count) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting = { count, resolve };
    });
  }

  close(): Promise<void> {
    return this.#kafka.close();
  }
}
