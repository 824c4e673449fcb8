/**
 * Maps between SQL's types and the value types of `@samsa/values`, in which schemas and headers are described. A SQL
 * value is also a valid value of the mapped type. The exception is a *variant*: one of PostgreSQL's types that refines
 * a basic kind, as `uuid` refines VARCHAR.
 */

import { type Field, isNestedType, type StructType, type Type, withSqlType } from "@samsa/values";
import type { Dialect } from "../../../common/dialects.ts";
import { foldName } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { decimalPrecisionMax } from "../../../common/values/limits.ts";
import {
  bigintType,
  doubleType,
  intType,
  type SqlType,
  type StructField,
  type Variant,
  varcharType,
} from "../../../common/values/sql-type.ts";
import { databaseTypeOf, postgresqlTypeOfScalar } from "./database-types.ts";

const types = {
  BOOLEAN: { kind: "boolean" },
  INT: { kind: "int32" },
  BIGINT: { kind: "int64" },
  DOUBLE: { kind: "float64" },
  VARCHAR: { kind: "string" },
  BYTES: { kind: "bytes" },
  DATE: { kind: "date" },
  TIME: { kind: "time", digits: 3 },
  TIMESTAMP: { kind: "timestamptz", digits: 3 },
} as const;

const variantTypes: Partial<Record<Variant, Type>> = {
  int2: { kind: "int16" },
  float4: { kind: "float32" },
  numeric: { kind: "numeric", encoding: "number" },
  json: { kind: "json", encoding: "inline" },
  jsonb: { kind: "json", encoding: "inline" },
  uuid: { kind: "uuid" },
  date: { kind: "date", encoding: "text" },
  time: { kind: "time", digits: 6, encoding: "text" },
  local: { kind: "timestamp", digits: 6, encoding: "text" },
  timestamptz: { kind: "timestamptz", digits: 6, encoding: "text" },
  interval: { kind: "string" },
};

/** The encodings are those of the format JSON. A variant's value must first be converted by variant-texts.ts. */
export function valueTypeOfSqlType(type: SqlType): Type {
  const ofVariant = type.variant && variantTypes[type.variant];
  if (ofVariant !== undefined) return ofVariant;
  switch (type.kind) {
    case "DECIMAL":
      return { kind: "decimal", precision: type.precision, scale: type.scale, encoding: "number" };
    case "ARRAY":
      return { kind: "list", items: valueTypeOfSqlType(type.items) };
    case "MAP":
      return { kind: "map", keys: valueTypeOfSqlType(type.keys), values: valueTypeOfSqlType(type.values) };
    case "STRUCT":
      return structTypeOfColumns(type.fields);
    default:
      return types[type.kind];
  }
}

export function structTypeOfColumns(columns: readonly StructField[]): StructType {
  return {
    kind: "struct",
    fields: columns.map(({ name, type }) => ({
      name,
      type: withSqlType(valueTypeOfSqlType(type), databaseTypeOf(type)),
    })),
  };
}

export interface TypeInferenceOptions {
  /** By default names are in upper case. */
  readonly keepsCase?: boolean;
  /** Times with more than milliseconds become VARCHAR, so that different keys stay different. */
  readonly isKey?: boolean;
  /** The maps of JSON have only keys of VARCHAR. */
  readonly isJson?: boolean;
  /** Decides on types and spelling. Exact types use the `sqlType` of each value's type: see `withSqlType`. */
  readonly dialect?: Dialect;
}

export function sqlTypeOfValueType(type: Type, options: TypeInferenceOptions = {}): SqlType {
  const own = typeOfKind(type, options);
  const isFinerKey = options.isKey === true && own.kind === "VARCHAR" && "digits" in type && type.digits > 6;
  return options.dialect?.hasExactTypes && !isNestedType(type) && !isFinerKey ? postgresqlTypeOfScalar(type, own) : own;
}

function typeOfKind(type: Type, options: TypeInferenceOptions): SqlType {
  switch (type.kind) {
    case "boolean":
      return { kind: "BOOLEAN" };
    case "int8":
    case "int16":
    case "int32":
      return intType;
    case "int64":
    case "uint32":
      return bigintType;
    case "uint64":
      return { kind: "DECIMAL", precision: 20, scale: 0 };
    case "float32":
    case "float64":
      return doubleType;
    case "bytes":
      return { kind: "BYTES" };
    case "decimal": {
      const scale = Math.max(type.scale, 0);
      const precision = Math.max(type.precision - type.scale, 0) + scale;
      // A VARCHAR would have the base64 of a JSON field.
      const isBase64 = options.isJson === true && (type.encoding === "bytes" || type.acceptsBase64);
      if ((isBase64 ? scale : precision) > decimalPrecisionMax) return varcharType;
      return { kind: "DECIMAL", precision: Math.min(precision, decimalPrecisionMax), scale };
    }
    case "numeric":
      return { kind: "DECIMAL", precision: 38, scale: 18 };
    case "date":
      return { kind: "DATE" };
    case "time":
    case "timestamp":
    case "timestamptz":
      // Protobuf has only one message for times of all units.
      if (options.isKey === true && type.digits > 3 && type.encoding !== "message") return varcharType;
      return { kind: type.kind === "time" ? "TIME" : "TIMESTAMP" };
    case "list":
      return { kind: "ARRAY", items: sqlTypeOfValueType(type.items, options) };
    case "map": {
      const keys = options.isJson === true ? varcharType : sqlTypeOfValueType(type.keys, { ...options, isKey: true });
      return { kind: "MAP", keys, values: sqlTypeOfValueType(type.values, options) };
    }
    case "struct":
    case "union": {
      const fields = columnsOfFields(type.kind === "struct" ? type.fields : type.branches, options);
      return fields.length === 0 ? varcharType : { kind: "STRUCT", fields };
    }
    default:
      return varcharType;
  }
}

/** In the dialect `postgresql`, the column also has the spelling of its field, and the token that declares it. */
export type InferredColumn = StructField & Omit<Identifier, "at">;

/** Names that differ only in case keep their case. */
export function columnsOfFields(fields: readonly Field[], options: TypeInferenceOptions = {}): InferredColumn[] {
  const byUpperCase = Map.groupBy(fields, ({ name }) => name.toUpperCase());
  return fields.map(({ name, type }) => {
    const isUnique = byUpperCase.get(name.toUpperCase())?.length === 1;
    if (options.dialect?.foldsToLowerCase) {
      const quote = isUnique ? '"' : "`";
      const token = quote + name.replaceAll(quote, quote + quote) + quote;
      return { ...foldName(name, token), type: sqlTypeOfValueType(type, options) };
    }
    const isKept = options.keepsCase === true || !isUnique;
    return { name: isKept ? name : name.toUpperCase(), type: sqlTypeOfValueType(type, options) };
  });
}
