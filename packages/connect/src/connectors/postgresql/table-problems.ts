/** Why the rows or changes of a table cannot be read, each with the statement that fixes it. */

import { quoteIdentifier } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import { repairable } from "../../problems/problem-reporter.ts";
import { tableKeyChangedWarning } from "../debezium/earlier-rows.ts";
import {
  type CatalogColumn,
  type CatalogRelation,
  formatTableName,
  type PostgresTableInfo,
  quoteTableName,
  type TableName,
  type TablePartition,
} from "./catalog/table-catalog.ts";
import { grantSelectStatement } from "./column-grants.ts";
import { replicaIdentityStatementOf } from "./key-advice.ts";
import type { PublicationEntry, PublicationState } from "./replication/publication.ts";
import { addsTablesToPublication, capturedTableFilter, type PostgresSettings } from "./settings.ts";

/** Unlike BYPASSRLS, it needs no superuser. It has no effect beside a restrictive policy. */
export const readAllPolicyStatement = (table: TableName, user: string): string =>
  `CREATE POLICY ${quoteIdentifier(`samsa_${user}`)} ON ${quoteTableName(table)} FOR SELECT TO ${quoteIdentifier(user)} USING (true)`;

export const rowLevelSecurityProblem = (table: TableName, user: string): string =>
  `row-level security hides rows of ${formatTableName(table)} from ${user}: ALTER ROLE ${quoteIdentifier(user)} BYPASSRLS, or as the table's owner, ${readAllPolicyStatement(table, user)}`;

export function missingReadPrivilegeProblem(table: PostgresTableInfo, user: string): string | undefined {
  if (table.isReadable) return table.hidesRows ? rowLevelSecurityProblem(table, user) : undefined;
  return `${user} may not read ${formatTableName(table)}: ${grantSelectStatement(table, user)}, and USAGE on its schema`;
}

export function replicaIdentityProblem(
  table: PostgresTableInfo,
  publication: PublicationState | undefined,
): string | undefined {
  const { withoutIdentity, partitions } = table;
  if (withoutIdentity !== undefined)
    return `${formatTableName(withoutIdentity)} has no ${table.hasPrimaryKey ? "replica identity" : "primary key"}, so its updates and deletes would fail: ${replicaIdentityStatementOf(table, withoutIdentity)}`;
  const isInsertOnly = [table, ...partitions].every((each) => each.isInsertOnly);
  return isInsertOnly ? undefined : generatedIdentityProblems(table, publication)[0];
}

export const publishesOnlyInserts = (publication: PublicationState | undefined): boolean =>
  ["update", "delete"].every((each) => publication?.omitted.includes(each));

/** For a table that has lost its replica identity while it is published. One that only gets inserts needs none. */
export function lostIdentityProblems(table: PostgresTableInfo, publication: PublicationState | undefined): string[] {
  const { withoutIdentity, partitions } = table;
  if (withoutIdentity === undefined || [table, ...partitions].every((each) => each.isInsertOnly)) return [];
  if (publishesOnlyInserts(publication)) return [];
  return [
    `${formatTableName(withoutIdentity)} has no replica identity, so PostgreSQL refuses its updates and deletes while it is published: ${replicaIdentityStatementOf(table, withoutIdentity)}`,
  ];
}

/** A missing publication is created with stored generated columns if a table needs them. */
export function generatedIdentityProblems(
  table: PostgresTableInfo,
  publication: PublicationState | undefined,
): string[] {
  const withRows: readonly CatalogRelation[] = table.isPartitioned ? table.partitions : [table];
  const found = withRows.find(
    ({ generatedIdentity: kind }) => kind === "v" || (kind === "s" && publication?.sendsGenerated === false),
  );
  if (found === undefined || publishesOnlyInserts(publication)) return [];
  return [
    `${formatTableName(found)} has a generated column in its replica identity, so PostgreSQL refuses its updates and deletes while it is published. ${generatedKeyHint}`,
  ];
}

const generatedKeyHint =
  "Use a primary key of other columns with REPLICA IDENTITY DEFAULT, or stored columns and PostgreSQL 18's publication option publish_generated_columns = stored.";

export const generatedKeyProblem = (table: TableName, columns: string): Problem =>
  createProblem(
    "keys-collide",
    formatTableName(table),
    `Changes of ${formatTableName(table)} lack the generated key columns ${columns}, so copies can merge or double rows. ${generatedKeyHint} Then read it again with samsa connect snapshot.`,
  );

export const generatedWithoutKeyProblem = (table: TableName, columns: string): Problem =>
  createProblem(
    "column-omitted",
    formatTableName(table),
    `The generated columns ${columns} of ${formatTableName(table)} are left out, because the table has no key. Add a primary key, or list them in column.exclude.list.`,
  );

export const alteredSinceSlotProblem = (table: TableName): Problem =>
  createProblem(
    "rows-outdated",
    formatTableName(table),
    `The records of ${formatTableName(table)} may be outdated, because its columns were altered. If that was after the start of the replication slot, read it with samsa connect snapshot.`,
  );

