/**
 * A counting application whose instances are killed while lines arrive continuously. At the end Kafka's own consumer
 * reads its output.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Guarantee, lineOf, missingCount, verifyCounts } from "./counted-lines.ts";
import { KillableStreamsInstances } from "./killed-instances.ts";
import type { WatchedCluster } from "./watched-cluster.ts";
import { WrittenRecords } from "./written-records.ts";

const partitions = 3;
const linesAtOnce = 10;
const pauseMs = 100;
/** For busy machines. */
const defaultTimeoutMs = 180_000;
const lookAgainMs = 100;

export interface CountingRunOptions {
  /** The program of an instance; Samsa's by default. */
  readonly file?: string;
  /** How long to wait for new output. */
  readonly timeoutMs?: number;
}

export class CountingRun {
  readonly instances: KillableStreamsInstances;
  readonly #cluster: WatchedCluster;
  readonly #guarantee: Guarantee;
  readonly #timeoutMs: number;
  readonly #written = new WrittenRecords();
  readonly #closed = new AbortController();
  readonly #writing: Promise<void>;
  readonly #reading: Promise<void>;
  #lineCount = 0;
  #isOver = false;

  private constructor(cluster: WatchedCluster, guarantee: Guarantee, options: CountingRunOptions) {
    const { file = join(import.meta.dirname, "counting-instance.ts"), timeoutMs = defaultTimeoutMs } = options;
    this.#cluster = cluster;
    this.#guarantee = guarantee;
    this.#timeoutMs = timeoutMs;
    this.instances = new KillableStreamsInstances(cluster, file, { applicationId: guarantee, guarantee });
    this.#writing = this.#write();
    this.#reading = this.#written.follow(cluster.kafka, [this.#topic("numbers")], this.#closed.signal);
    // `finish` reports these errors.
    for (const work of [this.#writing, this.#reading]) work.catch(() => {});
  }

  /** The application's id contains the guarantee. */
  static async start(
    cluster: WatchedCluster,
    guarantee: Guarantee,
    options: CountingRunOptions = {},
  ): Promise<CountingRun> {
    const topics = ["lines", "counts", "numbers"].map((part) => ({ name: `${guarantee}-${part}`, partitions }));
    for (const { error } of await cluster.kafka.admin().topics.create(topics)) assert.equal(error, undefined);
    return new CountingRun(cluster, guarantee, options);
  }

  /**
   * Pauses an instance in the middle of its work until the others have taken over its tasks. When it continues, nothing
   * that it had begun may count.
   */
  async holdUp(index: number): Promise<void> {
    await this.instances.sends(index, { api: "PRODUCE", arrives: true });
    const goOn = this.instances.holdUp(index);
    await this.#processed(this.#lineCount);
    goOn();
  }

  /**
   * Waits until every line has been processed, stops the instances cleanly and checks the output. Returns a summary.
   */
  async finish(): Promise<string> {
    this.#isOver = true;
    await this.#writing;
    await this.#processed(this.#lineCount);
    await this.instances.end();
    const [counts, numbers] = [this.#topic("counts"), this.#topic("numbers")] as const;
    const written = await WrittenRecords.read(this.#cluster.bootstrap, [counts, numbers]);
    verifyCounts(this.#guarantee, this.#lineCount, written.of(counts), written.of(numbers));
    return `${this.#lineCount} lines, ${written.countOf(counts)} totals`;
  }

  async close(): Promise<void> {
    this.#isOver = true;
    await this.instances.close();
    this.#closed.abort();
    await Promise.allSettled([this.#writing, this.#reading]);
  }

  async #processed(lineCount: number): Promise<void> {
    const missing = (): number => missingCount(this.#written.of(this.#topic("numbers")), lineCount);
    const endMs = Date.now() + this.#timeoutMs;
    while (missing() > 0) {
      this.instances.mustRun();
      assert(Date.now() < endMs, `${missing()} of ${lineCount} lines are missing\n${this.instances}`);
      await sleep(lookAgainMs);
    }
  }

  #topic(part: string): string {
    return `${this.#guarantee}-${part}`;
  }

  async #write(): Promise<void> {
    const producer = this.#cluster.kafka.producer();
    while (!this.#isOver) {
      const value = lineOf(this.#lineCount++);
      producer.send(this.#topic("lines"), { key: value, value });
      if (this.#lineCount % linesAtOnce === 0) await sleep(pauseMs);
    }
    // Rejects if a line was not acknowledged.
    await producer.close();
  }
}
