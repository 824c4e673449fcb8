/** Reads the headers that consumers, streams, connectors and share groups add to their dead letters. */
import type { ReceivedRecord } from "../consumer/received-record.ts";

export type StoredRecord = ReceivedRecord<Buffer | null, Buffer | null>;
type Headers = StoredRecord["headerList"];

/** `first` begins the headers of one failure. */
const formats = [
  { writer: "consumer", prefix: "dead-letter.", first: "topic", error: "error" },
  { writer: "streams", prefix: "__streams.errors.", first: "exception", error: "message" },
  { writer: "connector", prefix: "__connect.errors.", first: "topic", error: "exception.message" },
  { writer: "share-group", prefix: "__dlq.errors.", first: "topic", error: "message" },
] as const;

export interface DeadLetter {
  readonly writer: (typeof formats)[number]["writer"];
  /** Where the record was read. A source connector's record has no offset, because it never reached its topic. */
  readonly origin: { readonly topic: string; readonly partition: number | null; readonly offset: number | null };
  /** Null for a consumer without a group, and if the writer has not recorded its group, as with Kafka Streams. */
  readonly group: string | null;
  readonly error: string;
  /** The timestamp of the failed record. Null if the letter lacks it, as with share groups and other products. */
  readonly timestamp: number | null;
  /** What a stream has already done with the record, as a `RecordEffect`. */
  readonly effect: string | undefined;
  /** The headers of the record that failed. */
  readonly headers: Headers;
}

/** Returns undefined for other records. If a dead letter has failed again, this describes the last failure. */
export function parseDeadLetter(all: Headers): DeadLetter | undefined {
  for (let start = all.length - 1; start >= 0; start--) {
    const format = formats.find(({ prefix, first }) => all[start]?.key === prefix + first);
    if (format === undefined) continue;
    const { writer, prefix } = format;
    const added = all.slice(start);
    const text = (name: string): string | undefined =>
      added.find(({ key }) => key === prefix + name)?.value?.toString();
    const number = (name: string): number | null => (/^\d{1,15}$/.test(text(name) ?? "") ? Number(text(name)) : null);
    const topic = text("topic");
    if (!topic) return undefined;
    const connector = text("connector.name");
    return {
      writer,
      origin: { topic, partition: number("partition"), offset: number("offset") },
      group: text("group") ?? (connector === undefined ? null : `connect-${connector}`),
      error: text(format.error) ?? "",
      timestamp: number("timestamp"),
      effect: text("effect"),
      headers: all.filter(({ key }, index) => index < start || !key.startsWith(prefix)),
    };
  }
  return undefined;
}
