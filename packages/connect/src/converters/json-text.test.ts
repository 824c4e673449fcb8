/** The printer against `JSON.stringify(toJsonValue(…))`, which defines the bytes of records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toRawJsonNumber } from "@samsa/values";
import * as fc from "fast-check";
import type { Schema } from "../connector/index.ts";
import { logicalTypeNames, timestampSchema } from "../connector/values/logical-names.ts";
import { estimateValueBytes, shareStruct } from "../connector/values/value-bytes.ts";
import { createJsonPrinter } from "./json-text.ts";
import { toJsonValue } from "./json-values.ts";

interface Sample {
  readonly schema: Schema;
  readonly values: fc.Arbitrary<unknown>;
}

const texts = fc.string({ unit: fc.constantFrom(...'a ~"\\\n\0\x1f\x7fé\u2028😀', "\ud800", "\udc00"), maxLength: 3 });
const numbers = fc.oneof(fc.constantFrom(0, -0, 1, 1n, 0n, 2 ** 53, 1e21, Number.NaN), fc.double(), fc.bigInt());
const misfits = fc.constantFrom<unknown>(
  ...[null, undefined, null, undefined, true, "1.50", 0.1, Math.fround(0.1), [1], {}, new Date(0), new Map([["a", 1]])],
  ...[Buffer.of(255), toRawJsonNumber("1.0"), { toJSON: () => undefined }, () => {}, Object.create({ a: 1 })],
);
const scalars: readonly Sample[] = [
  { schema: { type: "string" }, values: texts },
  { schema: { type: "string", default: "none" }, values: texts },
  { schema: { type: "boolean" }, values: fc.boolean() },
  ...(["int8", "int32", "int64", "float", "double"] as const).map((type) => ({ schema: { type }, values: numbers })),
  { schema: timestampSchema, values: fc.date() },
  { schema: { type: "bytes" }, values: fc.uint8Array() },
  { schema: { type: "bytes", name: logicalTypeNames.decimal, parameters: { scale: "2" } }, values: fc.integer() },
  { schema: { type: "array", items: { type: "int64" } }, values: fc.array(numbers) },
  { schema: { type: "map", values: { type: "string" } }, values: fc.dictionary(texts, texts) },
];
const names = fc.oneof(
  { weight: 8, arbitrary: fc.stringMatching(/^[a-z]$/) },
  texts,
  fc.constantFrom("2024", "1", "__proto__", "constructor", "toJSON"),
);

function samples(depth: number): fc.Arbitrary<Sample> {
  const scalar = fc.constantFrom(...scalars);
  const present = depth === 0 ? scalar : fc.oneof(scalar, structs(depth));
  return fc.tuple(present, fc.boolean()).map(([{ schema, values }, optional]) => ({
    schema: { ...schema, optional },
    values: fc.oneof({ weight: 4, arbitrary: values }, misfits),
  }));
}

const structs = (depth: number): fc.Arbitrary<Sample> =>
  fc.array(fc.tuple(names, samples(depth - 1)), { maxLength: 4 }).map((fields) => ({
    schema: { type: "struct", fields: fields.map(([field, { schema }]) => ({ ...schema, field })) },
    values: fc
      .tuple(...fields.map(([name, { values }]) => values.map((value) => [name, value])))
      .map(Object.fromEntries),
  }));

function outcomeOf(print: () => string | undefined): unknown {
  try {
    return print();
  } catch (error) {
    return { error: String(error) };
  }
}

test("the JSON printer has the text and the errors of the general encoder, for random schemas and values", async () => {
  const cases = structs(2).chain(({ schema, values }) => fc.tuple(fc.constant(schema), fc.array(values)));
  const rules = fc.record({ decimals: fc.constantFrom("BASE64", "NUMERIC"), replacesNull: fc.boolean() });
  await fc.assert(
    fc.property(cases, rules, ([schema, values], { decimals, replacesNull }) => {
      const print = createJsonPrinter(schema, { decimals, replacesNull });
      for (const value of values)
        assert.deepEqual(
          outcomeOf(() => print(value)),
          outcomeOf(() => JSON.stringify(toJsonValue(schema, value, decimals, replacesNull))),
        );
    }),
    { numRuns: 500 },
  );
});

const counter: Schema = { type: "struct", fields: [{ type: "double", field: "count" }] };
const rules = { decimals: "NUMERIC", replacesNull: false } as const;

test("the JSON printer distinguishes neighbouring values that are equal or the same object", () => {
  const print = createJsonPrinter(counter, rules);
  const value = { count: 0 };
  const printed = [0, -0, 0, 1].map((count) => print(Object.assign(value, { count })));
  assert.deepEqual(printed, ['{"count":0}', '{"count":-0.0}', '{"count":0}', '{"count":1}']);
});

test("a shared struct is read once for its size and once for its text, however many records have it", () => {
  let reads = 0;
  const shared = shareStruct({
    get count() {
      reads++;
      return 7;
    },
  });
  const print = createJsonPrinter(counter, rules);
  for (let record = 0; record < 10; record++) {
    assert.equal(print(shared), '{"count":7}');
    assert.equal(estimateValueBytes({ shared }), estimateValueBytes({ shared: { count: 7 } }));
  }
  assert.equal(reads, 2);
  assert.equal(print(shareStruct({ count: 8 })), '{"count":8}');
});
