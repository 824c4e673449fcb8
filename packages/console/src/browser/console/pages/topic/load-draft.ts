/** Loads an existing record as a draft, with all its bytes. */
import type { BytesPreview } from "../../../../server/records/record-value.ts";
import type { RecordDto } from "../../../../server/records/to-record-dto.ts";
import { type Draft, type DraftPart, draftFromSchemaValue, draftPart } from "./draft.ts";
import { recordAddress } from "./record-address.ts";
import { bytesOf } from "./value-kinds.ts";

export async function loadDraft(topic: string, record: RecordDto): Promise<Draft> {
  if (record.headerCount > record.headers.length) throw new Error("The record has too many headers to be edited here.");
  const address = recordAddress(topic, record);
  const [key, value, ...headers] = await Promise.all([
    load(`${address}/key`, record.key),
    load(`${address}/value`, record.value),
    ...record.headers.map((header, at) => load(`${address}/header/${at}`, header.value)),
  ]);
  return {
    partition: record.partition,
    key: draftFromSchemaValue(record.key, record.headers) ?? key,
    value: draftFromSchemaValue(record.value, record.headers) ?? value,
    headers: record.headers.map(({ name }, at) => ({ name, value: headers[at] ?? draftPart(null) })),
  };
}

async function load(address: string, bytes: BytesPreview | null): Promise<DraftPart> {
  const known = bytes && bytesOf(bytes.base64);
  if (known === null || known.length === bytes?.size) return draftPart(known);
  const response = await fetch(address);
  if (!response.ok) throw new Error("The record no longer exists.");
  return draftPart(new Uint8Array(await response.arrayBuffer()));
}
