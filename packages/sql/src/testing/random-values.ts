/** Random values of each type, for property tests. */
import type { Arbitrary } from "fast-check";
import * as fc from "fast-check";
import type { SqlValue } from "../common/values/sql-value.ts";

const wholeNumber = fc.oneof(
  fc.maxSafeInteger(),
  fc.integer(),
  fc.integer({ min: -100, max: 300 }),
  fc.constantFrom(2 ** 15, -(2 ** 15) - 1, 2 ** 31, 2 ** 32, 2 ** 47, -(2 ** 47), 2 ** 47 - 1, -0),
);

/** Includes lone surrogates. */
const text = fc.oneof(
  fc.string({ unit: "grapheme", maxLength: 30, size: "max" }),
  fc.string({ unit: fc.constantFrom("a", "é", "😀", "\ud800", "\udc00"), maxLength: 5 }),
  fc.string({ minLength: 120, maxLength: 200, size: "max" }),
);

const { value } = fc.letrec<{ value: SqlValue }>((tie) => ({
  value: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    fc.constant(null),
    fc.boolean(),
    wholeNumber,
    fc.double(),
    fc.bigInt(),
    text,
    fc.uint8Array({ maxLength: 10 }).map((bytes) => Buffer.from(bytes)),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(fc.tuple(text, tie("value")), { maxLength: 3 }).map((entries) => new Map(entries)),
  ),
}));

export const arbitraryRow: Arbitrary<SqlValue[]> = fc.array(value, { maxLength: 6 });
