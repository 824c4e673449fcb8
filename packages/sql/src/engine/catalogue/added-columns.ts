/**
 * Decides which value the existing rows get when a statement adds a column to a table with its own topic. The old
 * records in that topic have no field for the new column.
 *
 * - `ADD COLUMN n int DEFAULT 5` gives all rows the same value. The value is computed once, and is logged with the
 *   statement. `missingFields` then tells the decoder to read 5 from each record without the field.
 * - `ADD COLUMN id uuid DEFAULT gen_random_uuid()` needs a value for each row. The column is returned among the
 *   `filledColumns`, for which each row must be written again.
 *
 * Invariant: replaying the statement never evaluates the default again, so all servers read the same value.
 */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import { printAsWritten } from "../../common/parser/names.ts";
import { hasSubexpression } from "../../common/parser/visit.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { compileAssignment, withScaleOf } from "../../language/postgresql/binding/row-expressions.ts";
import { refusingAt } from "../../language/postgresql/expressions/evaluation.ts";
import { isClockCall } from "../../language/postgresql/expressions/volatile.ts";
import { fieldNamesOf } from "../../language/sources/record-fields.ts";
import { type DataSource, hasJsonFields, type SourceColumn } from "../../language/sources/source.ts";
import { jsonOfValue } from "../../storage/formats/json.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import { type Catalogue, withSource } from "./catalogue.ts";
import {
  type CatalogueStatement,
  type FilledColumn,
  type StatementOutcome,
  withChangedSources,
} from "./catalogue-statement.ts";

/**
 * Adds the defaults of new columns to a statement's outcome. `logged` is set when the statement is replayed, and has
 * the logged values by field. If an older statement has logged no value, the rows keep NULL.
 */
export function withAddedDefaults(
  given: StatementOutcome,
  before: Catalogue,
  statement: CatalogueStatement,
  logged: Readonly<Record<string, string>> | undefined,
  contextOf: () => PlanContext,
): StatementOutcome {
  // Without records, a later column may get the field of a dropped one.
  if (given.emptyTopic !== undefined) return given;
  // Several kinds of statements define a table again from its declaration, which lacks `missingFields`.
  const outcome = withChangedSources(given, before, (source, old) =>
    old?.missingFields && !source.missingFields ? { ...source, missingFields: old.missingFields } : undefined,
  );
  if (statement.type !== "alter table" && statement.type !== "create source") return outcome;
  const [old, table] = [before, outcome.catalogue].map(({ sources }) => sources.get(statement.name.name));
  if (old === undefined || table === undefined || old.columns === table.columns) return outcome;
  const known = new Set(old.columns.flatMap(fieldNamesOf));
  const missingFields: Record<string, string> = {};
  const [filledColumns, warnings]: [FilledColumn[], string[]] = [[], []];
  const takesDefaults = table.ownsTopic && hasJsonFields(table);
  for (const [at, column] of table.columns.entries()) {
    const declared = table.declaration?.columns[at];
    if (column.role !== "value" || declared === undefined || fieldNamesOf(column).some((name) => known.has(name)))
      continue;
    const added = statement.type === "alter table" ? addedAs(declared, statement) : takesDefaults && declared;
    // A table with its own topic refuses NOT NULL without a default unless the table is empty.
    const isChecked = table.ownsTopic && table.kind === "TABLE";
    if (!added || !(added.default || (added.isNotNull && !isChecked))) continue;
    const initial = takesDefaults ? added.default : undefined;
    const isComputed = logged === undefined && typeof initial === "object";
    const json = isComputed ? commonValueOf(initial, column, table, contextOf) : logged?.[fieldNameOf(column)];
    const notice = `Existing rows have NULL in ${printAsWritten(added.name)}, until an UPDATE sets it.`;
    if (json === undefined) warnings.push(notice);
    else missingFields[fieldNameOf(column)] = json;
    if (json === undefined && initial !== undefined) filledColumns.push({ column, default: initial, notice });
  }
  const all = [...(table.missingFields ?? []), ...Object.entries(missingFields)];
  const source: DataSource = all.length > 0 ? { ...table, missingFields: new Map(all) } : table;
  return {
    ...outcome,
    catalogue: withSource(outcome.catalogue, source),
    warnings: [...(outcome.warnings ?? []), ...warnings],
    addedColumns: { missingFields, filledColumns, notices: warnings },
  };
}

/** Returns the column as ADD COLUMN defines it. A SET DEFAULT in the same statement applies only to later rows. */
function addedAs(
  { name }: ColumnDefinition,
  { changes }: Extract<CatalogueStatement, { type: "alter table" }>,
): ColumnDefinition | undefined {
  return changes
    .flatMap((each) => (each.type === "add" && each.column.name.name === name.name ? each.column : []))
    .at(0);
}

/** Returns the default as JSON, or undefined if each row needs its own. As in PostgreSQL, all rows share `now()`. */
function commonValueOf(
  { expression }: Exclude<FilledColumn["default"], string>,
  column: SourceColumn,
  { keepsScales }: DataSource,
  contextOf: () => PlanContext,
): string | undefined {
  if (hasSubexpression(expression, (part) => part.type === "call" && part.arguments.length === 0 && !isClockCall(part)))
    return undefined;
  const value = compileAssignment(expression, column.type, [], contextOf());
  const evaluate = keepsScales ? withScaleOf(expression, value, [], contextOf()) : value.evaluate;
  // A user-defined function does not say whether it is volatile, so two results are compared.
  const [one, other] = refusingAt(expression, () => [
    jsonOfValue(evaluate([]), column),
    jsonOfValue(evaluate([]), column),
  ]);
  return one === other ? one : undefined;
}
