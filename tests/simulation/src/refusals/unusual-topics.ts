/**
 * Records of the same producer for unusual topics: one with a small batch limit, one that is created late, and one
 * whose records have no key.
 */
import { type Kafka, type Producer, text } from "@samsa/client";
import { readWholeTopic } from "../streams/read-whole.ts";
import type { FaultInjectionCluster } from "./stage.ts";

const narrow = "narrow";
const late = "late";
const keyless = "keyless";
const partitions = 6;
const narrowBytesMax = 1000;
const keylessBytes = 4000;
/** Records without a key go to one partition for 16 KiB, then to another. */
const partitionsUsedMin = 3;

export class UnusualTopics {
  readonly #stage: FaultInjectionCluster;
  #sent = 0;
  #isCreated = false;

  constructor(stage: FaultInjectionCluster) {
    this.#stage = stage;
  }

  async create(observer: Kafka): Promise<void> {
    const configs = { "max.message.bytes": String(narrowBytesMax) };
    await observer.admin().topics.create([{ name: narrow, partitions: 1, replicationFactor: 1, configs }]);
    await this.#stage.createTopics(observer, { [keyless]: partitions });
  }

  async run(kafka: Kafka, observer: Kafka): Promise<void> {
    const stage = this.#stage;
    const producer = kafka.producer({ value: text });
    const work = [
      this.#sendLate(producer),
      this.#createLate(observer),
      this.#sendNarrow(producer),
      this.#sendKeyless(producer),
    ];
    await stage.watch("records for odd topics", Promise.all(work));
    await producer.close();
  }

  async #createLate(observer: Kafka): Promise<void> {
    await this.#stage.sleep(this.#stage.director.random.integer(6000));
    this.#isCreated = true;
    await this.#stage.createTopics(observer, { [late]: 1 });
  }

  /** Only this record must wait for its topic. */
  async #sendLate(producer: Producer<string | Uint8Array | null, string>): Promise<void> {
    await producer.send(late, { value: "early" });
    this.#stage.holds(this.#isCreated, "a record is there when its topic is");
  }

  /** Each record fits into a batch, but all of them together do not. */
  async #sendNarrow(producer: Producer<string | Uint8Array | null, string>): Promise<void> {
    const sending = Array.from({ length: 50 }, (_, number) =>
      producer.send(narrow, { value: `${number} `.repeat(30) }),
    );
    await Promise.all(sending);
  }

  async #sendKeyless(producer: Producer<string | Uint8Array | null, string>): Promise<void> {
    const stage = this.#stage;
    const sending: Promise<unknown>[] = [];
    for (; this.#sent < 60; this.#sent++) {
      sending.push(producer.send(keyless, { value: `${this.#sent} `.padEnd(keylessBytes) }));
      await stage.sleep(stage.director.random.integer(60));
    }
    await Promise.all(sending);
  }

  async compare(observer: Kafka): Promise<void> {
    const stage = this.#stage;
    for (const [topic, count] of [
      [narrow, 50],
      [late, 1],
      [keyless, this.#sent],
    ] as const) {
      const values = (await readWholeTopic(observer, topic)).map(({ value }) => value.toString());
      stage.holds(
        values.length === count && new Set(values).size === count,
        `${topic} has ${values.length} of ${count} records`,
      );
    }
    const used = new Set((await readWholeTopic(observer, keyless)).map(({ partition }) => partition));
    stage.holds(used.size >= partitionsUsedMin, `records without a key go to several partitions: ${[...used]} alone`);
  }
}
