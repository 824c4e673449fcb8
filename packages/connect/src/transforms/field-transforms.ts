/** Kafka's transforms that add, remove and move fields. */
import type { Type, Field as TypeField } from "@samsa/values";
import { isPlainObject, setOwnField } from "@samsa/values";
import type { Data, Schema, SchemaField } from "../connector/index.ts";
import { timestampSchema } from "../connector/values/logical-names.ts";
import { toPlainForm } from "../converters/plain-forms.ts";
import { refuseFieldsInRows } from "./hidden-fields.ts";
import {
  getStructFieldData,
  type NamedFieldData,
  replaceNullSetting,
  reportUnhiddenGetters,
  requireChangeableValue,
  requireReadableValue,
  requireStructValue,
  sameNamesProblem,
  schemaOfField,
  structFieldsOf,
  structWithFields,
  TransformedSchemaCache,
  withFields,
  withoutFreeFormSchema,
  withRenamedFields,
} from "./structs.ts";
import {
  type ConnectRecord,
  defineTransformPlugin,
  isTruncateMarker,
  kafkaTransformsPackage,
  parseColonPair,
  type TransformPlugin,
} from "./transform.ts";

/** The syntax V2 of KIP-821: dots separate the names, except between backticks. */
function pathOf(text: string): string[] {
  return Array.from(text.matchAll(/(?:^|\.)(?:`(.*?)(?<!\\)`(?=\.|$)|([^.]*))/gs), ([, quoted, plain = ""]) => {
    if (plain.startsWith("`")) throw new Error(`A backtick in ${text} is not closed.`);
    return quoted?.replaceAll(/\\`(?=\.|$)|(?<=\.)\\`/g, "`") ?? plain;
  });
}

const extractField = defineTransformPlugin({
  names: ["ExtractField", `${kafkaTransformsPackage}ExtractField`],
  doc: "Replaces a struct or map with one of its fields.",
  hasSides: true,
  config: {
    field: { type: "string", importance: "high", doc: "The field that replaces the whole key or value." },
    "field.syntax.version": {
      type: "string",
      default: "V1",
      values: ["V1", "V2"],
      importance: "high",
      doc: "With V2, a.b is the field b in a, and `a.b` is one name.",
    },
    ...replaceNullSetting,
  },
  create: (config, side) => {
    const path = config["field.syntax.version"].toUpperCase() === "V2" ? pathOf(config.field) : [config.field];
    const missing = `A ${side} has no field ${config.field}, so the transform ExtractField makes it null.`;
    return (record, report) => {
      let data = record[side];
      if (data.value === null) return record;
      for (const name of path) {
        const value =
          data.value === null
            ? null
            : requireReadableValue(data, [name], "ExtractField", config["replace.null.with.default"]);
        const found = getStructFieldData({ ...data, value }, name);
        if (found.schema === undefined && data.schema !== undefined)
          throw new Error(`The record has no field ${config.field}.`);
        if (data.schema === undefined && value !== null && !Object.hasOwn(value, name)) report?.(missing);
        data = withoutFreeFormSchema(found);
      }
      return { ...record, [side]: data };
    };
  },
});

const hoistField = defineTransformPlugin({
  names: ["HoistField", `${kafkaTransformsPackage}HoistField`],
  doc: "Wraps the key or value in a struct or map with one field.",
  hasSides: true,
  config: { field: { type: "string", importance: "high", doc: "The only field of the new record." } },
  create({ field }, side) {
    const schemas = new TransformedSchemaCache();
    const change = {
      schema: (schema: Schema): Schema => ({ type: "struct", fields: [{ ...schema, field }], optional: false }),
      logical: (type: Type): Type => ({ kind: "struct", fields: [{ name: field, type }] }),
    };
    return (record) => {
      // With a key or a value, sinks would take it for the change of one row.
      if (isTruncateMarker(record)) return record;
      return { ...record, [side]: schemas.apply(record[side], { [field]: record[side].value }, change) };
    };
  },
});

const optionalField = { type: "string", optional: true, importance: "medium" } as const;

