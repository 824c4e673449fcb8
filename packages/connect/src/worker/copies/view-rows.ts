/** Reads which rows the topic of a view has, and removes all others from the target of a sink. */
import type { Kafka } from "@samsa/client";
import { typesHeaderName } from "@samsa/values";
import type { ConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import { messageWithCauses } from "../../connect-error.ts";
import type { RecordBytes } from "../../connector/rows/comparable.ts";
import { type RemovableRow, type RemovableRows, RemovalRefused } from "../../connector/rows/removable-rows.ts";
import { type Row, type RowChange, sinkRecordToRowChange } from "../../connector/rows/row-change.ts";
import { formatRowKey } from "../../connectors/row-changes/document.ts";
import { fetchStableEnds, readTopicFrom, type TopicPosition } from "../../rows/topic-keys.ts";
import { DeclaredTypesReader } from "../../tasks/types-header.ts";

/** Their names are in memory. */
const rewrittenRowsMax = 5_000_000;
const removalRowsMax = 5000;

type StaleRow = Omit<RemovableRow, "json">;

const tombstoneOf = ({ key, headerList }: Omit<RecordBytes, "value">): RecordBytes => ({
  key,
  value: null,
  headerList,
});

/** What a sink makes of the records of one view. */
export class ViewDecoder {
  readonly #sink: ConnectorConfiguration;
  readonly #topic: string;
  readonly #types = new DeclaredTypesReader();

  constructor(sink: ConnectorConfiguration, topic: string) {
    this.#sink = sink;
    this.#topic = topic;
  }

  /** The topic after the transforms. `changeOf` checks that all records get this one. */
  async routedTopic(first: RecordBytes | undefined): Promise<string> {
    if (this.#sink.framework.transforms.length === 0) return this.#topic;
    const record = first ?? { key: Buffer.from("0"), headerList: [] };
    return (await this.#decode(tombstoneOf(record), 0)).topic;
  }

  /** Rejects with RemovalRefused unless a deletion of the record's key would remove the record's row. */
  async changeOf(record: RecordBytes & { readonly timestamp: number }, routedTopic: string): Promise<RowChange> {
    const change = await this.#decode(record, record.timestamp);
    if (this.#sink.framework.transforms.length === 0) return change;
    const { key, row } = await this.#decode(tombstoneOf(record), record.timestamp);
    if (change.topic !== routedTopic) throw new RemovalRefused("its transforms choose among several targets");
    if (row !== undefined || formatRowKey(key) !== formatRowKey(change.key))
      throw new RemovalRefused("its transforms keep a deletion from removing its row");
    return change;
  }

  async #decode(record: RecordBytes, timestampMs: number): Promise<RowChange & { readonly key: Row }> {
    const { converters, transform, own } = this.#sink;
    const topic = this.#topic;
    const header = (name: string) => record.headerList.findLast(({ key }) => key === name)?.value;
    const key = await this.#types.readKey(converters.key, topic, record.key, header);
    const value = await converters.value.fromBytes(topic, record.value, header);
    const typed = this.#types.apply(header(typesHeaderName), topic, key, value, record.key);
    const given = { topic, partition: 0, offset: 0, timestampMs, headers: [], ...typed };
    let change: RowChange | undefined;
    try {
      const changed = transform(given, () => {});
      const location = { originalTopic: topic, topicId: "", partition: 0, offset: 0, timestampMs };
      change = changed && sinkRecordToRowChange({ ...changed, ...location }, own["decode.keys"] === true);
    } catch (error) {
      throw new RemovalRefused(`it refuses a row or a deletion: ${messageWithCauses(error)}`);
    }
    if (change?.key === undefined) throw new RemovalRefused("it leaves out some records, or gets them without a key");
    return { ...change, key: change.key };
  }
}

export interface ViewAndTarget {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly signal: AbortSignal;
  readonly target: RemovableRows;
  changeOf(record: RecordBytes & { readonly timestamp: number }): Promise<RowChange>;
}

export class ViewRows {
  readonly #sides: ViewAndTarget;
  readonly #names = new Set<string>();
  /** The rows with a deletion in the topic. It stays empty for a target without `requireLossless`. */
  readonly #deleted = new Set<string>();
  #position: TopicPosition = [];

  constructor(sides: ViewAndTarget) {
    this.#sides = sides;
  }

  /** Continues to the current end of the topic. */
  async read(): Promise<void> {
    const { kafka, topic, signal, target, changeOf } = this.#sides;
    const ends = await fetchStableEnds(kafka, topic, signal);
    for await (const records of readTopicFrom(kafka, topic, this.#position, signal, ends)) {
      const changes: RowChange[] = [];
      for (const record of records) changes.push(await changeOf(record));
      for (const [at, name] of (await target.namesOf(changes)).entries())
        if (changes[at]?.row !== undefined) this.#names.add(name);
        else {
          this.#names.delete(name);
          if (target.requireLossless !== undefined) this.#deleted.add(name);
        }
      if (this.#names.size > rewrittenRowsMax) throw tooManyRows("the view has");
      if (this.#deleted.size > rewrittenRowsMax) throw tooManyRows("the view has lately deleted");
    }
    this.#position = ends;
  }

  /** Rejects with RemovalRefused. The sink must be stopped, so that the target has no rows that `read` has not seen. */
  async requireLossless(): Promise<void> {
    await this.#sides.target.requireLossless?.({
      repeated: [...this.#deleted.intersection(this.#names)],
      hasStale: async () => (await this.findStale(async () => {})).length > 0,
    });
  }

  /** Returns the rows of the target that the view lacks, after `save` has got them. */
  async findStale(save: (rows: readonly RemovableRow[]) => Promise<void>): Promise<StaleRow[]> {
    const { target, signal } = this.#sides;
    const stale = new Map<string, StaleRow>();
    for await (const page of target.stored()) {
      signal.throwIfAborted();
      // Only a row of the view shows that the target recognizes such rows as its own.
      if (page.some(({ name, mayBeForeign }) => mayBeForeign && (this.#names.has(name) || this.#names.size === 0)))
        throw new RemovalRefused("its rows cannot be told from those of other programs");
      const found = page.filter(
        ({ name, mayBeForeign }) => !mayBeForeign && !this.#names.has(name) && !stale.has(name),
      );
      await save(found);
      for (const { json: _, ...row } of found) stale.set(row.name, row);
      if (stale.size > rewrittenRowsMax) throw tooManyRows("the view lacks");
    }
    return [...stale.values()];
  }

  /** A target can accept a deletion and keep the row, as with row-level security or an alias of several indexes. */
  async remove(stale: readonly StaleRow[]): Promise<void> {
    const { target, signal } = this.#sides;
    for (let start = 0; start < stale.length; start += removalRowsMax) {
      signal.throwIfAborted();
      await target.remove(stale.slice(start, start + removalRowsMax));
    }
    if (stale.length > 0 && (await this.findStale(async () => {})).length > 0)
      throw new RemovalRefused("the target keeps rows that the view lacks, or gets them from another program");
  }
}

const tooManyRows = (clause: string): RemovalRefused =>
  new RemovalRefused(`${clause} more than ${rewrittenRowsMax} rows`);
