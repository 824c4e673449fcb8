/** A map that compares keys by their content, so that objects and bytes can be keys. */
import { isObject } from "../check-options.ts";

export class RowMap<Key, Row> extends Map<Key, Row> {
  /** The stored keys that are objects, by their content. */
  readonly #objects = new Map<string, Key>();

  override get(key: Key): Row | undefined {
    return super.get(this.#stored(key));
  }

  override has(key: Key): boolean {
    return super.has(this.#stored(key));
  }

  override set(key: Key, row: Row): this {
    if (typeof key !== "object") return super.set(key, row);
    const content = contentOf(key);
    const stored = this.#objects.get(content) ?? key;
    this.#objects.set(content, stored);
    return super.set(stored, row);
  }

  override delete(key: Key): boolean {
    const stored = this.#stored(key);
    if (typeof key === "object") this.#objects.delete(contentOf(key));
    return super.delete(stored);
  }

  override clear(): void {
    this.#objects.clear();
    super.clear();
  }

  #stored(key: Key): Key {
    return typeof key === "object" ? (this.#objects.get(contentOf(key)) ?? key) : key;
  }
}

/** The order of an object's fields does not matter. */
function contentOf(key: unknown): string {
  if (typeof key === "string") return JSON.stringify(key);
  if (ArrayBuffer.isView(key)) return `<${Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString("base64")}>`;
  if (Array.isArray(key)) return `[${key.map(contentOf).join()}]`;
  if (!isObject(key)) return String(key);
  if ("toJSON" in key) return JSON.stringify(key);
  const fields: unknown[] = Symbol.iterator in key ? [...(key as Iterable<unknown>)] : Object.entries(key);
  return `{${fields.map(contentOf).sort().join()}}`;
}
