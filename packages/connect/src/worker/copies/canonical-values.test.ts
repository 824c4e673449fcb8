/** Which values of a copy count as those of its source. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Type } from "@samsa/values";
import type { ValueForm } from "../../connector/rows/comparable.ts";
import { createCanonicalizer } from "./canonical-values.ts";

const timestamp: Type = { kind: "timestamp", digits: 6, encoding: "debezium" };
const cases: [Type, ValueForm, source: unknown, equal: unknown[], different: unknown[]][] = [
  [{ kind: "decimal", precision: 9, scale: 2 }, "column", "12.30", ["12.3", 12.3, "1.23e1", "BM4="], ["12", "123", ""]],
  [{ kind: "numeric" }, "column", { scale: 1, value: Buffer.of(100) }, ["10"], ["1", "100"]],
  [{ kind: "int64" }, "column", 9007199254740993n, ["9007199254740993.0"], ["9.007199254740992e+15"]],
  [{ kind: "int32" }, "document", 0, [0n], ["0", false]],
  [{ kind: "float64" }, "column", 0.123456789, ["0.123456789"], ["0.12345679"]],
  [{ kind: "float32" }, "document", Number.NaN, ["NaN"], ["x", 0]],
  [{ kind: "boolean" }, "document", true, [true], ["true", 1]],
  [{ kind: "string" }, "document", "007", ["007"], [7, "7", "007 "]],
  [{ kind: "bytes", encoding: "hex" }, "column", "ff00", [Buffer.of(255, 0)], [Buffer.of(255)]],
  [
    timestamp,
    "column",
    10_500_000,
    ["1970-01-01 00:00:10.5+00", "1970-01-01T00:00:10.500Z"],
    ["1970-01-01", "1970-01-01 00:00:11"],
  ],
  [timestamp, "column", 2n ** 63n - 1n, ["infinity"], ["-infinity"]],
  [{ kind: "date", encoding: "text" }, "column", "-0043-03-15Z", ["0044-03-15 BC"], ["0044-03-15"]],
  [{ kind: "json" }, "column", '{"b": 1.50, "a": null}', ['{"a":null,"b":1.5}'], ['{"b":1.5}', '{"a":null,"b":"1.5"}']],
  [{ kind: "json" }, "column", "null", ["null"], ['"null"']],
  [{ kind: "json" }, "document", "[1]", [[1]], ["[1]"]],
];

for (const [logical, form, source, equal, different] of cases)
  test(`the ${logical.kind} ${source} equals its other notations in a ${form}, but no changed value and not null`, () => {
    const textOf = (side: "source" | "copy") =>
      createCanonicalizer({ type: "string", logical }, { form, side, isJsonParsed: true });
    const isEqual = (value: unknown): boolean => textOf("copy")(value) === textOf("source")(source);
    assert.deepEqual([...equal, ...different, null].filter(isEqual), equal);
  });
