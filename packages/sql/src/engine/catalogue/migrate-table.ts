/**
 * Applies RENAME, DROP and TYPE of a column, for a table whose own topic has records or views. No record is written
 * again. Instead each column remembers its *field*, the name under which the records' JSON has it:
 *
 * - After `RENAME a TO b`, the column b still reads and writes the field a.
 * - After `DROP a`, the field a is among the `droppedFields`, so a new column a gets the field a_2.
 * - After a change of type that needs a conversion, the column gets a new field. Older records are converted from its
 *   `formerFields` when they are read.
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { subexpressionsOf } from "../../common/parser/visit.ts";
import { StatementError } from "../../common/statement-error.ts";
import { formatPostgresqlType, printPostgresqlType } from "../../common/values/postgresql-types.ts";
import { matchingName } from "../../language/postgresql/binding/scope.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { fieldNamesOf } from "../../language/sources/record-fields.ts";
import { type DataSource, isGeneratedKey, type SourceColumn, type ViewIndex } from "../../language/sources/source.ts";
import type { AlterTable } from "../../language/statements/postgresql/alter-table.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import { type Catalogue, withSource } from "./catalogue.ts";
import { type StatementOutcome, type StatementScope, withChangedSources } from "./catalogue-statement.ts";
import { type Conversion, conversionOf } from "./column-types.ts";
import { earlierTypeWarning, readersOfColumn } from "./replacement-checks.ts";

/** Where a column of the new table comes from. */
interface ColumnOrigin {
  /** Undefined for a new column. */
  readonly old?: SourceColumn | undefined;
  readonly convert?: Conversion | undefined;
}

interface ChangedColumn extends ColumnOrigin {
  readonly name: string;
  readonly using?: Expression | undefined;
}

/** `next` has the new declaration. Returns undefined if the statement changes which columns are the key. */
export function migrateTable(
  statement: AlterTable,
  old: DataSource,
  next: DataSource,
  { catalogue, context }: StatementScope,
): StatementOutcome | undefined {
  const node = statement.name;
  const changed = followColumns(statement, old);
  const dropped = old.columns.filter((column) => !changed.some((each) => each.old === column));
  const keepsRoles = next.columns.every(({ role }, at) => (role === "key") === (changed[at]?.old?.role === "key"));
  if (!keepsRoles || dropped.some(({ role }) => role === "key") || statement.changes.some(({ type }) => type === "key"))
    return undefined;
  const nameOf = ({ name }: SourceColumn): string => `${defaultSpelling(old.name)}.${defaultSpelling(name)}`;
  const requireUnread = (column: SourceColumn, change: string): void => {
    const readers = readersOfColumn(old, column.name, catalogue).join(", ");
    if (readers === "") return;
    const message = `${nameOf(column)} cannot be ${change}, because these views read it: ${readers}. Replace or DROP them first.`;
    throw new StatementError(node, message, "dependent_objects_still_exist");
  };
  for (const column of dropped) requireUnread(column, "dropped");
  requireKeptOperands(changed, old, node);
  const warnings: string[] = [];
  const origins = next.columns.map((column, at): ColumnOrigin => {
    const { old: before, using } = changed[at] as ChangedColumn;
    if (before === undefined) return {};
    const convert = conversionOf(
      { column: before, to: column.type, using, node, canCheckRows: old.kind === "TABLE" },
      context,
    );
    const [from, to] = [formatPostgresqlType(before.type), formatPostgresqlType(column.type)];
    if (convert !== undefined) requireUnread(before, `converted to ${to}`);
    const isRetyped = printPostgresqlType(before.type) !== printPostgresqlType(column.type);
    const readers = isRetyped ? readersOfColumn(old, before.name, catalogue) : [];
    if (readers.length > 0) warnings.push(earlierTypeWarning(nameOf(column), from, to, readers));
    return { old: before, convert };
  });
  const source = withFields(next, old, origins);
  for (const [at, column] of source.columns.entries()) {
    const before = origins[at]?.old;
    if (column.field && column.role !== "computed" && (before?.name !== column.name || origins[at]?.convert))
      warnings.push(`Consumers of the topic ${old.topic} find ${nameOf(column)} in the field ${column.field.written}.`);
  }
  const indexes = old.stored?.indexes.flatMap((index) => {
    const kept = renamedIndex(index, changed);
    if (kept === undefined) warnings.push(`The index ${defaultSpelling(index.name)} is dropped too.`);
    return kept ?? [];
  });
  const stored = old.stored && { ...old.stored, indexes: indexes ?? [] };
  return {
    catalogue: withSource(catalogue, { ...source, ...(stored && { stored }) }),
    message: "ALTER TABLE",
    warnings,
    migratedTopic: old.topic,
  };
}

