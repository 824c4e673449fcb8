/** Kafka's transforms of fields. */
import type { Data, Schema, SchemaField } from "../connector/index.ts";
import { truncateHeader } from "../connector/truncate-header.ts";
import { ChangedSchemas, type Field, fieldAt, fieldsOf, schemaOfField, withFields } from "./structs.ts";
import { type ConnectRecord, kafkaTransforms, transformPlugin } from "./transform.ts";

const extractField = transformPlugin({
  names: ["ExtractField", `${kafkaTransforms}ExtractField`],
  hasSides: true,
  config: {
    field: { type: "string", importance: "high", doc: "The field that replaces the whole key or value." },
    "field.syntax.version": {
      type: "string",
      default: "V1",
      values: ["V1", "V2"],
      importance: "high",
      doc: "With V2, a.b is the field b in a.",
    },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create: (config, side) => {
    const path = config["field.syntax.version"].toUpperCase() === "V2" ? config.field.split(".") : [config.field];
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      fieldsOf(data, "ExtractField");
      const found = fieldAt(data, path);
      if (found === undefined && data.schema !== undefined) throw new Error(`The record has no field ${config.field}.`);
      return { ...record, [side]: found ?? { value: null } };
    };
  },
});

const hoistField = transformPlugin({
  names: ["HoistField", `${kafkaTransforms}HoistField`],
  hasSides: true,
  config: { field: { type: "string", importance: "high", doc: "The only field of the new record." } },
  create({ field }, side) {
    const schemas = new ChangedSchemas();
    return (record) => {
      const { schema, value } = record[side];
      const hoisted =
        schema && schemas.of(schema, () => ({ type: "struct", fields: [{ ...schema, field }], optional: false }));
      return { ...record, [side]: { schema: hoisted, value: { [field]: value } } };
    };
  },
});

const timestampSchema: Schema = {
  type: "int64",
  optional: true,
  name: "org.apache.kafka.connect.data.Timestamp",
  version: 1,
};

const optionalField = { type: "string", optional: true, importance: "medium" } as const;

