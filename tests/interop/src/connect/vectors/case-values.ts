/** Values at the edges of Connect's types, as JsonConverter's `{ schema, payload }`. */

export type Json = Readonly<Record<string, unknown>>;

export interface Envelope {
  readonly schema: Json | null;
  readonly payload: unknown;
}

/** A number with exactly these digits. */
export const digits = (text: string): unknown => (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(text);

export const of = (schema: string | Json, payload: unknown): Envelope => ({
  schema: typeof schema === "string" ? { type: schema } : schema,
  payload,
});
export const schemaless = (payload: unknown): Envelope => ({ schema: null, payload });

export function struct(fields: Readonly<Record<string, Envelope>>, more: Json = {}): Envelope {
  const all = Object.entries(fields);
  return {
    schema: { type: "struct", fields: all.map(([field, { schema }]) => ({ ...schema, field })), ...more },
    payload: Object.fromEntries(all.map(([field, { payload }]) => [field, payload])),
  };
}

const named = (type: string, name: string): Json => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
  version: 1,
});
export const date: Json = named("int32", "Date");
export const time: Json = named("int32", "Time");
export const timestamp: Json = named("int64", "Timestamp");
export const decimal = (scale: number): Json => ({ ...named("bytes", "Decimal"), parameters: { scale: `${scale}` } });

const integers: readonly Envelope[] = [
  of("int8", -128),
  of("int16", 32767),
  of("int32", 0),
  of("int32", -2147483648),
  of("int64", 3_000_000_000),
  of("int64", digits("9223372036854775807")),
  of("int64", digits("-9007199254740993")),
];

const floats: readonly Envelope[] = [
  of("float", 12.3),
  of("float", 3.4028235e38),
  ...[12, 0.5, -1.9, 0.1 + 0.2, 1e7, 1e-4, 3e9 + 0.5, 1e300].map((value) => of("double", value)),
];

const logicalValues: readonly Envelope[] = [
  of(decimal(2), digits("12.30")),
  of(decimal(2), digits("-0.50")),
  of(decimal(9), digits("0.000000010")),
  of(decimal(12), digits("12345678901234567890.123456789012")),
  of(date, 19787),
  of(date, -1),
  of(time, 33_330_123),
  of(timestamp, 1_709_630_130_123),
  of(timestamp, 1_709_596_800_000),
  of(timestamp, -1),
];

const otherValues: readonly Envelope[] = [
  of("boolean", true),
  of("string", 'a "é"'),
  of("bytes", "AP8="),
  of({ type: "string", optional: true }, null),
  of({ type: "array", items: { type: "int32" } }, [1, 2]),
  of({ type: "map", keys: { type: "string" }, values: { type: "int32" } }, { a: 1 }),
  of({ type: "map", keys: { type: "int64" }, values: { type: "string" } }, [[digits("9007199254740993"), "a"]]),
  struct({ b: of("int32", 1) }),
];

export const allValues: readonly Envelope[] = [...integers, ...floats, ...logicalValues, ...otherValues];
