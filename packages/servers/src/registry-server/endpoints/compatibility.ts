/** `/compatibility`: whether a schema could be registered, and why not. Nothing changes. */
import {
  type CompatibilityLevel,
  effectiveSubjectConfig,
  findIncompatibilities,
  formatIncompatibility,
  toStoredSchemaContent,
} from "@samsa/registry/server";
import { parseSchemaVersion, type RegistryRestRequest } from "../call.ts";
import type { RegistryRouteRegistration } from "../routes.ts";
import { authorizeSchemaRequest } from "../schema-request.ts";
import { requireSchemaVersion } from "./versions.ts";

export const serveCompatibilityRoutes: RegistryRouteRegistration = (route) => {
  route("POST", "/compatibility/subjects/:subject/versions", async (call) => check(call, undefined));
  route("POST", "/compatibility/subjects/:subject/versions/:version", async (call) => {
    const version = parseSchemaVersion(call.param("version"));
    return check(call, { version });
  });
};

/** Without `only`, the subject's level determines the versions to compare. */
async function check(call: RegistryRestRequest, only: { readonly version: number | undefined } | undefined) {
  const { subject, parts } = call;
  const request = await authorizeSchemaRequest(call, "DESCRIBE");
  const config = effectiveSubjectConfig(parts.state, subject);
  const valid = parts.state.versionsOf(subject).filter(({ isDeleted }) => !isDeleted);
  // The first version of a subject can be any schema.
  const isFirst = valid.length === 0 && only?.version === undefined;
  const versions =
    only === undefined || isFirst
      ? valid
      : [requireSchemaVersion(parts, subject, only.version, { isDeletedFound: false })];
  const level = only === undefined ? config.level : (config.level.replace("_TRANSITIVE", "") as CompatibilityLevel);
  const normalize = call.flag("normalize") || config.normalize;
  const { parsed } = toStoredSchemaContent(parts, subject, request, { normalize });
  const problems = findIncompatibilities(parsed, versions, level, parts.known);
  const messages = [
    ...problems.map(formatIncompatibility),
    ...(problems.length === 0 ? [] : [`compatibility level: ${level}`]),
  ];
  return { is_compatible: problems.length === 0, ...(call.flag("verbose") ? { messages } : {}) };
}
