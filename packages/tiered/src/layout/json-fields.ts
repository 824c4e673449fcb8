/** JSON from outside. All functions throw `ProtocolError`. */
import { ProtocolError } from "@samsa/protocol";

/** The fields of an object. */
export class JsonFieldReader {
  readonly #name: string;
  readonly #values: ReadonlyMap<string, unknown>;

  constructor(name: string, value: unknown) {
    if (typeof value !== "object" || value === null) throw new ProtocolError(name, "is not an object");
    this.#name = name;
    this.#values = new Map(Object.entries(value));
  }

  static parse(name: string, text: string): JsonFieldReader {
    return new JsonFieldReader(name, jsonOf(name, text));
  }

  get(name: string): unknown {
    return this.#values.get(name);
  }

  fields(name: string): JsonFieldReader {
    return new JsonFieldReader(`${this.#name}.${name}`, this.get(name));
  }

  entries(): IterableIterator<[string, unknown]> {
    return this.#values.entries();
  }

  wholeNumber(name: string): number {
    const value = this.get(name);
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) {
      throw new ProtocolError(`${this.#name}.${name}`, "is not a whole number");
    }
    return value;
  }

  text(name: string): string {
    const value = this.get(name);
    if (typeof value !== "string") throw new ProtocolError(`${this.#name}.${name}`, "is not a string");
    return value;
  }
}

function jsonOf(name: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new ProtocolError(name, "is not JSON");
  }
}
