/**
 * An index with the topics that write to it, and the types of its fields.
 *
 * The versions of documents are offsets, which grow with every change of a row. A topic that is deleted and recreated
 * begins at offset 0, and OpenSearch would refuse all its records as old. So each new topic gets a generation, which the
 * index keeps in its `_meta`, and which counts more than any offset.
 *
 * Offsets of different topics and partitions cannot be compared. Where a row can come from several, the last write counts.
 *
 * A document without a key has its offset in its id, and the fingerprint of its record in its version. That distinguishes
 * a repeated record from another one at the same offset.
 */

import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import { getOwnField, printJson } from "@samsa/values";
import type { SettingDefinitions, SinkContext, SinkRecord } from "../../connector/index.ts";
import { appendFingerprint, fingerprintOfSinkRecord } from "../../connector/rows/record-fingerprint.ts";
import { fetchPartitionOffset } from "../partition-offset.ts";
import {
  type DocumentFields,
  type RowDocumentWrite,
  readDocuments,
  unreadableDocument,
} from "../row-names/row-writes.ts";
import type { DocumentLocation } from "./bulk-items.ts";
import { documentIdOfKey, documentIdWithoutKey } from "./document-names.ts";
import { inferIndexFieldMapping, toSearchableValue } from "./field-types.ts";
import type { IndexMapping, OpenSearchApi } from "./search-api.ts";

type Context = Pick<SinkContext<SettingDefinitions>, "logger" | "kafka" | "clock">;

interface Generation {
  readonly topicId: string;
  readonly number: number;
  /** The number of partitions when the topic was first written. The first release did not store it. */
  readonly partitions?: number;
  /** Ids have the topic's name before the transforms. The first release used the name after them. */
  readonly hasOriginalIds?: boolean;
  /** Later generations are a part of the ids if the index cannot be read by id. The first release did not store it. */
  readonly first?: number;
}

type Generations = Readonly<Record<string, Generation>>;

/** Above every offset. 2,000 generations fit into an exact number. */
const offsetsPerGeneration = 2 ** 42;
const metaName = "samsa_topics";
/** Another task can overwrite `_meta`, and the index can be deleted. So it is read again after this time. */
const metaAgeMsMax = 10_000;

const renamedIdsProblem = (index: string): Problem =>
  createProblem(
    "keys-changed",
    index,
    `The index ${index} has documents without a key whose ids have the topic's name after the transforms. New ids have the original name, so a record that is read again is stored twice. Delete the index, and reset the connector's offsets.`,
  );

const reusedOffsetsProblem = (index: string): Problem =>
  createProblem(
    "log-replaced",
    index,
    `The index ${index} has documents without a key from other records at the same offsets, because a topic was recreated or has lost records. They are kept, and the ids of the new documents end with ~ and a checksum.`,
  );

const otherContentProblem = (index: string): Problem =>
  createProblem(
    "log-replaced",
    index,
    `The index ${index} had documents without a key with other content than the records at their offsets. Unless transforms or other programs have changed them, the broker has lost records, and the index has only one document for each of these offsets.`,
  );

const unreadableIndexProblem = (index: string): Problem =>
  createProblem(
    "risky-setting",
    index,
    `The index ${index} cannot be read by id, because of permissions, an ingest pipeline, an alias of several indexes, or a server without _mget. It already had documents at the offsets of records without a key. That is harmless if records were repeated. If the broker continues from an older copy of its data directory, give the sink a new index, because new records replace the documents of lost ones.`,
  );

const aliasOfSeveralProblem = (index: string): Problem =>
  createProblem(
    "key-missing",
    index,
    `${index} is an alias of several indexes. Changes reach only its write index, so the others keep the documents of rows that are updated or deleted. Let the sink write to a single index without rollover.`,
  );

const movedDocumentsProblem = (index: string): Problem =>
  createProblem(
    "key-missing",
    index,
    `An ingest pipeline changes the _id, _index or _routing of documents of the index ${index}, so updates, deletions and truncations can miss them. Use transforms or index.format instead, and copy the table into a new index.`,
  );

/** A version must be above 0. */
export const documentVersionOf = (generation: number, offset: number): number =>
  generation * offsetsPerGeneration + offset + 1;

/** Above the versions of 1,000 generations. */
const fingerprintVersionMin = 2 ** 52;
/** Each update by another program raises a version by one. */
const versionsPerFingerprint = 2 ** 20;

