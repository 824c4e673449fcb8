/** The memory of the scheduler's core. A quarter of the jobs is enough, because maps and lists then are equally full. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { JobEvent } from "./job-events.ts";
import { UnfinishedJobs } from "./log-state.ts";
import { Schedule } from "./schedule.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

function usedMegabytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed / 1e6;
}

test("a million waiting jobs in 100,000 groups take at most 300 MB, also after a checkpoint", (t) => {
  const share = 1 / 4;
  const [jobCount, groupCount] = [share * 1_000_000, share * 100_000];
  const emptyMegabytes = usedMegabytes();
  const unfinished = new UnfinishedJobs();
  const schedule = new Schedule({ groupConcurrency: 1 });
  unfinished.onChange = (before, after) => schedule.change(before, after);
  let offset = 0;
  const apply = (key: string, event: JobEvent): void =>
    unfinished.apply({ key, event, offset: offset++, timestamp: 0, value: null, headers: [] });
  const check = (): void => {
    const megabytes = Math.round((usedMegabytes() - emptyMegabytes) / share);
    t.diagnostic(`${megabytes} MB`);
    assert(megabytes <= 300, `${megabytes} MB`);
  };
  // Each id is as long as a generated one, and is decoded from its record.
  const bytes = Buffer.alloc(16);
  for (let index = 0; index < jobCount; index++) {
    bytes.writeUint32BE(index);
    apply(bytes.toString("hex"), { kind: "add", group: `customer-${index % groupCount}` });
  }
  check();
  for (const { id, valueOffset } of unfinished.jobs.values())
    apply(id, { kind: "copy", basis: jobCount, from: valueOffset });
  check();
  assert.deepEqual([unfinished.jobs.size, schedule.pass(() => jobCount, offset, 0).length], [jobCount, groupCount]);
});
