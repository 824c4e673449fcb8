/** Samples of two joined topics, with the partitioners of common clients. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { crc32 } from "node:zlib";
import { PartitionSample, partitionOfKey } from "./partition-samples.ts";

const partitioners = {
  murmur2: partitionOfKey,
  crc32: (key: Buffer, count: number) => crc32(key) % count,
  modulo: (key: Buffer, count: number) => Number(key.toString()) % count,
};

for (const [left, right, keys, firstRightKey, warningCount] of [
  ["murmur2", "murmur2", 20_000, 0, 0],
  ["crc32", "crc32", 20_000, 0, 0],
  ["crc32", "crc32", 3, 100, 0],
  ["murmur2", "crc32", 8, 0, 1],
  ["murmur2", "crc32", 20, 100, 1],
  ["crc32", "murmur2", 20, 100, 1],
  ["crc32", "modulo", 20_000, 0, 1],
] as const)
  test(`${left} and ${right} with ${keys} ${firstRightKey === 0 ? "shared" : "separate"} keys get ${warningCount === 0 ? "no" : "one"} warning`, () => {
    for (const count of [2, 3, 12]) {
      const [one, other] = [new PartitionSample("one"), new PartitionSample("other")];
      one.joinWith(other);
      const warningsOf = (sample: PartitionSample, name: keyof typeof partitioners, first: number): string[] => {
        sample.partitionCount = count;
        return Array.from({ length: keys }, (_, index) => Buffer.from(`${first + index}`)).flatMap(
          (key) => sample.add(key, key, partitioners[name](key, count)) ?? [],
        );
      };
      assert.equal([...warningsOf(one, left, 0), ...warningsOf(other, right, firstRightKey)].length, warningCount);
    }
  });
