/** A result that waits in memory for its commit. */
import type { SentRecord } from "@samsa/client";
import type { OutgoingRecord, TopicRecord } from "../../records/topic-record.ts";
import { type TraceScope, traceScopeOf } from "../../runtime/record-traces.ts";

/** Settles when a record is acknowledged or lost. Nobody has to await it. */
export type Sending = Pick<Promise<SentRecord>, "then" | "catch">;

export class HeldRecord implements Sending {
  readonly #record: OutgoingRecord;
  readonly #inTrace: TraceScope | undefined;
  #sending: Sending | undefined;
  /** Created only on demand, because few records are awaited. */
  #early: PromiseWithResolvers<SentRecord> | undefined;

  constructor({ topic, partition, key, value, timestamp, headers, isCopy }: OutgoingRecord, source?: TopicRecord) {
    // The application may reuse its buffers and headers.
    const ownHeaders = headers.length === 0 ? noHeaders : headers.map(copyHeader);
    const record = { topic, partition, key: copyOf(key), value: copyOf(value), timestamp, headers: ownHeaders };
    this.#record = isCopy ? { ...record, isCopy } : record;
    this.#inTrace = source && traceScopeOf(source);
  }

  release(send: (record: OutgoingRecord) => Sending): void {
    if (this.#inTrace !== undefined) this.#inTrace(() => this.#send(send));
    else this.#send(send);
  }

  #send(send: (record: OutgoingRecord) => Sending): void {
    this.#sending = send(this.#record);
    if (this.#early !== undefined) void this.#sending.then(this.#early.resolve, this.#early.reject);
  }

  // biome-ignore lint/suspicious/noThenProperty: it stands for the producer's promise.
  then<Sent = SentRecord, Lost = never>(
    onSent?: ((record: SentRecord) => Sent | PromiseLike<Sent>) | null,
    onLost?: ((error: unknown) => Lost | PromiseLike<Lost>) | null,
  ): Promise<Sent | Lost> {
    if (this.#sending !== undefined) return this.#sending.then(onSent, onLost);
    this.#early ??= Promise.withResolvers();
    return this.#early.promise.then(onSent, onLost);
  }

  catch<Lost = never>(onLost?: ((error: unknown) => Lost | PromiseLike<Lost>) | null): Promise<SentRecord | Lost> {
    return this.then(undefined, onLost);
  }
}

type Header = OutgoingRecord["headers"][number];

const noHeaders: readonly Header[] = [];

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes && Buffer.from(bytes);
}

function copyHeader({ key, value }: Header): Header {
  return { key, value: ArrayBuffer.isView(value) ? Buffer.from(value) : value };
}
