/** The types of `applyStatement`: the statements that change the catalogue, their options and their outcome. */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import type { FunctionRegistry } from "../../language/expressions/calls/registry.ts";
import type { CreatePlainView } from "../../language/planning/plain-view.ts";
import type { DefaultFormats } from "../../language/settings/settings.ts";
import type { SqlSemanticsVersion } from "../../language/settings/statement-version.ts";
import type { DataSource, SourceColumn } from "../../language/sources/source.ts";
import type { SourceProperties } from "../../language/sources/source-properties.ts";
import type { AlterSource, DropSource } from "../../language/statements/change-source.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import type { AlterType, CreateType, DropType } from "../../language/statements/custom-types.ts";
import type { InsertSelect } from "../../language/statements/insert.ts";
import type { AlterTable } from "../../language/statements/postgresql/alter-table.ts";
import type { CreateIndex, DropIndex } from "../../language/statements/postgresql/indexes.ts";
import type { QueryControlStatement } from "../../language/statements/running-queries.ts";
import type { CreateView, RefreshView } from "../../language/statements/views.ts";
import type { Catalogue } from "./catalogue.ts";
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
  | DropSource
  | CreateType
  | DropType
  | InsertSelect
  | QueryControlStatement;

export interface ApplyStatementOptions {
  readonly functions: FunctionRegistry;
  /** The offset of the statement in the service's log. Query ids end with it. */
  readonly number: number;
  readonly formats: DefaultFormats;
  /** Settings of the session. */
  readonly properties: ReadonlyMap<string, string>;
  readonly starts?: StartOffsets | undefined;
  readonly topicIds?: ReadonlyMap<string, string> | undefined;
  readonly historyStart?: HistoryStart | undefined;
  readonly version?: SqlSemanticsVersion;
  /** A view keeps the uncorrected results of functions. Computed columns always do, because views read them. */
  readonly keepsFunctions?: boolean | undefined;
  /** The topic of an altered table has records, which must keep their meaning. */
  readonly hasRecords?: boolean | undefined;
  /** The statement is from the log, so the server that wrote it has found it valid. */
  readonly isReplayed?: true;
  /** Set for a statement from the log: by field, the defaults of its new columns in JSON. */
  readonly missingFields?: Readonly<Record<string, string>> | undefined;
  /** All foreign keys of the table, if a statement whose version does not enforce constraints has changed them. */
  readonly foreignKeys?: readonly LoggedForeignKey[] | undefined;
  /** Set if the statement only adds columns to a stored table: no record before these offsets has their fields. */
  readonly endOffsets?: readonly number[] | undefined;
  /** A view keeps the key that it has among these, if that is still unique. */
  readonly formerSources?: Catalogue["sources"];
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
  /** The topic of a table that will own it. Only an adopted one may have records. */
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
  /** Those of the deleted topic in the registry. */
  readonly deletedSubjects?: readonly string[];
}

export interface AddedColumns {
  /** By field, in JSON. */
  readonly missingFields: Readonly<Record<string, string>>;
  readonly filledColumns: readonly FilledColumn[];
  /** The warnings about existing rows. */
  readonly notices: readonly string[];
}

/** A new column whose default differs from row to row. */
export interface FilledColumn {
  readonly column: SourceColumn;
  readonly default: NonNullable<ColumnDefinition["default"]>;
  /** It is among the warnings, and no longer true once the rows are written. */
  readonly notice: string;
}

export interface SourceTopic {
  readonly name: string;
  readonly properties: SourceProperties;
  /** Set if a query writes to the topic: a missing topic is created with as many partitions as this one. */
  readonly likeTopic?: string;
  readonly isTable: boolean;
  /** Its table was declared without a topic. */
  readonly isOwned?: true;
  /** Without PARTITIONS it then gets the default of the brokers. */
  readonly isCreatedIfMissing?: boolean | undefined;
  /** Further settings of a new topic. */
  readonly configs?: Readonly<Record<string, string>>;
  /** A new topic gets the first of these that the cluster allows, or none. */
  readonly optionalConfigs?: readonly Readonly<Record<string, string>>[];
}
