/** The fields that every received record has, whatever kind of consumer has read it. */
import type { RecordView } from "@samsa/protocol/records";
import { headersByName } from "../values/repeated-headers.ts";

export type RecordHeaders = Readonly<Record<string, Buffer | null>>;

export type ReceivedRecordFields<Key, Value> = Omit<ReceivedRecord<Key, Value>, "headers" | "headerList">;

export class ReceivedRecord<Key, Value> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** When the record was written, in milliseconds since 1970. */
  readonly timestamp: number;
  readonly key: Key;
  readonly value: Value;
  readonly leaderEpoch: number;
  /** The headers by name. When a name occurs several times, this has the last one; `headerList` has them all. */
  readonly headers: RecordHeaders;
  readonly #headers: RecordView | undefined;

  /** @internal */
  constructor(fields: ReceivedRecordFields<Key, Value>, headers: RecordView | undefined) {
    this.topic = fields.topic;
    this.partition = fields.partition;
    this.offset = fields.offset;
    this.timestamp = fields.timestamp;
    this.key = fields.key;
    this.value = fields.value;
    this.leaderEpoch = fields.leaderEpoch;
    this.#headers = headers;
    this.headers = headers === undefined ? {} : headersByName(headers.headers);
  }

  get headerList(): readonly { readonly key: string; readonly value: Buffer | null }[] {
    return this.#headers?.headers ?? [];
  }
}
