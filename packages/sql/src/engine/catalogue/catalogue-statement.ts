/**
 * What goes into `applyStatement` and what comes out. It applies a statement to the *catalogue*, the immutable set of a
 * service's streams, tables, types and queries, and has no side effects. So its options have whatever was fetched from
 * the brokers or logged with the statement, and its outcome says what the caller must check, create or delete.
 */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import type { FunctionRegistry } from "../../language/expressions/calls/registry.ts";
import type { CreatePlainView } from "../../language/planning/plain-view.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import type { DefaultFormats } from "../../language/settings/settings.ts";
import type { SqlSemanticsVersion } from "../../language/settings/statement-version.ts";
import type { DataSource, SourceColumn } from "../../language/sources/source.ts";
import type { SourceProperties } from "../../language/sources/source-properties.ts";
import type { AlterSource, DropSource } from "../../language/statements/change-source.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import type { AlterType, CreateType, DropType } from "../../language/statements/custom-types.ts";
import type { InsertSelect } from "../../language/statements/insert.ts";
import type { AlterTable } from "../../language/statements/postgresql/alter-table.ts";
import type { CreateIndex, DropIndex, RenameIndex } from "../../language/statements/postgresql/indexes.ts";
import type { QueryControlStatement } from "../../language/statements/running-queries.ts";
import type { CreateView, RefreshView } from "../../language/statements/views.ts";
import { type Catalogue, withMapEntry } from "./catalogue.ts";
import type { HistoryStart, StartOffsets } from "./persistent-query.ts";

/** Statements that change the catalogue. All others only read it, or change the session. */
export type CatalogueStatement =
  | CreateSource
  | CreateView
  | CreatePlainView
  | RefreshView
  | AlterSource
  | AlterTable
  | AlterType
  | CreateIndex
  | DropIndex
  | RenameIndex
  | DropSource
  | CreateType
  | DropType
  | InsertSelect
  | QueryControlStatement;

/** What the server that has checked a statement logs with it, and `applyStatement` takes as it was logged. */
export interface LoggedFacts {
  /** For a new view, its next version, or the new copy of a table: where the topics began. */
  readonly historyStart?: HistoryStart | undefined;
  /** The topic of an altered table has records, which must keep their meaning. */
  readonly hasRecords?: boolean | undefined;
  /** For new columns of a table: by field, the value of its existing rows in JSON. A replay always sets this. */
  readonly missingFields?: Readonly<Record<string, string>> | undefined;
  /** Only read: all foreign keys of the table, if a statement whose version does not enforce constraints has changed them. */
  readonly foreignKeys?: readonly LoggedForeignKey[] | undefined;
  /** If it only adds columns to a stored table: by partition, the offsets before which no record has their fields. */
  readonly endOffsets?: readonly number[] | undefined;
}

export interface ApplyStatementOptions extends LoggedFacts {
  readonly functions: FunctionRegistry;
  /** The offset of the statement in the service's log. Query ids end with it. */
  readonly number: number;
  readonly formats: DefaultFormats;
  /** Settings of the session. */
  readonly properties: ReadonlyMap<string, string>;
  /** These two describe the source topics when the statement was logged; see `PersistentQuery`. */
  readonly starts?: StartOffsets | undefined;
  readonly topicIds?: ReadonlyMap<string, string> | undefined;
  readonly version?: SqlSemanticsVersion;
  /** A view keeps the uncorrected results of functions. Computed columns always do, because views read them. */
  readonly keepsFunctions?: boolean | undefined;
  /** The default names of constraints and indexes lose some capitals of quoted names, as later statements expect. */
  readonly foldsDefaultNames?: boolean;
  /** The statement was logged without `hasExactValues`. */
  readonly keepsInexactValues?: boolean | undefined;
  /** The statement is from the log, so the server that wrote it has found it valid. */
  readonly isReplayed?: true;
  /** The sources before a view is replaced. The view keeps its key from there, if that key is still unique. */
  readonly formerSources?: Catalogue["sources"];
}

/** The options of a statement, with the catalogue before the statement and the context in which it is planned. */
export interface StatementScope extends ApplyStatementOptions {
  readonly catalogue: Catalogue;
  readonly context: PlanContext;
}

export interface LoggedForeignKey {
  readonly name: string;
  readonly columns: readonly string[];
  readonly referencedTable: string;
}

export interface StatementOutcome {
  readonly catalogue: Catalogue;
  /** Human-readable. */
  readonly message: string;
  readonly queryId?: string;
  readonly warnings?: readonly string[];
  /** The topic of a new stream or table, with its WITH properties. */
  readonly topic?: SourceTopic;
  /** The topic of a table without KAFKA_TOPIC. It must be empty, unless the statement adopts it. */
  readonly newTopic?: { readonly name: string; readonly isAdopted: boolean };
  /** The change would give the records of this topic another meaning, so it must have none. */
  readonly emptyTopic?: string;
  /** The columns of this topic's table change, and its records stay valid. */
  readonly migratedTopic?: string;
  /** The new copy of a table may lack rows that the former one has. */
  readonly allowsRowLoss?: boolean;
  /** The table before it got its PRIMARY KEY. Its records need that key before the statement is logged. */
  readonly rekeyedTable?: DataSource;
  readonly addedColumns?: AddedColumns;
  readonly deletedTopic?: string;
  /** The topics of the views that CASCADE has dropped. */
  readonly cascadedTopics?: readonly string[];
  /** The subjects of the deleted topic in the schema registry. */
  readonly deletedSubjects?: readonly string[];
}

export interface AddedColumns {
  /** By field, the value in JSON that existing records are read with. */
  readonly missingFields: Readonly<Record<string, string>>;
  readonly filledColumns: readonly FilledColumn[];
  /** The warnings about existing rows. */
  readonly notices: readonly string[];
}

/** A new column whose default differs from row to row. */
export interface FilledColumn {
  readonly column: SourceColumn;
  readonly default: NonNullable<ColumnDefinition["default"]>;
  /** The warning that existing rows have NULL. It is withdrawn once the rows are written again. */
  readonly notice: string;
}

export interface SourceTopic {
  readonly name: string;
  readonly properties: SourceProperties;
  /** Set if a query writes to the topic: a missing topic is created with as many partitions as this one. */
  readonly likeTopic?: string;
  readonly isTable: boolean;
  /** Set if the topic's table was declared without KAFKA_TOPIC. */
  readonly isOwned?: true;
  /** Set if a missing topic is created even without PARTITIONS, with the default of the brokers. */
  readonly isCreatedIfMissing?: boolean | undefined;
  /** Further settings of a new topic. */
  readonly configs?: Readonly<Record<string, string>>;
  /** A new topic gets the first of these that the cluster allows, or none. */
  readonly optionalConfigs?: readonly Readonly<Record<string, string>>[];
}

/** Replaces each stream or table for which `change` returns a new one. `old` is its version before the statement. */
export function withChangedSources(
  outcome: StatementOutcome,
  before: Catalogue,
  change: (source: DataSource, old: DataSource | undefined) => DataSource | undefined,
): StatementOutcome {
  let { sources } = outcome.catalogue;
  for (const [name, source] of outcome.catalogue.sources) {
    const old = before.sources.get(name);
    const changed = source === old ? undefined : change(source, old);
    if (changed !== undefined) sources = withMapEntry(sources, name, changed);
  }
  return sources === outcome.catalogue.sources ? outcome : { ...outcome, catalogue: { ...outcome.catalogue, sources } };
}
