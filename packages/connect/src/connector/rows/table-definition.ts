/**
 * The definition of a source's table. It is a note in `connect-offsets`, so the table's topic has only rows.
 *
 * Invariants: a definition is committed no later than the first record that has its types; a snapshot of the table
 * follows each record with an outdated type or a former key. So a target can take the newest definition at any time, and
 * skip such records.
 */

import type { ColumnSqlType } from "@samsa/values";
import type { OpenSink } from "../connector.ts";
import type { SourceOffset } from "../records.ts";
import type { SourceTable } from "./source-table.ts";

export const definitionNoteKind = "definition";

export interface ColumnDefinition {
  readonly name: string;
  /** That of its values, as `printType` writes it. */
  readonly type: string;
  /** In PostgreSQL's words, for all databases. */
  readonly sqlType: string;
  /** The type of the column or its items in the source, if it says more: `sqlType` is `text` for an enum. */
  readonly ownType?: ColumnSqlType | undefined;
  /** Its names in older records, if it was renamed and no other column has had one of its names. */
  readonly formerNames?: readonly string[];
  /** The JSON of its value in the rows whose records are older than the column. */
  readonly missingValue?: string;
}

export interface TableDefinition {
  /** The name in snapshot requests and problems. */
  readonly table: string;
  readonly topic: string;
  /** As its envelopes name it. */
  readonly source?: SourceTable | undefined;
  /** Empty if targets must take them from the records. */
  readonly columns: readonly ColumnDefinition[];
  readonly key: readonly string[];
  /** What earlier records can have, including dropped columns. */
  readonly formerColumns: readonly ColumnDefinition[];
  readonly formerKeys: readonly (readonly string[])[];
  /** The source no longer reads the table. */
  readonly isRemoved?: boolean;
}

/** How a sink's task gets the definitions of all sources. */
export interface DefinitionReader {
  /** Returns the same object until the source stores another one. */
  of(topic: string): TableDefinition | undefined;
  topics(): readonly string[];
  /** Resolves when all committed definitions are known. */
  caughtUp(): Promise<void>;
}

/** The target cannot take a table at present, although it can take others. */
export class TableRefused extends Error {
  override readonly name = "TableRefused";
}

const parsed = new WeakMap<SourceOffset, TableDefinition>();

export function parseDefinitionNote(note: SourceOffset | undefined): TableDefinition | undefined {
  if (typeof note?.definition !== "string") return undefined;
  if (!parsed.has(note)) parsed.set(note, JSON.parse(note.definition));
  return parsed.get(note);
}

export const isSameKey = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name) => b.includes(name));

/** The former types whose values the current columns may not have. */
export function outdatedColumnsOf({ columns, formerColumns }: TableDefinition): ColumnDefinition[] {
  return formerColumns.filter((former) =>
    columns.some(({ name, sqlType }) => name === former.name && !isWidening(former.sqlType, sqlType)),
  );
}

/** Whether all targets keep their values in such a change. It is transitive. */
export function isWidening(from: string, to: string): boolean {
  const [[family, size], [newFamily, newSize]] = [capacityOf(from), capacityOf(to)];
  return family === newFamily && size <= newSize;
}

/** Iceberg stores longer decimals as text. */
const decimalDigitsMax = 38;

function capacityOf(type: string): readonly [family: string, size: number] {
  const rank = ["smallint", "integer", "bigint"].indexOf(type);
  if (rank >= 0) return ["integer", rank];
  const text = /^(?:text|varchar|character varying)(?:\((\d+)\))?$/.exec(type);
  if (text !== null) return ["text", Number(text[1] ?? Infinity)];
  const [, digits, scale] = /^numeric\((\d+),(\d+)\)$/.exec(type) ?? [];
  return Number(digits) <= decimalDigitsMax ? [`scale ${scale}`, Number(digits)] : [type, 0];
}

export type DefinableSink = OpenSink & {
  /** Creates or alters the table's target. Rejects with TableRefused. */
  define?(definition: TableDefinition): Promise<void>;
};
