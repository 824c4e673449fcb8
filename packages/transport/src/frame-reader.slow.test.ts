/**
 * Splitting a stream into frames, however its bytes are divided: each frame is complete, in order and in its own
 * buffer; invalid lengths are rejected.
 */
import assert from "node:assert";
import { test } from "node:test";
import { createBufferPool, type SharedBuffer } from "@samsa/env";
import * as fc from "fast-check";
import { createSharedReadBuffer, FrameReader, preallocatedFrameBytesMax } from "./frame-reader.ts";

interface Outcome {
  frames: Buffer[];
  reason: string | undefined;
}

/** Passes the stream in reads of the given sizes (the last one repeated) and returns the resulting frames. */
function readThrough(
  stream: Buffer,
  readSizes: readonly number[],
  frameBytesMax: number,
): Outcome & { outstanding: number } {
  const pool = createBufferPool({ bytesMax: 1 << 26, poison: true });
  const outcome: Outcome = { frames: [], reason: undefined };
  const reader = new FrameReader(
    { pool, scratch: createSharedReadBuffer(), frameBytesMax },
    {
      frame(frame: SharedBuffer) {
        outcome.frames.push(Buffer.from(frame.bytes));
        frame.release();
      },
      growing: () => undefined,
      refused(reason) {
        outcome.reason = reason;
      },
    },
  );
  let at = 0;
  for (let read = 0; at < stream.length; read++) {
    const target = reader.buffer();
    assert(target.length > 0);
    const requested = readSizes[Math.min(read, readSizes.length - 1)] ?? 1;
    const count = stream.copy(target, 0, at, at + Math.min(requested, target.length));
    at += count;
    reader.received(count);
    if (outcome.reason !== undefined) break;
  }
  reader.stop();
  return { ...outcome, outstanding: pool.outstanding };
}

function framed(bodies: readonly Buffer[]): Buffer {
  return Buffer.concat(
    bodies.flatMap((body) => {
      const length = Buffer.alloc(4);
      length.writeInt32BE(body.length);
      return [length, body];
    }),
  );
}

const bodySize = fc.oneof(
  { weight: 20, arbitrary: fc.integer({ min: 0, max: 40 }) },
  { weight: 20, arbitrary: fc.integer({ min: 0, max: 2000 }) },
  { weight: 20, arbitrary: fc.integer({ min: 16_000, max: 200_000 }) },
  { weight: 1, arbitrary: fc.constant(2 * preallocatedFrameBytesMax + 1) },
);

test("FrameReader gives the same frames however the stream is split, and leaks no buffer", async () => {
  await fc.assert(
    fc.property(
      fc.array(bodySize, { maxLength: 12, size: "max" }),
      fc.array(fc.integer({ min: 1, max: 100_000 }), { minLength: 1, maxLength: 20, size: "max" }),
      (sizes, readSizes) => {
        const bodies = sizes.map((size, index) => Buffer.alloc(size, index + 1));
        const outcome = readThrough(framed(bodies), readSizes, 1 << 24);
        assert.ok(Buffer.concat(outcome.frames).equals(Buffer.concat(bodies)));
        assert.strictEqual(outcome.frames.length, bodies.length);
        assert.strictEqual(outcome.reason, undefined);
        assert.strictEqual(outcome.outstanding, 0);
      },
    ),
    { numRuns: 100 },
  );
});

test("FrameReader delivers earlier frames, then rejects an invalid length and names the likely protocol", () => {
  const before = framed([Buffer.from("one"), Buffer.from("two")]);
  const cases: [Buffer, RegExp][] = [
    [Buffer.from([0x16, 3, 1, 2, 0]), /TLS handshake/],
    [Buffer.from("GET / HTTP/1.1\r\n"), /HTTP request \("GET"\)/],
    [Buffer.from("POST /x"), /HTTP request \("POST"\)/],
    [Buffer.from([0xff, 0xff, 0xff, 0xff]), /negative length \(-1\)/],
    [Buffer.from([0, 16, 0, 1]), /1048577 bytes, above the limit of 1048576/],
  ];
  for (const [bytes, expected] of cases) {
    for (const readSize of [1, 3, 1000]) {
      const outcome = readThrough(Buffer.concat([before, bytes]), [readSize], 1 << 20);
      assert.strictEqual(outcome.frames.length, 2);
      assert.match(outcome.reason ?? "", expected);
      assert.strictEqual(outcome.outstanding, 0);
    }
  }
});

test("stopping FrameReader in the middle of a frame releases its buffer", () => {
  const stream = framed([Buffer.alloc(50_000)]).subarray(0, 30_000);
  assert.strictEqual(readThrough(stream, [1000], 1 << 20).outstanding, 0);
});

