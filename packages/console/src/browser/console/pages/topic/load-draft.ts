/** Loads an existing record as a draft, with all its bytes. */
import type { BytesPreview } from "../../../../server/records/record-value.ts";
import type { RecordDto } from "../../../../server/records/to-record-dto.ts";
import { type Draft, type DraftPart, draftFromSchemaValue, draftPart } from "./draft.ts";
import { recordAddress } from "./record-address.ts";
import { bytesOf } from "./value-kinds.ts";

/** The server truncates longer names, and appends an ellipsis. */
const headerNameMax = 256;

export async function loadDraft(topic: string, record: RecordDto): Promise<Draft> {
  if (record.headerCount > record.headers.length) throw new Error("The record has too many headers to be edited here.");
  if (record.headers.some(({ name }) => name.length > headerNameMax))
    throw new Error("The record has a header whose name is too long to be edited here.");
  const decoded = (bytes: BytesPreview | null, original: DraftPart): DraftPart => {
    const part = draftFromSchemaValue(bytes, record.headers);
    return part === undefined ? original : { ...part, original };
  };
  const address = recordAddress(topic, record);
  const [key, value, ...headers] = await Promise.all([
    load(`${address}/key`, record.key),
    load(`${address}/value`, record.value),
    ...record.headers.map((header, at) => load(`${address}/header/${at}`, header.value)),
  ]);
  return {
    partition: record.partition,
    key: decoded(record.key, key),
    value: decoded(record.value, value),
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
