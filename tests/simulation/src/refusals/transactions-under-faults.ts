/** Consecutive transactions over several partitions; a failed one is retried under another name. */
import { type Kafka, KafkaError, type Producer, text } from "@samsa/client";
import { readWholeTopic } from "../streams/read-whole.ts";
import { type FaultInjectionCluster, hostsOf } from "./stage.ts";

const topic = "payments";
const partitions = 3;
const transactionTimeoutMs = 10_000;

class ChangedMind extends Error {}

type Payer = Producer<string | Uint8Array | null, string>;

export class TransactionsUnderFaults {
  readonly id = "payer";
  readonly topics = { [topic]: partitions };
  readonly counts = { committed: 0, aborted: 0 };
  isOver = false;
  readonly #stage: FaultInjectionCluster;
  #producer: Payer | undefined;
  /** Transaction name → its result; `unknown` if the client could not determine it. */
  readonly #ends = new Map<string, "committed" | "aborted" | "unknown">();

  constructor(stage: FaultInjectionCluster) {
    this.#stage = stage;
  }

  run(): Promise<void> {
    return this.#stage.watch("the transactions", this.#payAll());
  }

  async #payAll(): Promise<void> {
    const stage = this.#stage;
    const kafka = stage.client("payer");
    for (let number = 0; !this.isOver; number++) {
      const startedMs = stage.nowMs;
      for (let attempt = 0; !(await this.#pay(kafka, `${number}.${attempt}`)); attempt++) await stage.sleep(10);
      const items = [this.id, ...Array.from({ length: partitions }, (_, partition) => `${topic}-${partition}`)];
      stage.inTime(`transaction ${number}`, [...items, ...hostsOf(stage)], startedMs);
      await stage.sleep(stage.director.random.integer(100));
    }
    await kafka.close();
  }

  /** Returns true if the transaction was committed or intentionally aborted. */
  async #pay(kafka: Kafka, name: string): Promise<boolean> {
    const stage = this.#stage;
    const { random } = stage.director;
    this.#producer ??= kafka.producer({ value: text, transactionalId: this.id, transactionTimeoutMs });
    const producer = this.#producer;
    const startedMs = stage.nowMs;
    try {
      await producer.transaction(async (transaction) => {
        for (let partition = 0; partition < partitions; partition++) {
          const sending = transaction.send(topic, { value: name, partition });
          if (random.integer(3) === 0) await sending;
        }
        if (random.integer(6) === 0) throw new ChangedMind();
      });
      this.#ends.set(name, "committed");
      this.counts.committed++;
      return true;
    } catch (error) {
      this.counts.aborted++;
      if (error instanceof ChangedMind) {
        this.#ends.set(name, "aborted");
        return true;
      }
      if (!KafkaError.is(error)) throw error;
      if (error.code === "PRODUCER_FENCED") {
        const isOld = stage.nowMs - startedMs >= transactionTimeoutMs;
        stage.holds(isOld, `only what takes too long is fenced: ${name}, ${error}`);
        // The next producer uses the same transactional id.
        this.#producer = undefined;
        await producer.close();
      }
      stage.logger.info(`transaction ${name} failed`, { error: error.message });
      this.#ends.set(name, "unknown");
      return false;
    }
  }

  async compare(observer: Kafka): Promise<void> {
    const partitionsOf = new Map<string, number[]>();
    for (const { partition, value } of await readWholeTopic(observer, topic))
      partitionsOf.set(value.toString(), [...(partitionsOf.get(value.toString()) ?? []), partition]);
    const stage = this.#stage;
    const whole = Array.from({ length: partitions }, (_, partition) => partition).join();
    for (const [name, end] of this.#ends) {
      const found = partitionsOf.get(name)?.toSorted().join() ?? "";
      if (end === "committed") stage.holds(found === whole, `committed once and whole: ${name} is in ${found}`);
      else if (end === "aborted") stage.holds(found === "", `aborted is not there: ${name} is in ${found}`);
      else stage.holds(found === "" || found === whole, `whole or not at all: ${name} is in ${found}`);
    }
  }
}
