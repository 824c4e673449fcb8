/**
 * The records that producers have sent, to compare with everything that is read. Values contain their sender and
 * number, so that a record identifies itself.
 */
import type { Int64 } from "@samsa/protocol";
import type { Record, RecordToWrite } from "@samsa/protocol/records";

/** A record as plain text and numbers: equal if all bytes are equal. */
export interface SentRecord {
  /** `<order>#<number>` */
  readonly id: string;
  /**
   * Records with the same `order` must stay in sequence: those of an idempotent producer, or of one connection of a
   * plain one.
   */
  readonly order: string;
  readonly number: number;
  readonly timestamp: Int64;
  readonly key: string | null;
  readonly value: string;
  readonly headers: readonly string[];
}

export interface SentBatch {
  readonly records: readonly SentRecord[];
  /** `open`: the record may be in the log, or may still get there. */
  outcome: "open" | "acknowledged" | "refused";
}

/** Sizes vary, so that batches end at any position in buffers, pages and segments. */
export function recordToSend(order: string, number: number, timestamp: number, valueBytes: number): SentRecord {
  const id = `${order}#${number}`;
  const value = `${id} ${"samsa ".repeat(Math.ceil(valueBytes / 6))}`.slice(0, Math.max(valueBytes, id.length + 1));
  const key = number % 3 === 0 ? null : `key ${number % 7}`;
  const headers = number % 5 === 0 ? [`number=${number}`, "empty=null"] : [];
  return { id, order, number, timestamp, key, value, headers };
}

export function toRecordToWrite({ timestamp, key, value, headers }: SentRecord): RecordToWrite {
  return {
    timestamp,
    key: key === null ? null : Buffer.from(key),
    value: Buffer.from(value),
    headers: headers.map((header) => {
      const [name = "", text = ""] = header.split("=");
      return { key: name, value: text === "null" ? null : Buffer.from(text) };
    }),
  };
}

/** Identifies a record by its contents. */
export function identifyReadRecord({ timestamp, key, value, headers }: Record): SentRecord {
  const text = value?.toString() ?? "";
  const [id = ""] = text.split(" ", 1);
  const [order = "", number = ""] = id.split("#");
  return {
    id,
    order,
    number: Number(number),
    timestamp,
    key: key?.toString() ?? null,
    value: text,
    headers: headers.map((header) => `${header.key}=${header.value?.toString() ?? "null"}`),
  };
}
