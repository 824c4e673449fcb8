/**
 * The format of a database source's progress topic, which is compacted and has one partition.
 *
 *   key          value             writer
 *   topic:NAME   TopicProgress     the connector, in each transaction that changes it
 *   source       SourceProgress    the connector, after these; they apply together with it
 *   snapshot     SnapshotProgress  a connector without boundaries; a later `source` withdraws it
 *   request      empty             a reader that waits for a boundary
 *
 * A boundary is a point between two transactions of the database. A tombstone withdraws a topic, or the source.
 * A `source` without this topic's id tells of a connector that has no boundary here yet: it is new, or was restored.
 */

/**
 * Why a topic does not follow its table. It ends with its cause.
 *
 *   removed   the table was dropped, renamed or excluded
 *   unread    the connector may not read the table, or the database does not send its changes
 *   differs   the changes arrive, but the topic may lack earlier ones
 */
export interface TableFault {
  readonly kind: "removed" | "unread" | "differs";
  /** Whole sentences with the remedy. They quote no record. */
  readonly reason: string;
}

/** A boundary of a table whose snapshot only renews some columns, as after ALTER TABLE. It holds for the others. */
export interface PartialBoundary {
  readonly ends: readonly number[];
  readonly outdatedColumns: readonly string[];
}

/** The type has PostgreSQL's name for it. */
export type KeyColumn = readonly [name: string, sqlType: string];

export interface TopicProgress {
  /** Empty while the topic does not exist. */
  readonly topicId: string;
  /** By partition, the offset after all that the connector has written. Later records are another writer's. */
  readonly written: readonly number[];
  /** The end offsets at the source's last boundary; null if that does not cover the topic. */
  readonly ends: readonly number[] | null;
  /** While `ends` is null or there is a fault: the source's `completeMs` when the topic was last complete. */
  readonly completeMs?: number;
  readonly fault?: TableFault;
  /** Only while `ends` is null, so readers that do not know it wait. */
  readonly partial?: PartialBoundary;
  /** The columns that the table has lost. No record shows that until a row changes. */
  readonly droppedColumns?: readonly string[];
  /** The columns of the table's key, if it has had other ones or other types. It is empty if the table has lost its key. */
  readonly newKey?: readonly KeyColumn[];
  /** For a table that has or recently had children by INHERITS: the topics of its descendants. */
  readonly descendants?: readonly string[];
  /** The table's policies do not apply to its topic. No boundary with later changes comes without this flag. */
  readonly hasRowSecurity?: true;
}

export interface SourceProgress {
  readonly version: 1;
  readonly connector: string;
  /** A copy of the progress topic has another id, and its offsets mean nothing. */
  readonly progressTopicId: string;
  /** The boundary has all that the database committed before this time of the worker's clock; 0 if none is known. */
  readonly completeMs: number;
  /** The boundary has all that the database committed before any record below this offset was appended. */
  readonly completeOffset: number;
  /** When the database committed the newest change that the connector has read, by its clock. It only measures delays. */
  readonly newestChangeMs?: number | undefined;
  /** Since the boundary, the connector has committed records without their position in the database. */
  readonly isAheadOfPosition?: boolean;
  /**
   * Faults, partial boundaries, dropped columns and new keys are valid only if this flag is set. A worker that does not
   * report them leaves the outdated entries of another worker in the topic.
   */
  readonly reportsFaults?: boolean;
}

/** It has no offsets, so it also holds in a restored backup. */
export interface SnapshotProgress {
  readonly version: 1;
  readonly connector: string;
  /** `complete`: the topics have all rows of the snapshot. MongoDB's changes follow them. */
  readonly state: "running" | "complete";
  /** Why topics may lack rows, by their names. The empty name stands for all. */
  readonly differences?: Readonly<Record<string, string>> | undefined;
}

export const sourceProgressKeys = {
  source: "source",
  snapshot: "snapshot",
  request: "request",
  topicPrefix: "topic:",
} as const;

/** A running source publishes at least so often. */
export const sourceHeartbeatMs = 5000;

const namePattern = /^_samsa-source-([0-9a-f]{8})-(.*)$/;

export interface SourceProgressName {
  /** Eight hexadecimal digits that identify the connector. */
  readonly owner: string;
  /** It tells which topics must wait while the progress topic cannot be read. */
  readonly topicPrefix: string;
}

export function sourceProgressTopic({ owner, topicPrefix }: SourceProgressName): string {
  return `_samsa-source-${owner}-${topicPrefix}`.slice(0, 249);
}

export function parseSourceProgressTopic(name: string): SourceProgressName | undefined {
  const [, owner, topicPrefix = ""] = namePattern.exec(name) ?? [];
  return owner === undefined ? undefined : { owner, topicPrefix };
}

/** Returns undefined for a tombstone, and for any other format. */
export function parseTopicProgress(value: Buffer | null): TopicProgress | undefined {
  const { topicId, written, ends, completeMs, fault, partial, droppedColumns, newKey, descendants, hasRowSecurity } =
    parseFields(value);
  if (typeof topicId !== "string" || !isOffsets(written) || (ends !== null && !isOffsets(ends))) return undefined;
  return {
    topicId,
    written,
    ends,
    ...(isCount(completeMs) && { completeMs }),
    ...(isFault(fault) && { fault }),
    ...(isPartialBoundary(partial) && { partial }),
    ...(isNames(droppedColumns) && { droppedColumns }),
    ...(isKey(newKey) && { newKey }),
    ...(isNames(descendants) && { descendants }),
    ...(hasRowSecurity === true && { hasRowSecurity }),
  };
}

/** Returns undefined for a tombstone, and for any other format. */
export function parseSourceProgress(value: Buffer | null): SourceProgress | undefined {
  const { version, connector, progressTopicId, completeMs, completeOffset, ...flags } = parseFields(value);
  if (version !== 1 || typeof connector !== "string" || typeof progressTopicId !== "string") return undefined;
  if (!isCount(completeMs) || !isCount(completeOffset)) return undefined;
  return {
    version,
    connector,
    progressTopicId,
    completeMs,
    completeOffset,
    ...(isCount(flags.newestChangeMs) && { newestChangeMs: flags.newestChangeMs }),
    isAheadOfPosition: flags.isAheadOfPosition === true,
    reportsFaults: flags.reportsFaults === true,
  };
}

/** Returns undefined for a tombstone, and for any other format. */
export function parseSnapshotProgress(value: Buffer | null): SnapshotProgress | undefined {
  const { version, connector, state, differences } = parseFields(value);
  if (version !== 1 || typeof connector !== "string" || (state !== "running" && state !== "complete")) return undefined;
  const reasons = Object.entries(differences ?? {}).map(([topic, reason]) => [topic, String(reason)]);
  return { version, connector, state, differences: Object.fromEntries(reasons) };
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isOffsets = (value: unknown): value is number[] => Array.isArray(value) && value.every(isCount);
const isNames = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((name) => typeof name === "string");

const isKey = (value: unknown): value is KeyColumn[] =>
  Array.isArray(value) && value.every((column) => isNames(column) && column.length === 2);

export function isPartialBoundary(value: unknown): value is PartialBoundary {
  const { ends, outdatedColumns } = (value ?? {}) as Partial<PartialBoundary>;
  return isOffsets(ends) && isNames(outdatedColumns);
}

function isFault(value: unknown): value is TableFault {
  const { kind, reason } = (value ?? {}) as Partial<TableFault>;
  return (kind === "removed" || kind === "unread" || kind === "differs") && typeof reason === "string";
}

function parseFields(value: Buffer | null): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(String(value)) ?? {};
  } catch {
    return {};
  }
}
