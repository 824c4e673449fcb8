/** Unsupported columns are refused before the first row, and KAFKA has the bytes of Kafka's own serializers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import { createRowFormat, parseFormatName } from "./create-format.ts";
import type { FormatSettings } from "./format-settings.ts";

test("SQL format names are case-insensitive", () => {
  assert.equal(parseFormatName("Delimited"), "DELIMITED");
  assert.equal(parseFormatName("avro"), "AVRO");
  assert.throws(() => parseFormatName("JSNO"), { message: "Unknown format JSNO. Did you mean JSON?" });
});

test("a SQL format rejects columns that the format cannot serialize", () => {
  const cases: [settings: FormatSettings, part: "key" | "value", columns: string, message: RegExp][] = [
    [{ name: "JSON" }, "key", "k ARRAY<MAP<STRING, INT>>", /`K` is ARRAY<MAP<STRING, INTEGER>>\. Keys cannot/],
    [
      { name: "JSON" },
      "value",
      "s STRUCT<m MAP<INT, INT>>",
      /`S` contains a MAP<INTEGER, INTEGER>, but JSON only supports/,
    ],
    [{ name: "JSON", isWrapped: false }, "value", "a INT, b INT", /a single column/],
    [{ name: "JSON", delimiter: ";" }, "value", "a INT", /JSON has no delimiter/],
    [{ name: "DELIMITED" }, "value", "a ARRAY<INT>", /DELIMITED does not support ARRAY, the type of `A`/],
    [{ name: "KAFKA" }, "key", "a INT, b INT", /KAFKA supports only a single column, not 2/],
    [{ name: "KAFKA" }, "key", "a BOOLEAN", /KAFKA does not support BOOLEAN, the type of `A`/],
    [{ name: "JSON", schemaId: 1 }, "key", "a INT", /JSON does not support KEY_SCHEMA_ID/],
    [{ name: "AVRO", nullable: "WRAPPER" }, "value", "a INT", /AVRO does not support VALUE_PROTOBUF_NULLABLE/],
    [{ name: "AVRO" }, "value", "a INT", /AVRO needs a schema registry/],
    [{ name: "PROTOBUF", isWrapped: false }, "value", "a INT", /PROTOBUF does not support WRAP_SINGLE_VALUE = FALSE/],
    [{ name: "KAFKA", isWrapped: true }, "value", "a INT", /KAFKA does not support WRAP_SINGLE_VALUE = TRUE/],
    [{ name: "NONE" }, "key", "a INT", /NONE does not allow columns\. Remove `A`/],
  ];
  for (const [settings, part, columns, message] of cases)
    assert.throws(() => createRowFormat(settings, parseFormatColumns(columns), part), { message });
});

test("the KAFKA format writes the same bytes as Kafka's serializers", () => {
  const cases: [column: string, value: SqlValue, hex: string][] = [
    ["a INT", -2, "fffffffe"],
    ["a BIGINT", 5, "0000000000000005"],
    ["a BIGINT", 9007199254740993n, "0020000000000001"],
    ["a DOUBLE", 1.5, "3ff8000000000000"],
    ["a STRING", "é", "c3a9"],
    ["a BYTES", Buffer.from([1, 2]), "0102"],
  ];
  for (const [column, value, hex] of cases) {
    const format = createRowFormat({ name: "KAFKA" }, parseFormatColumns(column), "key");
    assert.equal(Buffer.from(format.encode([null, value], 1) ?? "").toString("hex"), hex);
    const row: SqlValue[] = [0];
    format.decode(Buffer.from(hex, "hex"), row, 1);
    assert.deepStrictEqual(row, [0, value]);
  }
  const format = createRowFormat({ name: "KAFKA" }, parseFormatColumns("a INT"), "key");
  assert.throws(() => format.decode(Buffer.alloc(3), [], 0), /`A` is INT with 4 bytes, but the record has 3 bytes/);
  assert.equal(format.encode([null], 0), null);
});
