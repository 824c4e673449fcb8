/**
 * Tests each format in three ways: bytes from Kafka Streams (testdata/kafka-streams-bytes.jsonl) are decoded correctly
 * and encoded identically; encoded values are decoded to the same values; damaged bytes are decoded or refused, without
 * other effects.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { ProtocolError } from "@samsa/protocol";
import * as fc from "fast-check";
import * as formats from "./index.ts";

interface Format<Value> {
  readonly encode: (value: Value) => Buffer;
  readonly decode: (bytes: Buffer) => Value;
  readonly values: fc.Arbitrary<Value>;
}

const bytes = fc.uint8Array({ maxLength: 200, size: "max" }).map((array) => Buffer.from(array));
const nullableBytes = fc.option(bytes);
const hash = fc.option(fc.uint8Array({ minLength: 16, maxLength: 16 }).map((array) => Buffer.from(array)));
const int64 = fc.maxSafeInteger();
const int32 = fc.integer();
const side = fc.constantFrom<formats.JoinSide[]>("left", "right");

/** Offset metadata is a text: its bytes are what is in the base64. */
const offsetMetadata: Format<formats.OffsetMetadata> = {
  encode: (value) => Buffer.from(formats.encodeOffsetMetadata(value), "base64"),
  decode: (encoded) => formats.decodeOffsetMetadata(encoded.toString("base64")),
  values: fc.record({
    partitionTimeMs: int64,
    processorTimesMs: fc.array(fc.tuple(fc.string(), int64)).map((entries) => new Map(entries)),
  }),
};

function format<Value>(
  encode: (value: Value) => Buffer,
  decode: (bytes: Buffer) => Value,
  values: fc.Arbitrary<Value>,
): Format<Value> {
  return { encode, decode, values };
}

const table = {
  "windowed key": format(
    formats.encodeWindowedKey,
    formats.decodeWindowedKey,
    fc.record({ key: bytes, startMs: int64 }),
  ),
  "window store key": format(
    formats.encodeWindowStoreKey,
    formats.decodeWindowStoreKey,
    fc.record({ key: bytes, startMs: int64, sequence: int32 }),
  ),
  "session key": format(
    formats.encodeSessionKey,
    formats.decodeSessionKey,
    fc.record({ key: bytes, startMs: int64, endMs: int64 }),
  ),
  change: format(
    formats.encodeChange,
    formats.decodeChange,
    fc
      .record({ oldValue: nullableBytes, newValue: nullableBytes })
      .filter(({ oldValue, newValue }) => oldValue !== null || newValue !== null),
  ),
  subscription: format(
    formats.encodeSubscription,
    formats.decodeSubscription,
    fc.record({
      instruction: fc.constantFrom<formats.SubscriptionInstruction[]>(
        "DELETE_KEY_NO_PROPAGATE",
        "DELETE_KEY_AND_PROPAGATE",
        "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE",
        "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE",
      ),
      hash,
      primaryKey: bytes,
      primaryPartition: fc.option(int32),
    }),
  ),
  "subscription response": format(
    formats.encodeSubscriptionResponse,
    formats.decodeSubscriptionResponse,
    fc.record({ hash, foreignValue: nullableBytes.map((value) => (value?.length === 0 ? null : value)) }),
  ),
  "subscription key": format(
    formats.encodeSubscriptionKey,
    formats.decodeSubscriptionKey,
    fc.record({ foreignKey: bytes, primaryKey: bytes }),
  ),
  "join buffer key": format(
    formats.encodeJoinBufferKey,
    formats.decodeJoinBufferKey,
    fc.record({ timestamp: int64, side, key: bytes }),
  ),
  "join buffer values": format<readonly formats.JoinBufferValue[]>(
    formats.encodeJoinBufferValues,
    formats.decodeJoinBufferValues,
    fc.array(fc.record({ side, value: bytes })),
  ),
  "buffered change": format(
    formats.encodeBufferedChange,
    formats.decodeBufferedChange,
    fc.record({
      context: fc.record({
        timestamp: int64,
        offset: int64,
        topic: fc.string(),
        partition: int32,
        headers: fc.array(fc.record({ key: fc.string(), value: nullableBytes })),
      }),
      priorValue: nullableBytes,
      oldValue: nullableBytes,
      newValue: nullableBytes,
      bufferTimeMs: int64,
    }),
  ),
  "grace buffer key": format(
    formats.encodeGraceBufferKey,
    formats.decodeGraceBufferKey,
    fc.record({ timestamp: int64, key: bytes, sequence: int32 }),
  ),
  "offset metadata": offsetMetadata,
};

interface RecordedBytes {
  readonly format: keyof typeof table;
  /** Hexadecimal; offset metadata as the text that it is. */
  readonly bytes: string;
  /** The value, with bytes in hexadecimal. */
  readonly means: unknown;
}

