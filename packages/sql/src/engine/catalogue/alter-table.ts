/**
 * Applies ALTER TABLE and ALTER STREAM in the dialect `postgresql`. A table keeps its CREATE statement as its
 * *declaration*. ALTER edits the columns of that declaration, and defines the table again from it.
 *
 * No record is rewritten here, so a rename, a drop or a new type needs one of three things:
 *
 * - The table has its own topic in JSON, so that `migrateTable` can map the old fields to the new columns.
 * - The table *follows a database*, whose change events have the new columns.
 * - No query uses the table, and its own topic is empty. The caller checks that for `emptyTopic`.
 */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import { conditionOf } from "../../common/parser/sql-state.ts";
import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { formatSqlType } from "../../common/values/sql-type.ts";
import { matchingName } from "../../language/postgresql/binding/scope.ts";
import {
  columnsWithRole,
  type DataSource,
  declaredKeyOf,
  hasJsonFields,
  isGeneratedKey,
  readOnlyReason,
  type SourceColumn,
  type ViewIndex,
} from "../../language/sources/source.ts";
import { type CreateSource, hasStoredProperty } from "../../language/statements/create-source.ts";
import type { AlterTable, TableChange } from "../../language/statements/postgresql/alter-table.ts";
import { withKeyOrder, withPrimaryKey } from "../../language/statements/postgresql/columns.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import { type Catalogue, findSource, queriesUsingSource, tryFindSource, withSource } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { alterSource } from "./change-source.ts";
import { followsDatabase, withFormerColumns } from "./database-columns.ts";
import { declarationWarnings } from "./declared-source.ts";
import { defineSource } from "./define-source.ts";
import { migrateTable } from "./migrate-table.ts";
import { byDefault, sequenceOf } from "./sequences.ts";
import { refreshTable, withStorageProperties } from "./stored-tables.ts";
import { isWiderKey } from "./wider-types.ts";

export function alterTable(statement: AlterTable, scope: StatementScope): StatementOutcome {
  const { catalogue } = scope;
  const { name, kind, changes } = statement;
  if (statement.isIfExists && !tryFindSource(name, catalogue))
    return { catalogue, message: `${name.token} does not exist.` };
  const old = findSource(name, catalogue);
  const message = `ALTER ${kind}`;
  if (statement.isRefresh) return refreshTable(old, statement, catalogue);
  if (statement.keyRemoval !== undefined) return removeKey(statement, old, scope);
  if (statement.properties !== undefined) {
    const { properties, ...others } = statement;
    return alterTable(others, { ...scope, catalogue: withStorageProperties(old, properties, name, catalogue) });
  }
  // Prisma drops and adds the same key around each change of its type, and Drizzle does so to rename it.
  const others = changes.filter((change) => !isPresentKey(change, old));
  const { readers, writers } = queriesUsingSource(old, catalogue);
  const isUsed = scope.hasRecords || readers.length > 0;
  if (
    (others.length > 0 || isUsed) &&
    others.length < changes.length &&
    others.every((each) => keepsKeyNames(each, old))
  )
    return alterTable({ ...statement, changes: others }, scope);
  if (changes.length === 0) return { catalogue, message };
  if (old.isReadOnly)
    throw new StatementError(name, `${name.token} is read-only, because ${readOnlyReason(old)}.`, "wrong_object_type");
  if (old.declaration === undefined) {
    const addedColumns = changes.map((change) => {
      if (change.type === "add" && !change.column.isNotNull && !change.column.default) return change.column;
      throw new StatementError(
        name,
        `${name.token} was created in another dialect, so ALTER can only add plain columns.`,
        "feature_not_supported",
      );
    });
    return alterSource({ ...statement, type: "alter source", addedColumns }, scope);
  }
  const isFollowing = followsDatabase(old, catalogue);
  const renames = new Map(isFollowing ? changes.flatMap(renameOf) : []);
  const exists = (column: string): boolean => old.columns.some((each) => each.name === column);
  // After an import, a rename only tells the name that older records have.
  const open = changes.filter(
    (change) => !renameOf(change).some(([from, to]) => isFollowing && !exists(from) && exists(to)),
  );
  const columns = applyChanges(old.declaration, open);
  if (columns === old.declaration.columns && renames.size === 0) return { catalogue, message };
  const source = withFormerColumns(
    // A constraint could refer to another column afterwards. The next import declares it again.
    redefineSource(old, { ...old.declaration, columns, uniqueKeys: undefined }, name, scope),
    old,
    renames,
  );
  if (addsFirstKey(changes, old) && [undefined, keyLayoutOf(source, old)].includes(old.formerKey))
    return { catalogue: withSource(catalogue, { ...source, hadGeneratedKey: true }), message, rekeyedTable: old };
  const changesRecords = changes.some(changesMeaningOfRecords);
  const hasOnlyViews = writers.length === 0 && readers.every(({ plan }) => "relation" in plan);
  if (changesRecords && old.ownsTopic && hasJsonFields(old) && hasOnlyViews && isUsed) {
    const outcome = migrateTable(statement, old, source, scope);
    if (outcome !== undefined) return outcome;
  }
  if (changesRecords && !(isFollowing && keepsKey(source, old))) requireUnused(old, catalogue, name);
  const stored = old.stored && { ...old.stored, indexes: withRenamedColumns(old.stored.indexes, changes) };
  return {
    catalogue: withSource(catalogue, { ...source, ...(stored && { stored }) }),
    message,
    warnings: changes.some(addsNotNull) ? declarationWarnings(source) : [],
    ...(changesRecords && old.ownsTopic && { emptyTopic: old.topic }),
  };
}

