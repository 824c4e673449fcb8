/** Kafka's transforms of topics, headers and schemas' names. */
import type { Header, Schema } from "../connector/index.ts";
import { formatTime } from "./date-format.ts";
import { patternOf, wrongPattern } from "./patterns.ts";
import { ChangedSchemas, fieldsOf, schemaOfField } from "./structs.ts";
import { kafkaTransforms, transformPlugin } from "./transform.ts";

const regexRouter = transformPlugin({
  names: ["RegexRouter", `${kafkaTransforms}RegexRouter`],
  config: {
    regex: { type: "string", importance: "high", doc: "Matches the whole name of the topic.", check: wrongPattern },
    replacement: { type: "string", importance: "high", doc: "The new name; $1 is the first group." },
  },
  create({ regex, replacement }) {
    const pattern = patternOf(regex);
    return (record) => ({ ...record, topic: pattern.replaced(record.topic, replacement) ?? record.topic });
  },
});

const timestampRouter = transformPlugin({
  names: ["TimestampRouter", `${kafkaTransforms}TimestampRouter`],
  config: {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Kafka's placeholders.
    "topic.format": { type: "string", default: "${topic}-${timestamp}", importance: "high", doc: "The new name." },
    "timestamp.format": { type: "string", default: "yyyyMMdd", importance: "high", doc: "As in Java, in UTC." },
  },
  create: (config) => (record) => {
    if (record.timestampMs === undefined) throw new Error("The record has no timestamp.");
    const time = formatTime(record.timestampMs, config["timestamp.format"]);
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Kafka's placeholders.
    const topic = config["topic.format"].replaceAll("${topic}", () => record.topic).replaceAll("${timestamp}", time);
    return { ...record, topic };
  },
});

const dropHeaders = transformPlugin({
  names: ["DropHeaders", `${kafkaTransforms}DropHeaders`],
  config: { headers: { type: "list", importance: "high", doc: "The names of the headers." } },
  create({ headers }) {
    const dropped = new Set(headers);
    return (record) => ({ ...record, headers: record.headers.filter(({ key }) => !dropped.has(key)) });
  },
});

const insertHeader = transformPlugin({
  names: ["InsertHeader", `${kafkaTransforms}InsertHeader`],
  config: {
    header: { type: "string", importance: "high", doc: "The name of the header." },
    "value.literal": { type: "string", importance: "high", doc: "Its value." },
  },
  create: (config) => {
    const header: Header = { key: config.header, schema: { type: "string" }, value: config["value.literal"] };
    return (record) => ({ ...record, headers: [...record.headers, header] });
  },
});

const headerFrom = transformPlugin({
  names: ["HeaderFrom", `${kafkaTransforms}HeaderFrom`],
  hasSides: true,
  config: {
    fields: { type: "list", importance: "high", doc: "The fields to put into headers." },
    headers: { type: "list", importance: "high", doc: "The names of the headers, in the order of the fields." },
    operation: { type: "string", values: ["move", "copy"], importance: "high", doc: "Whether the fields are removed." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create({ fields, headers, operation }, side) {
    if (fields.length !== headers.length) throw new Error("There must be as many headers as fields.");
    const schemas = new ChangedSchemas();
    const isMoved = operation.toLowerCase() === "move";
    return (record) => {
      const data = record[side];
      if (data.value === null) return record;
      const values = fieldsOf(data, "HeaderFrom");
      const added = fields.map((field, index) => ({
        key: headers[index] ?? field,
        schema: schemaOfField(data.schema, field),
        value: values[field] ?? null,
      }));
      const all = { ...record, headers: [...record.headers, ...added] };
      if (!isMoved) return all;
      const left = Object.fromEntries(Object.entries(values).filter(([name]) => !fields.includes(name)));
      const { schema } = data;
      const changed =
        schema &&
        schemas.of(schema, () => ({
          ...schema,
          ...(schema.fields && { fields: schema.fields.filter(({ field }) => !fields.includes(field)) }),
        }));
      return { ...all, [side]: { schema: changed, value: left } };
    };
  },
});

const filter = transformPlugin({
  names: ["Filter", `${kafkaTransforms}Filter`],
  config: {},
  create: () => () => undefined,
});

const setSchemaMetadata = transformPlugin({
  names: ["SetSchemaMetadata", `${kafkaTransforms}SetSchemaMetadata`],
  hasSides: true,
  config: {
    "schema.name": { type: "string", optional: true, importance: "high", doc: "The new name of the schema." },
    "schema.version": { type: "int", optional: true, importance: "high", doc: "Its new version." },
    "replace.null.with.default": { type: "boolean", default: true, importance: "medium", doc: "Changes nothing." },
  },
  create(config, side) {
    const schemas = new ChangedSchemas();
    const { "schema.name": name, "schema.version": version } = config;
    return (record) => {
      const { schema, value } = record[side];
      if (schema === undefined) {
        if (value === null) return record;
        throw new Error("SetSchemaMetadata needs a record with a schema.");
      }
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
