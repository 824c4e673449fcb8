/**
 * Keys and values as they are printed: texts unchanged, numbers as digits, and on a terminal without control
 * characters.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ConsumedRecord, float32, float64, int32, int64 } from "@samsa/client";
import { toRawJsonNumber } from "@samsa/values";
import { createJsonRecordFormatter, createRecordFormatter } from "./consume-format.ts";
import type { ValueTypeName } from "./consume-values.ts";
import { SchemaDecodedValue } from "./registry-values.ts";

type Record = ConsumedRecord<Buffer | null, Buffer | null>;

const recordOf = (value: Buffer | null, key: Buffer | null = null) =>
  ({ topic: "totals", partition: 0, offset: 0, timestamp: 0, key, value, headerList: [] }) as unknown as Record;

const bytes = (value: string | Buffer | null) => (typeof value === "string" ? Buffer.from(value) : value);

function printed(value: string | Buffer | null, valueType?: ValueTypeName, isOutputTty = false): string {
  const format = createRecordFormatter(new Map([["line.separator", ""]]), { isOutputTty, valueType });
  return Buffer.from(format(recordOf(bytes(value)))).toString("latin1");
}

test("print.timestamp names the type of the timestamp, as Kafka's formatter does", () => {
  const format = createRecordFormatter(new Map([["print.timestamp", "true"]]), { isOutputTty: false });
  const lines = ["create", "append"].map((timestampType) => format({ ...recordOf(null), timestampType } as Record));
  assert.equal(lines.join(""), "CreateTime:0\tnull\nLogAppendTime:0\tnull\n");
});

const inJson = (value: string | Buffer | null, valueType?: ValueTypeName, isOutputTty = false): unknown =>
  (
    JSON.parse(String(createJsonRecordFormatter({ isOutputTty, valueType })(recordOf(bytes(value))))) as {
      value: unknown;
    }
  ).value;

test("samsa consume detects int32, int64 and float64 values by their bytes and prints them as numbers", () => {
  const negative = -42;
  for (const number of [0, 7, 1000, negative, 1_789_000_000_123]) {
    assert.equal(printed(int64.encode(number) as Buffer), String(number));
    assert.equal(inJson(int64.encode(number) as Buffer), number);
  }
  for (const number of [0, 7, 1000, negative, 1_789_000_192])
    assert.equal(printed(int32.encode(number) as Buffer), String(number));
  for (const number of [0.1, 3.14, 12.34, -2.5, 1e9 / 3])
    assert.equal(printed(float64.encode(number) as Buffer), String(number));
  const large = Buffer.from("0fffffffffffffff", "hex");
  assert.deepEqual([printed(large), inJson(large)], ["1152921504606846975", "1152921504606846975"]);
});

test("samsa consume --json keeps the digits of decimals and the sign of zero in a value with a schema", () => {
  const value = new SchemaDecodedValue([toRawJsonNumber("12345678901234567.89"), -0, 2n ** 53n], 1);
  const line = String(createJsonRecordFormatter({ isOutputTty: false })(Object.assign(recordOf(null), { value })));
  assert.match(line, /"value":\["12345678901234567\.89",-0\.0,"9007199254740992"\]/);
});

test("samsa consume prints text unchanged, even if it has the length of a binary number", () => {
  for (const text of ["1234", "12345678", "\x1b[0m", "\x1b[32mok!", "a\tb\n", "änne", "", "größer"]) {
    assert.equal(printed(text), Buffer.from(text).toString("latin1"));
    assert.equal(inJson(text), text);
  }
  // Text in Latin-1.
  for (const text of ["caf\xe9", "\xe9t\xe9 2026"]) assert.equal(printed(Buffer.from(text, "latin1")), text);
});

test("in samsa consume, an explicit value type overrides detection, and a value of the wrong length is an error", () => {
  assert.equal(printed("12345678", "int64"), "3544952156018063160");
  assert.equal(printed(float32.encode(1.1) as Buffer, "float32"), "1.1");
  assert.equal(printed(float64.encode(-0) as Buffer, "float64"), "-0.0");
  const seven = int64.encode(7) as Buffer;
  assert.equal(printed(seven, "bytes"), seven.toString("latin1"));
  assert.deepEqual(inJson(seven, "bytes"), { base64: seven.toString("base64") });
  assert.throws(() => printed("seven", "int64"), {
    name: "StartError",
    message: "an int64 requires 8 bytes, but got 5",
  });
});

test("on a terminal, samsa consume distinguishes null, empty and malformed text, and neutralizes control characters", () => {
  const onTerminal = (value: string | Buffer | null) =>
    Buffer.from(printed(value, undefined, true), "latin1").toString();
  assert.deepEqual([null, "null", "", '""'].map(onTerminal), ["null", '"null"', '""', '"\\"\\""']);
  assert.equal(onTerminal(Buffer.from("caf\xe9 \x1b[31m", "latin1")), "caf\\xe9 \\u001b[31m");
  assert.equal(onTerminal("ж\u009b31m"), "ж\\u009b31m");
  assert.equal(inJson("\u009b31m", undefined, true), "\u009b31m");
  assert(
    !String(createJsonRecordFormatter({ isOutputTty: true })(recordOf(bytes("\u009b31m\u{e0001}")))).includes("\u009b"),
  );
  assert.deepEqual([printed(null), printed("")], ["null", ""]);
});
