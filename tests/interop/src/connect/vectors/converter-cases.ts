/** Cases for Kafka's converters. `value` is written, and `bytes`, with one character for each byte, are read. */
import { allValues, date, decimal, digits, type Json, of, schemaless, struct } from "./case-values.ts";

const json = "json.JsonConverter";
const withoutSchemas = { "schemas.enable": "false" };
const reading = (converter: string, all: readonly string[], settings?: Json): Json[] =>
  all.map((bytes) => ({ converter, settings, bytes }));
const envelope = (schema: string | Json, payload: unknown): string => JSON.stringify(of(schema, payload));

const defaults = struct({
  price: of({ ...decimal(2), optional: true, default: "BM4=" }, null),
  raw: of({ type: "bytes", optional: true, default: "AP8=" }, null),
  day: of({ ...date, optional: true, default: 7 }, null),
});

const jsonCases: Json[] = [
  ...allValues.map((value) => ({ converter: json, value })),
  ...allValues.map((value) => ({
    converter: json,
    settings: { ...withoutSchemas, "decimal.format": "numeric" },
    value,
  })),
  ...["true", "false"].flatMap((replaces) => {
    const settings = { "replace.null.with.default": replaces };
    return [{ converter: json, settings, value: defaults }, ...reading(json, [JSON.stringify(defaults)], settings)];
  }),
  { converter: json, value: schemaless({ a: [1, null, { b: "c" }] }) },
  { converter: json, value: struct(Object.fromEntries([["__proto__", of("int32", 1)]])) },
  { converter: json, settings: { "decimal.format": "text" }, value: schemaless(1) },
  ...reading(json, [
    "",
    "null",
    '{"a":1}',
    '{"schema":null,"payload":1,"more":2}',
    envelope("int128", 1),
    envelope("array", []),
    envelope("struct", {}),
    envelope({ type: "int32", default: 7 }, null),
    envelope(
      { type: "string", doc: "d", version: 3, name: "n", parameters: { a: "b" }, logical: { kind: "uuid" } },
      "a",
    ),
    envelope("double", digits("0.10000000000000000001")),
    envelope("double", digits("100000000000000000000")),
    envelope(decimal(2), "BM4="),
    envelope(decimal(2), digits("1.230E1")),
    envelope(decimal(-2), "DA=="),
    envelope(decimal(2), true),
    envelope("bytes", "not base64!"),
    envelope("bytes", 7),
    envelope({ type: "map", keys: struct({ a: of("int32", 1) }).schema, values: { type: "int32" } }, [[{ a: 1 }, 2]]),
    JSON.stringify({ schema: struct({ a: of("int32", 1) }).schema, payload: [1] }),
  ]),
  ...reading(json, ['{"a":9007199254740993,"b":[true,null,1.5]}', '"Ã©"', '"ÿ"', "{a}", "007"], withoutSchemas),
  ...reading(json, ['{"a":7}', '{"b":1}'], {
    "schema.content": JSON.stringify(struct({ a: of({ type: "int8", optional: true }, 1) }).schema),
  }),
  ...reading(json, ["1"], { "schema.content": "{" }),
];

const numberCases = [
  ["Short", "int16", [-32768, 32767], 2],
  ["Integer", "int32", [-2147483648, 7], 4],
  ["Long", "int64", [digits("-9223372036854775808"), 7], 8],
  ["Float", "float", [12.3, 1e-45], 4],
  ["Double", "double", [12.3, 5e-324], 8],
  ["Boolean", "boolean", [true, false], 1],
] as const;

export const converterCases: readonly Json[] = [
  ...jsonCases,
  ...["storage.StringConverter", "storage.SimpleHeaderConverter"].flatMap((converter) => [
    // StringConverter prints the address of a byte array.
    ...allValues
      .filter(({ payload }) => payload !== "AP8=" || converter.includes("Header"))
      .map((value) => ({ converter, value })),
    ...reading(converter, ["text", "", "Ã©", "ÿ"]),
  ]),
  ...reading("storage.SimpleHeaderConverter", ["7", "1.5", "true", "null", "[1,2]", '{"a":1}', "[INFO]", "007", "1e3"]),
  ...numberCases.flatMap(([name, type, values, size]) => {
    const converter = `converters.${name}Converter`;
    const others = [of("string", "7"), ...(type === "float" || type === "double" ? [] : [of("double", 1.5)])];
    return [
      ...[...values.map((value) => of(type, value)), ...others].map((value) => ({ converter, value })),
      ...reading(converter, ["\x01".repeat(size), "\xc1".repeat(size), "\0".repeat(size + 1)]),
    ];
  }),
  ...[of("bytes", "AP8="), of("string", "a")].map((value) => ({ converter: "converters.ByteArrayConverter", value })),
  ...reading("converters.ByteArrayConverter", ["\0ÿ"]),
];
