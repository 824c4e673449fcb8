/**
 * A record as the page gets it, and a position in a topic.
 *
 * `key` and `value` are null if the record has none, and `{ base64: "", size: 0 }` if they are empty. Bytes are not
 * decoded here, so that invalid UTF-8 and 64-bit numbers are preserved. A value of null in a compacted topic is a
 * tombstone: it deletes the key.
 */
import type { RawRecord } from "@samsa/client/internals";
import { type Static, Type } from "typebox";
import type { SchemaDecodedValue, SchemaReader } from "../context.ts";
import { findInvalidHeaderNames } from "./header-names.ts";
import { decodeWithSchema } from "./record-schemas.ts";
import { type BytesPreview, toBytesPreview } from "./record-value.ts";
import { type RowChangeDto, toRowChangeDto } from "./row-change.ts";
import type { WindowOfKey } from "./windowed-keys.ts";

/** Headers are usually short, and a record may have thousands of them. */
const headersMax = 50;
const headerBytesMax = 256;
const schemaTextMax = 16 * 1024;

export interface HeaderDto {
  readonly name: string;
  /** The name has invalid UTF-8, so it cannot be written again. */
  readonly hasInvalidName?: true;
  readonly value: BytesPreview | null;
}

export interface RecordDto {
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds; -1 if the record has no timestamp. */
  readonly timestamp: number;
  /** Whether the timestamp was set by the producer, or by the broker on append. */
  readonly timestampType: "create" | "append";
  readonly key: BytesPreview | null;
  readonly value: BytesPreview | null;
  /** If the value is a change event of a database. */
  readonly change?: RowChangeDto;
  /** The first 50 headers, each with the first 256 bytes. */
  readonly headers: readonly HeaderDto[];
  /** The total number of headers. */
  readonly headerCount: number;
}

/** The next record to read in a partition; when reading backwards, the first one that is not read. */
export const partitionPositionSchema = Type.Object({
  partition: Type.Integer({ minimum: 0 }),
  offset: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
});
export type PartitionPosition = Readonly<Static<typeof partitionPositionSchema>>;

export function toRecordDto(
  partition: number,
  record: RawRecord,
  schemas?: SchemaReader,
  windowOf?: WindowOfKey,
): RecordDto {
  const headers = record.headers?.headers ?? [];
  const invalidNames = findInvalidHeaderNames(record);
  const reading = decodeWithSchema("value", record, schemas);
  const keyReading = decodeWithSchema("key", record, schemas);
  const [key, windowed] = [shownPart(record.key, keyReading), windowOf?.(record)];
  const change = toRowChangeDto({ key: keyReading?.text ?? record.key, value: reading?.text ?? record.value });
  return {
    partition,
    offset: record.offset,
    timestamp: record.timestamp,
    timestampType: record.timestampType,
    key:
      key && windowed
        ? { ...key, windowed: { ...windowed, key: (keyReading?.text ?? windowed.key).slice(0, schemaTextMax) } }
        : key,
    value: shownPart(record.value, reading),
    ...(change && { change }),
    headers: headers.slice(0, headersMax).map(({ key, value }, index) => ({
      name: key.length > headerBytesMax ? `${key.slice(0, headerBytesMax)}…` : key,
      ...(invalidNames.has(index) && { hasInvalidName: true }),
      value: toBytesPreview(value, headerBytesMax),
    })),
    headerCount: headers.length,
  };
}

function shownPart(bytes: Buffer | null, reading: SchemaDecodedValue | undefined): BytesPreview | null {
  const shown = toBytesPreview(bytes);
  if (shown === null || reading === undefined) return shown;
  return { ...shown, bySchema: { ...reading, text: reading.text.slice(0, schemaTextMax) } };
}
