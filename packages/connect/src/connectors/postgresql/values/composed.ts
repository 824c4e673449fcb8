/** Arrays, hstore and enumerations. */
import { type PostgresCodec, semanticStringCodec, type ValueHandlingModes } from "./codec.ts";

export function enumCodec(labels: readonly string[]): PostgresCodec {
  const { schema, read } = semanticStringCodec("io.debezium.data.Enum");
  return { schema: { ...schema, parameters: { allowed: labels.join(",") } }, read };
}

/** An array of one dimension. More dimensions come as arrays in arrays, though the schema has one. */
export function arrayCodec(element: PostgresCodec): PostgresCodec {
  const codec: PostgresCodec = {
    schema: { type: "array", items: { ...element.schema, optional: true } },
    read: (text) => new ArrayReader(text, element).read(),
  };
  const firstOf = (check: (item: string) => string | undefined) => (text: string) =>
    new ArrayReader(text, { ...element, read: check })
      .read()
      .flat(dimensionsMax)
      .find((found) => typeof found === "string");
  const { lossOf, errorOf } = element;
  const lossOfItems = lossOf && firstOf(lossOf);
  return {
    ...codec,
    lossOf: (text) =>
      text.startsWith("[")
        ? "are arrays that do not begin at index 1, and are written without their bounds"
        : lossOfItems?.(text),
    ...(errorOf && { errorOf: firstOf(errorOf) }),
  };
}

/** Deeper arrays do not exist in PostgreSQL. */
const dimensionsMax = 6;

/** Reads texts like {1,NULL,"a \"quoted\" one"}. */
class ArrayReader {
  readonly #text: string;
  readonly #element: PostgresCodec;
  #at: number;

  constructor(text: string, element: PostgresCodec) {
    this.#text = text;
    this.#element = element;
    // Arrays that do not begin at 1 have their bounds in front, such as [0:1]={7,8}.
    this.#at = text.indexOf("{");
  }

  read(depth = 1): unknown[] {
    if (depth > dimensionsMax) throw new Error("PostgreSQL sent an array with more than 6 dimensions");
    const values: unknown[] = [];
    this.#at++;
    while (this.#at < this.#text.length && this.#text[this.#at] !== "}") {
      if (this.#text[this.#at] === ",") this.#at++;
      values.push(this.#text[this.#at] === "{" ? this.read(depth + 1) : this.#value());
    }
    this.#at++;
    return values;
  }

  #value(): unknown {
    const text = this.#text[this.#at] === '"' ? this.#quoted() : this.#unquoted();
    return text === null ? null : this.#element.read(text);
  }

  #quoted(): string {
    let text = "";
    for (this.#at++; this.#text[this.#at] !== '"'; this.#at++) {
      if (this.#at >= this.#text.length) throw new Error("a truncated array");
      if (this.#text[this.#at] === "\\") this.#at++;
      text += this.#text[this.#at];
    }
    this.#at++;
    return text;
  }

  #unquoted(): string | null {
    const from = this.#at;
    while (this.#at < this.#text.length && !",}".includes(this.#text[this.#at] ?? "")) this.#at++;
    const text = this.#text.slice(from, this.#at);
    return text === "NULL" ? null : text;
  }
}

const hstorePair = /"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:NULL|"([^"\\]*(?:\\.[^"\\]*)*)")/g;
const unescaped = (text: string): string => text.replaceAll(/\\(.)/gs, "$1");

export function hstoreCodec(modes: ValueHandlingModes): PostgresCodec {
  const entries = (text: string): Record<string, string | null> =>
    Object.fromEntries(
      [...text.matchAll(hstorePair)].map(([, key = "", value]) => [
        unescaped(key),
        value === undefined ? null : unescaped(value),
      ]),
    );
  if (modes["hstore.handling.mode"] === "json") {
    return semanticStringCodec("io.debezium.data.Json", (text) => JSON.stringify(entries(text)));
  }
  return {
    schema: {
      type: "map",
      keys: { type: "string", optional: false },
      values: { type: "string", optional: true },
    },
    read: entries,
  };
}