function recordedBytes(): RecordedBytes[] {
  const [, ...lines] = readFileSync(join(import.meta.dirname, "testdata/kafka-streams-bytes.jsonl"), "utf8")
    .trim()
    .split("\n");
  return lines.map((line) => JSON.parse(line) as RecordedBytes);
}

/** Returns the value in the form of `means`. */
function readable(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return value.toString("hex");
  if (Array.isArray(value)) return value.map(readable);
  if (value instanceof Map) return Object.fromEntries(value);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, readable(part)]));
}

/** One byte changed or some cut off or added: closer to what is read than bytes by chance. */
function damaged(good: Buffer, at: number, byte: number, cut: number): Buffer {
  const bad = Buffer.concat([good, Buffer.alloc(Math.max(0, -cut), byte)]).subarray(0, good.length - cut);
  if (bad.length > 0) bad[at % bad.length] = byte;
  return bad;
}

for (const [name, { encode, decode, values }] of Object.entries(table) as [string, Format<unknown>][]) {
  test(`the streams format ${name} decodes and encodes the same bytes as Kafka Streams`, () => {
    const recorded = recordedBytes().filter((row) => row.format === name);
    assert(recorded.length > 0);
    for (const row of recorded) {
      const kafkas = Buffer.from(row.bytes, name === "offset metadata" ? "base64" : "hex");
      const value = decode(kafkas);
      assert.deepEqual(readable(value), row.means);
      assert.deepEqual(encode(value), kafkas);
    }
  });

  test(`values encoded in the streams format ${name} decode to the same values`, async () => {
    await fc.assert(fc.property(values, (value) => assert.deepEqual(readable(decode(encode(value))), readable(value))));
  });

  test(`corrupt bytes in the streams format ${name} either decode or throw a ProtocolError`, async () => {
    const anyBytes = fc.oneof(
      bytes,
      fc.tuple(values, fc.nat(), fc.nat(255), fc.integer({ min: -3, max: 20 })).map(([value, at, byte, cut]) => {
        const good = encode(value);
        return damaged(good, at, byte, Math.min(cut, good.length));
      }),
    );
    let refused = 0;
    await fc.assert(
      fc.property(anyBytes, (bad) => {
        try {
          decode(bad);
        } catch (error) {
          assert(error instanceof ProtocolError, String(error));
          refused++;
        }
      }),
      { numRuns: 1000 },
    );
    assert(refused > 0);
  });
}

test("changelog records of the suppress buffer have a header with format version 3", () => {
  assert.deepEqual(formats.suppressBufferHeader, { key: "v", value: Buffer.of(3) });
});

test("in a foreign-key join's subscription store, a key's prefix does not match longer foreign keys", () => {
  const prefix = formats.subscriptionKeyPrefix(Buffer.from("f"));
  const begins = (foreignKey: string): boolean =>
    formats
      .encodeSubscriptionKey({ foreignKey: Buffer.from(foreignKey), primaryKey: Buffer.from("p") })
      .subarray(0, prefix.length)
      .equals(prefix);
  assert.deepEqual([begins("f"), begins("f1")], [true, false]);
});

test("legacy formats that Kafka Streams still reads decode to the same values as in Kafka Streams", () => {
  const change = (hex: string): unknown => readable(formats.decodeChange(Buffer.from(hex, "hex")));
  assert.deepEqual(change("61620103"), { oldValue: "6162", newValue: null });
  assert.deepEqual(change("61620004"), { oldValue: null, newValue: "6162" });
  assert.deepEqual(change("0261620105"), { oldValue: "62", newValue: "61" });
  assert.throws(() => change("61620203"), /latest: is neither 0 nor 1/);

  const firstVersion = Buffer.from("010000000000000007", "hex").toString("base64");
  assert.equal(formats.decodeOffsetMetadata(firstVersion).partitionTimeMs, 7);

  const withoutHeaders = `${"00".repeat(16)}000000017400000000ffffffff${"ff".repeat(12)}${"00".repeat(8)}`;
  assert.deepEqual(formats.decodeBufferedChange(Buffer.from(withoutHeaders, "hex")).context.headers, []);
});

test("empty offset metadata decodes to an unknown stream time, and invalid metadata is rejected", () => {
  const none = formats.decodeOffsetMetadata("");
  assert.deepEqual(none, { partitionTimeMs: formats.unknownTimeMs, processorTimesMs: new Map() });
  assert.throws(() => formats.decodeOffsetMetadata("written by hand"), ProtocolError);
});

test("the streams formats reject a timestamp that is not a safe integer", () => {
  const key = Buffer.from(`61${"7f".repeat(8)}`, "hex");
  assert.throws(() => formats.decodeWindowedKey(key), /startMs: \d+ is not a safe integer/);
});
