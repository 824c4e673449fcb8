/** Kafka's transforms of topics, headers and schemas' names. */
import type { Header, Schema } from "../connector/index.ts";
import { compileDateFormat } from "./date-patterns/date-format.ts";
import { compileRegex, regexSyntaxError } from "./patterns.ts";
import {
  convertedSchemaOf,
  getStructFieldData,
  replaceNullSetting,
  reportUnhiddenGetters,
  requireChangeableValue,
  requireReadableValue,
  requireStructValue,
  TransformedSchemaCache,
  withRenamedFields,
} from "./structs.ts";
import { defineTransformPlugin, kafkaTransformsPackage } from "./transform.ts";

const regexRouter = defineTransformPlugin({
  names: ["RegexRouter", `${kafkaTransformsPackage}RegexRouter`],
  doc: "Renames the topic with a regular expression.",
  config: {
    regex: { type: "string", importance: "high", doc: "Matches the whole name of the topic.", check: regexSyntaxError },
    replacement: { type: "string", importance: "high", doc: "The new name; $1 is the first group." },
  },
  create({ regex, replacement }) {
    const pattern = compileRegex(regex);
    return (record) => ({ ...record, topic: pattern.replaced(record.topic, replacement) ?? record.topic });
  },
});

const timestampRouter = defineTransformPlugin({
  names: ["TimestampRouter", `${kafkaTransformsPackage}TimestampRouter`],
  doc: "Renames the topic with the record's timestamp.",
  config: {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Kafka's placeholders.
    "topic.format": { type: "string", default: "${topic}-${timestamp}", importance: "high", doc: "The new name." },
    "timestamp.format": {
      type: "string",
      default: "yyyyMMdd",
      importance: "high",
      doc: "A pattern of Java's SimpleDateFormat, in UTC.",
    },
  },
  create(config) {
    const dateFormat = compileDateFormat(config["timestamp.format"]);
    return (record) => {
      if (record.timestampMs === undefined)
        throw new Error("The record has no timestamp, which TimestampRouter needs for the topic name.");
      const time = dateFormat.format(record.timestampMs);
      const topic = config["topic.format"].replaceAll(/\$\{(topic|timestamp)\}/g, (_, name) =>
        name === "topic" ? record.topic : time,
      );
      return { ...record, topic };
    };
  },
});

const dropHeaders = defineTransformPlugin({
  names: ["DropHeaders", `${kafkaTransformsPackage}DropHeaders`],
  doc: "Removes headers.",
  config: { headers: { type: "list", importance: "high", doc: "The names of the headers." } },
  create({ headers }) {
    const dropped = new Set(headers);
    return (record) => ({ ...record, headers: record.headers.filter(({ key }) => !dropped.has(key)) });
  },
});

const insertHeader = defineTransformPlugin({
  names: ["InsertHeader", `${kafkaTransformsPackage}InsertHeader`],
  doc: "Adds a constant header.",
  config: {
    header: { type: "string", importance: "high", doc: "The name of the header." },
    "value.literal": { type: "string", importance: "high", doc: "Its value." },
  },
  create: (config) => {
    const header: Header = { key: config.header, schema: { type: "string" }, value: config["value.literal"] };
    return (record) => ({ ...record, headers: [...record.headers, header] });
  },
});

const headerFrom = defineTransformPlugin({
  names: ["HeaderFrom", `${kafkaTransformsPackage}HeaderFrom`],
  doc: "Copies or moves fields to headers.",
  hasSides: true,
  config: {
    fields: { type: "list", importance: "high", doc: "The fields to put into headers." },
    headers: { type: "list", importance: "high", doc: "The names of the headers, in the order of the fields." },
    operation: { type: "string", values: ["move", "copy"], importance: "high", doc: "Whether the fields are removed." },
    ...replaceNullSetting,
  },
  create({ fields, headers, operation, "replace.null.with.default": replacesNull }, side) {
    if (fields.length !== headers.length)
      throw new Error("The settings headers and fields must have the same number of entries.");
    const schemas = new TransformedSchemaCache();
    const isMoved = operation.toLowerCase() === "move";
    const unlessMoved = (name: string) => (fields.includes(name) ? undefined : name);
    return (record, report) => {
      const data = record[side];
      if (data.value === null) return record;
      const given = { ...data, value: requireReadableValue(data, fields, "HeaderFrom", replacesNull) };
      const added = fields.map((field, index) => {
        const found = getStructFieldData(given, field);
        const converted = convertedSchemaOf(found);
        return {
          key: headers[index] ?? field,
          ...found,
          ...(converted?.name === undefined ? {} : { schema: converted }),
        };
      });
      const all = { ...record, headers: [...record.headers, ...added] };
      if (!isMoved) return all;
      reportUnhiddenGetters(data, fields, "HeaderFrom", report);
      const value = requireChangeableValue(data, fields, "HeaderFrom", replacesNull, report);
      return { ...all, [side]: withRenamedFields({ ...data, value }, unlessMoved, schemas) };
    };
  },
});

const filter = defineTransformPlugin({
  names: ["Filter", `${kafkaTransformsPackage}Filter`],
  doc: "Drops records; a predicate selects which.",
  config: {},
  create: () => () => undefined,
});

const setSchemaMetadata = defineTransformPlugin({
  names: ["SetSchemaMetadata", `${kafkaTransformsPackage}SetSchemaMetadata`],
  doc: "Sets the name or version of the schema.",
  hasSides: true,
  config: {
    "schema.name": { type: "string", optional: true, importance: "high", doc: "The new name of the schema." },
    "schema.version": { type: "int", optional: true, importance: "high", doc: "Its new version." },
    ...replaceNullSetting,
  },
  create(config, side) {
    const schemas = new TransformedSchemaCache();
    const { "schema.name": name, "schema.version": version } = config;
    return (record) => {
      const data = record[side];
      const { schema } = data;
      if (schema === undefined) {
        if (data.value === null) return record;
        throw new Error("SetSchemaMetadata needs a record with a schema.");
      }
      const isReplaced = config["replace.null.with.default"] && schema.type === "struct" && data.value !== null;
      const value = isReplaced ? requireStructValue(data, "SetSchemaMetadata", true) : data.value;
      const change = (): Schema => ({
        ...schema,
        ...(name === undefined ? {} : { name }),
        ...(version === undefined ? {} : { version }),
      });
      return { ...record, [side]: { schema: schemas.of(schema, change), value } };
    };
  },
});

export const recordTransforms = [
  regexRouter,
  timestampRouter,
  dropHeaders,
  insertHeader,
  headerFrom,
  filter,
  setSchemaMetadata,
];
