/** The metadata of a committed offset is never too long for a broker. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeOffsetMetadata } from "../formats/index.ts";
import { ObservedStreamTime } from "../operators/observed-stream-time.ts";
import { encodeOffsetMetadataWithinLimit } from "./offset-metadata-text.ts";

test("offset commit metadata stays below 4 KiB by omitting the stream times of individual operators", () => {
  const processorTimesMs = new Map([["emitted", 5]]);
  new ObservedStreamTime({ hasWatermarks: false, inputTimeMs: -1, processorTimesMs }, "counts").observe(7);
  const few = decodeOffsetMetadata(encodeOffsetMetadataWithinLimit({ partitionTimeMs: 9, processorTimesMs }));
  assert.deepEqual(few, { partitionTimeMs: 9, processorTimesMs });
  for (let step = 0; step < 200; step++)
    new ObservedStreamTime({ hasWatermarks: false, inputTimeMs: -1, processorTimesMs }, `counts-${step}`).observe(7);
  const text = encodeOffsetMetadataWithinLimit({ partitionTimeMs: 9, processorTimesMs });
  assert(text.length < 4096);
  assert.deepEqual(decodeOffsetMetadata(text), { partitionTimeMs: 9, processorTimesMs: new Map([["emitted", 5]]) });
});
