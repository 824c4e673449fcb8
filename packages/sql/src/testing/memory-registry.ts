/** The schema registry of tests without a broker. It does not check compatibility. */
import type { SchemaSource } from "@samsa/registry/schemas";
import type { StoredSchema } from "@samsa/registry/values";
import type { SchemaIdOrGuid, SchemaRegistry } from "../storage/formats/registry/schema-registry.ts";

export class MemoryRegistry implements SchemaRegistry {
  readonly isConfigured = true;
  /** Ids begin at 1. */
  readonly #schemas: StoredSchema[] = [];
  readonly #subjects = new Map<string, readonly StoredSchema[]>();

  load(): undefined {
    return undefined;
  }

  get(key: SchemaIdOrGuid): StoredSchema {
    const stored = this.#schemas[Number(key) - 1];
    if (stored === undefined) throw new Error(`the schema ${key} is not in the registry`);
    return stored;
  }

  async fetch(key: SchemaIdOrGuid): Promise<StoredSchema> {
    return this.get(key);
  }

  async latest(subject: string): Promise<StoredSchema | undefined> {
    return this.#subjects.get(subject)?.at(-1);
  }

  async versions(subject: string): Promise<readonly StoredSchema[]> {
    return this.#subjects.get(subject) ?? [];
  }

  async register(subject: string, source: SchemaSource): Promise<void> {
    const known = this.#schemas.find((each) => each.source.schema === source.schema);
    const stored = known ?? { id: this.#schemas.length + 1, guid: undefined, source };
    if (known === undefined) this.#schemas.push(stored);
    const versions = this.#subjects.get(subject) ?? [];
    if (!versions.includes(stored)) this.#subjects.set(subject, [...versions, stored]);
  }

  async has(subject: string | undefined, id: number | undefined): Promise<boolean> {
    const versions = subject === undefined ? this.#schemas : (this.#subjects.get(subject) ?? []);
    return versions.some((each) => id === undefined || each.id === id);
  }

  async subjectsOf(id: number): Promise<readonly string[]> {
    return [...this.#subjects].flatMap(([name, versions]) => (versions.some((each) => each.id === id) ? [name] : []));
  }

  async delete(subject: string): Promise<void> {
    this.#subjects.delete(subject);
  }
}
