/** How a database source tells the worker where its transactions end. It is not public. */

import type { KeyColumn, TableFault } from "@samsa/client/internals";
import type { Problem } from "@samsa/health/problems";

/** The tables at a boundary, by their topics before transforms. A source passes the same object until they change. */
export interface SourceTables {
  readonly topics: readonly string[];
  /** What the catalog shows now. The worker adds removed tables, and the source's stored problems. */
  readonly faults: ReadonlyMap<string, TableFault>;
  /** The columns that tables have lost. */
  readonly droppedColumns?: ReadonlyMap<string, readonly string[]>;
  /** The keys of the tables that have had another one. */
  readonly newKeys?: ReadonlyMap<string, readonly KeyColumn[]>;
  /** The topics of the tables that inherit from a table. */
  readonly descendants?: ReadonlyMap<string, readonly string[]>;
  /** By the topic of each table that is read, whether it has row-level security. */
  readonly rowSecurity?: ReadonlyMap<string, boolean>;
}

/** `request`: a reader waits for the result. */
export type ProbeCause = "request" | "heartbeat";

export interface BoundarySource<Position> {
  readonly topicPrefix: string;
  /** Returns the topic of a table, as problems name that, before transforms. */
  topicOf(table: string): string;
  /** Returns the topics of all its tables, before transforms. */
  topics(): readonly string[];
  /** The same for those that earlier runs have read, and that it no longer reads. */
  formerTopics?(): readonly string[];
  /** Whether a stored problem may affect all tables, although its code or its subject does not say so. */
  affectsAllTables?(problem: Problem): boolean;
  /** Returns a test of whether a position has all that the database committed before this call, also in its catalog. */
  probe(cause: ProbeCause): Promise<(position: Position) => boolean>;
  /**
   * For a database whose log lacks DDL. Resolves with false if a table may have gone unnoticed before the position. The
   * source then marks another boundary.
   */
  confirm?(position: Position): Promise<boolean>;
}

/** By topic. */
export type OutdatedColumns = ReadonlyMap<string, readonly string[]>;

export interface BoundaryMarker<Position> extends Disposable {
  /**
   * The records yielded so far are the database's state at the position, except in the topics `uncovered`. Those of
   * them in `outdatedColumns` differ only in these columns.
   */
  mark(position: Position, uncovered: readonly string[], tables: SourceTables, outdatedColumns?: OutdatedColumns): void;
}

/** Must be called before the first record. Resolves with undefined if the worker may not publish boundaries. */
export type BoundaryOpener = <Position>(
  source: BoundarySource<Position>,
) => Promise<BoundaryMarker<Position> | undefined>;

/** A source without boundaries, which only tells whether its snapshot is complete. */
export interface SnapshotSource extends Pick<BoundarySource<unknown>, "topicPrefix" | "topicOf"> {
  /** Whether it has no stored position. */
  readonly isNew: boolean;
  /** Changes follow the snapshot, so the source calls `reportSnapshotState`. Otherwise it ends after the snapshot. */
  readonly continues?: boolean;
}
