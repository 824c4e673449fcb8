/** What `samsa tables` and the console show of a table. */
import { ObjectStoreError } from "@samsa/env";
import { columnsMax } from "../columns/grown-columns.ts";
import { LakeError } from "../lake-error.ts";
import {
  currentSchema,
  currentSnapshot,
  hasLatestRows,
  type TableMetadata,
  type TableTopic,
  unfitProperty,
} from "../table/table-metadata.ts";
import { lossesOf } from "./positions.ts";
import type { TableWriter } from "./table-writer.ts";

export interface ColumnState {
  readonly name: string;
  /** As Iceberg names it, such as `long`. */
  readonly type: string;
}

export interface TableState extends TableTopic {
  readonly name: string;
  readonly location: string;
  /** Null before the table exists. */
  readonly uuid: string | null;
  /** Whether it has only the latest row of each key. */
  readonly isLatest: boolean;
  readonly columns: readonly ColumnState[];
  readonly rows: number;
  readonly files: number;
  readonly bytes: number;
  /** The rows with something in `kafka_unfit`. */
  readonly unfitRows: number;
  /** The records that are not in the table yet; null if that cannot be found out. */
  readonly lag: number | null;
  /** At most so many records were deleted from the topic before they were in the table. */
  readonly missedRecords: number;
  /** What the readers of the table should know, in sentences. The table is written nevertheless. */
  readonly warnings: readonly string[];
  /** Why the table cannot be written; null if nothing is wrong. */
  readonly problem: string | null;
  /** Whether the problem remains until somebody changes something. */
  readonly isRefused: boolean;
}

/** Why a table cannot be written. */
export interface Problem {
  readonly message: string;
  readonly isRefused: boolean;
}

export function problemOf(error: unknown): Problem {
  const isKnown = error instanceof LakeError || error instanceof ObjectStoreError;
  return {
    message: Error.isError(error) ? error.message : String(error),
    isRefused: isKnown && error.problem === "refused",
  };
}

/** Uses the last known state if the store does not respond. `problem`: that of the last commit on this node. */
export async function stateOf({
  table: { name, topic, topicId },
  writer,
  problem: ofCommit,
}: {
  readonly table: TableTopic & { readonly name: string };
  readonly writer: TableWriter;
  readonly problem: Problem | undefined;
}): Promise<TableState> {
  let found: Problem | undefined;
  const version = await writer.versions.load().catch((error: unknown) => {
    found = problemOf(error);
    return writer.versions.last;
  });
  let lag: number | null = null;
  try {
    if (version !== undefined || found === undefined) ({ lag } = await writer.progress(version));
  } catch (error) {
    // The writer may not have seen this version yet, or run on another node.
    if (error instanceof LakeError) found = problemOf(error);
  }
  const problem = found?.isRefused === true ? found : (ofCommit ?? found);
  const summary = (version && currentSnapshot(version.metadata)?.summary) ?? {};
  const count = (key: string) => Number(summary[key] ?? 0);
  return {
    ...{ name, topic, topicId, lag },
    location: writer.versions.location,
    uuid: version?.metadata["table-uuid"] ?? null,
    isLatest: version !== undefined && hasLatestRows(version.metadata),
    columns: version === undefined ? [] : columnsOf(version.metadata),
    // Deleted rows are in their files until these are merged.
    rows: count("total-records") - count("total-position-deletes"),
    files: count("total-data-files"),
    bytes: count("total-files-size"),
    unfitRows: Number(version?.metadata.properties[unfitProperty] ?? 0),
    missedRecords: version === undefined ? 0 : lossesOf(version.metadata).missed,
    warnings: version === undefined ? [] : warningsOf(version.metadata),
    problem: problem?.message ?? null,
    isRefused: problem?.isRefused === true,
  };
}

function warningsOf(metadata: TableMetadata): readonly string[] {
  const { missed, truncated } = lossesOf(metadata);
  const warnings: string[] = [];
  if (missed > 0)
    warnings.push(
      `The table has missed up to ${missed} records: they were deleted from the topic before they were rows. Only their producer can send them again.`,
    );
  if (truncated > 0)
    warnings.push(
      `The topic has lost up to ${truncated} records that the table has, for example in a recovery or an unclean election. Their rows remain, and new records have the same offsets.`,
    );
  if (currentSchema(metadata).fields.length >= columnsMax)
    warnings.push(
      `The table has reached the limit of ${columnsMax} columns, so new fields are in kafka_unfit. Columns that an engine drops make room.`,
    );
  return warnings;
}

function columnsOf(metadata: TableMetadata): readonly ColumnState[] {
  // Other engines can add columns with nested types, which are objects.
  return currentSchema(metadata).fields.map(
    ({ name, type }: { readonly name: string; readonly type: string | { readonly type: string } }) => ({
      name,
      type: typeof type === "string" ? type : type.type,
    }),
  );
}
