/** Reads the schema in a request's body. */
import { type JsonObject, RegistryError, type SchemaRequest } from "@samsa/registry/server";
import type { RegistryRestRequest } from "./call.ts";
import type { RegistryPermission } from "./permissions.ts";

type Reference = SchemaRequest["references"][number];

const types = ["AVRO", "JSON", "PROTOBUF"] as const;
const referencesMax = 1000;

/**
 * Rejects unless the user has the permission for the subject, and may read those that the schema refers to. Otherwise
 * the response or its errors would reveal their content.
 */
export async function authorizeSchemaRequest(
  call: RegistryRestRequest,
  permission: RegistryPermission,
): Promise<SchemaRequest> {
  const request = schemaRequest(call.body);
  await call.permissions.require(permission, [call.subject]);
  const references = request.references.map(({ subject }) => call.inContext(subject));
  if (references.length > 0) await call.permissions.require("DESCRIBE", references);
  return request;
}

/** Throws a 422 that names the wrong field. */
function schemaRequest(body: JsonObject): SchemaRequest {
  const { schema, schemaType: type = "AVRO", references, metadata, ruleSet, id, version } = body;
  const schemaType = types.find((each) => each === (type ?? "AVRO"));
  if (schemaType === undefined) throw new RegistryError(422, `Invalid schemaType ${String(type)}`);
  if (typeof schema !== "string") throw new RegistryError(42201, 'The body needs the string field "schema".');
  return {
    schemaType,
    schema,
    references: referencesIn(references ?? []),
    metadata: objectIn("metadata", metadata),
    ruleSet: objectIn("ruleSet", ruleSet),
    id: numberIn("id", id),
    version: numberIn("version", version),
  };
}

function referencesIn(value: unknown): Reference[] {
  if (!Array.isArray(value) || value.length > referencesMax)
    throw new RegistryError(422, `"references" must be an array of ${referencesMax} entries at the most.`);
  return value.map((each: Partial<Reference> | null) => {
    const { name, subject, version } = each ?? {};
    if (typeof name === "string" && typeof subject === "string" && Number.isSafeInteger(version))
      return { name, subject, version: Number(version) };
    throw new RegistryError(422, 'Each of "references" needs a name, a subject and the number of a version.');
  });
}

function objectIn(field: string, value: unknown): JsonObject | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === "object" && !Array.isArray(value)) return value as JsonObject;
  throw new RegistryError(422, `"${field}" must be a JSON object.`);
}

/** Clients write -1 or 0 where they have no number. */
function numberIn(field: string, value: unknown): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (!Number.isSafeInteger(value)) throw new RegistryError(422, `"${field}" must be a whole number.`);
  return Number(value) > 0 ? Number(value) : undefined;
}
