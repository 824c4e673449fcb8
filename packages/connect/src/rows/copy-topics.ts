/**
 * The topics of a source with `profile=copy`, which keep the last row of each key for ever.
 *
 * A compacted topic refuses a truncate record, and other partitions have no order with it. So it becomes a tombstone for
 * each key of the topic, which every reader understands. These are committed before the source's offset passes the
 * truncation, so a restart only repeats them.
 */
import { createProblem } from "@samsa/health/problems";
import { parseType, printType, typesHeaderName } from "@samsa/values";
import { copyRecordBytesMax, publishesDefinitions } from "../configuration/copy-profile.ts";
import type { TableDefinition } from "../connector/rows/table-definition.ts";
import {
  mergedTablesHeaderName,
  type SnapshotStart,
  snapshotStartHeaderName,
} from "../connector/rows/truncate-header.ts";
import { topicHasRecords } from "../connector/topics/topic-records.ts";
import type { StringMap } from "../storage/configurations.ts";
import type { OutgoingRecord, TransactionSender } from "../tasks/interceptors.ts";
import { recordSizeInBytes } from "../tasks/send-records.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import type { NewTopicSettings } from "../tasks/topics.ts";
import { createTypesHeaderCache } from "../tasks/types-header.ts";
import { deleteKeys, headersOf } from "./delete-keys.ts";
import { deleteMissingKeys } from "./missing-keys.ts";
import { readTopicFrom } from "./topic-keys.ts";
import { isTruncateEvent } from "./truncate-records.ts";

const dayMs = 86_400_000;
const [minLagKey, maxLagKey] = ["min.compaction.lag.ms", "max.compaction.lag.ms"];
/** Readers of changes get each of them for as long as with Kafka's default retention. */
const compactionLagMs = 7 * dayMs;
const unlimitedLag = "9223372036854775807";
const keyedTopicConfigs: StringMap = {
  "cleanup.policy": "compact",
  [minLagKey]: String(compactionLagMs),
  // A sink that is stopped for longer misses deletions.
  "delete.retention.ms": String(90 * dayMs),
};
const keylessTopicConfigs: StringMap = { "cleanup.policy": "delete", "retention.ms": "-1" };
const tableConfigsOf = (topic: string): StringMap => ({ "samsa.table.name": topic, "samsa.table.latest": "true" });

const definitionKey = "samsa.table.definition";
/** The limit of a setting's value. */
const definitionBytesMax = 32_767;
const sizeKey = "max.message.bytes";
/** A smaller record fits into a topic with Kafka's default limit. */
const largeRecordBytes = 1_000_000;

const isTruncation = ({ given }: OutgoingRecord): boolean => given !== undefined && isTruncateEvent(given.value);

export class CopyTopics {
  readonly #context: TaskContext;
  readonly #writtenTopics: readonly string[];
  /** Whether the last records of each topic have keys. */
  readonly #hasKeys = new Map<string, boolean>();

  /** The values of `samsa.table.definition`, by topic. */
  readonly #definitions = new Map<string, string>();
  readonly #withLargeRecords = new Set<string>();

  constructor(context: TaskContext, writtenTopics: readonly string[]) {
    this.#writtenTopics = writtenTopics;
    this.#context = context;
  }

