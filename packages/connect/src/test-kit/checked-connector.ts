/** What the checks of sources and sinks share: a real worker that runs the connector, and texts that show what arrived. */

import type { Kafka, KafkaOptions } from "@samsa/client";
import { sleep } from "@samsa/env";
import type { MachineAccess, SinkConnector, SourceConnector } from "../connector/index.ts";
import type { Worker } from "../worker/worker.ts";

/** The options that `checkSource` and `checkSink` share. */
export interface ConnectorCheckOptions {
  /** A cluster for tests, such as the `clientOptions` of `startNode()`. */
  readonly cluster: KafkaOptions;
  /** The topic that the connector writes or reads. The check creates it, and later deletes and recreates it. */
  readonly topic: string;
  /** The connector's settings, as for `samsa connect add`. */
  readonly config?: Readonly<Record<string, string>>;
  /** The size of the large record. 500,000 by default. */
  readonly largeRecordBytes?: number;
  /** How long each step may take. 30 seconds by default. */
  readonly timeoutMs?: number;
  /** By default all files and the ports of 127.0.0.1 are allowed, and there is no object store. */
  readonly access?: Partial<MachineAccess>;
}

const pollMs = 20;
const textPattern = /check(\d+)x+end/g;

/** Numbered texts of letters and digits, which are found in any format. */
export class NumberedTestPayloads {
  readonly #texts: string[] = [];

  create(count: number, length = 1): string[] {
    const created = Array.from({ length: count }, (_, at) => `check${this.#texts.length + at}${"x".repeat(length)}end`);
    this.#texts.push(...created);
    return created;
  }

  /** Returns what is wrong with `items`, the records or rows that should have all texts from the number `first` on. */
  compare(items: readonly string[], first = 0): { readonly missing: number[]; readonly doubled: number[] } {
    const counts = this.#texts.map(() => 0);
    for (const item of items)
      for (const [text, number] of new Map(Array.from(item.matchAll(textPattern), ([all, n]) => [all, Number(n)])))
        if (text === this.#texts[number]) counts[number] = (counts[number] ?? 0) + 1;
    const numbers = [...counts.keys()].slice(first);
    return { missing: numbers.filter((n) => counts[n] === 0), doubled: numbers.filter((n) => (counts[n] ?? 0) > 1) };
  }

  get count(): number {
    return this.#texts.length;
  }
}

export const formatFaultyRecordNumbers = (numbers: readonly number[], state: string): string | undefined =>
  numbers.length === 0 ? undefined : `These records are ${state}: ${numbers.join(", ")}.`;

export class ConnectorUnderTest implements AsyncDisposable {
  readonly kafka: Kafka;
  /** What is being checked, for messages. */
  rule = "the first start";
  readonly #worker: Worker;
  readonly #name: string;
  readonly #options: ConnectorCheckOptions;

  private constructor(kafka: Kafka, worker: Worker, name: string, options: ConnectorCheckOptions) {
    this.kafka = kafka;
    this.#worker = worker;
    this.#name = name;
    this.#options = options;
  }

  /** The worker is loaded only here, because every custom connector imports this module. */
  static async open(
    connector: SourceConnector | SinkConnector,
    options: ConnectorCheckOptions,
  ): Promise<ConnectorUnderTest> {
    const { createTestKitWorker: createCheckWorker } = await import("./check-worker.ts");
    const { kafka, worker, name } = createCheckWorker(connector, options);
    return new ConnectorUnderTest(kafka, worker, name, options);
  }

  async create(config: Readonly<Record<string, string>>): Promise<void> {
    await this.#createTopic();
    await this.#worker.open();
    this.#worker.join({ workerId: "check", url: "http://check.invalid" });
    const all = { ...config, ...this.#options.config, name: this.#name, "connector.class": "checked" };
    await this.#worker.configure(this.#name, all);
    await this.#reach("RUNNING");
  }

  async stop(): Promise<void> {
    await this.#worker.setTarget(this.#name, "STOPPED");
    await this.eventually(() =>
      this.#worker.storage.statuses.tasks(this.#name).size > 0 ? "It does not stop." : undefined,
    );
  }

  async resume(): Promise<void> {
    await this.#worker.setTarget(this.#name, "STARTED");
    await this.#reach("RUNNING");
  }

  async recreateTopic(): Promise<void> {
    for (const { error } of await this.kafka.admin().topics.delete([this.#options.topic])) if (error) throw error;
    await this.#createTopic();
  }

  /** Waits until `problem` returns undefined. Rejects with the last problem at the timeout, or if the task is FAILED. */
  async eventually(problem: () => string | undefined | Promise<string | undefined>): Promise<void> {
    const { clock } = this.kafka.cluster.world;
    const endMs = clock.monotonicMs() + (this.#options.timeoutMs ?? 30_000);
    for (let found = await problem(); found !== undefined; found = await problem()) {
      if (clock.monotonicMs() > endMs || this.#statuses.some(({ state }) => state === "FAILED")) this.fail(found);
      await sleep(clock, pollMs);
    }
  }

  /** Throws unless the problem is undefined. */
  fail(problem: string | undefined): void {
    if (problem === undefined) return;
    const statuses = this.#statuses.map(({ state, trace }) => ` It is ${state}${trace ? `: ${trace}` : "."}`);
    throw new Error(`The connector fails the check of ${this.rule}. ${problem}${statuses.at(-1) ?? ""}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The connector cleans up in the other system.
    await this.#worker.delete(this.#name).catch(() => {});
    await this.#worker.close();
    await this.kafka.close();
  }

  get #statuses(): readonly { readonly state: string; readonly trace?: string | undefined }[] {
    const { statuses } = this.#worker.storage;
    return [statuses.connector(this.#name) ?? [], ...statuses.tasks(this.#name).values()].flat();
  }

  #reach(state: string): Promise<void> {
    const hasState = (): boolean => this.#statuses.length > 1 && this.#statuses.every((each) => each.state === state);
    return this.eventually(() => (hasState() ? undefined : "It does not start."));
  }

  async #createTopic(): Promise<void> {
    const { topic: name, largeRecordBytes = 0 } = this.#options;
    const configs = { "max.message.bytes": String(2 ** 20 + 3 * largeRecordBytes) };
    // The connector's client may have created it since the deletion.
    for (const { error } of await this.kafka.admin().topics.tryCreate([{ name, partitions: 1, configs }]))
      if (error && (this.#statuses.length === 0 || error.code !== "TOPIC_ALREADY_EXISTS")) throw error;
  }
}
