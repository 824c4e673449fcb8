/**
 * Generates the table of record fields for tools that print records. It contains what decoded records do not show: the
 * versions of each field, and the default with which a tagged field is omitted.
 */
import { zeroUuid } from "../src/uuid.ts";
import { defaultsToNull, type FieldSchema, type MessageSchema, type StructSchema } from "./schema.ts";

/**
 * The records of the quorum, and the structs within the records of classic groups. All others are selected by their
 * type.
 */
const namedRecords = new Set([
  "ConsumerProtocolAssignment",
  "ConsumerProtocolSubscription",
  "KRaftVersionRecord",
  "LeaderChangeMessage",
  "SnapshotFooterRecord",
  "SnapshotHeaderRecord",
  "VotersRecord",
]);

const firstOwnTag = 9000;

const header = [
  "// Generated from facts/*-records.jsonl and facts/rpc.jsonl by packages/protocol/generator; do not edit.",
  "",
  "/** Arrays are empty; structs have all their fields. */",
  "export type TaggedDefault = number | boolean | string | null | readonly [] | { readonly [field: string]: TaggedDefault };",
  "",
  "export interface RecordField {",
  "  readonly name: string;",
  "  /** The field is a double, which is always printed with a decimal point. */",
  "  readonly isDouble?: true;",
  "  /** The first version with the field; 0 if undefined. */",
  "  readonly lowest?: number;",
  "  /** The last version with the field; no limit if undefined. */",
  "  readonly highest?: number;",
  "  /** The default of a tagged field, which is omitted if it has this value. */",
  "  readonly taggedDefault?: TaggedDefault;",
  "  /** The fields of the struct, or of the array's structs. */",
  "  readonly fields?: readonly RecordField[];",
  "}",
  "",
  "/** The fields of the records of the metadata log, the quorum and the coordinators, by message name. */",
  "export const recordFields: { readonly [name: string]: readonly RecordField[] } = {",
];

export function generateRecordFieldsFile(messages: readonly MessageSchema[]): string {
  const records = messages.filter(
    ({ name, source, type }) =>
      (type === "metadata" && source === "metadata-records.jsonl") ||
      type === "coordinator-key" ||
      type === "coordinator-value" ||
      namedRecords.has(name),
  );
  return [...header, ...records.map(({ name, root }) => `  ${name}: ${fieldsOf(root)},`), "};", ""].join("\n");
}

/** Samsa's own tagged fields are left out, so that a record is printed as Kafka's tools print it. */
function fieldsOf({ fields }: StructSchema): string {
  const ofKafka = fields.filter(({ tag }) => tag < firstOwnTag);
  return `[${ofKafka.map((field) => `{ ${partsOf(field).join(", ")} }`).join(", ")}]`;
}

function partsOf(field: FieldSchema): string[] {
  const { name, type, versions, taggedVersions } = field;
  const struct = type.kind === "array" ? type.element : type;
  const parts = [`name: ${JSON.stringify(name)}`];
  if (struct.kind === "float64") parts.push("isDouble: true");
  if (versions.lowest > 0) parts.push(`lowest: ${versions.lowest}`);
  if (Number.isFinite(versions.highest)) parts.push(`highest: ${versions.highest}`);
  if (taggedVersions.highest >= taggedVersions.lowest) parts.push(`taggedDefault: ${defaultOf(field)}`);
  if (struct.kind === "struct") parts.push(`fields: ${fieldsOf(struct.struct)}`);
  return parts;
}

function defaultOf(field: FieldSchema): string {
  if (defaultsToNull(field)) return "null";
  const { kind } = field.type;
  if (kind === "array") return "[]";
  if (kind === "struct") {
    const { fields } = field.type.struct;
    return `{ ${fields.map((each) => `${each.name}: ${defaultOf(each)}`).join(", ")} }`;
  }
  if (kind === "uuid") return JSON.stringify(zeroUuid);
  if (kind === "string") return JSON.stringify(field.default ?? "");
  if (kind === "bool") return String(field.default === "true");
  if (kind === "int8" || kind === "int16" || kind === "int32" || kind === "int64") return field.default ?? "0";
  throw new Error(`${field.name}: tagged record fields of kind ${kind} are not supported`);
}
