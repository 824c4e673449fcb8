/**
 * PostgreSQL's functions that choose among values, such as `coalesce`, and those that test for NULL. `prepared(names,
 * parameters, compile)` defines a function that gets its compiled arguments once. `unify` converts these to one type. A
 * `lenient` expression gets their values with any NULLs, and a `computed` one evaluates them itself.
 */

import { evaluatingOnce } from "../../../expressions/cached-operand.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { compare, testOf } from "../comparisons.ts";
import { unify } from "../conversions.ts";
import { computed, lenient } from "../evaluation.ts";
import { prepared, unlessUserDefined } from "../overloads.ts";
import { types } from "../types.ts";

export const conditionalFunctions: readonly Overload[] = [
  prepared("coalesce", "any any*", (...given) => {
    const { type, values } = unify(given);
    return computed(type, values, (row) => {
      for (const { evaluate } of values) {
        const value = evaluate(row);
        if (value !== null) return value;
      }
      return null;
    });
  }),
  prepared("nullif", "any any", (value, other) => {
    const { type, values } = unify([value, other]);
    // A number keeps its own size and scale.
    const kept =
      value.type.kind === type.kind || (value.type.kind === "INT" && type.kind === "BIGINT") ? value : values[0];
    return evaluatingOnce([kept], ([subject = kept]) =>
      lenient(
        kept.type.variant === "varchar" ? types.text : kept.type,
        [subject, compare("=", subject, other)],
        ([one = null, isSame]) => (isSame ? null : one),
      ),
    );
  }),
  ...unlessUserDefined(
    ["num_nulls", "num_nonnulls"].map((name) =>
      prepared(name, "any any*", (...values) =>
        lenient(
          types.integer,
          values,
          (all) => all.filter((value) => (value === null) === (name === "num_nulls")).length,
        ),
      ),
    ),
  ),
  prepared("greatest", "any any*", (...values) => extreme(">", values)),
  prepared("least", "any any*", (...values) => extreme("<", values)),
  ...[true, false].map((truth) =>
    prepared(`is ${truth}`, "boolean", (value) =>
      computed(types.boolean, [value], (row) => value.evaluate(row) === truth),
    ),
  ),
];

function extreme(operator: "<" | ">", given: readonly CompiledExpression[]): CompiledExpression {
  const { type, values } = unify(given);
  const isBetter = testOf(operator, type);
  return lenient(type, values, (all) =>
    all.reduce((best, value) => (best === null || (value !== null && isBetter(value, best)) ? value : best)),
  );
}
