/** A transform gives the right value, or refuses the record. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createTransformChain } from "../configuration/transform-chain.ts";

type Settings = Readonly<Record<string, string>>;

function transformed(settings: Settings, value: object): unknown {
  const texts = Object.fromEntries(Object.entries(settings).map(([name, text]) => [`transforms.t.${name}`, text]));
  const chain = createTransformChain({ transforms: ["t"], predicates: [] }, { written: texts, texts }, () => 0);
  const position = { topic: "orders", partition: 0, offset: 0, headers: [], timestampMs: 0 };
  return chain.apply({ ...position, key: { value: null }, value: { value } })?.value.value;
}

const cast = (type: string): Settings => ({ type: "Cast", spec: `v:${type}` });
const time = (format: string, target = "unix"): Settings => ({
  type: "TimestampConverter",
  field: "v",
  format,
  "target.type": target,
});
const seconds = "yyyy-MM-dd'T'HH:mm:ss";

for (const [settings, given, expected] of [
  [cast("boolean"), "1", true],
  [cast("boolean"), " No ", false],
  [cast("boolean"), 0.5, true],
  [cast("boolean"), "maybe", /neither true nor false/],
  [cast("int32"), 2 ** 31 - 1, 2 ** 31 - 1],
  [cast("int32"), 3_000_000_000, /outside the range of int32/],
  [cast("int8"), 128.5, /outside the range of int8/],
  [cast("int64"), Number.NaN, /not a whole number/],
  [cast("float32"), 1e39, /outside the range of float32/],
  [time("yyyy-MM-dd"), "2024-02-29", Date.UTC(2024, 1, 29)],
  [time("yyyy-MM-dd"), "2024-02-30", /does not exist/],
  [time("MM/dd/yyyy"), "13/01/2024", /does not exist/],
  [time("yyyy-DDD"), "2023-366", /does not exist/],
  [time(seconds), "2024-01-02T10:61:00", /does not exist/],
  [time(seconds), "2024-01-02T10:00:00.000Z", Date.UTC(2024, 0, 2, 10)],
  [time(seconds), "2024-01-02T10:00:00+02:00", /goes on after the date format/],
  [time("yyyy-MM-dd"), "2024-01-02T10:00:00", /goes on after the date format/],
  [time("yyyy-MM-dd", "string"), "2024-01-02T10:00:00", "2024-01-02"],
  [time("YYYY-MM-dd"), "2024-06-15", Date.UTC(2024, 5, 15)],
  [time("YYYY-MM-DD"), "2024-06-15", Date.UTC(2024, 5, 15)],
  [time("yyyy-mm-dd"), "2024-06-15", Date.UTC(2024, 5, 15)],
  [time("yyyy-MM-dd hh:mm"), "2024-06-15 12:30", Date.UTC(2024, 5, 15, 12, 30)],
  [time("yyyy-MM-dd hh:mm a"), "2024-06-15 12:30 AM", Date.UTC(2024, 5, 15, 0, 30)],
  [time("yyyy-DD"), "2024-32", Date.UTC(2024, 1, 1)],
  [time("YYYY-MM-DD mm", "string"), Date.UTC(2024, 5, 15, 0, 7), "2024-06-15 07"],
  [time("YYYY-MM-dd", "string"), Date.UTC(2024, 11, 30), "2024-12-30"],
] as const)
  test(`${Object.values(settings).join(" ")} of ${given} gives ${expected}`, () => {
    if (expected instanceof RegExp) assert.throws(() => transformed(settings, { v: given }), expected);
    else assert.deepEqual(transformed(settings, { v: given }), { v: expected });
  });

test("a transform does not add a field that the value lacks", () => {
  for (const settings of [cast("int32"), time("yyyy"), { type: "MaskField", fields: "v" }])
    assert.deepEqual(transformed(settings, { id: 1 }), { id: 1 });
});
