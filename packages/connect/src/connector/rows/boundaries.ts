/** How a database source tells the worker where its transactions end. It is not public. */

/** `request`: a reader waits for the result. */
export type ProbeCause = "request" | "heartbeat";

export interface BoundarySource<Position> {
  readonly topicPrefix: string;
  /** Returns the topics of all its tables, before transforms. */
  topics(): readonly string[];
  /** Returns a test of whether a position has all that the database committed before this call. */
  probe(cause: ProbeCause): Promise<(position: Position) => boolean>;
}

export interface BoundaryMarker<Position> extends Disposable {
  /** The records yielded so far are the database's state at the position, except in the topics `uncovered`. */
  mark(position: Position, uncovered: readonly string[]): void;
}

/** Must be called before the first record. Resolves with undefined if the worker may not publish boundaries. */
export type BoundaryOpener = <Position>(
  source: BoundarySource<Position>,
) => Promise<BoundaryMarker<Position> | undefined>;
