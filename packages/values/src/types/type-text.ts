/** Types as text, such as `struct<id int64,price decimal(10,2) as text>`: for headers, `--columns` and messages. */
import { decimalDigitsMax } from "../scalars/decimals.ts";
import type { Field, FractionalSecondDigits, StructType, Type } from "../type.ts";

/** Shared types are expanded, so apply `limitTypeSize` to a type from a schema first. `property` is not printed. */
export function printType(type: Type): string {
  const encoding = "encoding" in type && type.encoding !== undefined ? ` as ${type.encoding}` : "";
  switch (type.kind) {
    case "list":
      return `list<${printType(type.items)}>`;
    case "map":
      return `map<${printType(type.keys)},${printType(type.values)}>${encoding}`;
    case "struct":
      return `struct<${type.fields.map(printField).join(",")}>`;
    case "union":
      return `union<${type.branches.map(printField).join(",")}>${encoding}`;
    default:
      return shortTypeName(type) + encoding;
  }
}

/** The type without its members and its encoding, for messages. */
export function shortTypeName(type: Type): string {
  if (type.kind === "decimal") return `decimal(${type.precision},${type.scale})`;
  return "digits" in type ? `${type.kind}(${type.digits})` : type.kind;
}

function printField({ name, type, isRequired }: Field): string {
  const quoted = /^[A-Za-z_]\w*$/.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
  return `${quoted} ${printType(type)}${isRequired === true ? " not null" : ""}`;
}

/** Also accepts the names of SQL and Iceberg, in any case. Throws SyntaxError. */
export function parseType(text: string): Type {
  const parser = new TypeParser(text);
  return parser.whole(parser.type(0));
}

/** Parses `placed timestamptz, address struct<city string>`. Throws SyntaxError. */
export function parseColumnList(text: string): StructType {
  const parser = new TypeParser(text);
  return parser.whole({ kind: "struct", fields: parser.fields(0) });
}

const typeDepthMax = 100;

const aliases: ReadonlyMap<string, string> = new Map(
  Object.entries({
    boolean: "bool",
    int8: "tinyint",
    int16: "smallint",
    int32: "int integer",
    int64: "bigint long",
    float32: "float real",
    float64: "double",
    string: "text varchar",
    bytes: "binary bytea blob",
    json: "jsonb",
    decimal: "numeric",
    list: "array",
  }).flatMap(([kind, names]) => names.split(" ").map((name) => [name, kind] as const)),
);

const wrapper = ["wrapper"];
const timeEncodings = ["debezium", "text", "message"];
const encodings: Readonly<Record<Type["kind"], readonly string[]>> = {
  boolean: wrapper,
  string: wrapper,
  uuid: ["wrapper", "bytes"],
  float32: wrapper,
  float64: wrapper,
  int8: wrapper,
  int16: wrapper,
  int32: wrapper,
  int64: wrapper,
  uint32: wrapper,
  uint64: wrapper,
  date: timeEncodings,
  time: timeEncodings,
  timestamp: timeEncodings,
  timestamptz: timeEncodings,
  bytes: ["hex", "base64", "base64url", "wrapper"],
  json: ["inline"],
  decimal: ["text", "number", "bytes", "message"],
  numeric: ["text", "number", "message"],
  list: [],
  map: ["entries", "pairs"],
  struct: [],
  union: ["named"],
};

class TypeParser {
  readonly #tokens: readonly string[];
  #at = 0;

  constructor(text: string) {
    this.#tokens = text.match(/"(?:[^"]|"")*"|`[^`]*`|[^\s<>(),:"`]+|\S/g) ?? [];
  }

  whole<T>(result: T): T {
    if (this.#at < this.#tokens.length) throw this.#error("a comma or the end");
    return result;
  }

  type(depth: number): Type {
    if (depth > typeDepthMax) throw new SyntaxError(`The type is nested more than ${typeDepthMax} levels deep.`);
    const type = this.#withoutEncoding(depth + 1);
    if (!this.#skip("as")) return type;
    const encoding = encodings[type.kind].find((each) => this.#skip(each));
    if (encoding === undefined) throw this.#error(`an encoding of ${type.kind}`);
    return { ...type, encoding } as Type;
  }

  fields(depth: number): Field[] {
    const fields = new Map<string, Field>();
    do {
      const name = this.#name();
      if (fields.has(name)) throw new SyntaxError(`The field ${name} is listed twice.`);
      this.#skip(":");
      const type = this.type(depth);
      fields.set(name, this.#skip("not") && this.#expect("null") ? { name, type, isRequired: true } : { name, type });
    } while (this.#skip(","));
    return [...fields.values()];
  }

  #withoutEncoding(depth: number): Type {
    const word = this.#tokens[this.#at]?.toLowerCase() ?? "";
    const kind = (aliases.get(word) ?? word) as Type["kind"];
    if (!Object.hasOwn(encodings, kind))
      throw this.#error("a type, such as string, long, double, decimal(10,2), date, timestamptz or list<string>");
    this.#at++;
    switch (kind) {
      case "decimal":
      case "numeric":
        return this.#decimal();
      case "time":
      case "timestamp":
      case "timestamptz":
        return { kind, digits: this.#digits() };
      case "list":
        return { kind, items: this.#inBrackets(() => this.type(depth)) };
      case "map":
        return this.#inBrackets(() => ({
          kind,
          keys: this.type(depth),
          values: this.#expect(",") && this.type(depth),
        }));
      case "struct":
        return { kind, fields: this.#inBrackets(() => (this.#tokens[this.#at] === ">" ? [] : this.fields(depth))) };
      case "union":
        return { kind, branches: this.#inBrackets(() => this.fields(depth)) };
      default:
        return { kind };
    }
  }

  #decimal(): Type {
    if (!this.#skip("(")) return { kind: "numeric" };
    const precision = this.#integer("a precision", 1, decimalDigitsMax);
    const scale = this.#skip(",") ? this.#integer("a scale", -decimalDigitsMax, decimalDigitsMax) : 0;
    return this.#expect(")") && { kind: "decimal", precision, scale };
  }

  #digits(): FractionalSecondDigits {
    if (!this.#skip("(")) return 6;
    // The digits are also the unit of numbers.
    const digits = ([3, 6, 9] as const).find((each) => this.#skip(String(each)));
    if (digits === undefined) throw this.#error("3, 6 or 9 digits of a second");
    return this.#expect(")") && digits;
  }

  #integer(what: string, min: number, max: number): number {
    const value = Number(this.#tokens[this.#at]);
    if (!Number.isInteger(value) || value < min || value > max) throw this.#error(`${what} from ${min} to ${max}`);
    this.#at++;
    return value;
  }

  #name(): string {
    const token = this.#tokens[this.#at] ?? ",";
    if (/^[<>(),:"`]$/.test(token)) throw this.#error("the name of a field");
    this.#at++;
    if (token.startsWith('"')) return token.slice(1, -1).replaceAll('""', '"');
    return token.startsWith("`") ? token.slice(1, -1) : token;
  }

  #inBrackets<T>(read: () => T): T {
    const result = this.#expect("<") && read();
    return this.#expect(">") && result;
  }

  #skip(token: string): boolean {
    const isNext = this.#tokens[this.#at]?.toLowerCase() === token;
    if (isNext) this.#at++;
    return isNext;
  }

  #expect(token: string): true {
    if (!this.#skip(token)) throw this.#error(`"${token}"`);
    return true;
  }

  #error(expected: string): SyntaxError {
    const found = this.#tokens[this.#at];
    return new SyntaxError(`Expected ${expected}, but ${found === undefined ? "the text ends" : `found ${found}`}.`);
  }
}
