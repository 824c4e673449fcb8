/**
 * Maps values to *keys* that compare correctly without their type, because operators compare values as they are stored.
 * For example, the key of a `citext` is its lower case, and the key for sorting an enum is the label's position. A
 * *loose* collation takes different texts as equal.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { decimalOfText, type ValueConversion } from "../../../common/values/casts.ts";
import { collationOf, jsonbCollationOf, requireKeys } from "../../../common/values/collations/collated-types.ts";
import { rescaleDecimal } from "../../../common/values/decimals.ts";
import type { Interval } from "../../../common/values/intervals.ts";
import { splitJsonArray, splitJsonObject } from "../../../common/values/json-parts.ts";
import { formatPostgresqlType, isInterval, numericType } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { withoutPadding } from "../../../common/values/variant-values.ts";
import { lower } from "./texts.ts";
import { isCitext } from "./types.ts";

/** Distinctness is the equality among the values of one column. Grouping compares the values themselves, whatever their keys are. */
export type ComparisonUse = "equality" | "distinctness" | "order" | "grouping";

/** PostgreSQL writes equal values of these types as one text. A constant can have another, so they have no `=`. */
const addressTypes: ReadonlySet<string | undefined> = new Set(["inet", "cidr", "macaddr", "macaddr8"]);

/** Whether different texts can be equal. */
export const isCaseless = (type: SqlType): boolean => isCitext(type) || type.collation?.isLoose === true;

/** Undefined if the values are their own keys. Throws if the type cannot be compared. NULL stays NULL. */
export function comparisonKeyOf(type: SqlType, use: ComparisonUse): ValueConversion | undefined {
  const keyOf = nonNullKeyOf(type, use);
  return keyOf && ((value) => (value === null ? null : keyOf(value as never)));
}

function nonNullKeyOf(type: SqlType, use: ComparisonUse): ((value: never) => SqlValue) | undefined {
  if (type.kind === "ARRAY") {
    const ofItem = comparisonKeyOf(type.items, use);
    return ofItem && ((items: Row) => items.map(ofItem));
  }
  if (type.kind === "STRUCT" && !isInterval(type)) {
    const ofFields = type.fields.map((field) => comparisonKeyOf(field.type, use));
    return ofFields.some(Boolean) ? (row: Row) => row.map((value, at) => ofFields[at]?.(value) ?? value) : undefined;
  }
  if (use === "grouping" && isCaseless(type))
    throw conditionError(
      "feature_not_supported",
      `A ${isCitext(type) ? "citext" : `text in the collation ${type.collation?.name}`} cannot be grouped in an array, a row, grouping sets, INTERSECT or EXCEPT. Use lower(…)${isCitext(type) ? "" : ' COLLATE "C"'}.`,
    );
  const collation = collationOf(type);
  if (collation !== undefined && (use === "order" || collation.isLoose)) {
    const keyOf = requireKeys(collation);
    return isCitext(type) ? (text: string) => keyOf(lower(text)) : keyOf;
  }
  if (isCitext(type)) return lower;
  switch (type.isExact && type.variant) {
    case "opaque":
      if ((use === "distinctness" || use === "grouping") && addressTypes.has(type.name)) return undefined;
      throw conditionError(
        "feature_not_supported",
        `Values of the type ${type.name} are passed through, and cannot be compared, sorted or grouped. For their texts, use ::text.`,
      );
    case "json":
      throw conditionError(
        "undefined_function",
        "Values of the type json cannot be compared, sorted or grouped. Use ::jsonb or ->>.",
      );
    case "jsonb": {
      const ofStrings = use === "order" ? jsonbCollationOf(type) : undefined;
      const stringKeyOf = ofStrings ? requireKeys(ofStrings) : (text: string) => text;
      // PostgreSQL has an empty array before all scalars, but only at the top.
      return (json: string) => (json === "[]" ? [] : jsonbKey(json, stringKeyOf));
    }
    case "enum":
      return use === "order" ? enumKeyOf(type) : undefined;
    case "char":
      return withoutPadding;
    case "interval":
      return ([totalMs]: Interval) => totalMs;
    default:
      return undefined;
  }
}

/** A label that the database has added later is passed through and grouped, but its position is unknown. */
function enumKeyOf(type: SqlType): (label: string) => number {
  const [name, positions] = [formatPostgresqlType(type), new Map(type.labels?.map((label, at) => [label, at]))];
  if (positions.size === 0)
    throw conditionError(
      "feature_not_supported",
      `The order of the enum ${name} is unknown. Declare it with its labels.`,
    );
  return (label) => {
    const position = positions.get(label);
    if (position !== undefined) return position;
    throw conditionError(
      "invalid_text_representation",
      `The enum ${name} was declared without '${label}', so its order is unknown. Declare the table again, and REFRESH its views.`,
    );
  };
}

/** The kinds have this order: null, string, number, boolean, array, object. A longer array or object is greater. */
function jsonbKey(json: string, stringKeyOf: (text: string) => SqlValue): Row {
  const keyOf = (item: string): Row => jsonbKey(item, stringKeyOf);
  if (json === "null") return [0];
  if (json.startsWith('"')) return [1, stringKeyOf(JSON.parse(json))];
  if (json === "true" || json === "false") return [3, json];
  const items = splitJsonArray(json);
  if (items !== undefined) return [4, items.length, items.map(keyOf)];
  const fields = splitJsonObject(json);
  if (fields !== undefined)
    return [5, fields.size, Array.from(fields, ([key, item]) => [stringKeyOf(key), keyOf(item)])];
  const { digits, scale } = decimalOfText(json);
  return [2, Number(json), rescaleDecimal(digits, scale, numericType.scale)];
}
