/** The formats that PRINT detects, and how it shows their records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bytes, sessionWindowed, timeWindowed } from "@samsa/streams";
import { FormatDetector } from "./detected-format.ts";

function number(size: 4 | 8, write: (buffer: Buffer) => void): Buffer {
  const buffer = Buffer.alloc(size);
  write(buffer);
  return buffer;
}

const int = (value: number) => number(4, (buffer) => buffer.writeInt32BE(value));
const bigint = (value: bigint) => number(8, (buffer) => buffer.writeBigInt64BE(value));
const double = (value: number) => number(8, (buffer) => buffer.writeDoubleBE(value));
const window = { key: Buffer.from("Oslo 1"), startMs: 1_797_829_200_000, endMs: 1_797_829_300_000 };

function encoded(written: string | Uint8Array | null): Buffer {
  assert(written !== null && typeof written !== "string");
  return Buffer.from(written);
}

/** The detected format, and each record as text. */
function guessed(part: "key" | "value", ...records: readonly (Buffer | string)[]): string[] {
  const format = new FormatDetector(part);
  const all = records.map((record) => Buffer.from(record));
  for (const record of all) format.see(record);
  return [format.name, ...all.map((record) => format.read(record))];
}

test("PRINT detects the format of a record from its bytes", () => {
  assert.deepEqual(guessed("value", '{"a":\n1.10}', "[]"), ["JSON or KAFKA_STRING", '{"a": 1.10}', "[]"]);
  assert.deepEqual(guessed("value", "a,b", "\u001b[31mred"), ["KAFKA_STRING", "a,b", "\u001b[31mred"]);
  assert.deepEqual(guessed("key", int(18), int(-1)), ["KAFKA_INT", "18", "-1"]);
  assert.deepEqual(guessed("key", bigint(-5n), bigint(2n ** 60n)), ["KAFKA_BIGINT", "-5", "1152921504606846976"]);
  assert.deepEqual(guessed("key", double(1.5), double(0)), ["KAFKA_DOUBLE", "1.5", "0.0"]);
  assert.deepEqual(guessed("value", Buffer.from([0, 0, 0, 0, 1, 200, 2])), ["AVRO or PROTOBUF", "yAI="]);
  assert.deepEqual(guessed("value", Buffer.from([255, 254, 1])), ["KAFKA_BYTES", "//4B"]);
});

test("PRINT detects windowed keys", () => {
  const ofTime = encoded(timeWindowed(bytes, 1).encode(window) as Uint8Array);
  const ofSession = encoded(sessionWindowed(bytes).encode(window) as Uint8Array);
  assert.deepEqual(guessed("key", ofTime), [
    "HOPPING(KAFKA_STRING) or TUMBLING(KAFKA_STRING)",
    `[Oslo 1@${window.startMs}/-]`,
  ]);
  assert.deepEqual(guessed("key", ofSession), ["SESSION(KAFKA_STRING)", `[Oslo 1@${window.startMs}/${window.endMs}]`]);
});

test("PRINT detects the format of each record separately if the records have different formats", () => {
  assert.deepEqual(guessed("value", "text", int(7), ""), ["MIXED", "text", "7", ""]);
  assert.deepEqual(guessed("value", Buffer.from([255]), "{}"), ["MIXED", "/w==", "{}"]);
  assert.match(new FormatDetector("key").name, /^unknown/);
});
