/**
 * Compares the key bytes that a database source writes with those that its topics have.
 *
 * The stored formats also show which tables write to a topic, by whichever connector. A truncate record must not delete
 * the rows of another table.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import { parseExactJson, printType, typesHeaderName } from "@samsa/values";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { SourcePartition, TopicRouting } from "../connector/index.ts";
import { mergedTablesHeaderName, shardedTableHeaderName } from "../connector/rows/truncate-header.ts";
import { listTopicPartitions, topicHasRecords } from "../connector/topics/topic-records.ts";
import { encodedTypeOfConnectSchema } from "../connector/values/types.ts";
import { plainConverter } from "../converters/index.ts";
import { keyFormatsConnectorName } from "../storage/notes.ts";
import type { SourceOffsetStore } from "../storage/offsets.ts";
import type { SharedNote } from "../tasks/interceptors.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import {
  describeKeyFields,
  type KeyFormat,
  KeyFormatTracker,
  registryPrefixBytes,
  settingsMatchingPattern,
  shortJsonHash,
} from "./key-formats.ts";
import { isTruncateEvent } from "./truncate-records.ts";

/** Settings that can change the type of a key. Sources themselves handle ALTER TABLE and `message.key.columns`. */
const typeSetting = /^(?:transforms|predicates)\b|\.(?:handling|precision)\.mode$/;
/** So many offsets at the end of a topic are read if its format is not stored. */
const comparedOffsets = 20;

const changedKeys = (topic: string): Problem =>
  createProblem(
    "keys-changed",
    topic,
    `The keys of ${topic} differ from earlier ones, since key.converter, the key's schema or registry, a transform, document.format or a type's mode has changed. So copies may have rows twice. Delete the topic and its rows in the sinks, and reset the offsets.`,
  );

/** Without `topic.prefix`. */
const tableNameIn = (topic: string): string => topic.split(".").slice(-2).join(".");

export interface SourceKeyFormatCheckerOptions {
  readonly offsets: SourceOffsetStore;
  readonly connectorName: string;
  readonly hasConnector: (name: string) => boolean;
}

export function createTopicRouting(offsets: SourceOffsetStore, { framework }: ConnectorConfiguration): TopicRouting {
  return {
    hasTransforms: framework.transforms.length > 0,
    routesOf: (original) =>
      storedFormats(offsets).flatMap(({ topic, from }) => (from === original ? [String(topic)] : [])),
  };
}

const storedFormats = (offsets: SourceOffsetStore): SourcePartition[] =>
  offsets.of(keyFormatsConnectorName).flatMap(({ partition }) => ("target" in partition ? [] : [partition]));

export class SourceKeyFormatChecker {
  readonly #kafka: Kafka;
  readonly #configuration: ConnectorConfiguration;
  readonly #options: SourceKeyFormatCheckerOptions;
  readonly #formats: KeyFormatTracker;
  /** The formats that this task has written, which the store may not have read yet. */
  #written: readonly SourcePartition[] = [];

  constructor(kafka: Kafka, configuration: ConnectorConfiguration, options: SourceKeyFormatCheckerOptions) {
    const { offsets } = options;
    this.#kafka = kafka;
    this.#configuration = configuration;
    this.#options = options;
    const offsetOf = (partition: SourcePartition) => offsets.get(keyFormatsConnectorName, partition);
    this.#formats = new KeyFormatTracker({ configuration, offsetOf });
  }

