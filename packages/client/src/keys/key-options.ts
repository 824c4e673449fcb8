/** The options and the results of a keyed topic's methods. */
import type { CallOptions } from "../cluster/deadline.ts";
import type { RecordHeaders } from "../consumer/received-record.ts";
import type { RecordToSend } from "../producer/producer.ts";

/** A committed record of one key, with its deserialized key and value. */
export interface KeyRecord<Key, Value> {
  readonly topic: string;
  readonly partition: number;
  /** Pass it as `after` to continue behind this record. The offsets of a key ascend, but are not consecutive. */
  readonly offset: number;
  /** When the record was written, in milliseconds since 1970. */
  readonly timestamp: number;
  readonly key: Key;
  readonly value: Value;
  /** The headers by name. When a name occurs several times, this has the last one. */
  readonly headers: RecordHeaders;
}

/** The result of `history`. Await it for a list of all records, or iterate over it to hold only a few at a time. */
export interface KeyHistory<Key, Value>
  extends Promise<KeyRecord<Key, Value>[]>,
    AsyncIterable<KeyRecord<Key, Value>> {}

/** The options of `history`. Without `timeoutMs`, the client's timeout applies to each request, not to the whole call. */
export interface HistoryOptions extends CallOptions {
  /** Only the records after this offset are read. By default all records are. */
  readonly after?: number | null | undefined;
  /** The most records to read. There is no limit by default. */
  readonly limit?: number | undefined;
  /** With true, the newest record comes first, and `limit` keeps the newest records. False by default. */
  readonly newestFirst?: boolean | undefined;
}

/** The options of `follow`. */
export interface FollowOptions {
  /** The loop begins after this offset. By default it begins with the key's first record. */
  readonly after?: number | null | undefined;
  /** Ends the loop without an error. By default only `kafka.close()` does. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `append`. */
export interface AppendOptions extends CallOptions {
  /** The offset of the key's last record, or null if the key must have no record. It is required. */
  readonly after: number | null;
  /** The headers of each record; none by default. */
  readonly headers?: RecordToSend<never, never>["headers"];
}

/** The options of `respond`. */
export interface RespondOptions<Key, Value> {
  /** The events begin after this offset, unless the request continues a stream. By default all records are sent. */
  readonly after?: number | null | undefined;
  /** Returns what the page gets as JSON, or undefined to leave the record out. By default the page gets the value. */
  readonly data?: (record: KeyRecord<Key, Value>) => unknown;
  /**
   * A response ends after about this time. The page reconnects, so that the route checks its login again. The
   * default is five minutes.
   */
  readonly recheckMs?: number;
}
