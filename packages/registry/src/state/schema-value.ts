/** The value of a SCHEMA record: its text and the parsed content. */
import type { JsonObject } from "../records/stored-record.ts";
import type { SchemaReference, SchemaType } from "../schemas/index.ts";
import type { SchemaContent } from "./stored-schema.ts";

export interface SchemaRecordValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Undefined if the registry that wrote the schema has no GUIDs. */
  readonly guid: string | undefined;
  readonly content: SchemaContent;
  readonly isDeleted: boolean;
}

export function schemaRecordValueToJson({
  subject,
  version,
  id,
  guid,
  content,
  isDeleted,
}: SchemaRecordValue): JsonObject {
  const { schemaType, schema, references, metadata, ruleSet } = content;
  return {
    subject,
    version,
    id,
    ...(guid === undefined ? {} : { guid }),
    ...(schemaType === "AVRO" ? {} : { schemaType }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema,
    deleted: isDeleted,
  };
}

/** Returns undefined if the value has no schema. */
export function readSchemaRecordValue(value: JsonObject): SchemaRecordValue | undefined {
  const { subject, version, id, schema, schemaType = "AVRO", references, metadata, ruleSet, guid, deleted } = value;
  if (typeof subject !== "string" || typeof schema !== "string" || typeof schemaType !== "string") return undefined;
  if (!isPositive(version) || !isPositive(id)) return undefined;
  const content: SchemaContent = {
    schemaType: schemaType as SchemaType,
    schema,
    references: Array.isArray(references) ? references.filter(isReference) : [],
    metadata: objectOr(metadata),
    ruleSet: objectOr(ruleSet),
  };
  return {
    subject,
    version,
    id,
    guid: typeof guid === "string" ? guid : undefined,
    content,
    isDeleted: deleted === true,
  };
}

function isPositive(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

function isReference(value: unknown): value is SchemaReference {
  const { name, subject, version } = (value ?? {}) as Partial<SchemaReference>;
  return typeof name === "string" && typeof subject === "string" && typeof version === "number";
}

function objectOr(value: unknown): JsonObject | undefined {
  return typeof value === "object" && value !== null ? (value as JsonObject) : undefined;
}