const insertField = transformPlugin({
  names: ["InsertField", `${kafkaTransforms}InsertField`],
  hasSides: true,
  config: {
    "topic.field": { ...optionalField, doc: "The field for the topic. With ! at its end it is required." },
    "partition.field": { ...optionalField, doc: "The field for the partition." },
    "offset.field": { ...optionalField, doc: "The field for the offset; only for sinks." },
    "timestamp.field": { ...optionalField, doc: "The field for the timestamp." },
    "static.field": { ...optionalField, doc: "The field for static.value." },
    "static.value": { ...optionalField, doc: "A text." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create(config, side) {
    const wanted: readonly (readonly [string | undefined, Schema, (record: ConnectRecord) => unknown])[] = [
      [config["topic.field"], { type: "string" }, ({ topic }) => topic],
      [config["partition.field"], { type: "int32" }, ({ partition }) => partition ?? null],
      [config["offset.field"], { type: "int64" }, ({ offset }) => offset ?? null],
      [config["timestamp.field"], timestampSchema, ({ timestampMs }) => timestampMs ?? null],
      [config["static.field"], { type: "string" }, () => config["static.value"] ?? null],
    ];
    const fields = wanted.flatMap(([written, schema, read]) => {
      if (written === undefined) return [];
      const name = written.replace(/[!?]$/, "");
      return [
        { name, isRequired: written.endsWith("!"), schema: { ...schema, optional: !written.endsWith("!") }, read },
      ];
    });
    if (fields.length === 0) throw new Error("InsertField needs a field to insert.");
    const schemas = new ChangedSchemas();
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      fieldsOf(data, "InsertField");
      const added = fields.map(({ name, isRequired, schema, read }): Field => {
        const value = read(record);
        if (value === null && isRequired) throw new Error(`The record has nothing for its field ${name}.`);
        return { name, schema, value };
      });
      return { ...record, [side]: withFields(data, added, schemas) };
    };
  },
});

const maskField = transformPlugin({
  names: ["MaskField", `${kafkaTransforms}MaskField`],
  hasSides: true,
  config: {
    fields: { type: "list", importance: "high", doc: "The fields to mask." },
    replacement: { type: "string", optional: true, importance: "low", doc: "Instead of an empty value." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create: ({ fields, replacement }, side) => {
    const masked = new Set(fields);
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      const values = Object.entries(fieldsOf(data, "MaskField")).map(([name, value]) => [
        name,
        masked.has(name) ? maskOf(value, replacement) : value,
      ]);
      return { ...record, [side]: { schema: data.schema, value: Object.fromEntries(values) } };
    };
  },
});

function maskOf(value: unknown, replacement: string | undefined): unknown {
  if (value === null) return null;
  if (typeof value === "string") return replacement ?? "";
  if (typeof value === "number") return replacement === undefined ? 0 : Number(replacement);
  if (typeof value === "bigint") return replacement === undefined ? 0n : BigInt(replacement);
  if (typeof value === "boolean") return false;
  if (Buffer.isBuffer(value)) return Buffer.alloc(0);
  return Array.isArray(value) ? [] : {};
}

const replaceField = transformPlugin({
  names: ["ReplaceField", `${kafkaTransforms}ReplaceField`],
  hasSides: true,
  config: {
    exclude: { type: "list", default: [], importance: "medium", doc: "The fields to remove." },
    include: { type: "list", default: [], importance: "medium", doc: "The fields to keep; all others are removed." },
    renames: { type: "list", default: [], importance: "medium", doc: "New names, as old:new." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create({ exclude, include, renames }, side) {
    const names = new Map(renames.map((each) => pairOf(each, "renames")));
    const isKept = (name: string) => !exclude.includes(name) && (include.length === 0 || include.includes(name));
    const schemas = new ChangedSchemas();
    const kept = (schema: Schema): Schema => ({
      ...schema,
      ...(schema.fields && {
        fields: schema.fields
          .filter(({ field }) => isKept(field))
          .map((field) => ({ ...field, field: names.get(field.field) ?? field.field })),
      }),
    });
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      const { schema } = data;
      const values = Object.entries(fieldsOf(data, "ReplaceField"))
        .filter(([name]) => isKept(name))
        .map(([name, value]) => [names.get(name) ?? name, value]);
      return {
        ...record,
        [side]: { schema: schema && schemas.of(schema, () => kept(schema)), value: Object.fromEntries(values) },
      };
    };
  },
});

export function pairOf(text: string, setting: string): readonly [string, string] {
  const [from, to, ...others] = text.split(":");
  if (from && to && others.length === 0) return [from.trim(), to.trim()];
  throw new Error(`${text} in ${setting} is not a pair such as a:b.`);
}

const valueToKey = transformPlugin({
  names: ["ValueToKey", `${kafkaTransforms}ValueToKey`],
  config: {
    fields: { type: "list", importance: "high", doc: "The fields of the value that become the key." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create({ fields }) {
    const schemas = new ChangedSchemas();
    return (record) => {
      const { schema, value } = record.value;
      // Rows with a key replace those of an earlier snapshot, and a compacted topic would refuse this record.
      if (value === null) return record.headers.some(({ key }) => key === truncateHeader) ? undefined : record;
      const values = fieldsOf(record.value, "ValueToKey");
      const keySchema =
        schema &&
        schemas.of(schema, () => ({
          type: "struct",
          fields: fields.map((field): SchemaField => {
            const found = schemaOfField(schema, field);
            if (found === undefined) throw new Error(`The value has no field ${field} for the key.`);
            return { ...found, field };
          }),
          optional: false,
        }));
      const key = Object.fromEntries(fields.map((field) => [field, values[field] ?? null]));
      return { ...record, key: { schema: keySchema, value: key } };
    };
  },
});

const flatten = transformPlugin({
  names: ["Flatten", `${kafkaTransforms}Flatten`],
  hasSides: true,
  config: { delimiter: { type: "string", default: ".", importance: "medium", doc: "Between the names." } },
  create({ delimiter }, side) {
    const schemas = new ChangedSchemas();
    const flatFields = (schema: Schema, prefix: string): SchemaField[] =>
      (schema.fields ?? []).flatMap((field) => {
        const name = prefix + field.field;
        if (field.type === "struct") return flatFields(field, name + delimiter);
        return [{ ...field, field: name, optional: field.optional === true || schema.optional === true }];
      });
    const flat = (data: Data, prefix: string, into: Record<string, unknown>): void => {
      for (const [name, value] of Object.entries(fieldsOf(data, "Flatten"))) {
        const schema = schemaOfField(data.schema, name);
        const isInner = schema === undefined ? isPlainObject(value) : schema.type === "struct";
        if (!isInner) into[prefix + name] = value;
        else if (value !== null) flat({ schema, value }, prefix + name + delimiter, into);
        else
          for (const { field } of flatFields(schema ?? { type: "struct" }, prefix + name + delimiter))
            into[field] = null;
      }
    };
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      const value: Record<string, unknown> = {};
      flat(data, "", value);
      const { schema } = data;
      const changed = schema && schemas.of(schema, () => ({ ...schema, fields: flatFields(schema, "") }));
      return { ...record, [side]: { schema: changed, value } };
    };
  },
});

function isPlainObject(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !Buffer.isBuffer(value);
}

export const fieldTransforms = [extractField, hoistField, insertField, maskField, replaceField, valueToKey, flatten];
