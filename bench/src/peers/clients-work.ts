/**
 * The process of one library of `clients.ts`.
 *   clients-work.ts LIBRARY BOOTSTRAP
 */
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { type LibraryName, libraries } from "./client-libraries.ts";
import { serveCalls, startMeter } from "./client-process.ts";
import type { Cost } from "./turns.ts";

export type ClientCalls = typeof calls;

interface Sending {
  readonly topic: string;
  readonly valueBytes: number;
  readonly recordsPerCall: number;
  readonly callsAtOnce: number;
  readonly durationMs: number;
}

const [name, bootstrap = ""] = process.argv.slice(2);
const library = await libraries[name as LibraryName](bootstrap);
const keys = Array.from({ length: 1000 }, (_, index) => Buffer.from(`key-${index}`));

const calls = {
  /** One more record opens the connections before the measurement. */
  async produce({ topic, valueBytes, recordsPerCall, callsAtOnce, durationMs }: Sending): Promise<Cost> {
    const producer = await library.openProducer(topic, recordsPerCall > 1);
    const value = randomBytes(valueBytes);
    await producer.send([{ key: keys[0]!, value }]);
    let sent = 0;
    const [costOf, endMs] = [startMeter(), performance.now() + durationMs];
    const sendUntilEnd = async (): Promise<void> => {
      do {
        const records = [];
        while (records.length < recordsPerCall) records.push({ key: keys[sent++ % keys.length]!, value });
        await producer.send(records);
      } while (performance.now() < endMs);
    };
    await Promise.all(Array.from({ length: callsAtOnce }, sendUntilEnd));
    const cost = costOf(sent);
    await producer.close();
    return cost;
  },

  /** The time begins at the first record, after the group's join. The CPU includes what was fetched before that. */
  async consume({ topic, valueBytes, count }: { topic: string; valueBytes: number; count: number }): Promise<Cost> {
    const done = Promise.withResolvers<Cost>();
    const costOf = startMeter();
    let [records, bytes, firstMs] = [0, 0, 0];
    const close = await library.openConsumer(topic, randomUUID(), (value) => {
      if (records++ === 0) firstMs = performance.now();
      bytes += value.length;
      if (records === count) done.resolve({ ...costOf(count), seconds: (performance.now() - firstMs) / 1000 });
    });
    const cost = await done.promise;
    await close();
    assert.deepEqual({ records, bytes }, { records: count, bytes: count * valueBytes });
    return cost;
  },
};

await serveCalls(calls);
