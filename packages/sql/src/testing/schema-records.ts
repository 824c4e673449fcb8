/** For tests: writes records as other producers do, with their own schemas and headers. */
import type { SchemaType } from "@samsa/registry/schemas";
import { createSchemaWriter, SlabAllocator } from "@samsa/registry/values";
import { rowToJson } from "../common/values/json-text.ts";
import { queryFinalRows } from "./final-rows.ts";
import type { TestService } from "./test-service.ts";

/** Registers the schema, and returns the function that serializes its plain values. */
export async function registerTestSerializer(
  { registry }: TestService,
  subject: string,
  schemaType: SchemaType,
  schema: string | object,
  message?: string,
): Promise<(plain: unknown) => Buffer> {
  const text = typeof schema === "string" ? schema : JSON.stringify(schema);
  await registry.register(subject, { schemaType, schema: text, references: [], dependencies: new Map() });
  const stored = await registry.latest(subject);
  if (stored === undefined) throw new Error(`${subject} has no schema`);
  const { encoder, prefix } = createSchemaWriter(stored, { message });
  return (plain) => encoder.encode(plain, prefix, new SlabAllocator());
}

/** An Avro record with these fields and their types. */
export function avroRecordSchema(fields: Readonly<Record<string, unknown>>, name = "R"): object {
  return { type: "record", name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) };
}

/** The rows of a pull query as JSON arrays. */
export async function queryRowsAsJson(service: TestService, query: string): Promise<string[]> {
  const { rows, columns } = await queryFinalRows(service, query);
  const types = columns.map(({ type }) => type);
  return rows.map((row) => rowToJson(row, types));
}