export const publishedSinceSlotProblem = (table: TableName): Problem =>
  createProblem(
    "changes-missing",
    formatTableName(table),
    `${formatTableName(table)} was added to the publication. If that was after the start of the replication slot, the changes in between are missing.`,
  );

export const missingPublicationProblem = (publication: string): Problem =>
  repairable(
    createProblem(
      "changes-missing",
      "",
      `PostgreSQL has skipped changes that were made while the publication ${publication} did not exist.`,
    ),
  );

export const keyNotInReplicaIdentityProblem = (table: TableName): string =>
  `the replica identity of ${formatTableName(table)} lacks columns of the record's key, so PostgreSQL does not send the old key: ALTER TABLE ${quoteTableName(table)} REPLICA IDENTITY FULL, or set message.key.columns to the columns of the replica identity`;

/** `listed`: the publication's column list. The part of a key that it has becomes the key of the records. */
export function partlyPublishedKeyWarnings(
  table: TableName,
  columns: readonly CatalogColumn[],
  listed: readonly string[] | undefined,
): string[] {
  const index = columns.filter(({ isInIdentityIndex }) => isInIdentityIndex);
  const key = index.length > 0 ? index : columns.filter(({ isPrimaryKey }) => isPrimaryKey);
  const missing = key.map(({ name }) => name).filter((name) => listed?.includes(name) === false);
  if (missing.length === 0 || missing.length === key.length) return [];
  return [
    `The publication's column list for ${formatTableName(table)} lacks a part of its key, so copies can merge different rows. Add ${missing.join(", ")} to the list, delete the table's topic and its rows in the sinks, and reset the offsets.`,
  ];
}

/** `requested`: the columns in `message.key.columns`. A table that has none of them keeps its own key. */
export function missingKeyColumnWarnings(
  table: TableName,
  columns: readonly CatalogColumn[],
  requested: readonly string[] = [],
): string[] {
  const missing = requested.filter((name) => !columns.some((column) => column.name === name));
  if (missing.length === 0 || missing.length === requested.length) return [];
  return [
    `${formatTableName(table)} has no column ${missing.join(" or ")}, so its records have only a part of their key, and copies can merge different rows. Write the exact names in message.key.columns.`,
  ];
}

export function partitionWarnings(table: PostgresTableInfo, published: PublicationEntry | undefined): string[] {
  const name = formatTableName(table);
  const warnings = table.partitionsWithoutWal.map(
    (each) =>
      `Changes are not read: the partition ${formatTableName(each)} is unlogged or foreign. Make it a logged table, and read ${name} again with samsa connect snapshot.`,
  );
  if (published?.hasUnequalLists)
    warnings.push(
      `The partitions of ${name} are published with different column lists, and snapshots have only their common columns. Give all of them the same list.`,
    );
  return warnings;
}

export const relationWithoutWalWarning = (table: TableName): string =>
  `${formatTableName(table)} is not read, because it is a view, or an unlogged or foreign table. Make it a logged table, or remove it from table.include.list.`;

/** `tables`: all of the database. The partitions of an excluded table are left out on purpose. */
export function listedPartitionWarnings(tables: readonly PostgresTableInfo[], settings: PostgresSettings): string[] {
  const partitioned = tables.filter(({ partitions }) => partitions.length > 0);
  if (partitioned.length === 0) return [];
  const isRead = capturedTableFilter(settings);
  const isAllowed = capturedTableFilter({ ...settings, "schema.include.list": [], "table.include.list": [] });
  return partitioned.flatMap((table) => {
    const levels = isRead(table) || !isAllowed(table) ? [] : table.partitions.flatMap(({ ancestors }) => ancestors);
    const listed = levels.find(isRead);
    if (listed === undefined) return [];
    return `${formatTableName(listed)} is a partition, so it gets no snapshot, and its changes can be missing. Add ${formatTableName(table)} to the include lists instead.`;
  });
}

export interface PublicationContext {
  readonly settings: PostgresSettings;
  readonly user: string;
  /** Undefined if the connector is going to create it. */
  readonly publication: PublicationState | undefined;
}

/** Why the connector cannot add the table to the publication. */
export function unpublishableTableProblem(
  table: PostgresTableInfo,
  { settings, user, publication }: PublicationContext,
): string | undefined {
  const name = settings["publication.name"];
  const statement = `ALTER PUBLICATION ${quoteIdentifier(name)} ADD TABLE ${quoteTableName(table)}`;
  // An entry for the table would override those of its partitions.
  if (publication?.isViaRoot && publication.restrictsPartitions(table))
    return `a partition of ${formatTableName(table)} is not in the publication ${name}, and others have row filters or column lists: add it with ALTER PUBLICATION`;
  if (publication !== undefined && (!addsTablesToPublication(settings) || !publication.isOwned)) {
    return `${formatTableName(table)} is not in the publication ${name}: ${statement}, or add it to table.exclude.list`;
  }
  if (table.isOwned) return undefined;
  return `${user} does not own ${formatTableName(table)} and cannot publish it: as a member of its owner and of ${user}, ${statement}, or ALTER TABLE ${quoteTableName(table)} OWNER TO ${quoteIdentifier(user)}`;
}

