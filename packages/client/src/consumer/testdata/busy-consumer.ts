/** A thread that reads a backlog with handlers that block its event loop. It posts a `BusyReport` at the end. */
import { parentPort, workerData } from "node:worker_threads";
import { silentLogger } from "@samsa/env";
import { Kafka } from "../../kafka.ts";
import { text } from "../../values/value-type.ts";

export interface BusyTask {
  readonly brokers: string;
  readonly kind: keyof typeof kinds;
  /** The name of the topic and of the group. */
  readonly name: string;
  readonly records: number;
  readonly handlerMs: number;
  readonly sessionTimeoutMs: number;
}

export interface BusyReport {
  readonly handled: readonly string[];
  /** The largest number of handlers between two calls of the program's own timer. */
  readonly handlersInRowMax: number;
  readonly warnings: readonly string[];
}

const { brokers, kind, name, records, handlerMs, sessionTimeoutMs }: BusyTask = workerData;
const handled: string[] = [];
const warnings: string[] = [];
const done = Promise.withResolvers<void>();
const cell = new Int32Array(new SharedArrayBuffer(4));
let handlersInRow = 0;
let handlersInRowMax = 0;

function handle({ value }: { readonly value: unknown }): undefined {
  Atomics.wait(cell, 0, 0, handlerMs);
  handlersInRowMax = Math.max(handlersInRowMax, ++handlersInRow);
  if (handled.push(String(value)) === records) done.resolve();
}

async function loop(items: AsyncIterable<{ readonly value: unknown }>): Promise<void> {
  for await (const item of items) handle(item);
}

/** While all threads start, the node can be slow enough for a warning about its connections. */
function warn(message: string): void {
  if (handled.length > 0) warnings.push(message);
}

const kafka = new Kafka({ brokers, logger: { ...silentLogger, warn } });
const reading = { group: name, topics: name, value: text };
const member = { ...reading, from: "earliest", sessionTimeoutMs } as const;

const kinds = {
  "for await": () => loop(kafka.consumer(member)),
  async batches() {
    const consumer = kafka.consumer({ ...reading, from: "earliest", protocol: "consumer" });
    for await (const batch of consumer.batches({ recordsMax: 1 })) batch.forEach(handle);
  },
  run: () => kafka.consumer(member).run(handle),
  "two consumers whose handlers await first": () =>
    Promise.all([1, 2].map(() => kafka.consumer(member).run(async (record) => handle(await record)))),
  "a share consumer's for await": () => loop(kafka.shareConsumer(reading)),
  "a share consumer's run": () => kafka.shareConsumer(reading).run(handle),
  "a queue": () => kafka.queue(name).work(handle),
  "a table's evolve": () =>
    kafka.table(name, { value: text, initial: () => 0, evolve: (row, value) => handle({ value }) ?? row }),
  async "a table's changes"() {
    const table = await kafka.table(name, { key: text, value: text });
    const changes = table.changes();
    parentPort?.postMessage("listening");
    for await (const { row } of changes) handle({ value: row });
  },
} satisfies Record<string, () => Promise<unknown>>;

const timer = setInterval(() => (handlersInRow = 0), 1);
const running = kinds[kind]().catch(done.reject);
await done.promise;
await kafka.close();
await running;
clearInterval(timer);
parentPort?.postMessage({ handled, handlersInRowMax, warnings } satisfies BusyReport);
