/** `/subjects/…/versions`: lists, registers and deletes the versions of a subject. */
import {
  deleteVersion,
  effectiveSubjectMode,
  findReferencingSchemas,
  type RegistryContext,
  RegistryError,
  registerSchema,
  type SchemaVersion,
} from "@samsa/registry/server";
import type { RegistryRestRequest } from "../call.ts";
import { parseSchemaVersion } from "../call.ts";
import { RawJsonResponse, type RegistryRouteRegistration } from "../routes.ts";
import { authorizeSchemaRequest } from "../schema-request.ts";
import { formatSchemaText, versionResponse } from "../schema-response.ts";

export const serveSubjectVersionRoutes: RegistryRouteRegistration = (route) => {
  route("GET", "/subjects/:subject/versions", async (call) => {
    const { subject } = call;
    await call.permissions.require("DESCRIBE", [subject]);
    const isOnlyDeleted = call.flag("deletedOnly");
    const isDeletedShown = call.flag("deleted") || isOnlyDeleted;
    const versions = call.parts.state
      .versionsOf(subject)
      .filter(({ isDeleted }) => (isDeleted ? isDeletedShown : !isOnlyDeleted));
    if (versions.length === 0) throw noSubject(subject);
    return call.page(versions.map(({ version }) => version));
  });
  route("POST", "/subjects/:subject/versions", async (call) => {
    const { subject } = call;
    const request = await authorizeSchemaRequest(call, "WRITE");
    // All subjects share the ids.
    if (request.id !== undefined && effectiveSubjectMode(call.parts.state, subject) === "IMPORT")
      await call.permissions.require("WRITE", [undefined]);
    const normalize = call.flag("normalize");
    return call.change((parts) => registerSchema(parts, subject, request, { normalize }));
  });
  route("GET", "/subjects/:subject/versions/:version", async (call) => {
    const found = await readableVersion(call);
    return versionResponse(found, formatSchemaText(call.parts, found.identified, call.text("format")));
  });
  route("GET", "/subjects/:subject/versions/:version/schema", async (call) => {
    const { identified } = await readableVersion(call);
    return new RawJsonResponse(formatSchemaText(call.parts, identified, call.text("format")));
  });
  route("GET", "/subjects/:subject/versions/:version/referencedby", async (call) => {
    const found = await readableVersion(call);
    const referrers = findReferencingSchemas(call.parts.state, [found], { areDeletedCounted: call.flag("deleted") });
    const versions = referrers.flatMap((schema) => [...schema.versions]);
    const visible = await call.permissions.visible(versions, ({ subject }) => subject);
    const schemas = new Set(visible.map(({ identified }) => identified));
    return call.page(Array.from(schemas, ({ id }) => id).toSorted((a, b) => a - b));
  });
  route("DELETE", "/subjects/:subject/versions/:version", async (call) => {
    const { subject } = call;
    const version = parseSchemaVersion(call.param("version"));
    await call.permissions.require("WRITE", [subject]);
    const isPermanent = call.flag("permanent");
    return call.change((parts) =>
      deleteVersion(parts.state, requireSchemaVersion(parts, subject, version, { isDeletedFound: true }), {
        isPermanent,
      }),
    );
  });
};

async function readableVersion(call: RegistryRestRequest): Promise<SchemaVersion> {
  const { subject } = call;
  const version = parseSchemaVersion(call.param("version"));
  await call.permissions.require("DESCRIBE", [subject]);
  return requireSchemaVersion(call.parts, subject, version, { isDeletedFound: call.flag("deleted") });
}

/** Without a version, returns the latest one that is not deleted. */
export function requireSchemaVersion(
  { state }: RegistryContext,
  subject: string,
  version: number | undefined,
  { isDeletedFound }: { readonly isDeletedFound: boolean },
): SchemaVersion {
  const versions = state.versionsOf(subject);
  if (!versions.some(({ isDeleted }) => isDeletedFound || !isDeleted)) throw noSubject(subject);
  const found =
    version === undefined
      ? versions.findLast(({ isDeleted }) => !isDeleted)
      : versions.find((each) => each.version === version && (isDeletedFound || !each.isDeleted));
  if (found === undefined) throw new RegistryError(40402, `Version ${version ?? "latest"} not found.`);
  return found;
}

function noSubject(subject: string): RegistryError {
  return new RegistryError(40401, `Subject '${subject}' not found.`);
}
