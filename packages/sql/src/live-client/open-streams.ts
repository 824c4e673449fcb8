/**
 * A SQL server's open event streams of live queries for one user. Later requests add queries to them, or remove some.
 */
import { EpochStream } from "./epoch-stream.ts";
import { EventStream } from "./event-stream.ts";
import type { FollowRequest, LiveSource, Timers } from "./protocol.ts";
import type { RetainedRows } from "./retained-rows.ts";

export class OpenStreams {
  readonly #source: LiveSource;
  readonly #timers: Timers;
  readonly #retainedRows: RetainedRows;
  readonly #streams = new Map<string, EventStream>();

  constructor(source: LiveSource, timers: Timers, retainedRows: RetainedRows) {
    this.#retainedRows = retainedRows;
    this.#source = source;
    this.#timers = timers;
  }

  /** Returns the id of the stream that has taken the request; undefined if this server has none of the client's. */
  change({ add, streams }: FollowRequest): string | undefined {
    for (const [id, removed] of Object.entries(streams)) {
      const stream = this.#streams.get(id);
      if (stream === undefined) continue;
      for (const each of removed) stream.remove(each);
      for (const each of add)
        stream.add(each, (listener) => this.#source.follow({ ...each.query, label: each.label }, listener));
      return id;
    }
    return undefined;
  }

  /** The new stream closes when `signal` aborts. */
  open(id: string, { add, epochs }: FollowRequest, signal: AbortSignal): Pick<EventStream, "next"> {
    const stream = new (epochs ? EpochStream : EventStream)(this.#timers, this.#retainedRows);
    const close = (): void => {
      this.#streams.delete(id);
      stream.close();
    };
    this.#streams.set(id, stream);
    if (signal.aborted) close();
    else signal.addEventListener("abort", close, { once: true });
    this.change({ add, streams: { [id]: [] } });
    return stream;
  }
}
