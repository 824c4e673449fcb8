/**
 * A producer that sends to several partitions in parallel, and their consumers: one from the beginning, and others that
 * start during a fault.
 */
import { type Kafka, KafkaError, type Producer, text } from "@samsa/client";
import { readWholeTopic } from "../streams/read-whole.ts";
import type { FaultInjectionCluster } from "./stage.ts";

const topic = "orders";
const partitions = 6;

interface Acknowledged {
  readonly value: string;
  readonly position: string;
  readonly atMs: number;
}

type TextProducer = Producer<string | Uint8Array | null, string>;

export class RecordsUnderFaults {
  readonly topics = { [topic]: partitions };
  readonly acknowledged: Acknowledged[] = [];
  refused = 0;
  isOver = false;
  readonly #stage: FaultInjectionCluster;
  readonly #readAt = new Map<string, number>();
  #isWritten = false;

  constructor(stage: FaultInjectionCluster) {
    this.#stage = stage;
  }

  /** The caller closes `producer`. */
  async run(producer: TextProducer): Promise<void> {
    const stage = this.#stage;
    const lateMs = stage.director.random.integer(8000);
    const late = stage.sleep(lateMs).then(() => this.#read("late-reader", new Map()));
    const reading = this.#read("reader", this.#readAt);
    await Promise.all([
      stage.watch("the producer", this.#write(producer)),
      stage.watch("the reader", reading),
      stage.watch("the late reader", late),
    ]);
  }

  async #write(producer: TextProducer): Promise<void> {
    const stage = this.#stage;
    const { random } = stage.director;
    const settling: Promise<void>[] = [];
    for (let number = 0; !this.isOver; number++) {
      const partition = random.integer(partitions);
      const position = `${topic}-${partition}`;
      const value = `${partition}#${number}`;
      const sentMs = stage.nowMs;
      const settled = (): void => stage.inTime(`the record ${value}`, [position, "producers"], sentMs);
      settling.push(
        producer.send(topic, { value, partition }).then(
          ({ offset }) => {
            settled();
            this.acknowledged.push({ value, position: `${partition}@${offset}`, atMs: stage.nowMs });
          },
          (error: unknown) => {
            settled();
            const isForGood = KafkaError.is(error) && !error.retriable;
            stage.holds(isForGood, `only what is refused for good fails: ${value}, ${error}`);
            this.refused++;
          },
        ),
      );
      await stage.sleep(random.integer(40));
    }
    await Promise.all(settling);
    this.#isWritten = true;
  }

  /** Reads everything from the first record on. */
  async #read(host: string, readAt: Map<string, number>): Promise<void> {
    const stage = this.#stage;
    const startedMs = stage.nowMs;
    const kafka = stage.client(host);
    const consumer = kafka.consumer({ topics: topic, from: "earliest", value: text });
    const next = new Map<number, number>();
    const look = (): void => {
      if (this.#isWritten && this.acknowledged.every(({ value }) => readAt.has(value))) void consumer.close();
      else stage.director.clock.setTimer(100, look);
    };
    look();
    for await (const { partition, offset, value } of consumer) {
      const awaited = next.get(partition) ?? 0;
      stage.holds(offset === awaited, `each record is read once, in order: ${partition}@${offset} came for ${awaited}`);
      // A refused partition must not delay the reader's other partitions.
      const wasThere = this.acknowledged.some(({ value: each, atMs }) => each === value && atMs < startedMs);
      if (offset === 0 && wasThere)
        stage.inTime(`the start of ${host} in ${partition}`, [`${topic}-${partition}`], startedMs);
      next.set(partition, offset + 1);
      readAt.set(value, stage.nowMs);
    }
    await kafka.close();
  }

  async compare(observer: Kafka): Promise<void> {
    const stage = this.#stage;
    const log = new Map<string, string>();
    const last = new Map<number, number>();
    const seen = new Set<string>();
    for (const { partition, offset, value: bytes } of await readWholeTopic(observer, topic)) {
      const value = bytes.toString();
      const number = Number(value.slice(value.indexOf("#") + 1));
      stage.holds(!seen.has(value), `once: ${value} is there twice`);
      seen.add(value);
      stage.holds(number > (last.get(partition) ?? -1), `in order: ${value} comes after #${last.get(partition)}`);
      last.set(partition, number);
      log.set(`${partition}@${offset}`, value);
    }
    for (const { value, position, atMs } of this.acknowledged) {
      stage.holds(log.get(position) === value, `acknowledged is there: ${value}`);
      const [partition] = position.split("@");
      const readMs = this.#readAt.get(value) ?? Number.POSITIVE_INFINITY;
      stage.inTime(`reading ${value}`, [`${topic}-${partition}`], atMs, readMs);
    }
  }
}
