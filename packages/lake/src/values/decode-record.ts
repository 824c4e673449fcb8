/** Decodes a whole record. No record makes this fail, because its table would stop at it for ever. */
import type { RawRecord } from "@samsa/client/internals";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { headersText, keyText } from "./json-values.ts";
import type { ValueReader } from "./value-reader.ts";

/** The reader must have prepared the record. */
export function decodedRecord(partition: number, record: RawRecord, values: ValueReader): DecodedRecord {
  const { offset, timestamp: timestampMs } = record;
  try {
    const [key, headers] = [keyText(record.key), headersText(record)];
    return { partition, offset, timestampMs, key, headers, ...values.decode(record) };
  } catch (error) {
    // A compressed key or header can be longer than the longest string.
    const text = () => ({ error: String(error) });
    return { partition, offset, timestampMs, key: null, headers: null, fields: undefined, text };
  }
}