/** The table gets a generated key, and `drop-primary-key.ts` writes its rows again. Views need the key, and stop. */
function removeKey(statement: AlterTable, old: DataSource, scope: StatementScope): StatementOutcome {
  const { catalogue } = scope;
  const declaration = old.declaration as CreateSource;
  const columns = withKeyOrder(declaration.columns, []).map((column) =>
    column.role === "PRIMARY KEY" ? { ...column, role: undefined, isNotNull: true } : column,
  );
  const formerKey = statement.keyRemoval === "with records" ? keyLayoutOf(old) : undefined;
  const source = { ...redefineSource(old, { ...declaration, columns }, statement.name, scope), formerKey };
  const queries = new Map(catalogue.queries);
  const warnings = queriesUsingSource(old, catalogue).readers.map((query) => {
    const outdatedBecause = `The view ${defaultSpelling(query.into)} has stopped, because ${defaultSpelling(old.name)} has lost its PRIMARY KEY. REFRESH the view, or drop it and create it again.`;
    // A running query is restarted when its plan is another object.
    queries.set(query.id, { ...query, plan: { ...query.plan }, outdatedBecause });
    return outdatedBecause;
  });
  return { catalogue: withSource({ ...catalogue, queries }, source), message: "ALTER TABLE", warnings };
}

/** A table that is defined again gets its fields only later, so they are taken from `old`. */
function keyLayoutOf(table: DataSource, old: DataSource = table): string {
  const key = old.columns.filter(({ name }) => declaredKeyOf(table).includes(name));
  return String(key.map((column) => `${fieldNameOf(column)} ${formatSqlType(column.type)}`));
}

const isPresentKey = (change: TableChange, table: DataSource): boolean =>
  change.type === "key" && String(change.columns.map(({ name }) => name)) === String(declaredKeyOf(table));

function keepsKeyNames(change: TableChange, table: DataSource): boolean {
  if (change.type === "key" || change.type === "add") return change.type === "add";
  const keepsName = change.type === "change" && change.to.name === undefined;
  return keepsName || matchingName(columnsWithRole(table, "key"), change.name).length === 0;
}

function keepsKey(source: DataSource, old: DataSource): boolean {
  const [next, before] = [columnsWithRole(source, "key"), columnsWithRole(old, "key")];
  const keeps = ({ name, type }: SourceColumn, other: SourceColumn | undefined): boolean =>
    other?.name === name &&
    (JSON.stringify(other.type) === JSON.stringify(type) || (old.kind === "TABLE" && isWiderKey(other.type, type)));
  return next.length === before.length && before.every((column, at) => keeps(column, next[at]));
}

/** Whether a table with a generated key gets a PRIMARY KEY. Only in JSON do the new records fit the old table too. */
function addsFirstKey(changes: readonly TableChange[], old: DataSource): boolean {
  const lacksKey = old.columns.some(({ name }) => isGeneratedKey(old, name));
  return hasJsonFields(old) && lacksKey && changes.length === 1 && changes[0]?.type === "key";
}

