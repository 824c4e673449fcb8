/**
 * Decides whether ALTER COLUMN … TYPE is possible for a table with rows. The rows are not rewritten, so only a change
 * that no value can fail is allowed. From `int` to `bigint`, the JSON in the topic stays valid. From `date` to
 * `timestamp`, readers must convert each old value. From `text` to `int`, the change is refused.
 *
 * The exception is a change from a text or an enum to an enum. Each old record stays readable, and `newRulesOf` has the
 * labels of the present rows checked.
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import {
  formatPostgresqlType,
  isInstant,
  isJsonType,
  printPostgresqlType,
} from "../../common/values/postgresql-types.ts";
import { isInteger, type SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { asAssigned } from "../../language/postgresql/binding/row-expressions.ts";
import { findStandardCast } from "../../language/postgresql/expressions/casts.ts";
import { withoutModifiers } from "../../language/postgresql/expressions/conversions.ts";
import { refusingAt } from "../../language/postgresql/expressions/evaluation.ts";
import { types } from "../../language/postgresql/expressions/types.ts";
import { enumOf } from "../../language/sources/constraints.ts";
import type { SourceColumn } from "../../language/sources/source.ts";
import { hasAllValuesOf, isText, isWiderKey } from "./wider-types.ts";

export interface TypeChange {
  readonly column: SourceColumn;
  readonly to: SqlType;
  readonly using: Expression | undefined;
  readonly node: SyntaxNode;
  /** False for a stream, whose rows cannot be locked and checked. */
  readonly canCheckRows: boolean;
}

export type Conversion = (value: SqlValue) => SqlValue;

/** Returns undefined if the old JSON needs no conversion. Throws StatementError with a remedy. */
export function conversionOf(change: TypeChange, context: PlanContext): Conversion | undefined {
  const { column, to, node } = change;
  const from = column.type;
  const name = defaultSpelling(column.name);
  const subject = `A table with rows or views cannot change ${name} from ${formatPostgresqlType(from)} to ${formatPostgresqlType(to)}`;
  const remedy =
    column.role === "key"
      ? "Create another table, and fill it with INSERT … SELECT."
      : `Add a column, fill it with UPDATE, drop ${name}, and rename the new one.`;
  const refuse = (reason: string): never => {
    throw new StatementError(node, `${subject}${reason}. ${remedy}`, "feature_not_supported");
  };
  const using = readUsing(change, context) ?? refuse(" with this USING");
  const timeZone =
    using.zone === undefined ? context.castZone : /^(etc\/)?utc$/i.test(using.zone) ? undefined : using.zone;
  if (column.role === "computed" || printPostgresqlType(from) === printPostgresqlType(to)) return undefined;
  if (change.canCheckRows && enumOf(to) !== undefined) {
    if (hasLabelsOf(to, from)) return undefined;
    // Drizzle keeps an array of an enum in a text while it replaces the enum.
    if (column.role === "value" && to.kind === "ARRAY" && isText(from))
      return findStandardCast(from, { ...to, items: types.text });
  }
  if (column.role === "key")
    return isWiderKey(to, from) || (isText(to) && from.kind === "VARCHAR" && sharesJson(from, to, false))
      ? undefined
      : refuse(", because that changes the keys of its records");
  if (sharesJson(from, to, timeZone === undefined)) return undefined;
  if (!alwaysConverts(from, to)) refuse(", because a value may not fit");
  const given = { type: from, evaluate: ([value = null]: readonly SqlValue[]) => value };
  const { evaluate } = refusingAt(node, () =>
    asAssigned(node, given, to, { ...context, castZone: undefined, timeZone }),
  );
  return (value) => evaluate([value]);
}

/** Whether the JSON of `from` has a text wherever `to` has a label. */
function hasLabelsOf(to: SqlType, from: SqlType): boolean {
  if (to.kind === "ARRAY") return from.kind === "ARRAY" && hasLabelsOf(to.items, from.items);
  return isText(from) || from.variant === "enum";
}

/**
 * USING may be the column, a cast to the new type, or AT TIME ZONE. The cast to an enum may pass through a text.
 * Returns undefined for anything else.
 */
function readUsing(change: TypeChange, context: PlanContext): { readonly zone?: string } | undefined {
  const { using, column, to } = change;
  if (using === undefined) return {};
  if (using.type === "column") return using.name.name === column.name ? {} : undefined;
  if (using.type === "cast") {
    const cast = context.resolveType(using.to);
    const isNewType = [to, withoutModifiers(to)].map(printPostgresqlType).includes(printPostgresqlType(cast));
    const item = cast.kind === "ARRAY" ? cast.items : cast;
    const keepsLabels = enumOf(to) !== undefined && isText(item) && item.modifier === undefined;
    return isNewType || keepsLabels ? readUsing({ ...change, using: using.value }, context) : undefined;
  }
  const [zone, value] =
    using.type === "call" && using.name.name === "TIMEZONE" && using.arguments !== "*" ? using.arguments : [];
  const togglesZone =
    [column.type, to].every(({ kind }) => kind === "TIMESTAMP") && isInstant(column.type) !== isInstant(to);
  const isOfColumn = value?.type === "column" && value.name.name === column.name;
  return zone?.type === "text" && isOfColumn && togglesZone ? { zone: zone.value } : undefined;
}

/** Whether the JSON of each old value is valid for the new type, and means the same. */
function sharesJson(from: SqlType, to: SqlType, isUtc: boolean): boolean {
  if (from.kind === "ARRAY" && to.kind === "ARRAY") return sharesJson(from.items, to.items, isUtc);
  if (isText(to))
    return to.modifier === undefined
      ? isText(from) || isInteger(from) || from.kind === "BOOLEAN" || from.variant === "uuid" || from.variant === "enum"
      : isWiderKey(to, from);
  if (to.kind === "DECIMAL") return (isInteger(from) || from.kind === "DECIMAL") && hasAllValuesOf(to, from);
  if (to.kind === "DOUBLE") return from.kind === "INT" && to.variant !== "float4";
  if (to.kind !== "TIMESTAMP" && to.kind !== "TIME") return isWiderKey(to, from);
  const keepsMeaning = from.variant === to.variant || (isUtc && isInstant(to));
  return from.kind === to.kind && keepsMeaning && (to.modifier ?? 6) >= (from.modifier ?? 6);
}

function alwaysConverts(from: SqlType, to: SqlType): boolean {
  if (isText(to)) return to.modifier === undefined;
  if (to.kind === "DOUBLE") return to.variant !== "float4" && ["BIGINT", "DECIMAL", "DOUBLE"].includes(from.kind);
  if (isJsonType(to)) return isJsonType(from);
  return [from, to].every(({ kind }) => kind === "TIMESTAMP" || kind === "DATE");
}
