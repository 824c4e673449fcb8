/**
 * Chapter 9: the key of an entry is the lamp that it switches, and determines its partition. A consumer reads the
 * partitions one after the other and gets every lamp right, until a partition is added and a lamp has entries in two.
 */

import { text } from "@samsa/client";
import { sleep } from "@samsa/env";
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";

const topic = "lamps";
const partitionsAtFirst = 2;
const partitionsMax = 3;
const lamps = ["bed", "desk", "hall", "kitchen"] as const;
/** The initial entries. */
const begun = ["hall", "bed", "kitchen", "bed", "desk"];
const readingMs = 150;
const placing = { file: "packages/protocol/src/murmur2.ts", name: "murmur2PartitionForKey" };

export interface ExampleLampState {
  readonly name: string;
  readonly isOn: boolean;
  /** The state of the lamp according to the consumer; undefined if it has read no entry about it. */
  readonly seemsOn: boolean | undefined;
}

export interface PartitionsChapterState {
  readonly partitions: number;
  readonly lamps: readonly ExampleLampState[];
  /** The entries in the order in which the consumer has read them. */
  readonly read: readonly { readonly partition: number; readonly offset: number }[];
}

export const partitionsChapter: TutorialChapter<PartitionsChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "Produce" || values.length > 0,
  async begin(stage) {
    const house = new House(stage);
    await house.begin();
    return {
      actions: runActionsInSequence({
        switch: (lamp) => house.switch(lamp),
        read: (count) => house.read(count),
        grow: () => house.grow(),
      }),
      state: () => house.state,
    };
  },
};

class House {
  readonly #stage: SimulationEnvironment;
  readonly #isOn = new Map<string, boolean>();
  readonly #seemsOn = new Map<string, boolean>();
  /** The partitions with entries for each lamp. */
  readonly #partitionsOf = new Map<string, Set<number>>();
  #read: { readonly partition: number; readonly offset: number }[] = [];
  #producer;
  #partitions = partitionsAtFirst;
  #written = 0;
  #isReading = false;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#producer = stage.client("you").producer();
  }

  get state(): PartitionsChapterState {
    return {
      partitions: this.#partitions,
      lamps: lamps.map((name) => ({
        name,
        isOn: this.#isOn.get(name) === true,
        seemsOn: this.#seemsOn.get(name),
      })),
      read: [...this.#read],
    };
  }

  async begin(): Promise<void> {
    await this.#create();
    this.#stage.explain(
      "This log has two partitions. Each entry says that a lamp was switched on or off, and the lamp’s name is its key.",
    );
  }

  async #create(): Promise<void> {
    await this.#stage
      .client("you")
      .admin()
      .topics.create([{ name: topic, partitions: partitionsAtFirst }]);
    for (const lamp of begun) await this.#send(lamp);
  }

  /** Deletes the topic, and creates it with two partitions again. */
  async #startAgain(): Promise<void> {
    this.#stage.explain("First, you delete the log, and create it with two partitions again.");
    const client = this.#stage.client("you");
    await client.admin().topics.delete([topic]);
    await this.#stage.until(() => !this.#stage.cluster.inspect(1)?.partitions.some((each) => each.topic === topic));
    this.#producer = client.producer();
    this.#partitions = partitionsAtFirst;
    this.#written = 0;
    for (const known of [this.#isOn, this.#seemsOn, this.#partitionsOf]) known.clear();
    await this.#create();
  }

  async #send(lamp: string): Promise<number> {
    const isOn = this.#isOn.get(lamp) !== true;
    this.#isOn.set(lamp, isOn);
    this.#written++;
    const { partition } = await this.#producer.send(topic, { key: lamp, value: `${lamp} ${isOn ? "on" : "off"}` });
    this.#partitionsOf.set(lamp, new Set(this.#partitionsOf.get(lamp)).add(partition));
    return partition;
  }

  async switch(lamp: string): Promise<void> {
    if (!lamps.some((known) => known === lamp)) throw new Error("There is no such lamp.");
    // What the consumer knows is out of date.
    this.#read = [];
    this.#seemsOn.clear();
    this.#stage.explain(`You switch the ${lamp} lamp.`);
    const partition = await this.#send(lamp);
    const other = [...(this.#partitionsOf.get(lamp) ?? [])].find((each) => each !== partition);
    if (other === undefined) this.#stage.finish("same");
    const state = this.#isOn.get(lamp) === true ? "on" : "off";
    this.#stage.explain(
      other === undefined
        ? `“${lamp} ${state}” went to partition ${partition}, where all entries about this lamp are. The key decides that.`
        : `“${lamp} ${state}” went to partition ${partition}. This lamp also has older entries in partition ${other}.`,
      {
        code: placing,
        command: `printf '${lamp}\\t${lamp} ${state}' | samsa produce ${topic} --reader-property parse.key=true`,
      },
    );
  }

  /** Starts a new consumer, which reads everything. With `two`, the topic has two partitions. */
  async read(count: string): Promise<void> {
    if (this.#isReading) throw new Error("The reader is still reading.");
    if (count === "two" && this.#partitions > partitionsAtFirst) await this.#startAgain();
    this.#isReading = true;
    this.#stage.explain(
      "The reader reads one partition after the other. The numbers below the entries show the order.",
    );
    this.#read = [];
    this.#seemsOn.clear();
    const reader = this.#stage.client("reader");
    const { clock } = this.#stage.simulation.world("reader");
    const target = this.#written;
    for await (const { partition, offset, value } of reader.consumer({
      topics: topic,
      from: "earliest",
      value: text,
    })) {
      const [lamp = "", state] = value.split(" ");
      this.#seemsOn.set(lamp, state === "on");
      this.#read.push({ partition, offset });
      await sleep(clock, readingMs);
      if (this.#read.length >= target) break;
    }
    await reader.close();
    this.#isReading = false;
    this.#check();
  }

  #check(): void {
    const wrong = this.state.lamps.find(({ isOn, seemsOn }) => seemsOn !== undefined && seemsOn !== isOn);
    if (wrong === undefined && this.#partitions > partitionsAtFirst) {
      this.#stage.explain("Every lamp is right, but only by chance. Switch the hall lamp once more, and read again.");
      return;
    }
    if (wrong === undefined) this.#stage.finish("order", "right");
    else this.#stage.finish("grow", "wrong");
    this.#stage.explain(
      wrong === undefined
        ? "Every lamp is right. All entries about one lamp are in one partition, so the reader got them in the right order."
        : `The reader has the ${wrong.name} lamp wrong. Its entries are in two partitions, and the reader has read the newest one too early.`,
      {
        code: { file: "packages/client/src/consumer/reading/fetched-record-iterator.ts", name: "next" },
        command: `samsa consume ${topic} --from-beginning`,
      },
    );
  }

  async grow(): Promise<void> {
    if (this.#partitions === partitionsMax)
      throw new Error("There are three partitions already. Switch the hall lamp.");
    this.#stage.explain("You ask the broker for a third partition.");
    const client = this.#stage.client("you");
    await client.admin().topics.addPartitions([{ name: topic, partitions: partitionsMax }]);
    this.#partitions = partitionsMax;
    // Clients refresh their metadata only after minutes. A new one sees the added partition immediately.
    this.#producer = client.producer();
    this.#stage.explain(
      "There are three partitions now. From now on, a key may belong to another one than before. Now switch the hall lamp.",
      {
        code: placing,
        command: `samsa topics alter ${topic} --partitions ${partitionsMax}`,
      },
    );
  }
}
