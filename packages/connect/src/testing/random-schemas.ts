/** Random schemas of the registry's formats, with random values. Their bytes are written here, not by the codecs. */
import type { Random } from "@samsa/env";
import { setOwnField, toRawJsonNumber } from "@samsa/values";

export interface Sample {
  readonly bytes: Buffer;
  /** The value that a sink must get. Any part of it can be a `Forms`. */
  readonly expected: unknown;
}

export interface RandomSchema {
  readonly schemaType: "AVRO" | "JSON" | "PROTOBUF";
  readonly text: string;
  readonly sample: () => Sample;
}

/** The right forms of a value, and those that are only allowed with a report. */
class Forms {
  readonly exact: readonly unknown[];
  readonly reported: readonly unknown[];

  constructor(exact: readonly unknown[], reported: readonly unknown[] = []) {
    this.exact = exact;
    this.reported = reported;
  }
}

/** `depth` is that of the value, and ends recursions. */
interface Part<Schema, Written> {
  readonly schema: Schema;
  readonly sample: (depth: number) => readonly [written: Written, expected: unknown];
}

const depthMax = 4;
const connect = "org.apache.kafka.connect.data.";
const names = ["id", "unit_price", "cardNumber", "key", "value", "type", "constructor", "a1", "Note", "x_y_z"];
const texts = ["", "a", "007", "1234", "null", "é😀", "1e3", "2024-01-02", '"\\\n', "__proto__"];
const ints = [0n, 1n, -1n, 1234n, 2n ** 31n - 1n, -(2n ** 31n)];
const longs = [...ints, 2n ** 53n - 1n, 2n ** 53n + 1n, 1_790_000_000_123_456_789n, 2n ** 63n - 1n, -(2n ** 63n)];
const doubles = [0, 1, -1.5, 0.1, 1e21, 5e-324, Number.MAX_VALUE];
const floats = [0, 1, 0.1, -2.5, 3.4028235e38];
const byteStrings = ["", "00", "ff00fe", "d76df8"].map((hex) => Buffer.from(hex, "hex"));
/** The unscaled bytes and the text of decimals with two places. */
const decimals = [
  [Buffer.from("04ce", "hex"), "12.30"],
  [Buffer.from("ff", "hex"), "-0.01"],
  [Buffer.from("00", "hex"), "0.00"],
  [Buffer.from("d76df8", "hex"), "-26588.24"],
  [Buffer.from("01000000000000000001", "hex"), "47223664828696452136.97"],
] as const;

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.integer(items.length)] as Item;
const some = <Item>(random: Random, items: readonly Item[], max: number): Item[] => [
  ...new Set(Array.from({ length: 1 + random.integer(max) }, () => pick(random, items))),
];
const keysAt = <Key>(random: Random, depth: number, keys: readonly Key[]): Key[] =>
  depth > depthMax ? [] : some(random, keys, 3).slice(random.integer(2));
const integerOf = (value: bigint): number | bigint => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

function varint(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
}
const zigzag = (value: bigint | number): Buffer => varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
const floatBytes = (value: number): Buffer => Buffer.from(Float32Array.of(value).buffer);
const doubleBytes = (value: number): Buffer => Buffer.from(Float64Array.of(value).buffer);

function leaf<Schema, Written, Value>(
  random: Random,
  schema: Schema,
  values: readonly Value[],
  write: (value: Value) => Written,
  read: (value: Value) => unknown = (value) => (typeof value === "bigint" ? integerOf(value) : value),
): Part<Schema, Written> {
  const sample = (value: Value) => [write(value), read(value)] as const;
  return { schema, sample: () => sample(pick(random, values)) };
}

/** `branch` is its name in a union. */
type AvroPart = Part<unknown, Buffer> & { readonly branch: string };