/** The other 4 of 32 bits are for the generation, so that it outranks the deleted documents of earlier ones. */
const fingerprintCount = 2 ** 28;

const shortFingerprintOf = (record: SinkRecord): number =>
  Number.parseInt(fingerprintOfSinkRecord(record) ?? "0", 16) % fingerprintCount;

const fingerprintVersionOf = (generation: number, record: SinkRecord): number =>
  fingerprintVersionMin + ((generation % 16) * fingerprintCount + shortFingerprintOf(record)) * versionsPerFingerprint;

/** False if the version has no fingerprint. */
export const isVersionOfOtherRecord = (version: number, record: SinkRecord): boolean =>
  version >= fingerprintVersionMin &&
  Math.floor(version / versionsPerFingerprint) % fingerprintCount !== shortFingerprintOf(record);

export interface DocumentTarget {
  readonly id: string;
  readonly version: number;
}

export class OpenSearchIndex {
  readonly name: string;
  /** The ids that the index had before this task created it again. */
  readonly replacedIds = new Set<string | undefined>();
  readonly #api: OpenSearchApi;
  readonly #context: Context;
  #generations: Generations = {};
  #readMs = 0;
  #isAliasOfSeveral = false;
  #hasMovedDocuments = false;
  /** Whether a record had a key or was a truncation. */
  #findsDocuments = false;
  /** The mappings of the fields that were written; undefined for those that are left to the server. */
  readonly #fields = new Map<string, unknown>();
  /** The index was found without fields, as after its deletion. */
  #hasNoFields = false;
  #wasFoundWithoutTopics = false;
  #isUnreadable = false;

  constructor(name: string, api: OpenSearchApi, context: Context) {
    this.name = name;
    this.#api = api;
    this.#context = context;
  }

  /** The next write reads the mapping again. */
  forgetMapping(): void {
    this.#fields.clear();
    this.#readMs = Number.NEGATIVE_INFINITY;
  }

