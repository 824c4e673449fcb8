/** Resolves the types in statements, including own types. */
import type { DataType, DecimalType } from "../parser/data-types.ts";
import { findClosestName } from "../parser/nearest-name.ts";
import { StatementError } from "../statement-error.ts";
import { decimalPrecisionMax } from "./limits.ts";
import type { SqlType } from "./sql-type.ts";

export function resolveType(dataType: DataType, customTypes: ReadonlyMap<string, SqlType>): SqlType {
  switch (dataType.type) {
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
      const nearest = findClosestName(name, [
        ...customTypes.keys(),
        "VARCHAR",
        "BIGINT",
        "DOUBLE",
        "BOOLEAN",
        "TIMESTAMP",
      ]);
      throw new StatementError(
        dataType,
        `Type ${name} does not exist.${nearest === undefined ? "" : ` Did you mean ${nearest}?`}`,
      );
    }
    default:
      return { kind: dataType.type };
  }
}

function resolveDecimal(dataType: DecimalType): SqlType {
  const precision = Number(dataType.precision);
  const scale = Number(dataType.scale);
  if (!Number.isInteger(precision) || precision < 1 || precision > decimalPrecisionMax) {
    throw new StatementError(
      dataType,
      `The precision of a DECIMAL must be from 1 to ${decimalPrecisionMax}, not ${dataType.precision}.`,
    );
  }
  if (!Number.isInteger(scale) || scale > precision) {
    throw new StatementError(
      dataType,
      `The scale of a DECIMAL with ${precision} digits must be from 0 to ${precision}.`,
    );
  }
  return { kind: "DECIMAL", precision, scale };
}
