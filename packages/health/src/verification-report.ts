/** The result of a verification of copies, as Connect's REST API returns it and as users read it. */
import { formatCount } from "./checks/formatting.ts";

export interface CopyResult {
  readonly table: string;
  readonly topic: string;
  /** The name of a sink, or `tables` for an Iceberg table. Empty if the result applies to all copies. */
  readonly copy: string;
  /** `skipped`: no copy of its kind can be compared. `not compared`: no difference is proven, but a part is undecided. */
  readonly state: "equal" | "different" | "repaired" | "skipped" | "not compared" | "failed";
  readonly reason?: string;
  /** Of the source. */
  readonly rows?: number;
  readonly differences?: readonly {
    readonly kind: "missing" | "changed" | "extra";
    /** The values of the key as the copy has them. Without a key, those of the row. */
    readonly key: readonly string[];
  }[];
  /** The columns in which changed rows differ. */
  readonly columns?: readonly string[];
  /** A sentence for a missing table, and for each column that is missing or has another type. */
  readonly schema_differences?: readonly string[];
  /** There can be more differences than those listed. */
  readonly has_more?: boolean;
  /** Rows that could not be compared, because they have changed during each attempt. */
  readonly changing?: number;
}

export interface VerificationReport {
  readonly id: string;
  readonly is_done: boolean;
  /** What it does at the moment. */
  readonly activity: string;
  /** Read from the source so far. */
  readonly rows: number;
  /** Empty until it is done. */
  readonly results: readonly CopyResult[];
  /** Why it has ended early. */
  readonly error?: string;
}

/** The tables of a database source. */
export interface SourceSnapshots {
  readonly tables: readonly string[];
  /** Those whose snapshot is not complete. */
  readonly unfinished: readonly string[];
  /** The tables that the task has not found yet, or may not read. */
  readonly unseen?: readonly string[];
}

export interface SourceOutbox {
  /** The age of the oldest row that the source has not passed. Null if there is none, or if it delivers no outbox. */
  readonly waiting_ms: number | null;
}

/** What keeps a database source from reading all its tables. */
export interface SourceRepairs {
  /** Why it cannot continue at its offsets, so that they must be reset. */
  readonly lost_position?: string | undefined;
  /** It cannot start before the statements have run. */
  readonly is_blocked: boolean;
  /** SQL that the source's role may not run, in its order. */
  readonly statements: readonly string[];
}

export interface TableCopies {
  readonly table: string;
  readonly topic: string;
  readonly is_snapshot_done: boolean;
  /** The names are those of `CopyResult`. A table can fail while its connectors run. */
  readonly copies: readonly { readonly name: string; readonly has_failed: boolean }[];
}

/** The field `reason` of an error response. Only the endpoints that Kafka Connect lacks have it. */
export type WorkerErrorReason = "no-database-source";

/** It keeps the rows that rewrites have removed from the targets of sinks. */
export const removedRowsTopic = "connect-removed-rows";

export type ViewRewrite =
  | { readonly topic: string; readonly removed: number }
  /** `extra`: the rows that the view lacks, and that nobody has asked to remove. */
  | { readonly topic: string; readonly extra: number }
  /** `refusal`: a clause about the sink, which says why the rows that the view lacks cannot be removed. */
  | { readonly topic: string; readonly refusal: string };

export interface RewriteReport {
  readonly id: string;
  readonly is_done: boolean;
  /** Those of the sink's topics that belong to views, as far as they are done. */
  readonly views: readonly ViewRewrite[];
  readonly error?: string;
}

const shownKeysMax = 20;

/** Returns a line for each finding. `more` follows a list of keys that is cut. */
export function describeCopyResult(result: CopyResult, more = ""): string[] {
  const { reason, differences = [], columns, changing = 0 } = result;
  const lines = [...(result.schema_differences ?? [])];
  for (const [kind, all] of Map.groupBy(differences, ({ kind }) => kind)) {
    const keys = all.slice(0, shownKeysMax).map(({ key }) => (key.length === 1 ? key[0] : `(${key.join(", ")})`));
    lines.push(
      `${formatCount(all.length, `${kind} row`, "en")}: ${keys.join(", ")}${all.length > keys.length ? `, …${more}` : ""}`,
    );
  }
  if (columns !== undefined) lines.push(`Values differ in: ${columns.join(", ")}`);
  if (result.has_more) lines.push("The comparison has ended early, so more rows can differ.");
  if (changing > 0) lines.push(`${formatCount(changing, "row", "en")} kept changing, and could not be compared.`);
  return reason === undefined ? lines : [...lines, reason];
}