/** Keeps the fields of a migrated table when another statement defines it again. An empty topic needs no old fields. */
export function withKeptFields(outcome: StatementOutcome, before: Catalogue): StatementOutcome {
  if ((outcome.migratedTopic ?? outcome.emptyTopic) !== undefined) return outcome;
  return withChangedSources(outcome, before, (source, old) => {
    if (old?.droppedFields === undefined || source.columns === old.columns) return undefined;
    const origins = source.columns.map((column) => ({ old: old.columns.find((each) => each.name === column.name) }));
    return withFields(source, old, origins);
  });
}

/** Returns each column of the new table, in order, with the old column that it comes from. */
function followColumns({ changes }: AlterTable, old: DataSource): ChangedColumn[] {
  const all = old.columns.map((column): ChangedColumn => ({ name: column.name, old: column }));
  const generated = all.filter(({ name }) => isGeneratedKey(old, name));
  const columns = all.filter((each) => !generated.includes(each));
  for (const change of changes) {
    if (change.type === "key") continue;
    const { name } = change.type === "add" ? change.column : change;
    const [match] = matchingName(columns, name);
    if (change.type === "add" && !(match && change.isIfNotExists)) columns.push({ name: name.name });
    if (change.type === "add" || match === undefined) continue;
    const at = columns.indexOf(match);
    if (change.type === "drop") columns.splice(at, 1);
    else
      columns[at] = {
        ...match,
        name: change.to.name?.name ?? match.name,
        using: change.using?.expression ?? match.using,
      };
  }
  return [...columns, ...generated];
}

/** The expression of a computed column is kept as text, so its names must keep their meaning. */
function requireKeptOperands(changed: readonly ChangedColumn[], old: DataSource, node: SyntaxNode): void {
  for (const [at, { name, computed }] of old.declaration?.columns.entries() ?? []) {
    if (computed === undefined || !changed.some((each) => each.old === old.columns[at])) continue;
    for (const part of subexpressionsOf(computed.expression)) {
      const [operand] = part.type === "column" ? matchingName(old.columns, part.name) : [];
      if (operand === undefined || changed.some((each) => each.old === operand && each.name === operand.name)) continue;
      const message = `${name.token} is computed from ${defaultSpelling(operand.name)}. Drop it first, and add it again afterwards.`;
      throw new StatementError(node, message, "dependent_objects_still_exist");
    }
  }
}

function withFields(next: DataSource, old: DataSource, origins: readonly ColumnOrigin[]): DataSource {
  const dropped = old.columns.filter((column) => !origins.some((origin) => origin.old === column));
  const droppedFields = [...(old.droppedFields ?? []), ...dropped.flatMap(fieldNamesOf)];
  // Readers ignore the case of a field.
  const used = new Set([...droppedFields, ...old.columns.flatMap(fieldNamesOf)].map((name) => name.toUpperCase()));
  const unusedField = ({ name }: SourceColumn): NonNullable<SourceColumn["field"]> => {
    let suffix = "";
    for (let number = 2; used.has(name.toUpperCase() + suffix); number++) suffix = `_${number}`;
    used.add(name.toUpperCase() + suffix);
    return { name: name + suffix, written: spellingOfColumn(next, name) + suffix };
  };
  const columns = next.columns.map((column, at): SourceColumn => {
    const { old: before, convert } = origins[at] as ColumnOrigin;
    const field =
      before === undefined || convert !== undefined
        ? unusedField(column)
        : (before.field ?? { name: before.name, written: spellingOfColumn(old, before.name) });
    const formerFields =
      before === undefined || convert === undefined
        ? before?.formerFields
        : [
            { name: fieldNameOf(before), type: before.type, convert },
            ...(before.formerFields ?? []).map((each) => ({ ...each, convert: chain(each.convert, convert) })),
          ];
    return { ...column, field: field.name === column.name ? undefined : field, formerFields };
  });
  return { ...next, columns, droppedFields };
}

const chain =
  (first: Conversion, second: Conversion): Conversion =>
  (value) =>
    second(first(value));

function renamedIndex(index: ViewIndex, changed: readonly ChangedColumn[]): ViewIndex | undefined {
  const columns = index.columns.flatMap((column) =>
    changed.filter(({ old }) => old?.name === column.name).map(({ name }) => ({ ...column, name })),
  );
  return columns.length === index.columns.length ? { ...index, columns } : undefined;
}
