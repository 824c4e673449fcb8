/** Waiting records are emitted in the order of their timestamps, without a scan of all rows for each. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "../memory/memory-rows.ts";
import { defineGraceBuffer } from "./grace-buffer.ts";

const records = 5000;
const graceMs = 2000;

test("the join's grace buffer releases each record once, in timestamp order, also after a restart", () => {
  const { random } = createSimulation({ seed: 1 }).world("held");
  const definition = defineGraceBuffer({ key: text, value: text });
  let looks = 0;
  class WatchedRows extends InMemoryStoreRows {
    override between(...range: Parameters<InMemoryStoreRows["between"]>): ReturnType<InMemoryStoreRows["between"]> {
      looks++;
      return super.between(...range);
    }
  }
  const rows = new WatchedRows(definition.groupBytes);
  const open = () => definition.open({ name: "s", rows, writeChange() {} });
  let held = open();
  let waiting: number[] = [];
  for (let nowMs = 0; nowMs < records; nowMs++) {
    const timestamp = Math.max(0, nowMs - random.integer(graceMs));
    const context = { timestamp, topic: "in", partition: 0, offset: nowMs, headers: [] };
    held.hold({ key: `k${random.integer(9)}`, value: "v", context }, 0);
    waiting.push(timestamp);
    const untilMs = nowMs - random.integer(3) * graceMs;
    const released: number[] = [];
    held.release(untilMs, 0, (each) => void released.push(each.context.timestamp));
    const expected = waiting.filter((timeMs) => timeMs <= untilMs).sort((one, other) => one - other);
    assert.deepEqual(released, expected);
    waiting = waiting.filter((timeMs) => timeMs > untilMs);
    if (random.integer(500) === 0) held = open();
  }
  assert(looks < records / 50, `${looks} looks for ${records} records`);
});