export function randomAvroSchema(random: Random): RandomSchema {
  const records = new Map<string, AvroPart>();
  let count = 0;
  const sized = (value: string | Buffer): Buffer =>
    Buffer.concat([zigzag(Buffer.byteLength(value)), Buffer.from(value)]);
  const block = (items: readonly Buffer[]): Buffer =>
    Buffer.concat([...(items.length === 0 ? [] : [zigzag(items.length)]), ...items, zigzag(0)]);
  const of = <Value>(
    type: string,
    more: object,
    values: readonly Value[],
    write: (value: Value) => Buffer,
    read?: (value: Value) => unknown,
  ): AvroPart => ({
    ...leaf(random, { type, ...more }, values, write, read),
    branch: "name" in more ? String(more.name) : type,
  });
  const nothing = of("null", {}, [null], () => Buffer.alloc(0));
  const scalar = (): AvroPart => {
    const name = `N${count++}`;
    const decimal = { logicalType: "decimal", precision: 30, scale: 2 };
    const time = pick(random, ["timestamp-millis", "timestamp-micros", "timestamp-nanos", "local-timestamp-millis"]);
    return pick(random, [
      of("boolean", {}, [true, false], (value) => Buffer.of(Number(value))),
      of("int", pick(random, [{}, {}, { logicalType: "date" }]), ints, zigzag),
      of("long", {}, longs, zigzag),
      of("long", { logicalType: time }, longs, zigzag),
      of("long", { "connect.name": "io.debezium.time.MicroTimestamp" }, longs, zigzag),
      of("float", {}, floats, floatBytes, (value) => new Forms([value, Math.fround(value)])),
      of("double", {}, [...doubles, Number.NaN, -Infinity], doubleBytes),
      of("string", {}, texts, sized),
      of("bytes", {}, byteStrings, sized),
      of("enum", { name, symbols: ["A", "B"] }, ["A", "B"], (value) => zigzag(Number(value === "B"))),
      of("fixed", { name, size: 1 }, [Buffer.of(7)], (value) => value),
      of(
        "bytes",
        decimal,
        decimals,
        ([bytes]) => sized(bytes),
        ([bytes, text]) => new Forms([text], [bytes]),
      ),
    ]);
  };
  const record = (fields: () => (readonly [string, AvroPart])[], more: object = {}): AvroPart => {
    const name = `R${count++}`;
    const sample: AvroPart["sample"] = (depth) => {
      const values = parts.map(([field, part]) => [field, part.sample(depth + 1)] as const);
      const expected = Object.fromEntries(values.map(([field, [, value]]) => [field, value]));
      return [Buffer.concat(values.map(([, [bytes]]) => bytes)), expected];
    };
    records.set(name, { schema: name, branch: name, sample });
    const parts = fields();
    const schema = {
      type: "record",
      name,
      ...more,
      fields: parts.map(([name, part]) => ({ name, type: part.schema })),
    };
    return { schema, branch: name, sample };
  };
  const union = (branches: readonly AvroPart[]): AvroPart => ({
    schema: branches.map(({ schema }) => schema),
    branch: "",
    sample(depth) {
      const index = depth > depthMax ? 0 : random.integer(branches.length);
      const { branch, sample } = branches[index] as AvroPart;
      const [bytes, value] = sample(depth);
      return [Buffer.concat([zigzag(index), bytes]), new Forms([value, { [branch]: value }])];
    },
  });
  const list = (items: AvroPart): AvroPart => ({
    schema: { type: "array", items: items.schema },
    branch: "array",
    sample(depth) {
      const values = keysAt(random, depth, texts).map(() => items.sample(depth + 1));
      return [block(values.map(([bytes]) => bytes)), values.map(([, value]) => value)];
    },
  });
  const map = (values: AvroPart): AvroPart => ({
    schema: { type: "map", values: values.schema },
    branch: "map",
    sample(depth) {
      const entries = keysAt(random, depth, texts).map((key) => [key, ...values.sample(depth + 1)] as const);
      const written = block(entries.map(([key, bytes]) => Buffer.concat([sized(key), bytes])));
      return [written, Object.fromEntries(entries.map(([key, , value]) => [key, value]))];
    },
  });
  const struct = (depth: number): AvroPart =>
    record(() => some(random, names, 4).map((name) => [name, any(depth + 1)]));
  const any = (depth: number): AvroPart => {
    const kind = depth > 2 ? 0 : random.integer(12);
    if (kind === 5) return list(any(depth + 1));
    if (kind === 6) return map(any(depth + 1));
    if (kind === 7) return struct(depth);
    if (kind === 8) return union([nothing, random.integer(2) === 0 ? scalar() : struct(depth)]);
    if (kind === 9) return union([nothing, pick(random, [...records.values()])]);
    if (kind !== 10) return scalar();
    const makers = [scalar, scalar, () => struct(depth), () => list(any(depth + 1)), () => map(any(depth + 1))];
    const branches = [scalar(), ...some(random, makers, 3).map((make) => make())];
    return union([nothing, ...new Map(branches.map((each) => [each.branch, each])).values()].slice(random.integer(2)));
  };
  const root = struct(0);
  return { schemaType: "AVRO", text: JSON.stringify(root.schema), sample: () => sampleOf(root) };
}

