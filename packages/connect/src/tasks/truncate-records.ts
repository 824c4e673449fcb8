/** Transforms can drop a truncate record, or the old row of a table without a key. Sinks would then keep too many rows. */
import { isPlainObject } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { truncateHeaderName } from "../connector/truncate-header.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord } from "../transforms/index.ts";

export const isTruncateEvent = (data: Data): boolean =>
  isPlainObject(data.value) && data.value.op === "t" && isChangeEvent(data);

const hasTruncateHeader = ({ headers }: Pick<ConnectRecord, "headers">): boolean =>
  headers.some(({ key }) => key === truncateHeaderName);

/** `changed`: the result of the transforms. */
export function transformsDroppedTruncate(given: ConnectRecord, changed: ConnectRecord | undefined): boolean {
  if (changed !== undefined && (changed.value.value !== null || hasTruncateHeader(changed))) return false;
  return isTruncateEvent(given.value) || hasTruncateHeader(given);
}

export const droppedTruncateWarning = (topic: string): string =>
  `The table of ${topic} was truncated or is read again, but a transform has dropped that record, so copies keep its earlier rows. The transform unwrap keeps such records if the source has column.propagate.source.type=.*`;

/** Whether the transforms have left nothing that identifies the row of an update or a deletion. */
export function transformsDroppedBeforeImage(given: ConnectRecord, changed: ConnectRecord): boolean {
  const event = given.value.value;
  if ((given.key.value ?? changed.key.value ?? null) !== null || !isChangeEvent(given.value)) return false;
  if (!isPlainObject(event) || (event.op !== "u" && event.op !== "d")) return false;
  return !isChangeEvent(changed.value);
}

export const droppedBeforeImageWarning = (topic: string): string =>
  `The table of ${topic} has no key, and a transform has dropped the old row of an update or a deletion, so copies keep that row. Give the table a key, set message.key.columns in the source, or remove the transform unwrap.`;
