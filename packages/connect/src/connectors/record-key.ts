/** A field of a record's value as its key. */
import { getOwnField, isPlainObject } from "@samsa/values";
import type { Schema, SourceRecord } from "../connector/index.ts";

const text: Schema = { type: "string", optional: false };

/** Without a name the record stays as it is. One that lacks the field is refused. */
export function withKeyFromField(record: SourceRecord, key: string): SourceRecord {
  if (key === "") return record;
  const { value } = record.value;
  const found = isPlainObject(value) ? getOwnField(value, key) : Array.isArray(value) ? value[Number(key)] : undefined;
  if (found === undefined)
    return { ...record, refused: `The record has no field ${key}, which is configured as its key.` };
  return { ...record, key: { schema: typeof found === "string" ? text : undefined, value: found } };
}
