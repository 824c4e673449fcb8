/**
 * An application that migrates: its instances use Kafka Streams (clients/java/HandoverApplication.java) or Samsa
 * (`handover-instance.ts`). Orders are sent in portions, and each must have the same results as in a run without
 * interruptions.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Kafka } from "@samsa/client";
import { type Daemon, startDaemon } from "../processes.ts";
import { javaClient } from "../targets.ts";
import { addExpected, order, pricedCarts, type Sent, towns } from "./handover-orders.ts";
import type { InstanceSettings } from "./run-instance.ts";
import { WrittenRecords } from "./written-records.ts";

export interface HandoverRunOptions {
  readonly kafka: Kafka;
  readonly bootstrap: string;
  /** The directory for the instances' state. */
  readonly directory: string;
  readonly application: string;
  readonly protocol: "streams" | "classic";
}

const partitions = 2;
const portion = 50;
/** For busy machines. */
const timeoutMs = 240_000;
const lookAgainMs = 100;

export class HandoverRun {
  readonly #options: HandoverRunOptions;
  readonly #startMs = Date.now();
  readonly #instances: Daemon[] = [];
  readonly #outputs: readonly string[];
  readonly #expected = new WrittenRecords();
  readonly #written = new WrittenRecords();
  readonly #closed = new AbortController();
  readonly #reading: Promise<void>;
  #orderCount = 0;

  private constructor(options: HandoverRunOptions) {
    this.#options = options;
    this.#outputs = ["placed", "item-totals", "window-totals"].map((part) => `${options.application}-${part}`);
    this.#reading = this.#written.follow(
      options.kafka,
      [...this.#outputs, `${options.application}-priced`],
      this.#closed.signal,
    );
    this.#reading.catch(() => {});
  }

  static async start(options: HandoverRunOptions): Promise<HandoverRun> {
    const { kafka, application } = options;
    const parts = ["orders", "towns", "carts", "prices", "placed", "item-totals", "window-totals", "priced"];
    const topics = parts.map((part) => ({ name: `${application}-${part}`, partitions }));
    for (const { error } of await kafka.admin().topics.create(topics)) assert.equal(error, undefined);
    const run = new HandoverRun(options);
    await run.#send("towns", towns(run.#startMs));
    return run;
  }

  startJava(): Daemon {
    const { bootstrap, application, protocol, directory } = this.#options;
    const state = join(directory, `${application}-java`);
    return this.#started(...javaClient("HandoverApplication", [bootstrap, application, protocol, state]));
  }

  startSamsa(): Daemon {
    const { bootstrap, application, directory } = this.#options;
    const file = join(import.meta.dirname, "handover-instance.ts");
    const settings: InstanceSettings = {
      brokers: bootstrap,
      applicationId: application,
      clientId: "samsa",
      stateDirectory: join(directory, `${application}-samsa`),
      guarantee: "exactly-once",
    };
    return this.#started(process.execPath, [file, JSON.stringify(settings)]);
  }

  /** Sends more orders, and waits until the application has written all their results. */
  async order(): Promise<void> {
    const orders = Array.from({ length: portion }, () => order(this.#startMs, this.#orderCount++));
    for (const one of orders) addExpected(this.#expected, this.#options.application, one);
    await this.#send("orders", orders);
    await this.until("the orders are processed", async () =>
      this.#outputs.every((topic) => this.#written.countOf(topic) >= this.#expected.countOf(topic)),
    );
    this.#compare(this.#written);
    await this.#changeCarts();
  }

  /** The updates of a foreign-key join depend on timing, so only its last rows are compared. */
  async #changeCarts(): Promise<void> {
    const { carts, prices, priced } = pricedCarts(this.#startMs, this.#orderCount / portion - 1);
    await this.#send("carts", carts);
    await this.#send("prices", prices);
    await this.until("the carts have their prices", async () => {
      const updates = this.#written.of(`${this.#options.application}-priced`);
      const rows = Array.from(updates, ([key, values]) => [key, values.at(-1)] as const);
      return isDeepStrictEqual(new Map(rows.filter(([, value]) => value !== "")), priced);
    });
  }

  async until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const endMs = Date.now() + timeoutMs;
    while (!(await isSo())) {
      const output = (): string => this.#instances.map((instance) => instance.output().slice(-4000)).join("\n---\n");
      assert(Date.now() < endMs, `${what}: not within ${timeoutMs} ms\n${output()}`);
      await sleep(lookAgainMs);
    }
  }

  /** Compares the output that Kafka's own consumer reads. */
  async verify(): Promise<void> {
    this.#compare(await WrittenRecords.read(this.#options.bootstrap, this.#outputs));
  }

  async close(): Promise<void> {
    for (const instance of this.#instances) await instance.end("SIGKILL");
    this.#closed.abort();
    await this.#reading;
  }

  #compare(written: WrittenRecords): void {
    for (const topic of this.#outputs) assert.deepEqual(written.of(topic), this.#expected.of(topic), topic);
  }

  async #send(part: string, records: readonly Sent[]): Promise<void> {
    const producer = this.#options.kafka.producer();
    for (const record of records) producer.send(`${this.#options.application}-${part}`, record);
    await producer.close();
  }

  #started(command: string, args: readonly string[]): Daemon {
    const instance = startDaemon(command, args);
    this.#instances.push(instance);
    return instance;
  }
}
