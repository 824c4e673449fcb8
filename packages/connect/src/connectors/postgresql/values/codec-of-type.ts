/** Finds the codec of a column's type. */
import type { PostgresType } from "../catalog/type-catalog.ts";
import { bitsCodec, byteaCodec, pointCodec, varbitCodec } from "./binary.ts";
import {
  booleanCodec,
  doubleCodec,
  floatCodec,
  intCodec,
  longCodec,
  type PostgresCodec,
  semanticStringCodec,
  stringCodec,
  type ValueHandlingModes,
} from "./codec.ts";
import { arrayCodec, enumCodec, hstoreCodec } from "./composed.ts";
import { moneyCodec, numericCodec, withMoneyLoss } from "./numeric.ts";
import { dateCodec, intervalCodec, timeCodec, timestampCodec, zonedTimeCodec, zonedTimestampCodec } from "./times.ts";

type MakeCodec = (modifier: number, modes: ValueHandlingModes) => PostgresCodec;
const always =
  (codec: PostgresCodec): MakeCodec =>
  () =>
    codec;

const strings = [
  ...["text", "varchar", "bpchar", "char", "name", "citext", "inet", "cidr", "macaddr", "macaddr8"],
  ...["int4range", "int8range", "numrange", "tsrange", "tstzrange", "daterange"],
];

const codecs: ReadonlyMap<string, MakeCodec> = new Map<string, MakeCodec>([
  ...strings.map((name): [string, MakeCodec] => [name, always(stringCodec)]),
  ["bool", always(booleanCodec)],
  ["int2", always(intCodec("int16"))],
  ["int4", always(intCodec("int32"))],
  ["int8", always(longCodec)],
  ["oid", always(longCodec)],
  ["float4", always(floatCodec)],
  ["float8", always(doubleCodec)],
  ["numeric", numericCodec],
  ["money", (_, modes) => withMoneyLoss(moneyCodec(modes), modes)],
  ["date", (_, modes) => dateCodec(modes)],
  ["time", timeCodec],
  ["timetz", always(zonedTimeCodec)],
  ["timestamp", timestampCodec],
  ["timestamptz", (modifier) => zonedTimestampCodec(modifier)],
  ["interval", (_, modes) => intervalCodec(modes)],
  ["uuid", always(semanticStringCodec("io.debezium.data.Uuid"))],
  ["json", always(semanticStringCodec("io.debezium.data.Json"))],
  ["jsonb", always(semanticStringCodec("io.debezium.data.Json"))],
  ["xml", always(semanticStringCodec("io.debezium.data.Xml"))],
  ["tsvector", always(semanticStringCodec("io.debezium.data.Tsvector"))],
  ["ltree", always(semanticStringCodec("io.debezium.data.Ltree"))],
  ["hstore", (_, modes) => hstoreCodec(modes)],
  ["bytea", (_, modes) => byteaCodec(modes)],
  // CREATE TABLE AS makes columns of bit without a length.
  ["bit", (modifier, modes) => (modifier > 0 ? bitsCodec(modifier, false) : varbitCodec(modifier, modes))],
  ["varbit", varbitCodec],
  ["point", always(pointCodec)],
]);

/** PostgreSQL's text of the value. Debezium writes it as bytes. */
export function unknownTypeCodec(modes: ValueHandlingModes): PostgresCodec {
  const isBytes = modes["binary.handling.mode"] === "bytes";
  const codec: PostgresCodec = isBytes ? { schema: { type: "bytes" }, read: (text) => Buffer.from(text) } : stringCodec;
  return withMoneyLoss(codec, modes);
}

/** Undefined for types that Debezium leaves out, such as composite types and polygons. */
export function codecOfType(
  type: PostgresType,
  typeModifier: number,
  modes: ValueHandlingModes,
): PostgresCodec | undefined {
  const modifier = type.domainModifier ?? typeModifier;
  if (type.labels !== undefined) return enumCodec(type.labels);
  if (type.element !== undefined) {
    const element = codecOfType(type.element, modifier, modes);
    return element === undefined ? undefined : arrayCodec(element);
  }
  if (type.isUserDefined && !strings.includes(type.name)) return undefined;
  return codecs.get(type.name)?.(modifier, modes);
}