/** Errors get the position of `node`, because the declaration is from an earlier text. */
export function redefineSource(
  old: DataSource,
  declaration: CreateSource,
  node: SyntaxNode,
  { context, formats: defaults }: StatementScope,
): DataSource {
  // The defaults of this session must not change the formats.
  const { name: value, isWrapped } = old.valueFormat;
  const formats = {
    key: old.keyFormat.name,
    value,
    ...(defaults.registry && { registry: defaults.registry }),
    ...(isWrapped !== undefined && { isWrapped }),
  };
  try {
    const { source } = defineSource(declaration, context, formats);
    if (isWrapped !== false || source.valueFormat.isWrapped === false)
      return {
        ...source,
        ...(old.hadGeneratedKey && { hadGeneratedKey: true }),
        ...(old.formerKey !== undefined && { formerKey: old.formerKey }),
      };
    throw new StatementError(
      node,
      "A single value that is not wrapped cannot get further columns.",
      "feature_not_supported",
    );
  } catch (error) {
    throw error instanceof StatementError ? new StatementError(node, error.message, conditionOf(error)) : error;
  }
}

export function requireUnused(source: DataSource, catalogue: Catalogue, node: SyntaxNode): void {
  const { readers, writers } = queriesUsingSource(source, catalogue);
  const names = [...readers, ...writers].map(({ into }) => into).join(", ");
  if (names !== "")
    throw new StatementError(
      node,
      `The queries of ${names} use the columns of ${source.name}. DROP them first.`,
      "dependent_objects_still_exist",
    );
}

export function applyChanges(create: CreateSource, changes: readonly TableChange[]): readonly ColumnDefinition[] {
  return changes.reduce((before, change) => {
    const columns = applyChange(before, change, create.name);
    if (change.type !== "key") return columns;
    return withKeyOrder(columns, hasStoredProperty(create.properties) ? change.columns : []);
  }, create.columns);
}

function applyChange(
  columns: readonly ColumnDefinition[],
  change: TableChange,
  table: Identifier,
): readonly ColumnDefinition[] {
  if (change.type === "key")
    return withPrimaryKey(columns, change.columns, (node, reason) => {
      throw new StatementError(node, `${reason}.`);
    });
  const { name } = change.type === "add" ? change.column : change;
  const [match] = matchingName(
    columns.map((column) => column.name),
    name,
  );
  const index = columns.findIndex((column) => column.name === match);
  const old = columns[index];
  if (change.type === "add") return old && change.isIfNotExists ? columns : [...columns, change.column];
  if (
    old &&
    change.type === "change" &&
    ("restartNumber" in change.to || "isAlways" in change.to) &&
    (change.to.default ?? old.default) !== "identity"
  )
    throw new StatementError(name, `${name.token} is no identity column.`, "object_not_in_prerequisite_state");
  if (old !== undefined && change.type === "drop") return columns.toSpliced(index, 1);
  if (old !== undefined && change.type === "change") {
    // As in PostgreSQL, the sequence of a renamed column keeps its name.
    const sequence = change.to.name && sequenceOf(table, old);
    const changed = { ...old, ...(sequence && { sequence }), ...change.to };
    return columns.with(index, changed.isAlways && changed.default !== "identity" ? byDefault(changed) : changed);
  }
  if (change.type === "drop" && change.isIfExists) return columns;
  throw new StatementError(name, `The column ${name.token} does not exist.`, "undefined_column");
}

function renameOf(change: TableChange): [from: string, to: string][] {
  return change.type === "change" && change.to.name !== undefined ? [[change.name.name, change.to.name.name]] : [];
}

function withRenamedColumns(indexes: readonly ViewIndex[], changes: readonly TableChange[]): ViewIndex[] {
  const renames = new Map(changes.flatMap(renameOf));
  return indexes.map((index) => ({
    ...index,
    columns: index.columns.map((column) => ({ ...column, name: renames.get(column.name) ?? column.name })),
  }));
}

function changesMeaningOfRecords(change: TableChange): boolean {
  if (change.type === "add") return change.column.role === "KEY" || change.column.role === "PRIMARY KEY";
  return change.type !== "change" || (change.to.name ?? change.to.dataType ?? change.to.role) !== undefined;
}

const addsNotNull = (change: TableChange): boolean => change.type === "change" && change.to.isNotNull === true;
