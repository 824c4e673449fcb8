/** Searches random logs in pages of random sizes, and compares the matches with what a consumer reads. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, foregroundSliceMs, silentLogger, TimeSlice } from "@samsa/env";
import * as fc from "fast-check";
import { toRecordDto } from "../records/to-record-dto.ts";
import { FakePartition, FakeReader } from "../testing/fake-log.ts";
import { arbitraryLogEvent } from "../testing/log-steps.ts";
import { compileSearchQuery } from "./query.ts";
import { searchNewestFirst } from "./search-topic.ts";

test("pages of search matches contain every record once, newest first in each partition", async () => {
  const turns = new TimeSlice(createRealWorld({ logger: silentLogger }).clock, foregroundSliceMs);
  const logs = fc.array(fc.array(arbitraryLogEvent, { maxLength: 15, size: "max" }), { minLength: 1, maxLength: 4 });
  const sizes = { pages: fc.integer({ min: 1, max: 12 }), bytes: fc.integer({ min: 1, max: 600 }) };
  await fc.assert(
    fc.property(logs, sizes.pages, sizes.bytes, fc.nat(20), async (steps, countMax, bytesMax, start) => {
      const partitions = steps.map((each, index) => new FakePartition(index, each));
      for (const each of partitions) each.grow(15);
      const reader = new FakeReader(partitions, bytesMax, false);
      const from = partitions.map(({ partition }) => ({ partition, offset: start }));
      const found = partitions.map((): number[] => []);
      let until = partitions.map(({ partition, end }) => ({ partition, offset: end }));
      for (let isOver = false; !isOver;) {
        const options = { query: compileSearchQuery({}), countMax, turns, keep: toRecordDto };
        const matches = await searchNewestFirst(reader, { from, until }, options);
        let count = 0;
        while (!matches.isOver && count < countMax) {
          await matches.search();
          const taken = matches.take(countMax - count);
          for (const { partition, offset } of taken) found[partition]?.push(offset);
          count += taken.length;
        }
        until = matches.positions;
        isOver = matches.isOver;
      }
      const expected = partitions.map(({ readable }) => readable.filter(({ offset }) => offset >= start).toReversed());
      assert.deepEqual(
        found,
        expected.map((records) => records.map(({ offset }) => offset)),
      );
    }),
    { numRuns: 300 },
  );
});
