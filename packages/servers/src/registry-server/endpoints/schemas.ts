/** `/schemas`: finds schemas by id, as consumers do, and lists all of them. */
import { parseQualifiedSubject, RegistryError, type SchemaVersion, type SchemaWithId } from "@samsa/registry/server";
import type { RegistryRestRequest } from "../call.ts";
import { RawJsonResponse, type RegistryRouteRegistration } from "../routes.ts";
import { formatSchemaText, schemaContentResponse, versionResponse } from "../schema-response.ts";

export const serveSchemaRoutes: RegistryRouteRegistration = (route) => {
  route("GET", "/schemas", async (call) => {
    const { state } = call.parts;
    const isDeletedShown = call.flag("deleted");
    const isOnlyLatest = call.flag("latestOnly");
    const subjects = call.listedSubjects.toSorted();
    const visible = await call.permissions.visible(subjects, (name) => name);
    const versions = visible.flatMap((name) => {
      const shown = state.versionsOf(name).filter(({ isDeleted }) => isDeletedShown || !isDeleted);
      return isOnlyLatest ? shown.slice(-1) : shown;
    });
    return call.page(versions).map((version) => versionResponse(version));
  });
  route("GET", "/schemas/types", async () => ["JSON", "PROTOBUF", "AVRO"]);
  route("GET", "/schemas/ids/:id", async (call) => {
    const schema = await readableSchema(call);
    const response = schemaContentResponse(schema, formatSchemaText(call.parts, schema, call.text("format")));
    return call.flag("fetchMaxId") ? { ...response, maxId: call.parts.state.highestId(call.context) } : response;
  });
  route("GET", "/schemas/ids/:id/schema", async (call) => {
    const schema = await readableSchema(call);
    return new RawJsonResponse(formatSchemaText(call.parts, schema, call.text("format")));
  });
  route("GET", "/schemas/ids/:id/subjects", async (call) => {
    const versions = await readableVersions(call, await readableSchema(call));
    return call.page([...new Set(versions.map(({ subject }) => subject))]);
  });
  route("GET", "/schemas/ids/:id/versions", async (call) => {
    const versions = await readableVersions(call, await readableSchema(call));
    return call.page(versions.map(({ subject, version }) => ({ subject, version })));
  });
  route("GET", "/schemas/guids/:guid", async (call) => {
    const [schema] = await schemasByGuid(call);
    if (schema === undefined) throw noSchema();
    return schemaContentResponse(schema, formatSchemaText(call.parts, schema, call.text("format")));
  });
  route("GET", "/schemas/guids/:guid/ids", async (call) => {
    const schemas = await schemasByGuid(call);
    return schemas.map(({ context, id }) => ({ context, id }));
  });
};

async function readableSchema(call: RegistryRestRequest): Promise<SchemaWithId> {
  const text = call.param("id");
  const schema = /^\d{1,10}$/.test(text) ? call.parts.state.schema(call.context, Number(text)) : undefined;
  if (schema === undefined || !(await isReadable(call, schema))) throw noSchema();
  return schema;
}

/** A user may read a schema if he may read one of its subjects. */
async function isReadable({ permissions }: RegistryRestRequest, { versions }: SchemaWithId): Promise<boolean> {
  return (await permissions.visible([...versions], ({ subject }) => subject)).length > 0;
}

async function readableVersions(call: RegistryRestRequest, { versions }: SchemaWithId): Promise<SchemaVersion[]> {
  // A name such as `:.team:` only selects the context.
  const requested = parseQualifiedSubject(call.text("subject") ?? "").subject;
  const isDeletedShown = call.flag("deleted");
  const shown = [...versions].filter(
    ({ subject, isDeleted }) =>
      (isDeletedShown || !isDeleted) && (requested === "" || parseQualifiedSubject(subject).subject === requested),
  );
  const visible = await call.permissions.visible(shown, ({ subject }) => subject);
  return visible.toSorted((a, b) => (a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1));
}

async function schemasByGuid(call: RegistryRestRequest): Promise<SchemaWithId[]> {
  const schemas = call.parts.state.schemasWithGuid(call.param("guid").toLowerCase());
  const readable = await Promise.all(schemas.map((schema) => isReadable(call, schema)));
  return schemas.filter((_, index) => readable[index]);
}

function noSchema(): RegistryError {
  return new RegistryError(40403, "Schema not found");
}
