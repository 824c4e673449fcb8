/** PostgreSQL's bit operators of integers, which never overflow. `simple` defines one that is NULL if an operand is. */
import { normalizeInteger } from "@samsa/values";
import type { BigintValue } from "../../../../common/values/bigints.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import { onlyPostgresql, simple } from "../overloads.ts";

function operatorsOf(type: "int2" | "integer" | "bigint", bits: number): Overload[] {
  const define = (name: string, parameters: string, call: (one: bigint, other: bigint) => bigint): Overload =>
    simple(name, parameters, type, (one: BigintValue, other: BigintValue = 0) =>
      normalizeInteger(BigInt.asIntN(bits, call(BigInt(one), BigInt(other)))),
    );
  // Processors use only the low bits of a shift's count.
  const countMask = bits === 64 ? 63n : 31n;
  return [
    define("&", `${type} ${type}`, (one, other) => one & other),
    define("|", `${type} ${type}`, (one, other) => one | other),
    define("#", `${type} ${type}`, (one, other) => one ^ other),
    define("~", type, (one) => ~one),
    define("<<", `${type} integer`, (one, count) => one << (count & countMask)),
    define(">>", `${type} integer`, (one, count) => one >> (count & countMask)),
  ];
}

export const bitOperators: readonly Overload[] = onlyPostgresql([
  ...operatorsOf("integer", 32),
  ...operatorsOf("bigint", 64),
  ...operatorsOf("int2", 16),
]);
