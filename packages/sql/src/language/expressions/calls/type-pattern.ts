/**
 * The types of parameters and results as function definitions write them: `ARRAY<T>`, `DECIMAL`, `(K, V) => R`. A
 * single capital letter is a type variable. `UNIT` is a word like DAYS, which is passed as its milliseconds.
 */
import {
  bigintType,
  booleanType,
  doubleType,
  formatSqlType,
  intType,
  type SqlType,
  varcharType,
} from "../../../common/values/sql-type.ts";
import { asDecimalType } from "../../../common/values/widening.ts";

export type TypePattern =
  | { readonly kind: "type"; readonly type: SqlType }
  | { readonly kind: "any"; readonly name: string }
  | { readonly kind: "any DECIMAL" }
  | { readonly kind: "unit" }
  | { readonly kind: "array"; readonly items: TypePattern }
  | { readonly kind: "map"; readonly keys: TypePattern; readonly values: TypePattern }
  | { readonly kind: "struct"; readonly fields: readonly FieldPattern[] }
  | LambdaPattern;

interface FieldPattern {
  readonly name: string;
  readonly type: TypePattern;
}

export interface LambdaPattern {
  readonly kind: "lambda";
  readonly parameters: readonly TypePattern[];
  readonly result: TypePattern;
}

/** The type variables of one call. */
export type TypeBindings = Map<string, SqlType>;

const plainTypes: ReadonlyMap<string, SqlType> = new Map<string, SqlType>([
  ["BOOLEAN", booleanType],
  ["INT", intType],
  ["INTEGER", intType],
  ["BIGINT", bigintType],
  ["DOUBLE", doubleType],
  ["VARCHAR", varcharType],
  ["STRING", varcharType],
  ["BYTES", { kind: "BYTES" }],
  ["DATE", { kind: "DATE" }],
  ["TIME", { kind: "TIME" }],
  ["TIMESTAMP", { kind: "TIMESTAMP" }],
]);

export function parseTypePattern(text: string): TypePattern {
  const reader = new PatternReader(text);
  const pattern = reader.read();
  if (reader.next !== undefined) reader.fail();
  return pattern;
}

/** Patterns are written by programmers, so errors have no position. */
class PatternReader {
  readonly #text: string;
  readonly #tokens: readonly string[];
  #at = 0;

  constructor(text: string) {
    this.#text = text;
    this.#tokens = text.match(/=>|[A-Za-z0-9_]+|[^\s]/g) ?? [];
  }

  get next(): string | undefined {
    return this.#tokens[this.#at];
  }

  fail(): never {
    throw new Error(`'${this.#text}' is not a valid type in a function signature: unexpected ${this.next ?? "end"}.`);
  }

  read(): TypePattern {
    const word = this.#advance();
    const plain = plainTypes.get(word);
    if (plain !== undefined) return { kind: "type", type: plain };
    if (/^[A-Z]$/.test(word)) return { kind: "any", name: word };
    switch (word) {
      case "UNIT":
        return { kind: "unit" };
      case "DECIMAL":
        return this.next === "(" ? this.#readDecimal() : { kind: "any DECIMAL" };
      case "ARRAY": {
        const [items = this.fail()] = this.#readList("<", ">", () => this.read());
        return { kind: "array", items };
      }
      case "MAP": {
        const [keys = this.fail(), values = this.fail()] = this.#readList("<", ">", () => this.read());
        return { kind: "map", keys, values };
      }
      case "STRUCT":
        return {
          kind: "struct",
          fields: this.#readList("<", ">", () => ({ name: this.#advance(), type: this.read() })),
        };
      case "(": {
        this.#at--;
        const parameters = this.#readList("(", ")", () => this.read());
        this.#expect("=>");
        return { kind: "lambda", parameters, result: this.read() };
      }
      default:
        this.#at--;
        return this.fail();
    }
  }

  #readDecimal(): TypePattern {
    const [precision, scale] = this.#readList("(", ")", () => Number(this.#advance()));
    if (precision === undefined || scale === undefined) this.fail();
    return { kind: "type", type: { kind: "DECIMAL", precision, scale } };
  }

  #readList<Item>(opening: string, closing: string, readItem: () => Item): Item[] {
    this.#expect(opening);
    const items = [readItem()];
    while (this.next === ",") {
      this.#at++;
      items.push(readItem());
    }
    this.#expect(closing);
    return items;
  }

  #advance(): string {
    const token = this.next ?? this.fail();
    this.#at++;
    return token;
  }

  #expect(token: string): void {
    if (this.next !== token) this.fail();
    this.#at++;
  }
}

/**
 * Returns the type of the pattern in that call; undefined if it has an unbound type variable. `given` is the argument's
 * type, which determines the precision of a DECIMAL.
 */
export function resolveTypePattern(pattern: TypePattern, bindings: TypeBindings, given?: SqlType): SqlType | undefined {
  switch (pattern.kind) {
    case "type":
      return pattern.type;
    case "any":
      return bindings.get(pattern.name);
    case "any DECIMAL":
      return asDecimalType(given ?? intType);
    case "array": {
      const items = resolveTypePattern(pattern.items, bindings, given?.kind === "ARRAY" ? given.items : undefined);
      return items && { kind: "ARRAY", items };
    }
    case "map": {
      const { keys: givenKeys, values: givenValues } = given?.kind === "MAP" ? given : {};
      const keys = resolveTypePattern(pattern.keys, bindings, givenKeys);
      const values = resolveTypePattern(pattern.values, bindings, givenValues);
      return keys && values && { kind: "MAP", keys, values };
    }
    case "struct": {
      const fields = pattern.fields.flatMap(({ name, type }) => {
        const bound = resolveTypePattern(type, bindings);
        return bound === undefined ? [] : [{ name, type: bound }];
      });
      return fields.length === pattern.fields.length ? { kind: "STRUCT", fields } : undefined;
    }
    default:
      return undefined;
  }
}

export function formatTypePattern(pattern: TypePattern): string {
  switch (pattern.kind) {
    case "type":
      return formatSqlType(pattern.type);
    case "any":
      return pattern.name;
    case "any DECIMAL":
      return "DECIMAL";
    case "unit":
      return "UNIT";
    case "array":
      return `ARRAY<${formatTypePattern(pattern.items)}>`;
    case "map":
      return `MAP<${formatTypePattern(pattern.keys)}, ${formatTypePattern(pattern.values)}>`;
    case "struct":
      return `STRUCT<${pattern.fields.map(({ name, type }) => `${name} ${formatTypePattern(type)}`).join(", ")}>`;
    case "lambda":
      return `(${pattern.parameters.map(formatTypePattern).join(", ")}) => ${formatTypePattern(pattern.result)}`;
  }
}
