/** Cases for Kafka's transforms, except those of times. */
import { allValues, decimal, digits, type Envelope, type Json, of, schemaless, struct } from "./case-values.ts";

const castTypes = ["int8", "int32", "int64", "float32", "float64", "boolean", "string"];
const texts = [
  ...["127", "128", "+7", "007", "3000000000", "9223372036854775808", "12.3", "1e3", ".5f", "0x10", "1,5"],
  ...["NaN", "-Infinity", "1e400", "TRUE", "yes", " 7 ", ""],
];
const schemalessValues = [...texts, 300, 12.5, 1e21, digits("9007199254740993"), false, [1]].map(schemaless);

const castCases: Json[] = [
  ...castTypes.flatMap((spec) =>
    [...allValues, ...schemalessValues].map((value) => ({
      transform: "Cast$Value",
      settings: { spec: `a:${spec}` },
      value: value.schema === null ? schemaless({ a: value.payload }) : struct({ a: value }),
    })),
  ),
  ...["int16", "INT64", "bytes", "int8,a:int8", "a:b:c", "a:constructor"].flatMap((spec) =>
    [of("int32", 70_000), schemaless(7.9)].map((value) => ({ transform: "Cast$Value", settings: { spec }, value })),
  ),
];

const fields = {
  id: of("int32", 7),
  price: of(decimal(2), "BM4="),
  note: of({ type: "string", optional: true }, null),
  place: struct({ city: of("string", "Turin"), "zip.code": of("int32", 10121) }),
};
const order = struct(fields, { name: "shop.Order", version: 2 });
const withDefault = struct({ id: of("int32", 7), note: of({ type: "string", optional: true, default: "5" }, null) });

const structural: readonly (readonly [transform: string, ...settings: Json[]])[] = [
  ["Cast$Value", { spec: "id:string,note:int8" }, { spec: "missing:int8" }],
  [
    "ExtractField$Value",
    ...["price", "note", "place", "missing", "place.city", "toString"].map((field) => ({ field })),
    ...["place.city", "place.`zip.code`", "place.missing", "id.more", "`place"].map((field) => ({
      field,
      "field.syntax.version": "V2",
    })),
  ],
  ["HoistField$Value", { field: "order" }],
  [
    "InsertField$Value",
    { "topic.field": "t!", "partition.field": "p?", "offset.field": "o", "timestamp.field": "at" },
    { "static.field": "by!", "static.value": "us" },
    { "static.field": "id", "static.value": "us" },
    {},
  ],
  ["MaskField$Value", { fields: "id,note,missing" }],
  [
    "ReplaceField$Value",
    { exclude: "place,missing" },
    { include: "id,price", exclude: "price" },
    { include: "id,note", renames: "id:note,note:id" },
    { include: "id,note", renames: "id:note" },
    { renames: "id" },
  ],
  ["ValueToKey", { fields: "price,id" }, { fields: "missing" }],
  ["Flatten$Value", {}, { delimiter: "" }],
  [
    "HeaderFrom$Value",
    { fields: "price,id", headers: "a,trace", operation: "move" },
    { fields: "id,id,note", headers: "a,b,c", operation: "copy" },
    { fields: "missing", headers: "a", operation: "copy" },
    { fields: "id", headers: "a,b", operation: "copy" },
  ],
  ["SetSchemaMetadata$Value", { "schema.name": "a.B" }, { "schema.version": "9" }],
];

const structuralCases = structural.flatMap(([transform, ...all]): Json[] => [
  ...all.flatMap((settings) => [order, schemaless(order.payload)].map((value) => ({ transform, settings, value }))),
  ...[undefined, of("string", "a")].map((value) => ({ transform, settings: all[0], value })),
  ...(transform.includes("$") ? [{ transform: transform.replace("Value", "Key"), settings: all[0], key: order }] : []),
]);

const defaultCases = (
  [
    ["Cast$Value", { spec: "note:int8" }],
    ["ExtractField$Value", { field: "note" }],
    ["InsertField$Value", { "topic.field": "t" }],
    ["MaskField$Value", { fields: "id" }],
    ["ReplaceField$Value", { exclude: "id" }],
    ["ValueToKey", { fields: "note" }],
    ["HeaderFrom$Value", { fields: "note", headers: "a", operation: "copy" }],
    ["SetSchemaMetadata$Value", { "schema.name": "a" }],
    ["TimestampConverter$Value", { field: "note", format: "S", "target.type": "unix" }],
  ] as const
).flatMap(([transform, settings]) =>
  ["true", "false"].map((replaces) => ({
    transform,
    settings: { ...settings, "replace.null.with.default": replaces },
    value: withDefault,
  })),
);

const inner = struct({ b: struct({ c: of("int32", 1) }) }, { optional: true });
const flattened: readonly Envelope[] = [
  struct({ a: inner }),
  struct({ a: { ...inner, payload: null } }),
  struct({ a: struct({ b: of("int32", 1) }), "a.b": of("int32", 2) }),
  struct({ a: of({ type: "map", keys: { type: "string" }, values: { type: "int32" } }, { b: 1 }) }),
  schemaless({ a: { b: null, c: {}, d: [{ e: 1 }] } }),
  withDefault,
];

const routes = [
  [".*", "shop-$0"],
  ["(?<name>.*)s", `\${name}.\${name}`],
  ["(o)(r).*", "$21$10"],
  ["(.*)", "a\\$1\\\\"],
  ["(x)?(.*)", "$1$2"],
  ["order", "a"],
  [".*?", "a"],
  ["(?i)ORDERS", "a"],
  ...["$2", "$", "a\\", `\${other}`, "$&"].map((replacement) => ["(.*)", replacement]),
  ["(", "a"],
];

export const transformCases: readonly Json[] = [
  ...castCases,
  ...structuralCases,
  ...defaultCases,
  { transform: "ReplaceField$Value", settings: { exclude: "id" }, value: withDefault },
  ...flattened.map((value) => ({ transform: "Flatten$Value", value })),
  ...allValues.map((a) => ({ transform: "MaskField$Value", settings: { fields: "a" }, value: struct({ a }) })),
  ...["7", "300", "1.5", "*"].flatMap((replacement) =>
    [of("int8", 1), of("int64", 1), of("double", 1), of("string", "a")].map((a) => ({
      transform: "MaskField$Value",
      settings: { fields: "a", replacement },
      value: struct({ a }),
    })),
  ),
  ...routes.map(([regex, replacement]) => ({ transform: "RegexRouter", settings: { regex, replacement } })),
  ...["us", "7"].map((literal) => ({ transform: "InsertHeader", settings: { header: "a", "value.literal": literal } })),
  ...["trace", "other"].map((headers) => ({ transform: "DropHeaders", settings: { headers } })),
  { transform: "Filter" },
];
