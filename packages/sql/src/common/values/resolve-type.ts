/**
 * Turns the syntax tree of a type, such as `numeric(10, 2)`, into a SqlType. Checks its numbers, and replaces the name
 * of a user's type by the definition in `customTypes`.
 */
import { type DataType, type DecimalType, type PostgresqlDataType, printDataType } from "../parser/data-types.ts";
import { formatDidYouMeanHint } from "../parser/nearest-name.ts";
import type { PostgresqlTypeName } from "../parser/postgresql-types.ts";
import { StatementError } from "../statement-error.ts";
import { decimalPrecisionMax } from "./limits.ts";
import { opaqueType, postgresqlTypes } from "./postgresql-types.ts";
import type { SqlType } from "./sql-type.ts";

export function resolveType(dataType: DataType, customTypes: ReadonlyMap<string, SqlType>): SqlType {
  switch (dataType.type) {
    case "postgresql":
      return resolveBuiltIn(dataType);
    case "opaque":
      return opaqueType(dataType.name);
    case "enum": {
      const { name, labels } = dataType;
      const seen = new Set<string>();
      const repeated = labels.find((label) => seen.size === seen.add(label).size);
      if (repeated !== undefined)
        throw new StatementError(dataType, `The enum has the label '${repeated}' twice.`, "duplicate_object");
      return { kind: "VARCHAR", variant: "enum", isExact: true, name, labels };
    }
    case "DECIMAL":
      return resolveDecimal(dataType);
    case "ARRAY":
      return { kind: "ARRAY", items: resolveType(dataType.items, customTypes) };
    case "MAP":
      return {
        kind: "MAP",
        keys: resolveType(dataType.keys, customTypes),
        values: resolveType(dataType.values, customTypes),
      };
    case "STRUCT":
      return {
        kind: "STRUCT",
        fields: dataType.fields.map((field) => ({
          name: field.name.name,
          type: resolveType(field.dataType, customTypes),
        })),
      };
    case "own": {
      const { name } = dataType.name;
      const type = customTypes.get(name);
      if (type !== undefined) return type;
      const hint = formatDidYouMeanHint(name, [
        ...customTypes.keys(),
        "VARCHAR",
        "BIGINT",
        "DOUBLE",
        "BOOLEAN",
        "TIMESTAMP",
      ]);
      throw new StatementError(dataType, `Type ${name} does not exist.${hint}`, "undefined_object");
    }
    default:
      return { kind: dataType.type };
  }
}

/** As in PostgreSQL. */
const declaredLengthMax = 10_485_760;

function resolveBuiltIn(dataType: PostgresqlDataType): SqlType {
  const { name, modifiers, at } = dataType;
  const type = postgresqlTypes[name as PostgresqlTypeName];
  const [first, scale = "0"] = modifiers;
  if (first === undefined) return type;
  if (type.variant === "opaque") return opaqueType(printDataType(dataType));
  if (modifiers.length > (name === "numeric" ? 2 : 1))
    throw modifierError(dataType, `The type ${name} has too many numbers in its parentheses.`);
  if (name === "numeric")
    return { ...resolveDecimal({ type: "DECIMAL", precision: first, scale, at }), variant: "decimal", isExact: true };
  const within = (min: number, max: number): number => {
    if (/^\d+$/.test(first) && Number(first) >= min && Number(first) <= max) return Number(first);
    throw modifierError(dataType, `The number after ${name} must be from ${min} to ${max}, not ${first}.`);
  };
  if (name === "float") return within(1, 53) <= 24 ? postgresqlTypes.real : type;
  if (type.kind.startsWith("TIME") || name === "interval") return { ...type, modifier: within(0, 6) };
  if (type.variant === "varchar" || type.variant === "char") return { ...type, modifier: within(1, declaredLengthMax) };
  throw new StatementError(dataType, `The type ${name} takes no length or precision.`, "syntax_error");
}

function resolveDecimal(dataType: DecimalType): SqlType {
  const precision = Number(dataType.precision);
  const scale = Number(dataType.scale);
  if (!Number.isInteger(precision) || precision < 1 || precision > decimalPrecisionMax) {
    throw modifierError(
      dataType,
      `The precision of a DECIMAL must be from 1 to ${decimalPrecisionMax}, not ${dataType.precision}.`,
    );
  }
  if (!Number.isInteger(scale) || scale > precision) {
    throw modifierError(dataType, `The scale of a DECIMAL with ${precision} digits must be from 0 to ${precision}.`);
  }
  return { kind: "DECIMAL", precision, scale };
}

function modifierError(dataType: DataType, reason: string): StatementError {
  return new StatementError(dataType, reason, "invalid_parameter_value");
}
