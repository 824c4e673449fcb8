/**
 * Transforms and converters against the results of Kafka's own classes. Each line of the vectors has a case and Kafka's
 * result; `npm run interop -- connect-vectors` checks and records them. Where Samsa differs on purpose, its own result
 * is in `kafka-differences.tsv`, which `SAMSA_RECORD=1` writes.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { createRealWorld, silentLogger } from "@samsa/env";
import { isRawJsonNumber, parseLosslessJson, printJson, printUnquotedJson } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { builtInHeaderConverters } from "../converters/index.ts";
import { JsonConverter } from "../converters/json-converter.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { findPlugin } from "./plugins.ts";
import { readSettings } from "./read-settings.ts";
import { createTransformChain } from "./transform-chain.ts";

interface Case {
  readonly transform?: string;
  readonly converter?: string;
  readonly settings?: Readonly<Record<string, string>>;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly bytes?: string;
}

const world = createRealWorld({ logger: silentLogger });
const envelopes = new JsonConverter({ hasSchemas: true, decimals: "BASE64", replacesNull: false });
const read = (envelope: unknown): Data => envelopes.fromBytes("", envelope ? Buffer.from(printJson(envelope)) : null);
const written = (data: Data): unknown =>
  data.value === null ? null : parseLosslessJson(envelopes.toBytes("", data) ?? "");

const partsOf = ({ topic, key, value, headers }: ConnectRecord): Record<string, unknown> => ({
  topic,
  key: written(key),
  value: written(value),
  headers: headers.map((header) => [header.key, written(header)]),
});

function recordOf({ key, value }: Case): ConnectRecord {
  const headers = [{ key: "trace", schema: { type: "string" }, value: "a" }] as const;
  const position = { topic: "orders", partition: 2, offset: 5, timestampMs: 1_709_630_130_123 };
  return { ...position, key: read(key), value: read(value), headers };
}

/** Like Kafka's result, it has only the parts that have changed. */
function transformed(given: Case): unknown {
  const all = Object.entries({ ...given.settings, type: `org.apache.kafka.connect.transforms.${given.transform}` });
  const texts = Object.fromEntries(all.map(([name, text]) => [`transforms.it.${name}`, text]));
  const chain = createTransformChain({ transforms: ["it"], predicates: [] }, { written: texts, texts }, () =>
    Date.UTC(2026, 0),
  );
  if (chain.errors.length > 0) return "refused";
  const record = recordOf(given);
  const before = partsOf(record);
  const changed = chain.apply(record);
  assert.deepEqual(partsOf(record), before, "the given record is not changed");
  if (changed === undefined) return "dropped";
  const parts = Object.entries(partsOf(changed));
  return Object.fromEntries(parts.filter(([name, part]) => !isDeepStrictEqual(part, before[name])));
}

async function converted({ converter: name, settings = {}, value, bytes }: Case): Promise<unknown> {
  const plugin = findPlugin(builtInHeaderConverters, `org.apache.kafka.connect.${name}`);
  assert(plugin !== undefined);
  const { values, errors } = readSettings(plugin.config, { written: settings, texts: settings });
  const converter = errors.length > 0 ? "error" : await attempt(() => plugin.create(values, { isKey: false, world }));
  if (converter === "error") return "refused";
  if (bytes !== undefined) return { value: written(await converter.fromBytes("", Buffer.from(bytes, "latin1"))) };
  return { bytes: (await converter.toBytes("", read(value)))?.toString("latin1") ?? null };
}

/** A TypeError or an AssertionError is a bug, not a refusal. */
async function attempt<Result>(run: () => Result): Promise<Awaited<Result> | "error"> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof assert.AssertionError || (error instanceof TypeError && !("code" in error))) throw error;
    return "error";
  }
}

/** Removes what is only notation: `1.0E7` is 10000000, and a float32 has its 32 bits. */
function comparable(result: unknown, given: Case): unknown {
  if (typeof result === "string") return result;
  const text = printJson(given).replaceAll("\\", "");
  const float = /float32|"float"/.test(text) ? Math.fround : /float64|"double"/.test(text) ? Number : undefined;
  // These results are always optional, because an empty cell becomes null.
  const isOptional = given.transform?.startsWith("TimestampConverter") || /"spec":"\w+"/.test(text);
  const isNumberText = /Json|String|Header/.test(given.converter ?? "") && /"float"|"double"|Decimal/.test(text);
  const walk = (value: unknown, name = ""): unknown => {
    if (name === "bytes" && isNumberText) return walk(parseLosslessJson(String(value)));
    if (name === "optional" && isOptional) return true;
    const isNumber = typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value);
    if (isNumber) return float === undefined ? value : float(Number(printUnquotedJson(value)));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, walk(each, key)]));
  };
  return walk({ ...(given.transform && partsOf(recordOf(given))), ...(result as object) });
}

