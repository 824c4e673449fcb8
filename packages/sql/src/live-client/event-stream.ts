/**
 * Sends the results of live queries as server-sent events, for a SQL server and for an application's handler. It keeps
 * two results of each query: the client's and the newest. So a slow client skips steps, and nothing queues up.
 *
 * An event is a list of *frames*, one for each query that is *due* because it has news. A frame's rows are *edits*: new
 * rows, and runs of the rows that the client has, as in `[{ "from": 0, "count": 9 }, [10, "new"]]`.
 */

import {
  type AddedQuery,
  digestOf,
  type Frame,
  haveSameColumns,
  heartbeatMs,
  type LiveResult,
  problemOf,
  type ResultFrame,
  type Timers,
  type Update,
} from "./protocol.ts";
import { lengthOf, RetainedRows, type RowRetainer } from "./retained-rows.ts";
import { inPieces, withRows } from "./text-pieces.ts";
import { assertTransition, type Transitions } from "./transitions.ts";

interface SentQuery extends Pick<AddedQuery, "id" | "digest" | "notice"> {
  sent?: LiveResult;
  newest?: Update;
  stop?: () => void;
  /** The memory that this client alone keeps alive: at least the length of the rows in `sent` that `newest` lacks. */
  retainedLength: number;
}

/** A frame with `edits` has them as its `rows`. */
interface EncodedFrame {
  readonly head: string;
  readonly edits?: readonly string[];
}

type State = "quiet" | "event due" | "closed";

const transitions: Transitions<State> = {
  quiet: ["quiet", "event due", "closed"],
  "event due": ["quiet", "closed"],
  closed: ["closed"],
};

/** Most steps change few rows, and so many searches cost less than a Map of all rows. */
const searchesMax = 8;

export class EventStream implements RowRetainer {
  retainedLength = 0;
  /** Whether an event had something that the client did not know when it added the queries. */
  protected hasSentNews = false;
  protected readonly queries: Map<number, SentQuery> = new Map();
  readonly #timers: Timers;
  readonly #retainedRows: RetainedRows;
  readonly #eventLengthMax: number;
  readonly #due = new Set<SentQuery>();
  #state: State = "quiet";
  #heartbeat: { cancel(): void } | undefined;
  /** Set while the client waits for an event. */
  #wake: (() => void) | undefined;
  /** The next piece of an event that has begun, and those after it. */
  #unsent: { readonly piece: string; readonly rest: Iterator<string, void> } | undefined;

  /** An event takes no further frames beyond `eventLengthMax`. */
  constructor(timers: Timers, retainedRows: RetainedRows = new RetainedRows(), eventLengthMax: number = 256 * 1024) {
    this.#retainedRows = retainedRows;
    this.#timers = timers;
    this.#eventLengthMax = eventLengthMax;
    // Frameworks send the headers only with the first event.
    this.#beat();
  }

