/** What the target of a row sink provides so that the worker can remove the rows that a view lacks. It is not public. */
import type { RowChange } from "./row-change.ts";

export interface RemovableRow {
  readonly name: string;
  /** The whole row as JSON. */
  readonly json: string;
  /** It has a name like the view's rows, but may belong to another program. */
  readonly mayBeForeign?: boolean;
}

export interface RemovableRows<Row extends RemovableRow = RemovableRow> {
  /**
   * Returns the name of the row of each change, which has a key. If that name is uncertain, it may return one that no
   * row has: the row is then removed, and the sink writes it again.
   */
  namesOf(changes: readonly RowChange[]): Promise<readonly string[]> | readonly string[];
  /** Yields nothing if the table is missing. */
  stored(): AsyncIterable<readonly Row[]>;
  /** It is only called after `stored` has ended. */
  remove(rows: readonly Omit<Row, "json">[]): Promise<void>;
  /** Rejects with RemovalRefused if a deletion of these rows would lose data that neither the view nor a saved row has. */
  requireLossless?(deletions: RewriteDeletions): Promise<void>;
}

/** The rows that a rewrite deletes. */
export interface RewriteDeletions {
  /** The view has deleted them once, and has them again. The sink repeats that deletion, and nobody saves the row. */
  readonly repeated: readonly string[];
  /** Whether the target has a row that the view lacks. It reads the whole target. */
  hasStale(): Promise<boolean>;
}

export interface RemovalSubject {
  /** That of the view. */
  readonly originalTopic: string;
  /** After the sink's transforms. */
  readonly topic: string;
}

/** The rows that the view lacks cannot be told from rows that must stay. The message is a clause. */
export class RemovalRefused extends Error {
  override readonly name = "RemovalRefused";
}

/** Throws RemovalRefused if another topic than the view's has written to the target. */
export function requireOnlyWriter(topics: readonly (string | undefined)[], { originalTopic }: RemovalSubject): void {
  const other = topics.find((topic) => topic !== undefined && topic !== originalTopic);
  if (other !== undefined) throw new RemovalRefused(`the topic ${other} has written to the same target`);
}