/**
 * Each pattern is matched against the line of the vector. docs/reference/conversions.md lists the common differences for
 * users.
 */
const reasons: Readonly<Record<string, RegExp>> = {
  "Cast ignores spaces, and turns an empty cell into null": /^{"transform":"Cast.*"a":"( 7 )?"}/,
  "hh without AM or PM reads 12 as noon": /"format":"yyyy-MM-dd hh:mm:ss".* 12:/,
  "Cast prints lists and structs as JSON": /"spec":"a:string".*\t"error"/,
  "Cast prints a decimal without an exponent": /"spec":"a:string".*E-8/,
  "Cast gives a whole value a schema": /"spec":"\w+"},"value":{"schema":null/,
  "Kafka prints only the time of day of moments before 1970": /(a:string|HeaderConverter).*(Date|Timestamp).*:-1}/,
  "null stays null without replace.null.with.default":
    /^{"transform":"(Flatten|ReplaceField)(?!.*replace\.null).*"default"/,
  "a tombstone passes": /^{"transform":"(MaskField|ValueToKey|HeaderFrom)[^\t]*"}}\t"error"/,
  "Kafka fails although there is a result": /^{"transform":"(InsertField|HeaderFrom|SetSchema|Flatten|Mask).*\t"error"/,
  "a time may have a fraction": /^{"transform":"TimestampConverter.*"a":1.5}/,
  "a literal header stays text": /^{"transform":"InsertHeader/,
  "uuuu is the year": /"format":"uuuu/,
  "SSS after the seconds is a fraction": /"format":"[^"]*s\.SSS+"/,
  "Kafka changes a time outside int64 to its limit": /^{"transform":"TimestampConverter.*\t.*9223372036854775807/,
  "the first release had the patterns of java.time": /format":"(q|XXXX|HH:mm:ss\.S)"/,
  "dates before 1582 are Gregorian": /^{"transform":"TimestampConverter.*"payload":-\d{14}}/,
  "X reads the minutes of an offset": /"HH:mmX".*05:30/,
  "an array may lack the schema of its items": /JsonConverter","bytes":.*array/,
  "Kafka reads a number as null instead of bytes": /JsonConverter","bytes":.*bytes.*:7}/,
  "null with a schema is a tombstone, not the text null": /"schemas.enable":"false".*"payload":null}}/,
  "the first release had JavaScript's replacements": /"replacement":"\$&"/,
  "007 is not JSON": /JsonConverter.*"bytes":"007"/,
  "StringConverter writes JSON and numbers, not Java's toString":
    /StringConverter","value".*(Date|Time|array|map|struct)/,
  "Kafka replaces bytes that are not UTF-8": /(String|Header)Converter","bytes":"ÿ"/,
  "bytes and maps in headers are written as in JSON or unchanged": /HeaderConverter","value".*(AP8=|"map")/,
  "a header gets no narrow schema, and stays text unless it prints the same": /HeaderConverter","bytes"/,
  "each byte other than 0 is true": /BooleanConverter","bytes":"Á"/,
  "a number that is too large for its type is refused": /"spec":"(a:)?(int\d+|float32)"|"replacement":"300"/,
  "Cast reads booleans as PostgreSQL does": /"spec":"a:boolean"/,
  "a missing field is not added": /^{"transform":"(Cast|MaskField).*missing|TimestampConverter.*"payload":{"b":1}/,
  "a date must exist, and must not go on after its format":
    /"payload":"(2024-02-30|2024-13-00|2024--1-05|2023-400|202403051|2024-03-05T10:00)"/,
  "YYYY without a week is the year": /"format":"[^"]*YYYY/,
};

const testdata = (name: string): URL => new URL(`testdata/${name}.tsv`, import.meta.url);
const linesOf = (name: string): string[] => readFileSync(testdata(name), "utf8").trimEnd().split("\n");

test("transforms and converters match Kafka's results, except for the documented differences", async () => {
  const differences: string[] = [];
  const unused = new Set(Object.keys(reasons));
  for (const line of linesOf("kafka-vectors")) {
    const [text = "", kafka = ""] = line.split("\t");
    const given = parseLosslessJson(text) as Case;
    const own = await attempt(() => (given.transform === undefined ? converted(given) : transformed(given)));
    if (isDeepStrictEqual(comparable(own, given), comparable(parseLosslessJson(kafka), given))) continue;
    const [reason = "NO REASON"] = Object.entries(reasons).find(([, pattern]) => pattern.test(line)) ?? [];
    unused.delete(reason);
    differences.push([reason, text, printJson(own)].join("\t"));
  }
  assert.deepEqual([...differences.filter((line) => line.startsWith("NO REASON")), ...unused], []);
  if (process.env.SAMSA_RECORD === "1") writeFileSync(testdata("kafka-differences"), `${differences.join("\n")}\n`);
  assert.deepEqual(differences, linesOf("kafka-differences"));
});
