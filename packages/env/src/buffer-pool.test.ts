/** Reference-counted buffers: reuse by size class, limits, poison, and assertions on wrong counts. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { createBufferPool } from "./buffer-pool.ts";
import type { SharedBuffer } from "./shared-buffer.ts";

test("a pooled buffer has exactly the requested length in every size class", async () => {
  const pool = createBufferPool({ bytesMax: 1 << 20 });
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 80 << 20 }), (length) => {
      const shared = pool.take(length);
      assert.equal(shared.bytes.length, length);
      assert.ok(pool.bytesHeld >= length);
      shared.release();
    }),
  );
  assert.equal(pool.outstanding, 0);
});

test("a pooled buffer above the smallest size class wastes at most a quarter of its memory", () => {
  for (let length = 257; length < 65 << 20; length = Math.ceil(length * 1.01)) {
    const pool = createBufferPool({ bytesMax: 0 });
    pool.take(length);
    assert.ok(pool.bytesHeld >= length && pool.bytesHeld <= length * 1.25 + 1, `${length}: ${pool.bytesHeld}`);
  }
});

test("a pooled buffer is reused only after its last reference is released", () => {
  const pool = createBufferPool({ bytesMax: 1 << 20 });
  const first = pool.take(100_000);
  const memory = first.bytes.buffer;
  first.retain();
  first.release();
  assert.notEqual(pool.take(100_000).bytes.buffer, memory);
  assert.equal(pool.outstanding, 2);
  first.release();
  assert.equal(pool.outstanding, 1);
  assert.equal(pool.take(99_999).bytes.buffer, memory);
});

test("release and retain throw on a released buffer, also after its memory was reused", () => {
  const pool = createBufferPool({ bytesMax: 1 << 20 });
  const first = pool.take(10);
  first.release();
  const second = pool.take(10);
  assert.throws(() => first.release(), assert.AssertionError);
  assert.throws(() => first.retain(), assert.AssertionError);
  second.release();
});

test("the buffer pool drops released buffers when it is over its limit", () => {
  const pool = createBufferPool({ bytesMax: 100 * 1024 });
  const taken = Array.from({ length: 4 }, () => pool.take(64 * 1024));
  assert.equal(pool.bytesHeld, 4 * 64 * 1024);
  for (const shared of taken) shared.release();
  assert.equal(pool.bytesHeld, 64 * 1024);
});

test("the buffer pool evicts buffers of other sizes to make room", () => {
  const pool = createBufferPool({ bytesMax: 128 * 1024 });
  pool.take(128 * 1024).release();
  const small = Array.from({ length: 10 }, () => pool.take(4096));
  assert.equal(pool.bytesHeld, 40 * 1024);
  for (const shared of small) shared.release();
  assert.equal(pool.bytesHeld, 40 * 1024);
});

test("the buffer pool evicts the buffers that were unused for longest", () => {
  const pool = createBufferPool({ bytesMax: 200 * 1024 });
  pool.take(64 * 1024).release();
  const recent = pool.take(128 * 1024);
  recent.release();
  pool.take(16 * 1024);
  assert.equal(pool.take(128 * 1024).bytes.buffer, recent.bytes.buffer);
  assert.equal(pool.bytesHeld, 144 * 1024);
});

test("the buffer pool reuses the memory of a follower's largest default fetch and of a 30 MiB request", () => {
  const pool = createBufferPool({ bytesMax: 64 << 20 });
  for (const length of [10 << 20, 30 << 20]) {
    const first = pool.take(length + 1000);
    first.release();
    assert.ok(pool.take(length + 2000).bytes.buffer === first.bytes.buffer);
  }
});

test("the buffer pool can overwrite released buffers, so that a use after release becomes visible", () => {
  const pool = createBufferPool({ bytesMax: 1 << 20, poison: true });
  for (const length of [10, 65 << 20]) {
    const shared = pool.take(length);
    const late = shared.bytes;
    late.fill(1);
    shared.release();
    assert.ok(late.equals(Buffer.alloc(late.length, 0xdb)));
  }
});

test("the buffer pool's counters balance after any sequence of take, retain and release", async () => {
  const action = fc.record({ kind: fc.constantFrom("take", "retain", "release"), number: fc.nat(200_000) });
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 200, size: "max" }), (actions) => {
      const pool = createBufferPool({ bytesMax: 300_000, poison: true });
      const owned: { shared: ReturnType<typeof pool.take>; owners: number; mark: number }[] = [];
      for (const { kind, number } of actions) {
        const index = owned.length === 0 ? 0 : number % owned.length;
        const entry = owned[index];
        if (kind === "take") {
          const shared = pool.take(number + 1);
          shared.bytes[0] = number & 0xff;
          owned.push({ shared, owners: 1, mark: number & 0xff });
        } else if (entry !== undefined && kind === "retain") {
          entry.shared.retain();
          entry.owners++;
        } else if (entry !== undefined) {
          assert.equal(entry.shared.bytes[0], entry.mark);
          entry.shared.release();
          if (--entry.owners === 0) owned.splice(index, 1);
        }
        assert.equal(pool.outstanding, owned.length);
        assert.ok(pool.bytesHeld >= owned.reduce((sum, { shared }) => sum + shared.bytes.length, 0));
      }
      for (const { shared, owners } of owned) for (let count = 0; count < owners; count++) shared.release();
      assert.equal(pool.outstanding, 0);
      assert.ok(pool.bytesHeld <= 300_000);
    }),
  );
});

test("a full pool reuses a buffer of up to twice the size instead of replacing it", () => {
  const pool = createBufferPool({ bytesMax: 4096 });
  const sizes = [4096, 2048, 3000, 1024].map((length) => {
    const shared = pool.take(length);
    assert.equal(shared.bytes.length, length);
    shared.release();
    return pool.bytesHeld;
  });
  assert.deepEqual(sizes, [4096, 4096, 4096, 1024]);
});

test("large buffers of changing sizes need no new memory in a pool with a region, and never overlap", async () => {
  const regionBytes = 32 << 20;
  const anyUse = fc.record({ length: fc.integer({ min: 256 << 10, max: 4 << 20 }), place: fc.nat(2) });
  await fc.assert(
    fc.property(fc.array(anyUse, { maxLength: 100, size: "max" }), (uses) => {
      const pool = createBufferPool({ bytesMax: 0, regionBytes });
      const inUse = new Map<number, SharedBuffer>();
      const allocations = new Set<ArrayBufferLike>();
      for (const { length, place } of uses) {
        inUse.get(place)?.release();
        inUse.delete(place);
        const taken = pool.take(length);
        const { byteOffset, buffer } = taken.bytes;
        for (const { bytes } of inUse.values())
          assert(byteOffset + length <= bytes.byteOffset || bytes.byteOffset + bytes.length <= byteOffset);
        assert.equal(taken.bytes.length, length);
        allocations.add(buffer);
        inUse.set(place, taken);
      }
      assert(allocations.size <= 1 && pool.bytesHeld <= regionBytes);
    }),
    { numRuns: 30 },
  );
});

test("a large buffer that does not fit into the region comes from its size class", () => {
  const pool = createBufferPool({ bytesMax: 0, regionBytes: 1 << 20 });
  const [first, second] = [pool.take(600_000), pool.take(600_000)];
  assert.notEqual(first.bytes.buffer, second.bytes.buffer);
  first.release();
  second.release();
  assert.deepEqual([pool.outstanding, pool.bytesHeld], [0, 600_000]);
  assert.equal(pool.take(1 << 20).bytes.buffer, first.bytes.buffer);
});