  add({ id, digest, notice }: AddedQuery, follow: (listener: (update: Update) => void) => () => void): void {
    if (this.#state === "closed") return;
    this.remove(id);
    const query: SentQuery = { id, digest, notice, retainedLength: 0 };
    this.queries.set(id, query);
    query.stop = follow((update) => {
      const before = query.newest;
      query.newest = update;
      // Mere progress waits for the heartbeat.
      if (before && "rows" in before && "rows" in update && this.isMereProgress(before, update)) return;
      this.#due.add(query);
      if (this.#wake === undefined) this.#retainOutdatedRows(query, before, update);
      else this.#wake();
    });
  }

  remove(id: number): void {
    const query = this.queries.get(id);
    if (query === undefined) return;
    query.stop?.();
    this.queries.delete(id);
    this.#due.delete(query);
    this.#retain(query, 0);
  }

  /** Waits for the next event, or returns its next piece. Returns undefined once the stream is closed. */
  async next(): Promise<string | undefined> {
    if (this.#unsent !== undefined) return this.#takePiece(this.#unsent.piece, this.#unsent.rest);
    while (this.#state === "quiet" && this.#due.size === 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      // A step outdates results, moves frontiers and runs the queries again. One event should have all of that.
      if (this.#timers.defer) await new Promise<void>((resolve) => this.#timers.defer?.(resolve));
    }
    this.#wake = undefined;
    if (this.#state === "closed") return undefined;
    this.#become("quiet");
    const frames: EncodedFrame[] = [];
    let length = 0;
    for (const query of this.#due) {
      if (length > this.#eventLengthMax) break;
      this.#due.delete(query);
      const frame = this.#takeFrame(query);
      length += frame.head.length + lengthOf(frame.edits ?? []);
      frames.push(frame);
    }
    if (this.#due.size === 0) for (const frame of this.lastFrames()) frames.push({ head: JSON.stringify(frame) });
    const pieces = inPieces(textsOfEvent(frames));
    return this.#takePiece(pieces.next().value as string, pieces);
  }

  abandon(): void {
    this.#unsent = undefined;
    this.close();
  }

  /** An event that has begun is still finished. */
  close(): void {
    this.#become("closed");
    this.#heartbeat?.cancel();
    for (const id of this.queries.keys()) this.remove(id);
    this.#wake?.();
  }

  protected get isInEvent(): boolean {
    return this.#unsent !== undefined;
  }

  protected get hasDueFrames(): boolean {
    return this.#due.size > 0;
  }

  protected readonly requestEvent = (): void => {
    if (this.#state === "quiet") this.#become("event due");
    this.#wake?.();
  };

  protected isMereProgress(before: LiveResult, after: LiveResult): boolean {
    return before.rows === after.rows && before.warning === after.warning;
  }

  protected epochsOf(_result: LiveResult): Pick<ResultFrame, "epochs" | "frontier"> {
    return {};
  }

  /** Returns the edits of a query's first frame, if they can refer to other rows that the client has. */
  protected firstEdits(_rows: readonly string[]): string[] | undefined {
    return undefined;
  }

  /** Returns the frames that must not overtake an update. They are only asked for when no query is due. */
  protected lastFrames(): Frame[] {
    return [];
  }

  #become(state: State): void {
    assertTransition(transitions, this.#state, state);
    this.#state = state;
  }

  #beat(): void {
    for (const query of this.queries.values())
      if (query.newest !== undefined && "rows" in query.newest && query.newest !== query.sent) this.#due.add(query);
    this.#heartbeat = this.#timers.setTimer(heartbeatMs, () => this.#beat());
    this.requestEvent();
  }

  #takePiece(piece: string, rest: Iterator<string, void>): string {
    const { done, value } = rest.next();
    this.#unsent = done ? undefined : { piece: value, rest };
    return piece;
  }

  #retainOutdatedRows(query: SentQuery, before: Update | undefined, after: Update): void {
    if (this.queries.get(query.id) !== query || query.sent === undefined || !(before && "rows" in before)) return;
    const replaced = this.#retainedRows.replacedLength(before.rows, "rows" in after ? after.rows : []);
    if (replaced > 0) this.#retain(query, Math.min(query.retainedLength + replaced, lengthOf(query.sent.rows)));
  }

  #retain(query: SentQuery, length: number): void {
    const added = length - query.retainedLength;
    query.retainedLength = length;
    this.retainedLength += added;
    this.#retainedRows.add(this, added);
  }

  #takeFrame(query: SentQuery): EncodedFrame {
    const { id, digest } = query;
    const newest = query.newest as Update;
    this.hasSentNews ||= problemOf(newest) !== query.notice;
    if ("error" in newest) return { head: JSON.stringify({ id, ...newest }) };
    const { columns, rows, view, step, completeMs, warning } = newest;
    const sent = query.sent ?? (digest !== undefined && digest === digestOf(newest) ? newest : undefined);
    const firstEdits = sent === undefined ? this.firstEdits(rows) : undefined;
    const head = JSON.stringify({
      id,
      digest: firstEdits && digestOf(newest),
      view,
      step,
      completeMs,
      warning,
      ...this.epochsOf(newest),
      ...(!haveSameColumns(sent, newest) && { columns }),
    });
    query.sent = newest;
    this.#retain(query, 0);
    this.hasSentNews ||= sent?.rows !== rows;
    if (sent?.rows === rows) return { head };
    return { head, edits: sent === undefined ? (firstEdits ?? rows) : editsOf(sent.rows, rows) };
  }
}

function* textsOfEvent(frames: readonly EncodedFrame[]): Generator<string, void, undefined> {
  yield "data: [";
  for (const [at, { head, edits }] of frames.entries()) {
    if (at > 0) yield ",";
    if (edits === undefined) yield head;
    else yield* withRows(head, edits);
  }
  yield "]\n\n";
}

/** Returns the JSON of each `RowEdit`. */
function editsOf(before: readonly string[], rows: readonly string[]): string[] {
  let positions: Map<string, number> | undefined;
  const edits: string[] = [];
  for (let at = 0; at < rows.length;) {
    if (edits.length === searchesMax) positions = firstPositionsOf(before);
    const from = positions ? (positions.get(rows[at] as string) ?? -1) : before.indexOf(rows[at] as string);
    let count = 1;
    while (from >= 0 && at + count < rows.length && rows[at + count] === before[from + count]) count++;
    edits.push(from < 0 ? (rows[at] as string) : JSON.stringify({ from, count }));
    at += count;
  }
  return edits;
}

function firstPositionsOf(rows: readonly string[]): Map<string, number> {
  const positions = new Map<string, number>();
  for (let at = rows.length - 1; at >= 0; at--) positions.set(rows[at] as string, at);
  return positions;
}
