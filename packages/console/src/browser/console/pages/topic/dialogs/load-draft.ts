/** Loads an existing record as a draft, with all its bytes. */

import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import type { RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { downloadRecordPart } from "../../../api.ts";
import { recordDownloadUrl } from "../records/record-address.ts";
import { decodeBase64 } from "../values/value-kinds.ts";
import { bytesToDraftPart, type DraftKeyOrValue, findEditableRecordJson, type RecordDraft } from "./draft.ts";

/** The server truncates longer names, and appends an ellipsis. */
const headerNameMax = 256;

export async function loadRecordDraft(topic: string, record: RecordDto): Promise<RecordDraft> {
  if (record.headerCount > record.headers.length) throw new Error("The record has too many headers to be edited here.");
  if (record.headers.some(({ name }) => name.length > headerNameMax))
    throw new Error("The record has a header whose name is too long to be edited here.");
  if (record.headers.some(({ hasInvalidName }) => hasInvalidName))
    throw new Error("The record has a header whose name has invalid UTF-8, so it cannot be edited here.");
  const address = recordDownloadUrl(topic, record);
  const [key, value, ...headers] = await Promise.all([
    load(`${address}/key`, record.key, findEditableRecordJson(record.key, record.headers)),
    load(`${address}/value`, record.value, findEditableRecordJson(record.value, record.headers)),
    ...record.headers.map((header, at) => load(`${address}/header/${at}`, header.value)),
  ]);
  return {
    partition: record.partition,
    key,
    value,
    headers: record.headers.map(({ name }, at) => ({ name, value: headers[at] ?? bytesToDraftPart(null) })),
  };
}

async function load(address: string, bytes: BytesPreview | null, json?: string): Promise<DraftKeyOrValue> {
  const known = bytes && decodeBase64(bytes.base64);
  if (known === null || known.length === bytes?.size) return bytesToDraftPart(known, json);
  return bytesToDraftPart(await downloadRecordPart(address), json);
}