function sampleOf(root: Part<unknown, Buffer | string>, prefix: readonly number[] = []): Sample {
  const [written, expected] = root.sample(0);
  return { bytes: Buffer.concat([Buffer.from(prefix), Buffer.from(written)]), expected };
}

/** `wire` is its wire type. */
type ProtobufPart = Part<string, Buffer> & { readonly wire: number; readonly option?: string };

export function randomProtobufSchema(random: Random): RandomSchema {
  const declarations: string[] = [];
  const messages: ProtobufPart[] = [];
  const sized = (...parts: (string | Buffer)[]): Buffer => {
    const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
    return Buffer.concat([varint(BigInt(bytes.length)), bytes]);
  };
  const tagged = (number: number, wire: number, bytes: Buffer): Buffer =>
    Buffer.concat([varint(BigInt(number * 8 + wire)), bytes]);
  const of = <Value>(
    type: string,
    wire: number,
    values: readonly Value[],
    write: (value: Value) => Buffer,
    read?: (value: Value) => unknown,
  ): ProtobufPart => ({ ...leaf(random, type, values, write, read), wire });
  const numbers = (...values: number[]): Buffer =>
    sized(...values.map((each, at) => tagged(at + 1, 0, varint(BigInt(each)))));
  const keys = [
    of("string", 2, texts, (value) => sized(value)),
    of("bool", 0, [true, false], (value) => Buffer.of(Number(value))),
    of("int32", 0, ints, varint),
    of("sint64", 0, longs, zigzag),
    of("uint32", 0, [0n, 2n ** 32n - 1n], varint),
    of("uint64", 0, [0n, 5n, 2n ** 64n - 1n], varint),
  ];
  const decimal = of(
    "confluent.type.Decimal",
    2,
    decimals,
    ([bytes]) => sized(tagged(1, 2, sized(bytes)), tagged(3, 0, varint(2n))),
    ([value, text]) => new Forms([text, { value, precision: 0, scale: 2 }]),
  );
  const scalars = [
    ...keys,
    of("float", 5, floats, floatBytes, (value) => new Forms([value, Math.fround(value)])),
    of("double", 1, [...doubles, Number.NaN], doubleBytes),
    of("bytes", 2, byteStrings, (value) => sized(value)),
    of("Size", 0, [0n, 1n, 7n], varint, (value) => ["S", "M"][Number(value)] ?? Number(value)),
    of(
      "google.protobuf.Int64Value",
      2,
      longs,
      (value) => sized(tagged(1, 0, varint(value))),
      (value) => ({ value: integerOf(value) }),
    ),
    of(
      "google.type.Date",
      2,
      [0],
      () => numbers(1969, 12, 31),
      () => new Forms([-1, { year: 1969, month: 12, day: 31 }]),
    ),
    of(
      "google.protobuf.Timestamp",
      2,
      [0, 5_000_000, 5_000_001],
      (nanos) => numbers(-2, nanos),
      (nanos) => {
        const [message, ms] = [{ seconds: -2, nanos }, Math.floor(nanos / 1e6) - 2000];
        return nanos % 1e6 === 0 ? new Forms([message, ms]) : new Forms([message], [ms]);
      },
    ),
    decimal,
    { ...decimal, option: ' [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }]' },
  ];
  /** Returns the declaration, the bytes with their tags, and the value. */
  const field = (name: string, number: number, depth: number): Part<string, Buffer> => {
    const kind = depth > 2 ? 0 : random.integer(8);
    const part = kind < 5 ? pick(random, scalars) : kind < 7 ? message(depth + 1) : pick(random, messages);
    const rest = `${name} = ${number}${part.option ?? ""};`;
    const label = pick(random, ["optional", "optional", "oneof", "repeated", "map"]);
    const key = pick(random, keys);
    const declared = label === "map" ? `map<${key.schema}, ${part.schema}>` : `${label} ${part.schema}`;
    return {
      schema: label === "oneof" ? `oneof choice${number} { ${part.schema} ${rest} }` : `${declared} ${rest}`,
      sample(at) {
        const values = keysAt(random, at, texts).map(() => part.sample(at + 1));
        const written = values.map(([bytes]) => tagged(number, part.wire, bytes));
        if (label === "repeated") return [Buffer.concat(written), values.map(([, value]) => value)];
        if (label !== "map") return [written[0] ?? Buffer.alloc(0), values[0] ? values[0][1] : null];
        const expected = {};
        const entries = values.map(([bytes, value]) => {
          const [keyBytes, text] = key.sample(at);
          setOwnField(expected, String(text), value);
          return tagged(number, 2, sized(tagged(1, key.wire, keyBytes), tagged(2, part.wire, bytes)));
        });
        return [Buffer.concat(entries), expected];
      },
    };
  };
  const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
  const message = (depth: number): ProtobufPart => {
    const index = messages.length;
    const sample: ProtobufPart["sample"] = (at) => {
      const values = fields.map(([name, part]) => [name, ...part.sample(at)] as const);
      const forms = [String, camelCase].map((rename) =>
        Object.fromEntries(values.map(([name, , value]) => [rename(name), value])),
      );
      const bytes = Buffer.concat(values.map(([, each]) => each));
      return [at === 0 ? bytes : sized(bytes), new Forms(forms)];
    };
    const part = { schema: `M${index}`, wire: 2, sample };
    messages.push(part);
    const fields = some(random, names, 4).map((name, at) => [name, field(name, at + 1, depth)] as const);
    declarations[index] = `message M${index} { ${fields.map(([, { schema }]) => schema).join(" ")} }`;
    return part;
  };
  const root = message(0);
  const files = [
    "confluent/meta",
    "confluent/type/decimal",
    "google/protobuf/timestamp",
    "google/protobuf/wrappers",
    "google/type/date",
  ];
  const imports = files.map((file) => `import "${file}.proto";`).join(" ");
  const text = ['syntax = "proto3";', imports, ...declarations, "enum Size { S = 0; M = 1; }"].join("\n");
  return { schemaType: "PROTOBUF", text, sample: () => sampleOf(root, [0]) };
}

