/**
 * Compiles expressions over one row of a source: computed columns, defaults, and the expressions of writes. A *field*
 * names one position of such a row. A `numeric` without a precision takes two fields, its value without trailing zeros
 * and its *scale*. So 1.50 is the value 1.5 with the scale 2.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { replaceSubexpressions } from "../../../common/parser/visit.ts";
import { postgresqlTypes, withZone } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { scaleOfText, withoutTrailingZeros, withTrailingZeros } from "../../../common/values/trailing-zeros.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { relationOfSource } from "../../planning/read-source.ts";
import { type DataSource, scaledColumnsOf } from "../../sources/source.ts";
import { compileStandardExpression } from "../expressions/compile.ts";
import { cast, convertTo, inZone } from "../expressions/conversions.ts";
import { refusingAt } from "../expressions/evaluation.ts";
import { isScaleCall, scaleCall } from "../expressions/scales.ts";
import { shiftedFor } from "../expressions/stored-zone.ts";
import { zoneOfSession } from "../expressions/times.ts";
import { newScaleColumn } from "./kept-scales.ts";
import { type Field, fieldsOfTable, findField, requireField } from "./scope.ts";

/** The columns of a row that is laid out as in `ReadNode`, and then its kept scales. */
export function fieldsOfRow(source: DataSource, table: string = source.name): Field[] {
  const fields = relationOfSource(source, table).columns.map(({ name, type }) => ({
    name,
    written: defaultSpelling(name),
    table,
    column: { name, type },
  }));
  const scaled = scaledColumnsOf(source).flatMap(({ name }) => fields.find((field) => field.name === name) ?? []);
  return [...fields, ...scaled.map(scaleFieldOf)];
}

export function scaleFieldOf({ column: scaleOf }: Field): Field {
  const column = newScaleColumn(scaleOf);
  return { name: column.name, written: column.name, column, visibility: "qualified", scaleOf };
}

/** Takes a row whose numbers have their trailing zeros, and splits each into its value and its scale. */
export function withScalesApart(given: Row, fields: readonly Field[]): SqlValue[] {
  const row = fields.map(({ column }, at) => withoutTrailingZeros(given[at] ?? null, column.type));
  for (const [at, { scaleOf }] of fields.entries())
    if (scaleOf !== undefined) row[at] = scaleOfText(given[fields.findIndex(({ column }) => column === scaleOf)]);
  return row;
}

/** The reverse of `withScalesApart`, by the names of the fields. */
export function valuesOfRow(row: Row, fields: readonly Field[]): Map<string, SqlValue> {
  const values = new Map(fields.map(({ name }, at) => [name, row[at] ?? null]));
  for (const [at, { scaleOf }] of fields.entries())
    if (scaleOf !== undefined)
      values.set(scaleOf.name, withTrailingZeros(values.get(scaleOf.name) ?? null, scaleOf.type, row[at]));
  return values;
}

/** `fields` has undefined for the values of the row that the expression cannot use. */
export function compileOverRow(
  expression: Expression,
  fields: readonly (Field | undefined)[],
  context: PlanContext,
): CompiledExpression {
  const visible = fields.filter((field) => field !== undefined);
  const scope: ColumnScope = {
    known: () => undefined,
    column(node) {
      const field = requireField(visible, node);
      return { index: fields.indexOf(field), type: field.column.type };
    },
    scaleOf:
      isScaleCall(expression) || visible.some(({ scaleOf }) => scaleOf)
        ? (node) => {
            const column = node.type === "column" && findField([visible], node)?.column;
            const index = fields.findIndex((field) => field?.scaleOf === column);
            return index < 0 ? undefined : index;
          }
        : undefined,
  };
  // In `address.city`, the first name is a column unless a table has it.
  const resolved = replaceSubexpressions(expression, (part) =>
    part.type === "column" && part.source && fieldsOfTable(visible, part.source).length === 0
      ? { type: "field", of: { type: "column", name: part.source, at: part.at }, name: part.name, at: part.at }
      : undefined,
  );
  return compileStandardExpression(resolved, scope, context);
}

/** Gives a `numeric` its trailing zeros, so the value is only fit for a result or for a written column. */
export function withScaleOf(
  expression: Expression,
  { type, evaluate }: CompiledExpression,
  fields: readonly (Field | undefined)[],
  context: PlanContext,
): CompiledExpression["evaluate"] {
  if (type?.variant !== "numeric") return evaluate;
  const scale = compileOverRow(scaleCall(expression), fields, context).evaluate;
  return (row) => withTrailingZeros(evaluate(row), type, scale(row));
}

/** The value that a write gives a column of this type. */
export function compileWrittenValue(
  expression: Expression,
  type: SqlType,
  fields: readonly (Field | undefined)[],
  context: PlanContext,
): CompiledExpression["evaluate"] {
  const { evaluate } = compileAssignment(expression, type, fields, context);
  return withScaleOf(expression, { type, evaluate }, fields, context);
}

export function compileAssignment(
  expression: Expression,
  type: SqlType,
  fields: readonly (Field | undefined)[],
  context: PlanContext,
): CompiledExpression {
  return asAssigned(expression, compileOverRow(expression, fields, context), type, context);
}

export function asAssigned(
  node: SyntaxNode,
  given: CompiledExpression,
  type: SqlType,
  context: PlanContext,
): CompiledExpression {
  const zone = zoneOfSession(context);
  const value = inZone(given, zone);
  // Any value can be assigned to a text.
  const isText = type.kind === "VARCHAR" && [undefined, "varchar", "char"].includes(type.variant);
  return convertTo(
    node,
    refusingAt(node, () => (isText ? cast(value, postgresqlTypes.text) : shiftedFor(value, type, context.castZone))),
    withZone(type, zone),
  );
}
