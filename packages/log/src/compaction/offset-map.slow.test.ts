/** The offset map compared with a Map of the keys. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { OffsetMap } from "./offset-map.ts";

const seed = Buffer.from("0123456789abcdef", "hex");

test("OffsetMap returns the latest offset of each key while the map grows", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.uint8Array({ maxLength: 12, size: "max" }), fc.integer({ min: 0, max: 2 ** 52 }))),
      (puts) => {
        const map = new OffsetMap({ bytesMax: 1 << 20, loadFactor: 0.9, seed });
        const model = new Map<string, number>();
        for (const [bytes, offset] of puts) {
          const key = Buffer.from([255, ...bytes, 255]);
          map.put(key, 1, bytes.length, offset);
          model.set(key.toString("hex"), offset);
        }
        assert.strictEqual(map.count, model.size);
        for (const [key, offset] of model) {
          const bytes = Buffer.from(key, "hex");
          assert.strictEqual(map.get(bytes, 1, bytes.length - 2), offset);
        }
        assert.strictEqual(map.get(Buffer.from("a key of more than twelve bytes"), 0, 20), -1);
      },
    ),
  );
});

test("OffsetMap holds 100,000 keys and grows its memory in small steps", () => {
  const map = new OffsetMap({ bytesMax: 128 << 20, loadFactor: 0.9, seed });
  let grownAtOnce = 0;
  for (let index = 0, bytes = map.bytesInMemory; index < 200_000; index++) {
    const key = Buffer.from(`key-${index % 100_000}`);
    map.put(key, 0, key.length, index);
    if (index >= 100_000) continue;
    grownAtOnce = Math.max(grownAtOnce, map.bytesInMemory - bytes);
    bytes = map.bytesInMemory;
  }
  assert.strictEqual(map.count, 100_000);
  // A growing table allocates as many bytes as it moves, so this also limits the work at once.
  assert(grownAtOnce < map.bytesInMemory / 50);
  assert(map.bytesInMemory < 8 << 20);
  const key = Buffer.from("key-77777");
  assert.strictEqual(map.get(key, 0, key.length), 177_777);
});

test("an OffsetMap with a limit of gigabytes uses many small tables, and every lookup terminates", () => {
  const map = new OffsetMap({ bytesMax: 8 * 2 ** 30, loadFactor: 0.9, seed });
  const key = Buffer.alloc(4);
  for (let index = 0; index < 50_000; index++) {
    key.writeInt32LE(index);
    map.put(key, 0, 4, index);
  }
  key.writeInt32LE(-1);
  assert.strictEqual(map.get(key, 0, 4), -1);
  assert.strictEqual(map.count, 50_000);
});

test("an OffsetMap with many tables holds as many keys as its limit allows", () => {
  const map = new OffsetMap({ bytesMax: 16 << 20, loadFactor: 0.9, seed });
  const key = Buffer.alloc(4);
  for (let index = 0; index < map.keysMax; index++) {
    key.writeInt32LE(index);
    assert(!map.isFull);
    map.put(key, 0, 4, index);
  }
  assert(map.isFull);
  assert(map.bytesInMemory <= 16 << 20);
  assert.strictEqual(map.keysMax, Math.floor(((16 << 20) / 24) * 0.9));
});

test("an OffsetMap with a very high load factor reports full before a lookup could loop forever", () => {
  const map = new OffsetMap({ bytesMax: 16 << 20, loadFactor: 1, seed });
  const key = Buffer.alloc(4);
  for (let index = 0; !map.isFull; index++) {
    key.writeInt32LE(index);
    map.put(key, 0, 4, index);
  }
  assert(map.count > map.keysMax * 0.95);
  assert.strictEqual(map.get(Buffer.from("none"), 0, 4), -1);
});

test("a full OffsetMap rejects new keys and still updates existing keys", () => {
  const map = new OffsetMap({ bytesMax: 24 * 10, loadFactor: 0.9, seed });
  for (let index = 0; index < 9; index++) map.put(Buffer.from([index]), 0, 1, index);
  assert(map.isFull);
  map.put(Buffer.from([3]), 0, 1, 30);
  assert.strictEqual(map.get(Buffer.from([3]), 0, 1), 30);
  assert.strictEqual(map.get(Buffer.from([99]), 0, 1), -1);
});
