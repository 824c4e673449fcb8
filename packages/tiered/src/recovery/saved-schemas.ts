/**
 * Copies of the registry's topic in the store. It is compacted and therefore not tiered, but recovered records cannot be
 * decoded without it.
 *
 * Invariant: each broker writes its own object, so a late write never replaces a newer copy.
 */
import { objectContentFromBytes } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { JsonFieldReader } from "../layout/json-fields.ts";
import type { ObjectStoreLocation } from "./stored-topic-state.ts";

export interface SchemasBackupContent {
  /** The id of the registry's topic. */
  readonly topicId: string;
  /** The offset after the last record. */
  readonly endOffset: number;
  /** The latest value of each key, in the order of the log. */
  readonly records: readonly { readonly key: string; readonly value: string }[];
}

function folderOf(prefix: string, topicId: string): string {
  return `${prefix}samsa-schemas/${topicId}/`;
}

/** Rejects with `ObjectStoreError`. */
export function writeSchemasBackup(
  { store, prefix }: ObjectStoreLocation,
  brokerId: number,
  schemas: SchemasBackupContent,
): Promise<void> {
  const content = Buffer.from(`${JSON.stringify({ version: 1, ...schemas })}\n`);
  return store.put(`${folderOf(prefix, schemas.topicId)}${brokerId}.json`, objectContentFromBytes(content));
}

/** Resolves to the newest copy; undefined if there is none. Rejects with `ObjectStoreError` or `ProtocolError`. */
export async function readSchemasBackup(
  { store, prefix }: ObjectStoreLocation,
  topicId: string,
): Promise<SchemasBackupContent | undefined> {
  let newest: SchemasBackupContent | undefined;
  for await (const { key } of store.list(folderOf(prefix, topicId))) {
    if (!key.endsWith(".json")) continue;
    const saved = JsonFieldReader.parse(key, (await store.get(key)).toString("utf8"));
    const endOffset = saved.wholeNumber("endOffset");
    if (endOffset <= (newest?.endOffset ?? -1)) continue;
    const list = saved.get("records");
    if (!Array.isArray(list)) throw new ProtocolError(`${key}.records`, "is not a list");
    const records = list.map((each) => {
      const record = new JsonFieldReader(`${key}.records`, each);
      return { key: record.text("key"), value: record.text("value") };
    });
    newest = { topicId, endOffset, records };
  }
  return newest;
}
