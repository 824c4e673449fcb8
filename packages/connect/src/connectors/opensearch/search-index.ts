/**
 * An index with the topics that write to it, and the types of its fields.
 *
 * The versions of documents are offsets, which grow with every change of a row. A topic that is deleted and created anew
 * begins at offset 0, and OpenSearch would refuse all its records as old. So each new topic gets a generation, which the
 * index keeps in its `_meta`, and which counts more than any offset.
 */
import type { Logger } from "@samsa/env";
import type { SinkRecord } from "../../connector/index.ts";
import type { Fields, RowWrite } from "../row-names/row-writes.ts";
import { fieldType } from "./field-types.ts";
import type { Mapping, SearchApi } from "./search-api.ts";

interface Generation {
  readonly topicId: string;
  readonly number: number;
}

type Generations = Readonly<Record<string, Generation>>;

/** Above every offset. 2,000 generations fit into an exact number. */
const offsetsPerGeneration = 2 ** 42;
const metaName = "samsa_topics";

/** A version must be above 0. */
export const versionOf = (generation: number, offset: number): number => generation * offsetsPerGeneration + offset + 1;

export class SearchIndex {
  readonly name: string;
  readonly #api: SearchApi;
  readonly #logger: Logger;
  #generations: Generations = {};
  /** Fields that have a type, or that are left to the server. */
  readonly #fields = new Set<string>();

  constructor(name: string, api: SearchApi, logger: Logger) {
    this.name = name;
    this.#api = api;
    this.#logger = logger;
  }

  /** Creates the index if it is missing. */
  async generationOf({ originalTopic: topic, topicId }: SinkRecord): Promise<number> {
    const cached = this.#generations[topic];
    if (cached?.topicId === topicId) return cached.number;
    const { _meta: meta = {} } = await this.#mapping();
    const generations = generationsIn(meta);
    const known = generations[topic];
    const number = known === undefined ? 0 : known.number + (known.topicId === topicId ? 0 : 1);
    const all = { ...generations, [topic]: { topicId, number } };
    if (known?.topicId !== topicId) await this.#api.setMeta(this.name, { ...meta, [metaName]: all });
    this.#generations = all;
    return number;
  }

  /** The topic that has written to the index before any other, as of the last `generationOf`. */
  get firstTopic(): string | undefined {
    return Object.keys(this.#generations)[0];
  }

  /** All topics that have written to the index. */
  async topics(): Promise<readonly string[]> {
    return Object.keys(generationsIn((await this.#mapping())._meta ?? {}));
  }

  /** Gives new fields the types of their columns. The server would guess them from the first values. */
  async addFields(writes: readonly RowWrite[]): Promise<void> {
    const types = new Map<string, Fields | undefined>();
    for (const { change, document } of writes) {
      for (const [field, column] of change.row ?? []) {
        const value = document?.[field] ?? null;
        if (value !== null && !this.#fields.has(field) && !types.has(field))
          types.set(field, fieldType(field, column, value));
      }
    }
    const typed = [...types].filter(([, type]) => type !== undefined);
    if (typed.length > 0) {
      const { properties = {}, dynamic = true, dynamic_templates: templates = [] } = await this.#mapping();
      const added = typed.filter(([field]) => !Object.hasOwn(properties, field));
      // The user's own rules for new fields take precedence.
      if (added.length > 0 && String(dynamic) === "true" && templates.length === 0) {
        const refusal = await this.#api.addFields(this.name, Object.fromEntries(added));
        if (refusal !== undefined) this.#logger.warn(`The index ${this.name} chooses its own types: ${refusal}`);
      }
    }
    for (const field of types.keys()) this.#fields.add(field);
  }

  async #mapping(): Promise<Mapping> {
    const mapping = await this.#api.mapping(this.name);
    if (mapping !== undefined) return mapping;
    await this.#api.createIndex(this.name);
    return (await this.#api.mapping(this.name)) ?? {};
  }
}

/** Whoever may write to the index may have changed it. */
function generationsIn({ [metaName]: found }: Fields): Generations {
  const isGeneration = (each: Partial<Generation> | null): boolean => Number.isSafeInteger(each?.number);
  return Object.fromEntries(Object.entries((found ?? {}) as Generations).filter(([, each]) => isGeneration(each)));
}
