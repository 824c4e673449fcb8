/** The records of `_schemas`, and those that the operations write. */
import { encodeSchemasTopicKey, type SchemasTopicKey } from "./record-key.ts";

/** JSON that the registry stores unchanged. */
export type JsonObject = Readonly<Record<string, unknown>>;

export interface SchemasTopicRecord {
  readonly key: string;
  /** Null or empty if the key is deleted: Karapace writes one, Confluent's registry the other. */
  readonly value: string | null;
}

export function createStoredRecord(key: SchemasTopicKey, value: JsonObject): SchemasTopicRecord {
  return { key: encodeSchemasTopicKey(key), value: JSON.stringify(value) };
}

export function createTombstone(key: string): SchemasTopicRecord {
  return { key, value: null };
}
