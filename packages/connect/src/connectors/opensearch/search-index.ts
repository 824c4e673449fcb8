/**
 * An index with the topics that write to it, and the types of its fields.
 *
 * The versions of documents are offsets, which grow with every change of a row. A topic that is deleted and recreated
 * begins at offset 0, and OpenSearch would refuse all its records as old. So each new topic gets a generation, which the
 * index keeps in its `_meta`, and which counts more than any offset.
 *
 * Offsets of different topics and partitions cannot be compared. Where a row can come from several, the last write counts.
 */
import { getOwnField } from "@samsa/values";
import type { SettingDefinitions, SinkContext, SinkRecord } from "../../connector/index.ts";
import type { DocumentFields, RowDocumentWrite } from "../row-names/row-writes.ts";
import { documentIdWithoutKey } from "./document-names.ts";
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
  /** The generation whose ids have no suffix; 0 if it is missing. */
  readonly first?: number;
}

type Generations = Readonly<Record<string, Generation>>;

/** Above every offset. 2,000 generations fit into an exact number. */
const offsetsPerGeneration = 2 ** 42;
const metaName = "samsa_topics";
/** Another task can overwrite `_meta`, and the index can be deleted. So it is read again after this time. */
const metaAgeMsMax = 10_000;

/** A version must be above 0. */
export const documentVersionOf = (generation: number, offset: number): number =>
  generation * offsetsPerGeneration + offset + 1;

export class OpenSearchIndex {
  readonly name: string;
  readonly #api: OpenSearchApi;
  readonly #context: Context;
  #generations: Generations = {};
  #readMs = 0;
  /** The mappings of the fields that were written; undefined for those that are left to the server. */
  readonly #fields = new Map<string, unknown>();

  constructor(name: string, api: OpenSearchApi, context: Context) {
    this.name = name;
    this.#api = api;
    this.#context = context;
  }

  /** Creates the index if it is missing. */
  async generationOf({ originalTopic: topic, topicId }: SinkRecord): Promise<number> {
    const cached = this.#generations[topic];
    const nowMs = this.#context.clock.monotonicMs();
    if (cached?.topicId === topicId && nowMs - this.#readMs < metaAgeMsMax) return cached.number;
    const { _meta: meta = {}, properties = {} } = await this.#mapping();
    const generations = generationsIn(meta);
    const known = generations[topic] ?? cached;
    const isSame = known?.topicId === topicId;
    // The documents of another program have versions, too, which are not offsets.
    const isForeign = Object.keys(generations).length === 0 && Object.keys(properties).length > 0;
    const { first = 0 } = known ?? { first: isForeign ? 1 : 0 };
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

  /** Returns the id of a record without a key. Call `generationOf` first. */
  async idWithoutKey(record: SinkRecord): Promise<string> {
    const { number = 0, first = 0, hasOriginalIds } = this.#generations[record.originalTopic] ?? {};
    const idIn = (generation: number): string => documentIdWithoutKey(this.topicInIdOf(record), record, generation);
    if (number === first) return idIn(0);
    // The first release gave no suffix to the records of a recreated topic, and one of them may be repeated.
    const [stored] = hasOriginalIds ? [] : await this.#api.revisions([{ index: this.name, id: idIn(0) }]);
    return idIn(stored?.version === documentVersionOf(number, record.offset) ? 0 : number);
  }

  /** Whether the index has the id that the first release gave to one of these records without a key, instead of today's. */
  async hasFormerIdOf(records: readonly SinkRecord[]): Promise<boolean> {
    if (Object.values(this.#generations).every(({ hasOriginalIds, first }) => hasOriginalIds && !first)) return false;
    const names = records
      .filter((record) => this.topicInIdOf(record) !== record.topic)
      .map((record) => ({ index: this.name, id: documentIdWithoutKey(record.topic, record, 0) }));
    return (await this.#api.revisions(names)).some((stored) => stored !== undefined);
  }

  /** Returns the topic in the id of a record without a key. Call `generationOf` first. */
  topicInIdOf({ topic, originalTopic }: SinkRecord): string {
    return this.#generations[originalTopic]?.hasOriginalIds || this.knownTopics.length > 1 ? originalTopic : topic;
  }

  /** Returns a function that converts a document's version to an offset of the record's partition, if it can be one. */
  async offsetReader({
    originalTopic: topic,
    partition,
  }: SinkRecord): Promise<(version: number) => number | undefined> {
    const { number = 0, partitions } = this.#generations[topic] ?? {};
    const isAlone = (await this.topics()).every((each) => each === topic);
    const isStable = isAlone && partitions === (await this.#partitionsOf(topic));
    if (!isStable) return () => undefined;
    const [end] = await this.#context.kafka.admin().records.offsets([{ topic, partition }], "latest");
    if (end === undefined || end.error !== undefined) throw end?.error ?? new Error(`${topic} is unknown.`);
    return (version) => {
      if (Math.floor(version / offsetsPerGeneration) !== number) return undefined;
      const offset = version - documentVersionOf(number, 0);
      return offset < end.offset ? offset : undefined;
    };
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
function generationsIn({ [metaName]: found }: DocumentFields): Generations {
  const isGeneration = (each: Partial<Generation> | null): boolean => Number.isSafeInteger(each?.number);
  return Object.fromEntries(Object.entries((found ?? {}) as Generations).filter(([, each]) => isGeneration(each)));
}
