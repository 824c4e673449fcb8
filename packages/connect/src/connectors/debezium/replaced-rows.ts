/**
 * With `profile=copy`, a snapshot after a reset, for a repair or on request replaces the rows of a topic: the worker then deletes the
 * keys that it lacks. The other rows stay in the copies throughout.
 *
 * Invariants for callers: the ends of a table's topics are yielded before its first record; the record from `finish` is in
 * the batch whose position completes the snapshot, or in an earlier one after all rows.
 */
import type { SettingDefinitions, SourceBatch, SourceContext, SourceRecord } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { replacedTablesKind } from "../../connector/rows/table-lists.ts";
import { type SnapshotStart, snapshotStartHeaderName } from "../../connector/rows/truncate-header.ts";
import { fetchTopicEnd, type TopicEnd } from "../../connector/topics/topic-records.ts";
import type { TopicRoutingContext } from "./earlier-rows.ts";
import { SnapshottedTables } from "./known-tables.ts";

type Context = Omit<TopicRoutingContext, "config"> &
  Pick<SourceContext<SettingDefinitions>, "offsetOf"> &
  InternalSourceContext & { readonly config: { readonly "skipped.operations": readonly string[] } };

export class ReplacedRows {
  /** False if deletions or truncations are skipped, because copies then have rows that the source lacks on purpose. */
  readonly isEnabled: boolean;
  readonly #context: Context;
  readonly #stored: SnapshottedTables<SnapshotStart>;
  readonly #starts: Map<string, SnapshotStart>;
  #isStored = true;

  /** `server`: the topic prefix. */
  constructor(context: Context, server: string) {
    const keepsRows = context.config["skipped.operations"].some((operation) => /^[dt]$/i.test(operation));
    this.isEnabled = context.hasCopyTopics === true && !keepsRows;
    this.#context = context;
    this.#stored = new SnapshottedTables(context, server, replacedTablesKind);
    this.#starts = new Map(this.#stored.tables);
  }

  has(table: string): boolean {
    return this.isEnabled && this.#starts.has(table);
  }

  /** Whether the table's next snapshot must replace its rows, to end a problem. */
  needsRepair(table: string): boolean {
    return this.#context.offerRepairs !== undefined && this.#context.problems?.repairOf(table) === "keys";
  }

  /** Whether a snapshot of a table with a unique key can run in the background, because nothing is known to be wrong. */
  isExact(table: string): boolean {
    return (
      this.isEnabled && this.#context.offerRepairs !== undefined && this.#context.problems?.concerns(table) === false
    );
  }

  /** The same for a request. Unless it is a user's, the worker knows of a difference. */
  keepsReadable(request: { readonly table: string; readonly isByUser?: boolean }): boolean {
    return request.isByUser === true && this.isExact(request.table);
  }

  /** The table's next complete snapshot replaces the records that its topics have now. */
  async begin(table: string, topic: string): Promise<void> {
    const { kafka, routesOf } = this.#context;
    const ends: TopicEnd[] = [];
    for (const each of new Set([topic, ...(routesOf?.(topic) ?? [])])) {
      const end = await fetchTopicEnd(kafka, each);
      if (end?.offsets.some((offset) => offset > 0)) ends.push(end);
    }
    if (ends.length === 0) return;
    this.#starts.set(table, { table, ends });
    this.#isStored = false;
  }

  /** Returns what follows the last row of a snapshot. It is a truncate record, so that transforms route it like the rows. */
  finish(table: string, truncateRecord: () => SourceRecord): SourceRecord[] {
    const start = this.#starts.get(table);
    if (start === undefined) return [];
    this.#starts.delete(table);
    this.#isStored = false;
    if (!this.isEnabled) return [];
    const record = truncateRecord();
    const header = { key: snapshotStartHeaderName, value: JSON.stringify(start) };
    return [{ ...record, headers: [...(record.headers ?? []), header] }];
  }

  /** Returns the batch to yield after `begin` and after the record of `finish`, or none if nothing has changed. */
  store(): SourceBatch[] {
    if (this.#isStored) return [];
    this.#isStored = true;
    return this.#stored.store(new Map(this.#starts));
  }
}
