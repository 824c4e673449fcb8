/** Encodes the keys and repairs of a verification with the source's converters, and decodes the records of its topic. */
import { typesHeaderName } from "@samsa/values";
import type { ConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import type { Schema, SourceRecord } from "../../connector/index.ts";
import type { ComparedTable, RecordBytes } from "../../connector/rows/comparable.ts";
import { type RowChange, sinkRecordToRowChange } from "../../connector/rows/row-change.ts";
import { createTypesHeaderCache, DeclaredTypesReader } from "../../tasks/types-header.ts";

export type RecordEncoder = (records: readonly SourceRecord[]) => Promise<RecordBytes[]>;

export function createRecordEncoder(source: ConnectorConfiguration, topic: string): RecordEncoder {
  const { converters } = source;
  const types = createTypesHeaderCache(source);
  return async (records) => {
    const encoded: RecordBytes[] = [];
    for (const { key = { value: null }, value, refused } of records) {
      if (refused !== undefined) throw new Error(refused);
      const record = {
        topic,
        key,
        value,
        headers: [],
        partition: undefined,
        offset: undefined,
        timestampMs: undefined,
      };
      const header = types?.of(record);
      encoded.push({
        key: await converters.key.toBytes(topic, key),
        value: await converters.value.toBytes(topic, value),
        headerList: header === undefined ? [] : [header],
      });
    }
    return encoded;
  };
}

export function createRowDecoder(
  { converters, own }: ConnectorConfiguration,
  { topic, source }: Pick<ComparedTable, "topic" | "source">,
): (records: readonly RecordBytes[]) => Promise<RowChange[]> {
  const types = new DeclaredTypesReader();
  const location = { topic, originalTopic: topic, topicId: "", partition: 0, offset: 0, timestampMs: 0, headers: [] };
  return async (records) => {
    const changes: RowChange[] = [];
    for (const record of records) {
      const header = (name: string) => record.headerList.findLast(({ key }) => key === name)?.value;
      const key = await types.readKey(converters.key, topic, record.key, header);
      const value = await converters.value.fromBytes(topic, record.value, header);
      const typed = types.apply(header(typesHeaderName), topic, key, value, record.key);
      const change = sinkRecordToRowChange({ ...location, ...typed }, own["decode.keys"] === true);
      if (change === undefined) throw new Error(`A record of ${topic} has neither a key nor a value.`);
      changes.push(change.isEnvelope ? change : { ...change, source });
    }
    return changes;
  };
}

/** Returns the tombstone of a key whose values a target has as texts. Throws if they do not fit the key. */
export function tombstoneOf(schema: Schema, texts: readonly string[]): SourceRecord {
  const entries = (schema.fields ?? []).map(({ field, type }, at) => [field, keyValueOf(type, texts[at] ?? "")]);
  return { key: { schema, value: Object.fromEntries(entries) }, value: { value: null } };
}

function keyValueOf(type: Schema["type"], text: string): unknown {
  if (type.startsWith("int")) return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
  if (type === "float" || type === "double") return Number(text);
  if (type === "boolean") return text === "true";
  if (type === "string") return text;
  throw new Error(`A key of the type ${type} cannot be made from a text.`);
}
