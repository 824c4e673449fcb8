/** Records name their schema by an id, and the registries of two clusters can have given one id to different schemas. */
import type { Kafka } from "@samsa/client";
import type { RawRecord } from "@samsa/client/internals";
import { parseJsonObject } from "../../storage/json-objects.ts";
import { MirrorInternalTopic } from "./internal-topics.ts";

export const schemasTopic = "_schemas";

/** Reads the target's topic, which has the copied schemas and its own. */
export class SchemaIdConflictFinder {
  readonly #topic: MirrorInternalTopic;
  /** The first version of each id. Each context has its own ids. */
  readonly #versions = new Map<string, { readonly key: string; readonly subject: unknown; readonly schema: unknown }>();
  readonly #conflicts = new Map<string, string>();

  constructor(target: Kafka) {
    this.#topic = new MirrorInternalTopic(target, schemasTopic, (record) => this.#replay(record));
  }

  /** Resolves with a message for each id that has two schemas. */
  async find(signal: AbortSignal): Promise<readonly string[]> {
    await this.#topic.catchUp(signal);
    return [...this.#conflicts.values()];
  }

  close(): void {
    this.#topic.close();
  }

  #replay(record: RawRecord): void {
    const key = String(record.key);
    if (!/"keytype":\s*"SCHEMA"/.test(key)) return;
    if (record.value === null) {
      for (const [name, version] of this.#versions) if (version.key === key) this.#versions.delete(name);
      return;
    }
    try {
      const { id, subject, schema } = parseJsonObject(record.value.toString());
      const name = `${/^:\.[^:]+:/.exec(String(subject))?.[0] ?? ""}${id}`;
      const first = this.#versions.get(name);
      if (first === undefined) this.#versions.set(name, { key, subject, schema });
      else if (first.schema !== schema)
        this.#conflicts.set(
          name,
          `The schema id ${id} has one schema in ${first.subject} and another in ${subject}, so records in the target can be decoded with the wrong one. Copy into a cluster without schemas of its own, or add ${schemasTopic} to topics.exclude and read the copies with the source's registry.`,
        );
    } catch {
      // Registries ignore an invalid record, too.
    }
  }
}