  /** Returns `changed`, with a header if it is the truncate record of one of several tables in its topic. */
  marked(given: ConnectRecord, changed: ConnectRecord): ConnectRecord {
    if (!isTruncateEvent(given.value)) return changed;
    const { connectorName, hasConnector } = this.#options;
    // Shards can have the same topic.prefix. A connector that is deleted was replaced by this one.
    const isOther = ({ topic, from, connector = connectorName }: SourcePartition): boolean =>
      topic === changed.topic &&
      (from !== given.topic || (connector !== connectorName && hasConnector(String(connector))));
    const others = [...this.#stored, ...this.#formats.partitions].filter(isOther);
    if (others.length === 0) return changed;
    const isSharded = others.some(({ from }) => tableNameIn(String(from)) === tableNameIn(given.topic));
    const added = (isSharded ? [mergedTablesHeaderName, shardedTableHeaderName] : [mergedTablesHeaderName]).map(
      (key) => ({
        key,
        value: true,
      }),
    );
    return { ...changed, headers: [...changed.headers, ...added] };
  }

  /** `changed`: the result of the transforms. `bytes`: its key. */
  add(given: ConnectRecord, changed: ConnectRecord, bytes: Buffer | null): void {
    if (!isChangeEvent(given.value) || isTruncateEvent(given.value)) return;
    const { key, topic } = changed;
    const aspects = () => {
      const { keyFormat, converters } = this.#configuration;
      const decimals = converters.key.structs?.decimals ?? "text";
      // The plain converter refuses half of a surrogate pair, which the connector's own can have written.
      const plain = typeof key.value === "string" ? { ...key, value: key.value.toWellFormed() } : key;
      const isPlain =
        bytes === null || bytes.equals((plainConverter.toBytes(topic, plain) as Buffer | null) ?? Buffer.of());
      const type = printType(encodedTypeOfConnectSchema(key.schema, { decimals }));
      const form = this.#documentFormat;
      return {
        ...(form === undefined ? {} : { document: [form, form] as const }),
        converter: [keyFormat, isPlain || keyFormat],
        type: [[settingsMatchingPattern(this.#configuration, typeSetting), decimals], type],
      } as const;
    };
    this.#formats.add({ given, changed, version: key.schema, frame: () => this.#frameOf(bytes), aspects });
  }

  /** Returns the formats that are to be stored with the added records. Call it before these are written. */
  async take(report: RaiseProblem): Promise<readonly SharedNote[]> {
    const { formats, changedTopics, problems } = this.#formats.take();
    const topics = new Set(changedTopics);
    for (const format of formats) if (await this.#hasOtherFrame(format)) topics.add(format.topic);
    for (const topic of topics) if (await topicHasRecords(this.#kafka, topic)) report(changedKeys(topic));
    for (const problem of problems) report(problem);
    if (formats.length > 0) this.#written = this.#formats.partitions;
    const connector = this.#options.connectorName;
    const writers = formats.map(({ partition }) => ({ partition: { ...partition, connector }, offset: {} }));
    return [...(await this.#outdated(formats)), ...formats, ...writers];
  }

  /** Those of sinks have a target. */
  get #stored(): SourcePartition[] {
    return storedFormats(this.#options.offsets);
  }

  /** A topic that is created again no longer has the rows of other tables. */
  async #outdated(formats: readonly KeyFormat[]): Promise<SharedNote[]> {
    if (formats.length === 0) return [];
    const stored = Map.groupBy(this.#stored, ({ topic }) => topic);
    const outdated: SharedNote[] = [];
    for (const [topic, own] of Map.groupBy(formats, ({ topic }) => topic)) {
      const others =
        stored.get(topic)?.filter(({ from }) => own.every(({ partition }) => partition.from !== from)) ?? [];
      if (others.length > 0 && !(await topicHasRecords(this.#kafka, topic)))
        outdated.push(...others.map((partition) => ({ partition, offset: undefined })));
    }
    return outdated;
  }

  /** The forms of a MongoDB document have the same key schema, but other texts in it. */
  get #documentFormat(): string | undefined {
    const { own } = this.#configuration;
    return "document.format" in own ? String(own["document.format"]).toLowerCase() : undefined;
  }

  get #hasSchema(): boolean {
    return this.#configuration.converters.key.structs?.hasSchema === true;
  }

  async #hasOtherFrame({ topic, partition, offset, earlier }: KeyFormat): Promise<boolean> {
    if (earlier !== undefined) return this.#hasSchema && earlier.type === offset.type && earlier.frame !== offset.frame;
    // The last keys are those of other tables, whose schemas have other names.
    const writers = [...this.#stored, ...this.#written].filter((each) => each.topic === topic);
    const table = tableNameIn(String(partition.from));
    if (this.#hasSchema && writers.length > 0 && writers.every(({ from }) => tableNameIn(String(from)) !== table))
      return false;
    // Debezium or the first release may have written the topic.
    const last = await lastKeys(this.#kafka, topic);
    const isForeign = writers.length === 0 && last.length > 0 && !last.some(({ hasTypes }) => hasTypes);
    // Only Samsa writes documents as rows.
    if (this.#documentFormat === "row" && isForeign) return true;
    const frames = last.map(({ key }) => shortJsonHash(this.#frameOf(key)));
    return frames.length > 0 && !frames.includes(String(offset.frame));
  }

  /** The schema or its id; without one, the names of the fields. */
  #frameOf(key: Buffer | null): string {
    if (key === null) return describeKeyFields(null);
    if (this.#hasSchema)
      return key.toString("latin1", 0, key[0] === 0 ? registryPrefixBytes : key.indexOf(',"payload":'));
    try {
      return describeKeyFields(parseExactJson(key));
    } catch {
      return "";
    }
  }
}

interface WrittenKey {
  readonly key: Buffer;
  /** Its record has the header `samsa.types`. */
  readonly hasTypes: boolean;
}

/** Those of one partition that has some. Empty if the user may only write to the topic. */
async function lastKeys(kafka: Kafka, topic: string): Promise<WrittenKey[]> {
  const all = await listTopicPartitions(kafka, topic);
  if (all.length === 0) return [];
  const { records } = kafka.admin();
  const [starts, ends] = await Promise.all([records.offsets(all, "earliest"), records.offsets(all, "latest")]);
  const keys: WrittenKey[] = [];
  for (const { partition, offset: end = 0 } of ends) {
    const start = starts.find((each) => each.partition === partition)?.offset ?? end;
    if (start >= end || keys.length > 0) continue;
    const partitions = [{ topic, partition, offset: Math.max(start, end - comparedOffsets) }];
    // The fetch after the last record waits in the broker, and delays that of the next topic.
    const consumer = kafka.consumer({ partitions, from: "earliest", until: "end", fetchWaitMsMax: 1 });
    try {
      for await (const { key, headers } of consumer)
        if (key !== null) keys.push({ key: Buffer.from(key), hasTypes: typesHeaderName in headers });
    } catch (error) {
      if (KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED") return [];
      throw error;
    } finally {
      await consumer.close();
    }
  }
  return keys;
}