  defaultsOf(topic: string): Pick<NewTopicSettings, "configs" | "optionalConfigs" | "fallbackConfigs"> {
    const { configs: own } = this.#context.configuration.newTopicSettingsOf(topic);
    const isTiered = own["remote.storage.enable"]?.trim().toLowerCase() === "true";
    const retention = this.#hasKeys.get(topic) === false || isTiered ? keylessTopicConfigs : keyedTopicConfigs;
    const definition = this.#definitions.get(topic);
    return {
      configs: { ...retention, ...(this.#hasTables && tableConfigsOf(topic)) },
      optionalConfigs: { [sizeKey]: String(copyRecordBytesMax), ...(definition && { [definitionKey]: definition }) },
      // The cluster's own maximum can be below the minimum.
      fallbackConfigs: { [maxLagKey]: String(compactionLagMs) },
    };
  }

  /** A new topic is not compacted before the cluster's retention would have deleted its changes. */
  async keepChanges(topic: string): Promise<void> {
    const { kafka, configuration } = this.#context;
    if (minLagKey in configuration.newTopicSettingsOf(topic).configs) return;
    const found = await this.#describe(topic, ["cleanup.policy", "retention.ms", minLagKey, maxLagKey]);
    if (found?.["cleanup.policy"] !== "compact" || Number(found[minLagKey]) !== compactionLagMs) return;
    const lag = found["retention.ms"] === "-1" ? unlimitedLag : (found["retention.ms"] ?? "0");
    if (Number(lag) <= compactionLagMs || (await topicHasRecords(kafka, topic))) return;
    const set = { [minLagKey]: lag, ...(Number(found[maxLagKey]) < Number(lag) && { [maxLagKey]: lag }) };
    await this.#set(topic, set, "keeps its changes for less than the cluster's retention");
  }

  /** Returns undefined if the topic is missing, or its settings may not be read. */
  async #describe(name: string, keys: readonly string[]): Promise<StringMap | undefined> {
    const [found] = await this.#context.kafka.admin().configs.describe([{ type: "topic", name }], { keys });
    if (found === undefined || found.error !== undefined) return undefined;
    return Object.fromEntries(found.configs.map(({ name: key, value }) => [key, value ?? ""]));
  }

  /** `risk` is reported if the settings are refused. */
  async #set(topic: string, set: StringMap, risk: string): Promise<void> {
    const { kafka, problems } = this.#context;
    const [altered] = await kafka.admin().configs.alter([{ type: "topic", name: topic, set }]);
    if (altered?.error === undefined) return;
    const pairs = Object.entries(set).map((pair) => pair.join("="));
    const detail = `The topic ${topic} ${risk}, and the worker cannot change that: samsa configs alter topic ${topic} ${pairs.join(" ")}`;
    problems.raise(createProblem("risky-setting", topic, detail));
  }

  /** An empty table gets its topic, too. The writer of an Iceberg table finds the columns in the topic's settings. */
  async define(
    { topic, columns, key }: TableDefinition,
    earlier: TableDefinition | undefined,
    create: () => Promise<unknown>,
  ): Promise<boolean> {
    const { configuration, problems } = this.#context;
    const hasTypes = this.#hasTables && columns.length > 0 && createTypesHeaderCache(configuration) !== undefined;
    const fields = columns.map(({ name, type }) => ({ name, type: parseType(type) }));
    while (Buffer.byteLength(printType({ kind: "struct", fields })) > definitionBytesMax) fields.pop();
    const text = hasTypes ? printType({ kind: "struct", fields }) : "";
    this.#definitions.set(topic, text);
    if (!this.#hasKeys.has(topic)) await this.#configure(topic, key.length > 0);
    await create();
    if (!this.#hasTables || (await this.#alter(topic, definitionKey, text, ({ value }) => (value ?? "") !== text)))
      return false;
    // Types follow the records, and a new topic has got the setting.
    if (!hasTypes || columns.every(({ name }) => earlier?.columns.some((each) => each.name === name) ?? true))
      return false;
    const detail = `The Iceberg table of ${topic} gets a new column only with rows, so the table is read again. DESCRIBE_CONFIGS and ALTER_CONFIGS for the worker's user avoid that.`;
    problems.raise(createProblem("risky-setting", topic, detail));
    return true;
  }

  /** Returns false if the setting cannot be read or changed. */
  async #alter(
    name: string,
    key: string,
    value: string,
    isNeeded: (current: { readonly value?: string | null | undefined; readonly source?: string }) => boolean,
  ): Promise<boolean> {
    const { configs } = this.#context.kafka.admin();
    const [found] = await configs.describe([{ type: "topic", name }], { keys: [key] });
    if (found === undefined || found.error !== undefined) return false;
    if (!isNeeded(found.configs[0] ?? {})) return true;
    const [altered] = await configs.alter([{ type: "topic", name, set: { [key]: value } }]);
    return altered?.error === undefined;
  }

  /** For topics that the profile has not created. A limit that a user has given to the topic stays. */
  async #allowLargeRecords(topic: string): Promise<void> {
    if (this.#withLargeRecords.has(topic)) return;
    this.#withLargeRecords.add(topic);
    await this.#alter(
      topic,
      sizeKey,
      String(copyRecordBytesMax),
      ({ value, source = "" }) => !/topic/i.test(source) && Number(value) < copyRecordBytesMax,
    );
  }

