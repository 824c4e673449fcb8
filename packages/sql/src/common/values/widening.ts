/** Implicit widening: INT → BIGINT → DECIMAL → DOUBLE, and the same for their ARRAY, MAP and STRUCT types. */
import { findCast, findScalarCast, type ValueConversion } from "./casts.ts";
import type { DecimalSqlType, SqlType, StructField, StructSqlType } from "./sql-type.ts";

/** From the narrowest to the widest. */
export const numericKinds: readonly SqlType["kind"][] = ["INT", "BIGINT", "DECIMAL", "DOUBLE"];

export function isNumericType({ kind }: Pick<SqlType, "kind">): boolean {
  return numericKinds.includes(kind);
}

/** The DECIMAL type that holds all values of an integer type. */
export function asDecimalType(type: SqlType): DecimalSqlType | undefined {
  if (type.kind === "DECIMAL") return type;
  if (type.kind === "INT") return { kind: "DECIMAL", precision: 10, scale: 0 };
  return type.kind === "BIGINT" ? { kind: "DECIMAL", precision: 19, scale: 0 } : undefined;
}

/** Returns the type that holds the values of both; undefined if there is none. */
export function widerType(one: SqlType, other: SqlType): SqlType | undefined {
  if (isNumericType(one) && isNumericType(other)) return widerNumber(one, other);
  if (one.kind === "ARRAY" && other.kind === "ARRAY") {
    const items = widerType(one.items, other.items);
    return items && { kind: "ARRAY", items };
  }
  if (one.kind === "MAP" && other.kind === "MAP") {
    const keys = widerType(one.keys, other.keys);
    const values = widerType(one.values, other.values);
    return keys && values && { kind: "MAP", keys, values };
  }
  if (one.kind === "STRUCT" && other.kind === "STRUCT") return widerStruct(one, other);
  return one.kind === other.kind ? one : undefined;
}

function widerNumber(one: SqlType, other: SqlType): SqlType {
  if (one.kind === other.kind && one.kind !== "DECIMAL") return one;
  const [first, second] = [asDecimalType(one), asDecimalType(other)];
  if (first === undefined || second === undefined) return { kind: "DOUBLE" };
  if (one.kind !== "DECIMAL" && other.kind !== "DECIMAL") return { kind: "BIGINT" };
  const scale = Math.max(first.scale, second.scale);
  const whole = Math.max(first.precision - first.scale, second.precision - second.scale);
  return { kind: "DECIMAL", precision: whole + scale, scale };
}

/** The fields of both; as in ksqlDB, those of the second come first. */
function widerStruct(one: StructSqlType, other: StructSqlType): SqlType | undefined {
  const fields: StructField[] = [];
  for (const { name, type } of other.fields) {
    const present = one.fields.find((field) => field.name === name);
    const wider = present === undefined ? type : widerType(present.type, type);
    if (wider === undefined) return undefined;
    fields.push({ name, type: wider });
  }
  const isNew = ({ name }: StructField) => other.fields.every((field) => field.name !== name);
  return { kind: "STRUCT", fields: [...fields, ...one.fields.filter(isNew)] };
}

/** Returns the conversion to a wider type; undefined if it needs a CAST. */
export function wideningConversion(from: SqlType, to: SqlType): ValueConversion | undefined {
  return findCast(from, to, (plain, wider) => (isWider(plain, wider) ? findScalarCast(plain, wider) : undefined));
}

function isWider(from: SqlType, to: SqlType): boolean {
  if (!isNumericType(from) || !isNumericType(to)) return from.kind === to.kind;
  if (to.kind !== "DECIMAL") return numericKinds.indexOf(from.kind) <= numericKinds.indexOf(to.kind);
  const decimal = asDecimalType(from);
  return (
    decimal !== undefined && decimal.scale <= to.scale && decimal.precision - decimal.scale <= to.precision - to.scale
  );
}