type JsonPart = Part<object, string>;

export function randomJsonSchema(random: Random): RandomSchema {
  const definitions: Record<string, object> = {};
  const references: JsonPart[] = [];
  const quoted = (value: unknown): string => JSON.stringify(value);
  const base64 = (bytes: Buffer): string => bytes.toString("base64");
  const decimal = { title: `${connect}Decimal`, "connect.parameters": { scale: "2" } };
  const nothing = leaf(random, { type: "null" }, [null], quoted);
  const long = "0.1234567890123456789012";
  const scalars: JsonPart[] = [
    leaf(random, { type: "boolean" }, [true, false], quoted),
    leaf(random, { type: "integer" }, longs, String),
    leaf(random, { type: "integer", "connect.type": "int32" }, ints, String),
    leaf(random, { type: "integer", title: `${connect}Timestamp` }, longs, String),
    leaf(random, { type: "number" }, doubles, quoted),
    leaf(random, { type: "number" }, longs, String),
    leaf(random, { type: "number" }, [long], String, () => toRawJsonNumber(long)),
    leaf(random, { type: "number", "connect.type": "float32" }, [...floats, 0.123456789], quoted),
    leaf(random, { type: "string" }, texts, quoted),
    leaf(random, { type: "string", format: "date-time" }, ["2024-01-02T03:04:05.123456789+02:00"], quoted),
    leaf(random, { enum: ["S", 1, null] }, ["S", 1, null], quoted),
    leaf(random, { type: "object" }, [{}, { a: [1, { b: null }] }], quoted),
    leaf(
      random,
      { type: "string", "connect.type": "bytes" },
      byteStrings,
      (bytes) => quoted(base64(bytes)),
      (bytes) => new Forms([bytes, base64(bytes)]),
    ),
    leaf(
      random,
      { type: "string", ...decimal },
      decimals,
      ([bytes]) => quoted(base64(bytes)),
      ([bytes, text]) => new Forms([text], [base64(bytes)]),
    ),
    leaf(
      random,
      { type: "number", ...decimal },
      decimals,
      ([, text]) => text,
      ([, text]) => new Forms([text, text.length > 15 ? toRawJsonNumber(text) : Number(text)]),
    ),
  ];
  const object = (schema: object, members: (depth: number) => (readonly [string, JsonPart])[]): JsonPart => ({
    schema: { type: "object", ...schema },
    sample(depth) {
      const values = members(depth).map(([name, part]) => [name, ...part.sample(depth + 1)] as const);
      const written = `{${values.map(([name, text]) => `${quoted(name)}:${text}`).join()}}`;
      return [written, Object.fromEntries(values.map(([name, , value]) => [name, value]))];
    },
  });
  const unnamed: JsonPart = { schema: {}, sample: () => ['"1234"', new Forms(["1234"], [undefined])] };
  const struct = (depth: number): JsonPart => {
    const fields = some(random, names, 4).map((name) => [name, any(depth + 1)] as const);
    const schemasOf = (part: typeof fields) => Object.fromEntries(part.map(([name, { schema }]) => [name, schema]));
    const rest = { type: "object", properties: schemasOf(fields.slice(1)) };
    const schema =
      random.integer(5) > 0
        ? { properties: schemasOf(fields) }
        : { properties: schemasOf(fields.slice(0, 1)), [pick(random, ["allOf", "anyOf"])]: [rest] };
    return object(schema, (at) => [
      ...fields.filter(() => at <= depthMax && random.integer(5) > 0),
      ...(random.integer(12) === 0 ? [["more", unnamed] as const] : []),
    ]);
  };
  const union = (branches: readonly JsonPart[]): JsonPart => ({
    schema: { anyOf: branches.map(({ schema }) => schema) },
    sample: (depth) => pick(random, branches).sample(depth),
  });
  const array = (items: unknown, members: (depth: number) => readonly JsonPart[]): JsonPart => ({
    schema: { type: "array", items },
    sample(depth) {
      const values = members(depth).map((part) => part.sample(depth + 1));
      return [`[${values.map(([text]) => text).join()}]`, values.map(([, value]) => value)];
    },
  });
  const defined = (depth: number): JsonPart => {
    const name = `D${references.length}`;
    const reference: JsonPart = { schema: { $ref: `#/definitions/${name}` }, sample: (at) => target.sample(at) };
    references.push(reference);
    const target = struct(depth);
    definitions[name] = target.schema;
    return reference;
  };
  const any = (depth: number): JsonPart => {
    const kind = depth > 2 ? 0 : random.integer(16);
    if (kind < 7) return pick(random, scalars);
    if (kind < 9) return struct(depth);
    if (kind === 9)
      return references.length === 0 || random.integer(2) === 0 ? defined(depth) : pick(random, references);
    const inner = any(depth + 1);
    if (kind === 10) return union([nothing, inner]);
    if (kind === 11) return union([inner, any(depth + 1)]);
    if (kind === 12) return array(inner.schema, (at) => keysAt(random, at, texts).map(() => inner));
    if (kind === 13) return array([inner.schema], () => [inner]);
    const schema = kind === 14 ? { additionalProperties: inner.schema } : { patternProperties: { "": inner.schema } };
    return object(schema, (at) => keysAt(random, at, texts).map((key) => [key, inner]));
  };
  const root = struct(0);
  return { schemaType: "JSON", text: quoted({ ...root.schema, definitions }), sample: () => sampleOf(root) };
}

/** Returns the path of the first difference. A missing property equals null. */
export function findDifference(actual: unknown, expected: unknown, isReported: boolean): string | undefined {
  if (expected instanceof Forms) {
    const forms = isReported ? [...expected.exact, ...expected.reported] : expected.exact;
    const paths = forms.map((form) => findDifference(actual, form, isReported));
    return paths.includes(undefined) ? undefined : paths.toSorted((a = "", b = "") => b.length - a.length)[0];
  }
  if (Buffer.isBuffer(expected)) return Buffer.isBuffer(actual) && expected.equals(actual) ? undefined : "";
  if (typeof expected !== "object" || expected === null)
    return Object.is(actual ?? null, expected ?? null) ? undefined : "";
  if (typeof actual !== "object" || actual === null || Array.isArray(actual) !== Array.isArray(expected)) return "";
  const [found, wanted] = [new Map(Object.entries(actual)), new Map(Object.entries(expected))];
  for (const key of new Set([...found.keys(), ...wanted.keys()])) {
    const path = findDifference(found.get(key), wanted.get(key), isReported);
    if (path !== undefined) return `/${key}${path}`;
  }
  return undefined;
}
