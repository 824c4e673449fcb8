/** The epochs that a server appends for the boundaries that it has read. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { SourceBoundaries } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { EpochLog } from "./epoch-log.ts";
import { isLoaded, LogTails } from "./log-tails.ts";

test("an epoch goes back for a source that has lost records, but not for boundaries that are read late", async (t) => {
  await using node = await startNode();
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await using stack = new AsyncDisposableStack();
  const { signal } = stack.adopt(new AbortController(), (closing) => closing.abort());
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  const log = new EpochLog(kafka, "epochs", new LogTails(kafka, silentLogger, signal, () => {}), boundaries);
  stack.defer(() => log.close());
  await kafka.admin().topics.create([{ name: "a" }, { name: "b" }]);
  await t.waitFor(() => assert(isLoaded(log.tail)), { timeout: 60_000 });
  async function epochAfter(pace: "prompt" | "slow", topics: string[], end: number) {
    const boundary = { connector: "shop", ends: [end], completeMs: 0 };
    boundaries.latest = async () => new Map(topics.map((topic) => [topic, boundary]));
    boundaries.mayBeOutdated = () => pace === "slow";
    await log.update(topics, { clockMs: 0, isDue: false, dueInMs: 1 }, signal);
    return Object.fromEntries(log.recent.at(-1)?.ends ?? []);
  }
  assert.deepEqual(await epochAfter("prompt", ["a"], 5), { a: [5] });
  assert.deepEqual(await epochAfter("slow", ["a", "b"], 4), { a: [5] });
  assert.deepEqual(await epochAfter("slow", ["a", "b"], 6), { a: [6], b: [6] });
  assert.deepEqual(await epochAfter("prompt", ["a", "b"], 2), { a: [2], b: [2] });
});