export const droppedTableProblem = (name: string): Problem =>
  createProblem(
    "table-dropped",
    name,
    `${name} was dropped, renamed or set UNLOGGED. Its rows get no deletions, so delete them in the sinks.`,
  );

export const redefinedPrimaryKeyProblem = (table: TableName): Problem =>
  createProblem(
    "keys-changed",
    formatTableName(table),
    `${tableKeyChangedWarning(formatTableName(table))} A truncate record and a snapshot replace these steps only with snapshot.on.alter=true, in a topic with one partition that is neither compacted nor routed.`,
  );

export const droppedPrimaryKeyProblem = (table: TableName): Problem =>
  createProblem(
    "keys-changed",
    formatTableName(table),
    `${formatTableName(table)} no longer has a key. A copy that keeps its primary key merges the rows that share it, so drop that key in the target, and reset the offsets.`,
  );

export const interruptedSnapshotWarning = (name: string): string =>
  `The snapshot of ${name} begins again. The table has no key, so changes during the first attempt have no records. Copies get their result with the rows.`;

export const droppedTablePartitionProblem = (table: TableName): Problem =>
  repairable(
    createProblem(
      "rows-not-deleted",
      formatTableName(table),
      `A partition of ${formatTableName(table)} was dropped or detached. Its rows get no deletions, so delete them in the sinks, or DELETE them first next time.`,
    ),
  );

export const truncatedPartitionProblem = (name: string): Problem =>
  repairable(createProblem("rows-not-deleted", name, `A partition of ${name} was truncated, and sinks keep its rows.`));

export function newPartitionFileProblem(table: TableName, { hasStatistics }: TablePartition): Problem {
  const name = formatTableName(table);
  return hasStatistics
    ? repairable(createProblem("partition-rewritten", name, `A partition of ${name} was truncated or rewritten.`))
    : truncatedPartitionProblem(name);
}

export const temporaryNameProblem = (table: TableName, other: TableName): Problem =>
  repairable(
    createProblem(
      "changes-missing",
      formatTableName(table),
      `${formatTableName(table)} was changed while it was named ${formatTableName(other)}, so copies may differ.`,
    ),
  );

export const temporaryColumnProblem = (table: TableName, column: string): Problem =>
  createProblem(
    "rows-outdated",
    formatTableName(table),
    `${formatTableName(table)} was changed while another column was named ${column}, so copies may differ.`,
  );

export const temporaryKeyProblem = (table: TableName): Problem =>
  createProblem(
    "rows-not-deleted",
    formatTableName(table),
    `${formatTableName(table)} was changed while a column of its key had another name, so copies can keep rows with other keys.`,
  );

export const invisibleCommitProblem = (table: TableName): Problem =>
  createProblem(
    "rows-outdated",
    formatTableName(table),
    `Generated or large values of ${formatTableName(table)} may be outdated or missing, because they were queried while their commit waited for a synchronous standby. Name only real standbys in synchronous_standby_names.`,
  );

export const lockedTableProblem = (table: TableName): Problem =>
  createProblem(
    "source-waiting",
    formatTableName(table),
    `The changes of ${formatTableName(table)} wait, because a lock blocks the query of its large or generated values. Other tables continue.`,
  );

export const absentStandbyProblem = (slot: string): Problem =>
  createProblem(
    "source-waiting",
    "",
    `PostgreSQL holds all changes back until the standby with the slot ${slot} has them, and that is not connected. Start the standby, or remove it from synchronized_standby_slots.`,
  );

export const alteredPublicationProblem = (name: string): Problem =>
  createProblem(
    "risky-setting",
    name,
    `The publication ${name} was altered. If it has left out operations for some time, copies differ.`,
  );

export const partitionIdentityProblem = (table: TableName): Problem =>
  createProblem(
    "rows-not-deleted",
    formatTableName(table),
    `A partition of ${formatTableName(table)} has a replica identity that is not a key of the whole table, so copies can keep rows that are updated or deleted. Give the partitions REPLICA IDENTITY FULL.`,
  );

/** Operations that `skipped.operations` names are left out on purpose. */
export function unpublishedOperationWarnings({ settings, publication }: PublicationContext): string[] {
  const skipped = settings["skipped.operations"].map((operation) => operation.toLowerCase());
  const letters: Readonly<Record<string, string>> = { insert: "c", update: "u", delete: "d", truncate: "t" };
  const omitted = publication?.omitted.filter((operation) => !skipped.includes(letters[operation] ?? "")) ?? [];
  if (omitted.length === 0) return [];
  const name = settings["publication.name"];
  return [
    `The publication ${name} leaves out ${omitted.join(" and ")}: ALTER PUBLICATION ${quoteIdentifier(name)} SET (publish = 'insert, update, delete, truncate') and reset the offsets, or list these in skipped.operations`,
  ];
}
