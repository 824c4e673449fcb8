/** A source that begins again after the loss of its position. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/client";
import { PositionLost, readAgainIfPositionLost } from "./lost-position.ts";

test("a source continues only when a committed position has replaced the lost one", async () => {
  const events: string[] = [];
  const context = {
    config: { "snapshot.on.lost.position": true },
    logger: silentLogger,
    offsetOf: (_partition: object) => ({ lsn: 1 }),
    waitUntilCommitted: async () => void events.push("committed"),
  };
  const partition = { server: "shop" };
  const batches = readAgainIfPositionLost(context, async function* ({ offsetOf }) {
    if (offsetOf(partition) !== undefined) throw new PositionLost("the slot was dropped");
    yield { records: [], partition: { ...partition, samsa: "definition" }, offset: {} };
    for (const lsn of [2, 3]) {
      yield { records: [], partition, offset: { lsn } };
      events.push("continued");
    }
  });
  for await (const _ of batches) events.push("batch");
  assert.deepEqual(events, ["batch", "batch", "committed", "continued", "batch", "continued"]);
});
