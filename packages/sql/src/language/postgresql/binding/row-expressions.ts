/** Compiles expressions over one row of a source: computed columns, defaults, and those of writes. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { replaceSubexpressions } from "../../../common/parser/visit.ts";
import { postgresqlTypes, withZone } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { relationOfSource } from "../../planning/read-source.ts";
import type { DataSource } from "../../sources/source.ts";
import { compileStandardExpression } from "../expressions/compile.ts";
import { cast, convertTo, inZone } from "../expressions/conversions.ts";
import { refusingAt } from "../expressions/evaluation.ts";
import { shiftedFor } from "../expressions/stored-zone.ts";
import { zoneOfSession } from "../expressions/times.ts";
import { type Field, fieldsOfTable, findField, unknownColumnError } from "./scope.ts";

/** The columns of a row that is laid out as in `ReadNode`. */
export function fieldsOfRow(source: DataSource, table: string = source.name): Field[] {
  return relationOfSource(source, table).columns.map(({ name, type }) => ({
    name,
    written: defaultSpelling(name),
    table,
    column: { name, type },
  }));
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
      const field = findField([visible], node);
      if (field === undefined) throw unknownColumnError(visible, node);
      return { index: fields.indexOf(field), type: field.column.type };
    },
  };
  // In `address.city`, the first name is a column unless a table has it.
  const resolved = replaceSubexpressions(expression, (part) =>
    part.type === "column" && part.source && fieldsOfTable(visible, part.source).length === 0
      ? { type: "field", of: { type: "column", name: part.source, at: part.at }, name: part.name, at: part.at }
      : undefined,
  );
  return compileStandardExpression(resolved, scope, context);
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