const insertField = defineTransformPlugin({
  names: ["InsertField", `${kafkaTransformsPackage}InsertField`],
  doc: "Adds fields with the record's metadata or a constant.",
  hasSides: true,
  config: {
    "topic.field": { ...optionalField, doc: "The field for the topic. With ! at its end it is required." },
    "partition.field": { ...optionalField, doc: "The field for the partition." },
    "offset.field": { ...optionalField, doc: "The field for the offset; only for sinks." },
    "timestamp.field": { ...optionalField, doc: "The field for the timestamp." },
    "static.field": { ...optionalField, doc: "The field for static.value." },
    "static.value": { ...optionalField, doc: "A text." },
    ...replaceNullSetting,
  },
  create(config, side) {
    const sources: readonly (readonly [string | undefined, Schema, (record: ConnectRecord) => unknown])[] = [
      [config["topic.field"], { type: "string" }, ({ topic }) => topic],
      [config["partition.field"], { type: "int32" }, ({ partition }) => partition ?? null],
      [config["offset.field"], { type: "int64" }, ({ offset }) => offset ?? null],
      [config["timestamp.field"], timestampSchema, ({ timestampMs }) => timestampMs ?? null],
      [config["static.field"], { type: "string" }, () => config["static.value"] ?? null],
    ];
    const fields = sources.flatMap(([written, schema, read]) => {
      if (written === undefined) return [];
      return [{ name: written.replace(/[!?]$/, ""), schema: { ...schema, optional: !written.endsWith("!") }, read }];
    });
    if (fields.length === 0)
      throw new Error("InsertField has no field to insert. Set one, such as static.field or timestamp.field.");
    const schemas = new TransformedSchemaCache();
    return (record, report) => {
      const data = record[side];
      if (data.value === null) return record;
      const values = requireStructValue(data, "InsertField", config["replace.null.with.default"]);
      const added = fields.map(({ name, schema, read }): NamedFieldData => {
        const value = read(record);
        if (value === null && !schema.optional)
          throw new Error(`InsertField has no value for the required field ${name} in this record.`);
        // Kafka replaces a field only in a value without a schema.
        if (data.schema?.type === "struct" && Object.hasOwn(values, name))
          report?.(sameNamesProblem("InsertField", `Choose another name than ${name}, or remove that field first.`));
        return { name, schema, value };
      });
      return { ...record, [side]: withFields({ ...data, value: values }, added, schemas) };
    };
  },
});

const replaceField = defineTransformPlugin({
  names: ["ReplaceField", `${kafkaTransformsPackage}ReplaceField`],
  doc: "Removes or renames fields.",
  hasSides: true,
  config: {
    exclude: { type: "list", default: [], importance: "medium", doc: "The fields to remove." },
    include: { type: "list", default: [], importance: "medium", doc: "The fields to keep; all others are removed." },
    renames: { type: "list", default: [], importance: "medium", doc: "New names, as old:new." },
    ...replaceNullSetting,
  },
  create({ exclude, include, renames, "replace.null.with.default": replacesNull }, side) {
    const names = new Map(renames.map((each) => parseColonPair(each, "renames")));
    const named = [...exclude, ...include, ...names.keys()];
    const isKept = (name: string) => !exclude.includes(name) && (include.length === 0 || include.includes(name));
    const rename = (name: string) => (isKept(name) ? (names.get(name) ?? name) : undefined);
    const schemas = new TransformedSchemaCache();
    return (record, report) => {
      const data = record[side];
      if (data.value === null) return record;
      const value = requireChangeableValue(data, named, "ReplaceField", replacesNull, report);
      refuseFieldsInRows(value, exclude, "ReplaceField");
      if (include.length === 0) reportUnhiddenGetters(data, exclude, "ReplaceField", report);
      const changed = withRenamedFields({ ...data, value }, rename, schemas);
      if (names.size > 0 && Object.keys(changed.value as object).length < Object.keys(value).filter(isKept).length)
        report?.(sameNamesProblem("ReplaceField", "Remove the other field with exclude."));
      return { ...record, [side]: changed };
    };
  },
});

