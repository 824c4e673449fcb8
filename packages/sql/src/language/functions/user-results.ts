/** Checks the results of user-defined functions, since TypeScript cannot compare them with the text of their types. */
import { isMap, normalizeInteger, toBufferView } from "@samsa/values";
import { createSqlMap } from "../../common/values/maps.ts";
import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import type { SqlFunction } from "./sql-function.ts";

/**
 * The returned function throws if a result is not of its type, which formats would change silently.
 * Arguments and results are copied, because other columns share the former, and the function may reuse the latter.
 */
export function withResultTypeCheck(definition: SqlFunction): SqlFunction {
  if (definition.kind === "aggregate")
    return {
      ...definition,
      create(types, constants) {
        const aggregator = definition.create(types, constants);
        // The aggregator may be an instance of a class with private fields, so its methods need it as `this`.
        return {
          initial: aggregator.initial.bind(aggregator),
          add: (state, ...values) => aggregator.add(state, ...values.map(copyOf)),
          merge: (one, other) => aggregator.merge(one, other),
          result: (state) => checkedValue(aggregator.result(state), types.result),
          ...(aggregator.subtract && {
            subtract: (state, ...values) => aggregator.subtract?.(state, ...values.map(copyOf)) as never,
          }),
          ...(aggregator.misfit && { misfit: aggregator.misfit.bind(aggregator) }),
        };
      },
    };
  const create: typeof definition.create = (types) => {
    const call = definition.create(types);
    const type: SqlType = definition.kind === "table" ? { kind: "ARRAY", items: types.result } : types.result;
    return (...values) => checkedValue(call(...values.map(copyOf)), type) as never;
  };
  return { ...definition, create } as SqlFunction;
}

function copyOf<Value>(value: Value): Value {
  if (typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map(copyOf) as Value;
  if (value instanceof Map) return new Map(Array.from(value, copyOf)) as Value;
  return ArrayBuffer.isView(value) ? (Buffer.from(toBufferView(value)) as Value) : value;
}

/** Equal integers get one representation, and undefined is NULL. */
function checkedValue(value: unknown, type: SqlType): SqlValue {
  if (value === null || value === undefined) return null;
  const checked = valueOfType(value, type);
  if (checked !== undefined) return checked;
  throw new Error(
    `The function returned the ${typeof value} ${String(value)}, which is not a value of ${formatSqlType(type)}.`,
  );
}

function valueOfType(value: unknown, type: SqlType): SqlValue | undefined {
  switch (type.kind) {
    case "BOOLEAN":
      return typeof value === "boolean" ? value : undefined;
    case "VARCHAR":
      return typeof value === "string" ? value : undefined;
    case "DOUBLE":
      return typeof value === "number" ? value : undefined;
    case "DECIMAL":
      return typeof value === "bigint" ? value : undefined;
    case "BYTES":
      return ArrayBuffer.isView(value) ? (copyOf(value) as Uint8Array) : undefined;
    case "ARRAY":
      return Array.isArray(value) ? Array.from(value, (item) => checkedValue(item, type.items)) : undefined;
    case "MAP":
      if (!isMap(value)) return undefined;
      return createSqlMap(
        Array.from(value, ([key, item]) => [checkedValue(key, type.keys), checkedValue(item, type.values)]),
      );
    case "STRUCT":
      if (!Array.isArray(value) || value.length > type.fields.length) return undefined;
      return type.fields.map((field, index) => checkedValue(value[index], field.type));
    default:
      return integerOfBits(value, type.kind === "BIGINT" ? 64 : type.kind === "TIMESTAMP" ? 54 : 32);
  }
}

function integerOfBits(value: unknown, bits: number): SqlValue | undefined {
  if (typeof value !== "bigint" && !Number.isInteger(value)) return undefined;
  const integer = BigInt(value as number | bigint);
  return BigInt.asIntN(bits, integer) === integer ? normalizeInteger(integer) : undefined;
}
