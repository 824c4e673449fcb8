/** The schema of Debezium's envelope: the row before and after a change, and where it comes from. */
import type { Schema, SchemaField } from "../../connector/index.ts";

export const createSchemaField = (name: string, type: Schema["type"], optional: boolean): SchemaField => ({
  type,
  optional,
  field: name,
});

export const snapshotFieldValues = [
  "true",
  "first",
  "first_in_data_collection",
  "last_in_data_collection",
  "last",
  "false",
  "incremental",
] as const;

/** The first fields of `source` in all connectors. */
const commonSourceFields: readonly SchemaField[] = [
  createSchemaField("version", "string", false),
  createSchemaField("connector", "string", false),
  createSchemaField("name", "string", false),
  createSchemaField("ts_ms", "int64", false),
  {
    type: "string",
    optional: true,
    name: "io.debezium.data.Enum",
    version: 1,
    parameters: { allowed: snapshotFieldValues.join(",") },
    default: "false",
    field: "snapshot",
  },
  createSchemaField("db", "string", false),
  createSchemaField("sequence", "string", true),
  createSchemaField("ts_us", "int64", true),
  createSchemaField("ts_ns", "int64", true),
];

const transactionField: SchemaField = {
  type: "struct",
  fields: [
    createSchemaField("id", "string", false),
    createSchemaField("total_order", "int64", false),
    createSchemaField("data_collection_order", "int64", false),
  ],
  optional: true,
  name: "event.block",
  version: 1,
  field: "transaction",
};

/** `namesTypes`: whether `source.columns` lists the SQL types. */
export function createSourceInfoField(
  connector: string,
  own: readonly SchemaField[],
  namesTypes: boolean,
): SchemaField {
  const types = namesTypes ? [createSchemaField("columns", "string", true)] : [];
  return {
    type: "struct",
    fields: [...commonSourceFields, ...own, ...types],
    optional: false,
    name: `io.debezium.connector.${connector}.Source`,
    version: 1,
    field: "source",
  };
}

/** Kafka allows letters, digits and . _ - in the names of topics. */
export function sanitizeTopicName(text: string): string {
  return text.replaceAll(/[^\w.-]/g, "_");
}

/** `keys`: the names of the key's columns. Returns undefined if none of them is written. */
export function createKeySchema(
  topic: string,
  columns: readonly SchemaField[],
  keys: readonly string[],
): Schema | undefined {
  const fields = keys.flatMap((key) => columns.filter((column) => column.field === key));
  return fields.length === 0 ? undefined : { type: "struct", fields, optional: false, name: `${topic}.Key` };
}

export function createEnvelopeSchema(topic: string, columns: readonly SchemaField[], source: SchemaField): Schema {
  const row = (name: string): SchemaField => ({
    type: "struct",
    fields: columns,
    optional: true,
    name: `${topic}.Value`,
    field: name,
  });
  return {
    type: "struct",
    fields: [
      row("before"),
      row("after"),
      source,
      transactionField,
      createSchemaField("op", "string", false),
      createSchemaField("ts_ms", "int64", true),
      createSchemaField("ts_us", "int64", true),
      createSchemaField("ts_ns", "int64", true),
    ],
    optional: false,
    name: `${topic}.Envelope`,
    version: 2,
  };
}

/** `source.columns`. It has the order of the row's JSON object, in which names such as `2024` come first. */
export function formatSourceColumnsField(columns: readonly (readonly [name: string, type: string])[]): string {
  return Object.values(Object.fromEntries(columns)).join("|");
}

/** Follows "Values of COLUMN". An envelope cannot distinguish such a value from one that was not sent. */
export const storedPlaceholderDifference =
  "equal the placeholder for unchanged large values, so copies have the earlier value or null instead";
