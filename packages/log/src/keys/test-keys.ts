/** For tests: indexed logs, and whole searches in them. */
import assert from "node:assert";
import type { Simulation } from "@samsa/env/simulated";
import type { LogConfig } from "../log-config.ts";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import type { PartitionLog } from "../partition-log.ts";
import { smallTestLogConfig, type TestLog } from "../test-log.ts";
import type { KeySearchRequest } from "./key-search.ts";

export const indexedConfig: LogConfig = { ...smallTestLogConfig, segmentBytes: 32 * 1024, keyIndex: "on" };

interface TestSearch extends Partial<Omit<KeySearchRequest, "key" | "budget">> {
  /** Those of each step. */
  readonly bytes?: number;
  readonly workMs?: number;
  readonly stepsMax?: number;
}

/** Continues a search as a client does. Returns the records as "offset:value", and then "blocked" if it ends so. */
export async function searchKey(log: PartitionLog, key: string, options: TestSearch = {}): Promise<string[]> {
  const { newestFirst = false, recordsMax = 1000, bytes = 1 << 20, workMs = 50, stepsMax = 10_000 } = options;
  let { fromOffset = 0, toOffset = log.logEndOffset } = options;
  const found: string[] = [];
  for (let step = 0; step < stepsMax; step++) {
    const budget = { bytes, hasRecords: false, workMs, deadlineMs: 0 };
    const request = { key: Buffer.from(key), fromOffset, toOffset, newestFirst, recordsMax, budget };
    const { error, records, nextOffset, outcome } = await log.keys.search(request);
    assert.strictEqual(error, 0);
    assert(records.length <= recordsMax);
    found.push(...records.map(({ offset, value }) => `${offset}:${value}`));
    if (outcome !== "incomplete") return outcome === "blocked" ? [...found, "blocked"] : found;
    if (newestFirst) toOffset = nextOffset;
    else fromOffset = nextOffset;
  }
  assert(options.stepsMax !== undefined, "the search makes no progress");
  return found;
}

/** Lets the background tasks finish. */
export async function untilIndexed(simulation: Simulation, log: PartitionLog): Promise<void> {
  const until = (): boolean => log.keys.indexedEndOffset === log.logEndOffset;
  assert.strictEqual(await simulation.run({ until, forMs: 60_000, eventsMax: 1_000_000 }), "until");
  await simulation.run({ forMs: 1000, eventsMax: 1_000_000 });
}

/** Compacts what is due. */
export async function compactLog(t: TestLog): Promise<void> {
  const range = t.log.cleanableRange(t.world.clock.nowMs());
  if (range === undefined || range.cleanableBytes === 0) return;
  await t.flush();
  const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond: Number.MAX_VALUE });
  await t.settle(t.log.compact(range, { throttle, offsetMapBytesMax: 1 << 18, offsetMapLoadFactor: 0.9 }));
}
