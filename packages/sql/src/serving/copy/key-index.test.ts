/** The index of a load's keys. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { hashOfKey, KeyIndex } from "./key-index.ts";
import type { Spool } from "./spool.ts";

test("the index of a load finds the block of a key in a small part of its bytes, and each repeated key", async () => {
  let [bytes, readBytes] = [Buffer.alloc(0), 0];
  const file = {
    get sizeBytes() {
      return bytes.length;
    },
    async append(added: Uint8Array) {
      bytes = Buffer.concat([bytes, added]);
    },
    async read(position: number, size: number) {
      readBytes += size;
      return bytes.subarray(position, position + size);
    },
  };
  const keyOf = (id: number): Buffer => Buffer.from(String(id));
  async function* blocks(): AsyncGenerator<Buffer[]> {
    for (let block = 0; block < 10; block++) yield Array.from({ length: 500 }, (_, at) => keyOf(500 * block + at));
    yield [keyOf(7)];
  }
  // The count is the length of a run here.
  const index = await new KeyIndex(file as unknown as Spool).build(blocks(), 2000);
  const blocksOf = async (ids: number[]): Promise<number[]> =>
    [...(await index.blocksWith(new Set(ids.map((id) => hashOfKey(keyOf(id))))))].sort((one, other) => one - other);
  assert.deepEqual(await blocksOf([7, 4999, 5000]), [0, 9, 10]);
  assert(readBytes < bytes.length / 50);
  assert.deepEqual(await blocksOf(Array.from({ length: 1500 }, (_, at) => 1000 + at)), [2, 3, 4]);
  const repeated: number[] = [];
  for await (const hashes of index.repeatedHashes()) repeated.push(...hashes);
  assert.deepEqual(repeated, [hashOfKey(keyOf(7))]);
});
