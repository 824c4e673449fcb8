/** Parses schemas, and finds the stored schema with the same content, whichever registry has written it. */
import { BoundedMap } from "@samsa/env";
import { RegistryError } from "../registry-error.ts";
import { InvalidSchema, type ParsedSchema, parseSchema } from "../schemas/index.ts";
import type { RegistryState } from "../state/registry-state.ts";
import { computeSchemaGuid } from "../state/schema-guid.ts";
import type { SchemaContent, SchemaWithId } from "../state/stored-schema.ts";
import { collectReferencedSchemaTexts } from "./references.ts";

/** The maximum number of parsed schemas in the cache. */
const parsedMax = 500;

export class ParsedSchemaCache {
  readonly #state: RegistryState;
  /** In order of their last use. */
  readonly #parsed = new BoundedMap<SchemaWithId, ParsedSchema>(parsedMax);

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** Throws RegistryError if the schema is not valid. */
  parse(
    context: string,
    { schemaType, schema, references }: SchemaContent,
    { isStored }: { readonly isStored: boolean },
  ): ParsedSchema {
    const dependencies = collectReferencedSchemaTexts(this.#state, context, references);
    const isLimited =
      this.#state.schemasOfContent(context, computeSchemaGuid({ schemaType, schema, references })).length === 0;
    try {
      return parseSchema({ schemaType, schema, references, dependencies }, { isStored, isLimited });
    } catch (error) {
      if (!(error instanceof InvalidSchema)) throw error;
      throw new RegistryError(42201, `Invalid ${schemaType} schema: ${error.message}`, { cause: error });
    }
  }

  /** Returns a stored schema in the form in which schemas are compared. Throws InvalidSchema. */
  parsed(stored: SchemaWithId): ParsedSchema {
    const known = this.#parsed.get(stored);
    this.#parsed.delete(stored);
    const { schemaType, schema, references } = stored.content;
    const parsed =
      known ??
      parseSchema(
        {
          schemaType,
          schema,
          references,
          dependencies: collectReferencedSchemaTexts(this.#state, stored.context, references),
        },
        { isStored: true },
      );
    this.#parsed.set(stored, parsed);
    return parsed;
  }

  /** Returns a schema with this content in the context; undefined if there is none. `isWanted` chooses among its ids. */
  find(
    context: string,
    content: SchemaContent,
    isWanted: (schema: SchemaWithId) => boolean = () => true,
  ): SchemaWithId | undefined {
    const contentId = computeSchemaGuid(content);
    const found = this.#state.schemasOfContent(context, contentId).find(isWanted);
    if (found !== undefined) return found;
    this.#readForeign(context, content);
    return this.#state.schemasOfContent(context, contentId).find(isWanted);
  }

  /** Other registries store the same schema with a different text. Parsing all of them would take seconds. */
  #readForeign(context: string, content: SchemaContent): void {
    const words = wordsOf(content.schema);
    for (const schema of this.#state.foreignSchemas) {
      const { schemaType, schema: text } = schema.content;
      if (schema.context !== context || schemaType !== content.schemaType || !mayContain(text, words)) continue;
      this.#state.foreignSchemas.delete(schema);
      try {
        const { canonicalText } = this.parsed(schema);
        this.#state.alsoKnownAs(schema, computeSchemaGuid({ ...schema.content, schema: canonicalText }));
      } catch (error) {
        // It can still be found by its own text.
        if (!(error instanceof InvalidSchema || error instanceof RegistryError)) throw error;
      }
    }
  }
}

/** Enough to distinguish most schemas. */
const wordsMax = 50;

/** The longest words of a canonical text, except those that printing adds. Every other text of it has them too. */
function wordsOf(text: string): readonly string[] {
  const words = new Set(text.replaceAll(/\\./g, " ").match(/[A-Za-z]\w*/g));
  for (const added of ["namespace", "descending", "ignore"]) words.delete(added);
  return [...words].sort((a, b) => b.length - a.length).slice(0, wordsMax);
}

/** Escapes and compiled schemas in base64 hide their words. */
function mayContain(text: string, words: readonly string[]): boolean {
  return words.every((word) => text.includes(word)) || text.includes("\\u") || /^[A-Za-z0-9+/]+=*$/.test(text);
}
