/**
 * The sending end of a connection. It keeps two results of each query: the one that the client has, and the newest. So
 * a slow client skips steps, and nothing queues up for it.
 */
import {
  type AddedQuery,
  digestOf,
  haveSameColumns,
  heartbeatMs,
  type LiveResult,
  type Timers,
  type Update,
} from "./protocol.ts";

interface SentQuery {
  readonly id: number;
  readonly digest: string | undefined;
  sent?: LiveResult;
  newest?: Update;
  stop?: () => void;
}

/** An event takes no further frames beyond this length. */
const eventLengthMax = 256 * 1024;

export class EventStream {
  readonly #timers: Timers;
  readonly #queries = new Map<number, SentQuery>();
  readonly #due = new Set<SentQuery>();
  #state: "quiet" | "heartbeat due" | "closed" = "quiet";
  #heartbeat: { cancel(): void } | undefined;
  #wake: (() => void) | undefined;

  constructor(timers: Timers) {
    this.#timers = timers;
    // Frameworks send the headers only with the first event.
    this.#beat();
  }

  add({ id, digest }: AddedQuery, follow: (listener: (update: Update) => void) => () => void): void {
    if (this.#state === "closed") return;
    this.remove(id);
    const query: SentQuery = { id, digest };
    this.#queries.set(id, query);
    query.stop = follow((update) => {
      const before = query.newest;
      query.newest = update;
      // Mere progress waits for the heartbeat.
      if (before !== undefined && isMereProgress(before, update)) return;
      this.#due.add(query);
      this.#wake?.();
    });
  }

  remove(id: number): void {
    const query = this.#queries.get(id);
    if (query === undefined) return;
    query.stop?.();
    this.#queries.delete(id);
    this.#due.delete(query);
  }

  /** Waits for the next event. Returns undefined once the stream is closed. */
  async next(): Promise<string | undefined> {
    while (this.#state === "quiet" && this.#due.size === 0)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    if (this.#state === "closed") return undefined;
    this.#state = "quiet";
    let frames = "";
    for (const query of this.#due) {
      if (frames.length > eventLengthMax) break;
      this.#due.delete(query);
      frames += (frames && ",") + takeFrame(query);
    }
    return `data: [${frames}]\n\n`;
  }

  close(): void {
    this.#state = "closed";
    this.#heartbeat?.cancel();
    for (const id of this.#queries.keys()) this.remove(id);
    this.#wake?.();
  }

  #beat(): void {
    for (const query of this.#queries.values())
      if (query.newest !== undefined && "rows" in query.newest && query.newest !== query.sent) this.#due.add(query);
    this.#state = "heartbeat due";
    this.#heartbeat = this.#timers.setTimer(heartbeatMs, () => this.#beat());
    this.#wake?.();
  }
}

function isMereProgress(before: Update, after: Update): boolean {
  return "rows" in before && "rows" in after && before.rows === after.rows && before.warning === after.warning;
}

function takeFrame(query: SentQuery): string {
  const { id, digest } = query;
  const newest = query.newest as Update;
  if ("error" in newest) return JSON.stringify({ id, ...newest });
  const { columns, rows, view, step, completeMs, warning } = newest;
  const sent = query.sent ?? (digest !== undefined && digest === digestOf(newest) ? newest : undefined);
  const head = JSON.stringify({
    id,
    view,
    step,
    completeMs,
    warning,
    ...(!haveSameColumns(sent, newest) && { columns }),
  });
  query.sent = newest;
  return sent?.rows === rows ? head : `${head.slice(0, -1)},"rows":[${editsOf(sent?.rows ?? [], rows)}]}`;
}

/** Returns the JSON of each `RowEdit`. */
function editsOf(before: readonly string[], rows: readonly string[]): string[] {
  const positions = new Map<string, number>();
  for (let at = before.length - 1; at >= 0; at--) positions.set(before[at] as string, at);
  const edits: string[] = [];
  for (let at = 0; at < rows.length; ) {
    const from = positions.get(rows[at] as string);
    let count = 1;
    while (from !== undefined && at + count < rows.length && rows[at + count] === before[from + count]) count++;
    edits.push(from === undefined ? (rows[at] as string) : JSON.stringify({ from, count }));
    at += count;
  }
  return edits;
}
