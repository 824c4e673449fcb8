/** For tests with random logs: the events of a partition. */
import { compression } from "@samsa/protocol/records";
import * as fc from "fast-check";
import type { FakeLogEvent } from "./fake-log.ts";

const records = fc.array(
  // Few distinct timestamps, so that many are equal or decrease.
  fc.record({ timestamp: fc.integer({ min: 0, max: 8 }), isCompacted: fc.boolean() }),
  { minLength: 1, maxLength: 12 },
);
const producerId = fc.constantFrom(0, 0, 1, 2);
const codec = fc.constantFrom(compression.NONE, compression.GZIP, compression.LZ4);

export const arbitraryLogEvent: fc.Arbitrary<FakeLogEvent> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ records, producerId, compression: codec, leavesHeader: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ ends: fc.constantFrom(1, 2), isCommitted: fc.boolean() }) },
);