  get #hasTables(): boolean {
    return this.#context.configuration.own["iceberg.tables"] === true;
  }

  /** Gives a table to the topics that the source has written before `iceberg.tables` was set. */
  async prepare(): Promise<void> {
    const { kafka, configuration } = this.#context;
    if (!this.#hasTables) return;
    const { configs } = kafka.admin();
    for (const name of this.#writtenTopics.filter(
      (each) => each !== configuration.framework["errors.deadletterqueue.topic.name"],
    )) {
      if (!publishesDefinitions(configuration.written))
        await this.#alter(name, definitionKey, "", ({ value }) => Boolean(value));
      const [found] = await configs.describe([{ type: "topic", name }], { keys: ["samsa.table.name"] });
      if (found === undefined || found.error !== undefined || found.configs[0]?.value) continue;
      const [altered] = await configs.alter([{ type: "topic", name, set: tableConfigsOf(name) }]);
      if (altered?.error !== undefined) throw altered.error;
    }
  }

  /** Returns the records without truncate records of tables with a key, and with the tombstones that replace them. */
  async beforeSend(records: readonly OutgoingRecord[], send: TransactionSender): Promise<OutgoingRecord[]> {
    const result: OutgoingRecord[] = [];
    for (const each of records) {
      const { topic, record, given } = each;
      if (isTruncation(each)) {
        const unsent = result.filter((earlier) => earlier.topic === topic);
        for (const replacement of await this.#truncate(each, unsent, send)) result.push(replacement);
        continue;
      }
      if (recordSizeInBytes(record) > largeRecordBytes) await this.#allowLargeRecords(topic);
      const hasKey = (record.key ?? null) !== null;
      const hadKeys = this.#hasKeys.get(topic);
      if (given !== undefined && (hadKeys === undefined || (hadKeys && !hasKey))) await this.#configure(topic, hasKey);
      result.push(each);
    }
    return result;
  }

  /** An existing topic is not compacted afterwards, because that would drop its truncate records. */
  async #configure(topic: string, hasKeys: boolean): Promise<void> {
    const { configuration } = this.#context;
    this.#hasKeys.set(topic, hasKeys);
    if (["cleanup.policy", "retention.ms"].some((key) => key in configuration.newTopicSettingsOf(topic).configs))
      return;
    const found = await this.#describe(topic, Object.keys(keylessTopicConfigs));
    if (found === undefined) return;
    const { "cleanup.policy": policy, "retention.ms": retentionMs } = found;
    if (policy === "compact" ? hasKeys : retentionMs === "-1" && (hasKeys || policy === "delete")) return;
    await this.#set(topic, hasKeys ? { "retention.ms": "-1" } : keylessTopicConfigs, "does not keep all rows");
  }

  /** Deletes the committed keys, and returns what deletes those of `unsent`. */
  async #truncate(
    truncation: OutgoingRecord,
    unsent: readonly OutgoingRecord[],
    send: TransactionSender,
  ): Promise<OutgoingRecord[]> {
    const { topic } = truncation;
    if (headersOf(truncation).some(({ key }) => key === mergedTablesHeaderName)) {
      const detail = `A table of ${topic} was truncated or is read again, but copies keep its earlier rows, because several tables write to that topic.`;
      this.#context.problems.raise(createProblem("rows-not-deleted", topic, detail));
      return [];
    }
    const start = truncation.given?.headers.find(({ key }) => key === snapshotStartHeaderName);
    if (start !== undefined) {
      await this.#deleteMissing(topic, JSON.parse(String(start.value)) as SnapshotStart, unsent, send);
      return [];
    }
    const { kafka, signal } = this.#context;
    const hasKeylessRows = await deleteKeys(topic, readTopicFrom(kafka, topic, [], signal), send);
    const keyed = unsent.filter(({ record }) => (record.key ?? null) !== null);
    const tombstones = keyed.map((each): OutgoingRecord => {
      const headers = headersOf(each).filter(({ key }) => key === typesHeaderName);
      return { topic, given: undefined, record: { ...each.record, value: null, headers } };
    });
    return hasKeylessRows || keyed.length < unsent.length ? [...tombstones, truncation] : tombstones;
  }

  /** Follows the last row of a snapshot that replaces the topic's rows. */
  async #deleteMissing(
    topic: string,
    { table, ends }: SnapshotStart,
    unsent: readonly OutgoingRecord[],
    send: TransactionSender,
  ): Promise<void> {
    const { kafka, signal, problems } = this.#context;
    const start = ends.find((each) => each.topic === topic);
    if (start === undefined) return;
    // `rows-not-deleted` would make the next attempt after a refusal empty the copies.
    const report = (reason: string): void =>
      problems.raise(
        createProblem(
          "changes-missing",
          table,
          `Copies can keep deleted rows of ${table} after its snapshot, because ${reason}.`,
        ),
      );
    if (problems.has("rows-refused", table)) report("some of its rows were refused");
    else if (problems.has("keys-changed", topic) || !(await deleteMissingKeys(kafka, { start, unsent, send, signal })))
      report(`${topic} has keys of another form`);
  }
}