  /** Creates the index if it is missing. */
  async generationOf({
    originalTopic: topic,
    topicId,
  }: Pick<SinkRecord, "originalTopic" | "topicId">): Promise<number> {
    const cached = this.#generations[topic];
    const nowMs = this.#context.clock.monotonicMs();
    if (cached?.topicId === topicId && nowMs - this.#readMs < metaAgeMsMax) return cached.number;
    const { _meta: meta = {}, properties = {}, isOfSeveral = false } = await this.#mapping();
    this.#isAliasOfSeveral = isOfSeveral;
    this.#hasNoFields = Object.keys(properties).length === 0;
    const generations = generationsIn(meta);
    this.#wasFoundWithoutTopics ||= this.knownTopics.length > 0 && Object.keys(generations).length === 0;
    const known = generations[topic] ?? cached;
    const isSame = known?.topicId === topicId;
    // The documents of another program have versions, too, which are not offsets.
    const isForeign = Object.keys(generations).length === 0 && Object.keys(properties).length > 0;
    const first = known?.first ?? known?.number ?? (isForeign ? 1 : 0);
    const number = known === undefined ? first : known.number + (isSame ? 0 : 1);
    const hasOriginalIds = known === undefined || known.hasOriginalIds === true;
    const partitions = (isSame ? known.partitions : undefined) ?? (await this.#partitionsOf(topic));
    const all = { ...generations, [topic]: { topicId, number, partitions, hasOriginalIds, first } };
    if (!isSame || generations[topic]?.partitions === undefined)
      await this.#api.setMeta(this.name, { ...meta, [metaName]: all });
    this.#generations = all;
    this.#readMs = nowMs;
    return number;
  }

  /** The topics that have written to the index, as of the last `generationOf`. */
  get knownTopics(): readonly string[] {
    return Object.keys(this.#generations);
  }

  /** Whether `_meta` has no topics, as after a deletion of the index, or had none since the last call. */
  async hasLostTopics(): Promise<boolean> {
    const { _meta: meta = {} } = (await this.#api.mapping(this.name)) ?? {};
    const hasLost = this.#wasFoundWithoutTopics || Object.keys(generationsIn(meta)).length === 0;
    this.#wasFoundWithoutTopics = false;
    return hasLost;
  }

  /** Call it when the id of a record without a key already had a document. */
  reportIfUnreadable(report: RaiseProblem): void {
    if (this.#isUnreadable) report(unreadableIndexProblem(this.name));
  }

  /** Reports if updates and deletions can miss their documents. Call `generationOf` first. */
  reportIfChangesCanMiss(report: RaiseProblem): void {
    this.#findsDocuments = true;
    if (this.#isAliasOfSeveral) report(aliasOfSeveralProblem(this.name));
    if (this.#hasMovedDocuments) report(movedDocumentsProblem(this.name));
  }

  /** `ingested`: the documents that have passed an ingest pipeline, by the ids with which they were sent. */
  async verifyLocations(ingested: ReadonlyMap<string, DocumentLocation>, report: RaiseProblem): Promise<void> {
    this.#hasMovedDocuments ||= await this.#api.hasMovedDocuments(this.name, ingested);
    if (this.#findsDocuments) this.reportIfChangesCanMiss(report);
  }

  /** Returns the id of a record without a key. Call `generationOf` first. */
  idWithoutKey(record: SinkRecord, generation = 0): string {
    return documentIdOfKey(documentIdWithoutKey(this.topicInIdOf(record), record, generation));
  }

  #idWithFingerprint(record: SinkRecord): string {
    return documentIdOfKey(appendFingerprint(this.idWithoutKey(record), [fingerprintOfSinkRecord(record)]));
  }

  /** Returns the target of a record without a key whose id belongs to another record, and reports that. */
  displace(record: SinkRecord, report: RaiseProblem): DocumentTarget {
    report(reusedOffsetsProblem(this.name));
    const { number = 0 } = this.#generations[record.originalTopic] ?? {};
    return { id: this.#idWithFingerprint(record), version: fingerprintVersionOf(number, record) };
  }

  /** Returns the targets of writes without a key. A repeated record gets the id that it has. Call `generationOf` first. */
  async locateWithoutKey<Write extends RowDocumentWrite>(
    writes: readonly Write[],
    report: RaiseProblem,
  ): Promise<[Write, DocumentTarget][]> {
    if (writes.length === 0) return [];
    const hasRoutedIds = Object.values(this.#generations).some(({ hasOriginalIds, first }) => !hasOriginalIds || first);
    const candidates = writes.map((write) => {
      const { record } = write.change;
      const { number = 0, first = 0, hasOriginalIds } = this.#generations[record.originalTopic] ?? {};
      const unreadId = this.idWithoutKey(record, number === first ? 0 : number);
      const ids = [this.#idWithFingerprint(record), unreadId, this.idWithoutKey(record)];
      const isRenamed = hasRoutedIds && record.topic !== this.topicInIdOf(record);
      const routedIds = isRenamed ? [documentIdOfKey(documentIdWithoutKey(record.topic, record, 0))] : [];
      // The documents that were in the index before its first generation can be copies with new versions.
      const versionMin = hasOriginalIds && number === first ? 0 : documentVersionOf(number, 0);
      return { write, unreadId, ids, routedIds, versionMin, number };
    });
    const wanted = new Set(candidates.flatMap(({ ids, routedIds }) => [...ids, ...routedIds]));
    const versions = await this.#api.versionsIfReadable(this.name, [...wanted]);
    this.#isUnreadable = versions === undefined;
    const unverified = new Map<string, Write>();
    const targets = candidates.map(
      ({ write, unreadId, ids, routedIds, versionMin, number }): [Write, DocumentTarget] => {
        const { record } = write.change;
        const version = documentVersionOf(number, record.offset);
        if (versions === undefined) return [write, { id: unreadId, version }];
        if (routedIds.some((id) => versions.has(id))) report(renamedIdsProblem(this.name));
        const id = ids.find((each) => versions.has(each)) ?? this.idWithoutKey(record);
        const stored = versions.get(id) ?? fingerprintVersionOf(number, record);
        if (stored < versionMin || isVersionOfOtherRecord(stored, record))
          return [write, this.displace(record, report)];
        if (stored >= fingerprintVersionMin) return [write, { id, version: fingerprintVersionOf(number, record) }];
        unverified.set(id, write);
        return [write, { id, version }];
      },
    );
    if (await this.#hasOtherContent(unverified)) report(otherContentProblem(this.name));
    return targets;
  }

  /** Compares writes with documents that have no fingerprint, such as those of the first release. */
  async #hasOtherContent(writesById: ReadonlyMap<string, RowDocumentWrite>): Promise<boolean> {
    const read = (ids: readonly string[]) => this.#api.documents(ids.map((id) => ({ index: this.name, id })));
    return [...(await readDocuments({ read }, [...writesById.keys()]))].some(
      ([id, fields]) =>
        fields !== unreadableDocument && printJson(fields) !== printJson(writesById.get(id)?.document ?? null),
    );
  }

  /** Returns the topic in the id of a record without a key. Call `generationOf` first. */
  topicInIdOf({ topic, originalTopic }: SinkRecord): string {
    return this.#generations[originalTopic]?.hasOriginalIds || this.knownTopics.length > 1 ? originalTopic : topic;
  }

  /** Returns a function that converts a document's version to an offset of the record's partition, if it can be one. */
  async offsetReader(record: SinkRecord): Promise<(version: number) => number | undefined> {
    const topic = record.originalTopic;
    const { number = 0, partitions } = this.#generations[topic] ?? {};
    const isAlone = (await this.topics()).every((each) => each === topic);
    const isStable = isAlone && partitions === (await this.#partitionsOf(topic));
    if (!isStable) return () => undefined;
    const endOffset = await this.endOffsetOf(record);
    return (version) => {
      if (Math.floor(version / offsetsPerGeneration) !== number) return undefined;
      const offset = version - documentVersionOf(number, 0);
      return offset < endOffset ? offset : undefined;
    };
  }

  endOffsetOf({ originalTopic: topic, partition }: SinkRecord): Promise<number> {
    return fetchPartitionOffset(this.#context.kafka, { topic, partition }, "latest");
  }

  async #partitionsOf(topic: string): Promise<number> {
    const [described] = await this.#context.kafka.admin().topics.describe([topic]);
    if (described === undefined || described.error !== undefined)
      throw described?.error ?? new Error(`${topic} is unknown.`);
    return described.partitions.length;
  }

  /** All topics that have written to the index. */
  async topics(): Promise<readonly string[]> {
    return Object.keys(generationsIn((await this.#mapping())._meta ?? {}));
  }

  /** Gives new fields the types of their columns. The server would guess them from the first values. */
  async addFields(writes: readonly RowDocumentWrite[]): Promise<void> {
    if (this.#hasNoFields) this.#fields.clear();
    this.#hasNoFields = false;
    const types = new Map<string, DocumentFields | undefined>();
    for (const { change, document } of writes) {
      for (const [field, column] of change.row ?? []) {
        const value = document?.[field] ?? null;
        if (value !== null && !this.#fields.has(field) && !types.has(field))
          types.set(field, inferIndexFieldMapping(field, column, value));
      }
    }
    const typed = [...types].filter(([, type]) => type !== undefined);
    let mapped: DocumentFields = {};
    if (typed.length > 0) {
      const { properties = {}, dynamic = true, dynamic_templates: templates = [] } = await this.#mapping();
      const added = Object.fromEntries(typed.filter(([field]) => !Object.hasOwn(properties, field)));
      mapped = properties;
      // The user's own rules for new fields take precedence.
      if (Object.keys(added).length > 0 && String(dynamic) === "true" && templates.length === 0) {
        const refusal = await this.#api.addFields(this.name, added);
        if (refusal !== undefined)
          this.#context.logger.warn(
            `The index ${this.name} rejected the mapping of new fields, so dynamic mapping decides their types: ${refusal}`,
          );
        mapped = (await this.#mapping()).properties ?? {};
      }
    }
    for (const field of types.keys()) this.#fields.set(field, getOwnField(mapped, field));
  }

  /** Returns the document in the forms that the mappings of its fields read. Call `addFields` first. */
  documentOf({ change: { row }, document, storedColumns }: RowDocumentWrite): DocumentFields | undefined {
    if (document === undefined) return undefined;
    const entries = Object.entries(document).map(([field, value]) => [
      field,
      storedColumns?.includes(field)
        ? value
        : toSearchableValue(value, row?.get(field)?.type, this.#fields.get(field), field),
    ]);
    return Object.fromEntries(entries);
  }

  async #mapping(): Promise<IndexMapping> {
    const mapping = await this.#api.mapping(this.name);
    if (mapping !== undefined) return mapping;
    await this.#api.createIndex(this.name);
    return (await this.#api.mapping(this.name)) ?? {};
  }
}

/** Whoever may write to the index may have changed it. */
export function generationsIn({ [metaName]: found }: DocumentFields): Generations {
  const isGeneration = (each: Partial<Generation> | null): boolean => Number.isSafeInteger(each?.number);
  return Object.fromEntries(Object.entries((found ?? {}) as Generations).filter(([, each]) => isGeneration(each)));
}
