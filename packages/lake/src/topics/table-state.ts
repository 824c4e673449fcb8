/** What `samsa tables` and the console show of a table. */
import { messageOf, ObjectStoreError } from "@samsa/env";
import { createProblem, mergeProblems, type Problem, problemIfAny } from "@samsa/health/problems";
import { type ColumnType, childColumnsOf } from "../columns/column.ts";
import { evolveColumns, initialColumns } from "../columns/schema-evolution.ts";
import { LakeError } from "../lake-error.ts";
import {
  currentSchema,
  currentSnapshot,
  keepsOnlyLatestRows,
  newestTypeMapping,
  type TableMetadata,
  type TableSourceTopic,
  topicOfTable,
  typeMappingVersionOf,
  unfitRowsProperty,
} from "../table/table-metadata.ts";
import { parseDeclaredTypes } from "./declared-types.ts";
import { readLostOffsetCounts } from "./positions.ts";
import { tableProblemsOf } from "./table-problems.ts";
import type { TableWriter } from "./table-writer.ts";

export interface ColumnSummary {
  readonly name: string;
  /** As Iceberg names it, such as `long` or `list<string>`. */
  readonly type: string;
}

export interface TableState extends TableSourceTopic {
  readonly name: string;
  readonly location: string;
  /** Null before the topic has its table. */
  readonly uuid: string | null;
  /** Whether it has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The text of `--columns`. */
  readonly listedColumns: string;
  /** Whether a new table would have other column types, because of its release or of `--columns`. */
  readonly hasOutdatedColumns: boolean;
  readonly columns: readonly ColumnSummary[];
  readonly rows: number;
  readonly files: number;
  readonly bytes: number;
  /** The rows with something in `kafka_unfit`. */
  readonly unfitRows: number;
  /** The records that are not in the table yet; null if that cannot be found out. */
  readonly lag: number | null;
  /** At most so many records were deleted from the topic before they were in the table. */
  readonly missedRecords: number;
  /** The worst first. */
  readonly problems: readonly Problem[];
  /** The details of the problems that do not keep the table from being written. */
  readonly warnings: readonly string[];
  /** Why the table cannot be written; null if nothing is wrong. */
  readonly problem: string | null;
  /** Whether the problem remains until somebody changes something. */
  readonly isRefused: boolean;
}

/** Why a table cannot be written. */
export interface TableProblem {
  readonly message: string;
  readonly isRefused: boolean;
}

export function errorToTableProblem(error: unknown): TableProblem {
  const isKnown = error instanceof LakeError || error instanceof ObjectStoreError;
  return {
    message: messageOf(error),
    isRefused: isKnown && error.problem === "refused",
  };
}

/** Uses the last known state if the store does not respond. `problem`: that of the last commit on this node. */
export async function buildTableState({
  table: { name, topic, topicId, listedColumns = "" },
  writer,
  problem: ofCommit,
  isCached = false,
  ofSources,
}: {
  /** Returns the problems of the table's sources. It is called when the table is loaded. */
  readonly ofSources: () => readonly Problem[];
  readonly isCached?: boolean;
  readonly table: TableSourceTopic & { readonly name: string; readonly listedColumns?: string };
  readonly writer: TableWriter;
  readonly problem: TableProblem | undefined;
}): Promise<TableState> {
  let found: TableProblem | undefined;
  const stored = isCached
    ? writer.versions.last
    : await writer.versions.load().catch((error: unknown) => {
        found = errorToTableProblem(error);
        return writer.versions.last;
      });
  let lag: number | null = null;
  try {
    if (stored !== undefined || found === undefined) ({ lag } = await writer.progress(stored));
  } catch (error) {
    // The writer may not have seen this version yet, or run on another node.
    if (error instanceof LakeError) found = errorToTableProblem(error);
  }
  const problem = found?.isRefused === true ? found : (ofCommit ?? found);
  // Whoever may read this topic sees its state, so that has nothing of another topic's table.
  const version = stored && topicOfTable(stored.metadata)?.topic === topic ? stored : undefined;
  const summary = (version && currentSnapshot(version.metadata)?.summary) ?? {};
  const count = (key: string) => Number(summary[key] ?? 0);
  const unlisted = version === undefined ? [] : differentColumns(version.metadata, listedColumns);
  const listedWarning = `These columns do not have the types of --columns: ${unlisted.join(", ")}. samsa topics alter ${topic} --table${version && keepsOnlyLatestRows(version.metadata) ? " --latest" : ""}${name === topic ? "" : ` --table-name ${name}`} --replace-table fills the table again from the topic, with these types.`;
  const ofListed = problemIfAny("types-differ", "--columns", [unlisted.length > 0 ? listedWarning : undefined]);
  const ofRows = version ? tableProblemsOf(version.metadata, [...ofListed, ...ofSources()]) : [];
  return {
    name,
    topic,
    topicId,
    lag,
    listedColumns,
    hasOutdatedColumns:
      version !== undefined && (typeMappingVersionOf(version.metadata) < newestTypeMapping || unlisted.length > 0),
    location: writer.versions.location,
    uuid: version?.metadata["table-uuid"] ?? null,
    isLatest: version !== undefined && keepsOnlyLatestRows(version.metadata),
    columns: version ? summarizeColumns(version.metadata) : [],
    // Deleted rows are in their files until these are merged.
    rows: count("total-records") - count("total-position-deletes"),
    files: count("total-data-files"),
    bytes: count("total-files-size"),
    unfitRows: Number(version?.metadata.properties[unfitRowsProperty] ?? 0),
    missedRecords: version === undefined ? 0 : readLostOffsetCounts(version.metadata).missed,
    problems: mergeProblems([...laggingProblems(problem), ...ofRows]),
    warnings: ofRows.flatMap(({ details }) => details),
    problem: problem?.message ?? null,
    isRefused: problem?.isRefused === true,
  };
}

function laggingProblems(problem: TableProblem | undefined): Problem[] {
  if (problem === undefined) return [];
  return [
    { ...createProblem("table-lagging", "", problem.message), ...(problem.isRefused && { severity: "critical" }) },
  ];
}

/** The listed columns that the table has with other types, or that it ignores because it is of an earlier release. */
function differentColumns(metadata: TableMetadata, listedColumns: string): readonly string[] {
  try {
    const listed = parseDeclaredTypes(listedColumns);
    if (typeMappingVersionOf(metadata) === 1) return [...listed.keys()];
    const current = { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] };
    const [grown = [], fresh = []] = [current, initialColumns].map(
      (from) => evolveColumns(from, [], { listed }).columns,
    );
    const types = new Map(grown.map(({ name, type }) => [name, typeText(type)]));
    return fresh
      .filter(({ name, type }) => listed.has(name) && types.get(name) !== typeText(type))
      .map(({ name }) => name);
  } catch {
    // The writer reports an invalid list.
    return [];
  }
}

function typeText(type: ColumnType): string {
  if (typeof type === "string") return type;
  const members = childColumnsOf(type).map(
    (each) => `${type.type === "struct" ? `${each.name} ` : ""}${typeText(each.type)}`,
  );
  return `${type.type}<${members.join(", ")}>`;
}

export function summarizeColumns(metadata: TableMetadata): readonly ColumnSummary[] {
  return currentSchema(metadata).fields.map(({ name, type }) => ({ name, type: typeText(type) }));
}