const valueToKey = defineTransformPlugin({
  names: ["ValueToKey", `${kafkaTransformsPackage}ValueToKey`],
  doc: "Replaces the key with fields of the value.",
  config: {
    fields: { type: "list", importance: "high", doc: "The fields of the value that become the key." },
    ...replaceNullSetting,
  },
  create({ fields, "replace.null.with.default": replacesNull }) {
    const schemas = new TransformedSchemaCache();
    const change = {
      schema: (schema: Schema): Schema => ({
        type: "struct",
        fields: fields.map((field): SchemaField => {
          const found = schemaOfField(schema, field);
          if (found === undefined) throw new Error(`The record's value has no field ${field} to use in the key.`);
          return { ...found, field };
        }),
        optional: false,
      }),
      logical: (type: Type): Type => ({
        kind: "struct",
        fields: fields.flatMap((field) => structFieldsOf(type).filter(({ name }) => name === field)),
      }),
    };
    const missing = `A value has none of the fields ${fields.join(", ")}, so the transform ValueToKey gives all such records the same key. For Debezium's envelope, put unwrap before it.`;
    return (record, report) => {
      // Rows with a key replace those of an earlier snapshot, and a compacted topic would refuse this record.
      if (record.value.value === null) return isTruncateMarker(record) ? undefined : record;
      const value = requireReadableValue(record.value, fields, "ValueToKey", replacesNull);
      const key = Object.fromEntries(fields.map((field) => [field, getStructFieldData({ value }, field).value]));
      const changed = schemas.apply(record.value, key, change);
      if (!fields.some((field) => Object.hasOwn(value, field))) report?.(missing);
      return { ...record, key: changed };
    };
  },
});

/** Limits the recursion through a value without a schema. */
const flattenedDepthMax = 100;

const flatten = defineTransformPlugin({
  names: ["Flatten", `${kafkaTransformsPackage}Flatten`],
  doc: "Turns nested fields into top-level fields with joined names.",
  hasSides: true,
  config: {
    delimiter: { type: "string", default: ".", importance: "medium", doc: "The delimiter between the names." },
  },
  create({ delimiter }, side) {
    const schemas = new TransformedSchemaCache();
    const flatFields = (schema: Schema, prefix: string, isOptional: boolean): SchemaField[] =>
      (schema.fields ?? []).flatMap((field) => {
        const name = prefix + field.field;
        const optional = isOptional || field.optional === true;
        return field.type === "struct"
          ? flatFields(field, name + delimiter, optional)
          : [{ ...field, field: name, optional }];
      });
    const flatTypes = (struct: Type, prefix: string): TypeField[] =>
      structFieldsOf(struct).flatMap(({ name, type }) =>
        type.kind === "struct" ? flatTypes(type, prefix + name + delimiter) : [{ name: prefix + name, type }],
      );
    const change = {
      schema: (schema: Schema): Schema => structWithFields(schema, flatFields(schema, "", schema.optional === true)),
      logical: (type: Type): Type => ({ kind: "struct", fields: flatTypes(type, "") }),
    };
    const flat = (data: Data, prefix: string, add: (name: string, value: unknown) => void, depth: number): void => {
      if (depth > flattenedDepthMax) throw new Error(`The value is nested more than ${flattenedDepthMax} levels deep.`);
      for (const [name, value] of Object.entries(requireStructValue(data, "Flatten"))) {
        const { schema, logical } = getStructFieldData(data, name);
        const inner = prefix + name + delimiter;
        const form = schema === undefined && typeof value === "object" ? toPlainForm(value) : value;
        if (schema === undefined && value === null && logical?.kind === "struct")
          for (const field of flatTypes(logical, inner)) add(field.name, null);
        else if (schema === undefined ? !isPlainObject(form) : schema.type !== "struct") add(prefix + name, value);
        else if (value !== null) flat({ schema, logical, value: form }, inner, add, depth + 1);
        else if (schema !== undefined) for (const { field } of flatFields(schema, inner, true)) add(field, null);
      }
    };
    return (record, report) => {
      const data = record[side];
      if (data.value === null) return record;
      const value: Record<string, unknown> = {};
      const add = (name: string, each: unknown): void => {
        if (data.schema === undefined && Object.hasOwn(value, name))
          report?.(sameNamesProblem("Flatten", "Set another delimiter."));
        setOwnField(value, name, each);
      };
      flat(data, "", add, 0);
      return { ...record, [side]: schemas.apply(data, value, change) };
    };
  },
});

export const fieldTransforms: readonly TransformPlugin[] = [
  extractField,
  hoistField,
  insertField,
  replaceField,
  valueToKey,
  flatten,
];
