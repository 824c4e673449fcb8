/**
 * What transforms can do to a truncate record: drop it, or route it to a topic that has the rows of other tables, too.
 * Sinks would then keep too many rows, or delete too many. Transforms can also drop the old row of a table without a key.
 */
import { isPlainObject } from "@samsa/values";
import type { Data, SourceOffset, SourcePartition } from "../connector/index.ts";
import { mergedTablesHeader, truncateHeader } from "../connector/truncate-header.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord } from "../transforms/index.ts";

const isTruncateEvent = (data: Data): boolean =>
  isPlainObject(data.value) && data.value.op === "t" && isChangeEvent(data);

const hasTruncateHeader = ({ headers }: Pick<ConnectRecord, "headers">): boolean =>
  headers.some(({ key }) => key === truncateHeader);

/** `changed`: the result of the transforms. */
export function isTruncateDropped(given: ConnectRecord, changed: ConnectRecord | undefined): boolean {
  if (changed !== undefined && (changed.value.value !== null || hasTruncateHeader(changed))) return false;
  return isTruncateEvent(given.value) || hasTruncateHeader(given);
}

export const droppedTruncateMessage = (topic: string): string =>
  `The table of ${topic} was truncated or is read again, but a transform has dropped that record, so copies keep its earlier rows. The transform unwrap keeps such records if the source has column.propagate.source.type=.*`;

/** Whether the transforms have left nothing that identifies the row of an update or a deletion. */
export function isOldRowDropped(given: ConnectRecord, changed: ConnectRecord): boolean {
  const event = given.value.value;
  if ((given.key.value ?? changed.key.value ?? null) !== null || !isChangeEvent(given.value)) return false;
  if (!isPlainObject(event) || (event.op !== "u" && event.op !== "d")) return false;
  return !isChangeEvent(changed.value);
}

export const droppedOldRowMessage = (topic: string): string =>
  `The table of ${topic} has no key, and a transform has dropped the old row of an update or a deletion, so copies keep that row. Give the table a key, set message.key.columns in the source, or remove the transform unwrap.`;

export interface Route {
  readonly partition: SourcePartition;
  readonly offset: SourceOffset;
}

const partitionOf = (topic: string): SourcePartition => ({ samsa: "route", topic });

/** The topics to which a source's transforms have routed changes. Each is stored as an offset, with the changes. */
export class Routes {
  readonly #offsetOf: (partition: SourcePartition) => SourceOffset | undefined;
  /** The original topic; null if there are several. */
  readonly #origins = new Map<string, unknown>();
  readonly #unstored = new Map<string, Route>();

  constructor(offsetOf: (partition: SourcePartition) => SourceOffset | undefined) {
    this.#offsetOf = offsetOf;
  }

  /** Returns `changed`, with a header if it is the truncate record of one of several tables. */
  add(given: ConnectRecord, changed: ConnectRecord): ConnectRecord {
    const { topic } = changed;
    if (topic === given.topic || !isChangeEvent(given.value)) return changed;
    const known = this.#origins.has(topic) ? this.#origins.get(topic) : this.#offsetOf(partitionOf(topic))?.from;
    const from = known === undefined || known === given.topic ? given.topic : null;
    this.#origins.set(topic, from);
    if (from !== known) this.#unstored.set(topic, { partition: partitionOf(topic), offset: { from } });
    if (from !== null || !isTruncateEvent(given.value)) return changed;
    return { ...changed, headers: [...changed.headers, { key: mergedTablesHeader, value: true }] };
  }

  /** Returns the offsets that have changed since the last call. */
  take(): Route[] {
    const routes = [...this.#unstored.values()];
    this.#unstored.clear();
    return routes;
  }
}