function receiverInto(frames: SharedBuffer[], refusedBecause: string[], refuseAt = Number.POSITIVE_INFINITY) {
  return {
    frame: (frame: SharedBuffer) => void frames.push(frame),
    growing: (head: Buffer, _frameBytes: number, heldBytes: number) =>
      heldBytes > refuseAt ? `${heldBytes} bytes of ${head[0]}` : undefined,
    refused: (reason: string) => void refusedBecause.push(reason),
  };
}

function fill(reader: FrameReader, stream: Buffer): void {
  for (let at = 0; at < stream.length;) {
    const count = stream.copy(reader.buffer(), 0, at);
    at += count;
    reader.received(count);
  }
}

test("FrameReader allocates little for a length prefix, and grows the buffer as data arrives", () => {
  const pool = createBufferPool({ bytesMax: 0, poison: true });
  const refusedBecause: string[] = [];
  const options = { pool, scratch: createSharedReadBuffer(), frameBytesMax: 1 << 27 };
  const reader = new FrameReader(options, receiverInto([], refusedBecause, 4 * preallocatedFrameBytesMax));
  const stream = framed([Buffer.alloc(100_000_000, 7)]);
  fill(reader, stream.subarray(0, 100));
  assert.ok(pool.bytesHeld <= preallocatedFrameBytesMax);
  fill(reader, stream.subarray(100, 2 * preallocatedFrameBytesMax));
  assert.ok(pool.bytesHeld <= 2 * preallocatedFrameBytesMax);
  fill(reader, stream.subarray(2 * preallocatedFrameBytesMax, 4 * preallocatedFrameBytesMax + 4));
  assert.deepStrictEqual(refusedBecause, [`${8 * preallocatedFrameBytesMax} bytes of 7`]);
  reader.stop();
  assert.strictEqual(pool.outstanding, 0);
});

test("FrameReader grows a frame in one step if the connection has sent one of half its size", () => {
  const steps: number[] = [];
  const reader = new FrameReader(
    { pool: createBufferPool({ bytesMax: 0 }), scratch: createSharedReadBuffer(), frameBytesMax: 1 << 27 },
    {
      frame: (frame) => frame.release(),
      growing: (_head, _frameBytes, heldBytes) => void steps.push(heldBytes >> 20),
      refused: assert.fail,
    },
  );
  fill(reader, framed([10, 20].map((mebibytes) => Buffer.alloc(mebibytes << 20))));
  assert.deepStrictEqual(steps, [4, 8, 10, 20]);
});

test("FrameReader applies a lowered size limit: it delivers frames within the limit and rejects larger ones", () => {
  const pool = createBufferPool({ bytesMax: 1 << 26, poison: true });
  const options = { pool, scratch: createSharedReadBuffer(), frameBytesMax: 1 << 20 };
  const frames: SharedBuffer[] = [];
  const refusedBecause: string[] = [];
  const reader = new FrameReader(options, receiverInto(frames, refusedBecause));
  reader.limit({ bytesMax: 100_000, bytesAtOnce: 10, setting: "some.setting" });
  const bodies = [0, 9, 10, 11, 5000, 100_000].map((size) => Buffer.alloc(size, size % 251));
  const stream = framed(bodies);
  for (let at = 0; at < stream.length; at += 7) fill(reader, stream.subarray(at, at + 7));
  assert.deepStrictEqual(
    frames.map(({ bytes }) => Buffer.from(bytes)),
    bodies,
  );
  fill(reader, framed([Buffer.alloc(100_001)]).subarray(0, 4));
  assert.match(String(refusedBecause), /100001 bytes, above the limit of 100000 \(some\.setting\)/);
  for (const frame of frames) frame.release();
  reader.stop();
  assert.strictEqual(pool.outstanding, 0);
});

test("a FrameReader that ignores further input keeps its read buffer out of the pool until it is stopped", () => {
  const pool = createBufferPool({ bytesMax: 1 << 26, poison: true });
  const options = { pool, scratch: createSharedReadBuffer(), frameBytesMax: 1 << 20 };
  const frames: SharedBuffer[] = [];
  const reader = new FrameReader(options, receiverInto(frames, []));
  fill(reader, framed([Buffer.alloc(100_000)]).subarray(0, 50_000));
  const offered = reader.buffer();
  reader.ignore();
  const other = pool.take(100_000);
  offered.fill(0x42);
  reader.received(offered.length);
  assert.ok(other.bytes.every((byte) => byte === 0xdb));
  assert.strictEqual(frames.length, 0);
  other.release();
  assert.strictEqual(pool.outstanding, 1);
  reader.stop();
  assert.strictEqual(pool.outstanding, 0);
});
