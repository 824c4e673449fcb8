/**
 * Refuses the clauses of a new CREATE or ALTER TABLE that would have no effect here, unlike in PostgreSQL, such as
 * COLLATE on a column, or a DEFAULT that existing rows cannot get. Logged statements can have these clauses, so a
 * replay must not call this. `before` and `after` are the catalogue around the statement.
 */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import type { Expression } from "../../common/parser/expression-tree.ts";
import { printAsWritten } from "../../common/parser/names.ts";
import { StatementError } from "../../common/statement-error.ts";
import { type DataSource, hasJsonFields } from "../../language/sources/source.ts";
import type { Catalogue } from "./catalogue.ts";
import type { CatalogueStatement } from "./catalogue-statement.ts";
import { visibleKeyOf } from "./constraints/define-constraint.ts";
import { sequenceOf } from "./sequences.ts";

export async function refuseIgnoredClauses(
  statement: CatalogueStatement,
  before: Catalogue,
  after: Catalogue,
  hasRecords: (topic: string) => Promise<boolean>,
): Promise<void> {
  if (statement.type !== "create source" && statement.type !== "alter table") return;
  const [old, table] = [before, after].map(({ sources }) => sources.get(statement.name.name));
  if (table === undefined || table.envelope !== undefined) return;
  const refuse = (reason: string): never => {
    throw new StatementError(statement.name, reason, "feature_not_supported");
  };
  const known = new Set(old?.declaration?.columns.map(({ name }) => name.name));
  const given =
    statement.type === "create source"
      ? statement.columns
      : statement.changes.flatMap((each) => (each.type === "add" ? each.column : []));
  const added = given.filter(({ name }) => !known.has(name.name));
  for (const { name, collation } of added)
    if (collation !== undefined)
      refuse(
        `COLLATE is not supported for the column ${printAsWritten(name)}, because texts are sorted by code points. Write it in the queries, as in ORDER BY ${printAsWritten(name)} COLLATE ${printAsWritten(collation)}.`,
      );
  const changes = statement.type === "alter table" ? statement.changes : [];
  const changed = changes.filter((each) => each.type === "change");
  if ([...added, ...changed.map(({ to }) => to)].some(({ hasEnd }) => hasEnd))
    refuse("MAXVALUE and CYCLE are not supported, because an identity column counts up to the limit of its type.");
  const keptKey = visibleKeyOf(table).filter((name) => known.has(name));
  if (statement.type === "alter table" && keptKey.length > 0 && added.some(({ role }) => role === "PRIMARY KEY"))
    refuse("The table has a PRIMARY KEY. Add the column without one, and then ADD PRIMARY KEY with all its columns.");
  for (const { name, using } of changed) {
    if (using !== undefined && !table.ownsTopic && !isCastOf(using.expression, name.name))
      refuse(`USING can only be a cast of ${name.token}, because the records of other producers stay as they are.`);
  }
  const [earlier, now] = [sequencesIn(before), sequencesIn(after)];
  for (const { sequence } of table.declaration?.columns ?? [])
    if (sequence !== undefined && (now.get(sequence)?.length ?? 0) > Math.max(1, earlier.get(sequence)?.length ?? 0))
      refuse(
        `Another column has the sequence ${sequence}, and each serial column counts by itself. Use a uuid for ids that are unique across tables.`,
      );
  const unfilled = added.find((column) => lacksDefault(column, table));
  if (statement.type === "alter table" && unfilled !== undefined && (await hasRecords(table.topic)))
    refuse(
      `The existing rows would have NULL in ${printAsWritten(unfilled.name)}, because only a table that owns a topic in JSON can give them a default. Add the column without one, and then SET DEFAULT.`,
    );
}

const isCastOf = (value: Expression, column: string): boolean =>
  value.type === "cast" ? isCastOf(value.value, column) : value.type === "column" && value.name.name === column;

const lacksDefault = (column: ColumnDefinition, table: DataSource): boolean =>
  column.default !== undefined && !(table.ownsTopic && hasJsonFields(table));

function sequencesIn({ sources }: Catalogue): Map<string, string[]> {
  const all = [...sources.values()].flatMap(
    (source) => source.declaration?.columns.flatMap((column) => sequenceOf(source, column) ?? []) ?? [],
  );
  return Map.groupBy(all, (sequence) => sequence);
}
