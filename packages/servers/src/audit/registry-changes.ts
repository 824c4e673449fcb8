/** Describes the requests that change a schema registry. */
import type { RegistryRestRequest } from "../registry-server/call.ts";
import type { RequestedChange } from "./server-audit.ts";

const operations: Readonly<Record<string, string>> = {
  "POST /subjects/versions": "RegisterSchema",
  "DELETE /subjects/versions/:version": "DeleteSchemaVersion",
  "DELETE /subjects": "DeleteSubject",
  "PUT /config": "SetSubjectConfig",
  "DELETE /config": "DeleteSubjectConfig",
  "PUT /mode": "SetSubjectMode",
  "DELETE /mode": "DeleteSubjectMode",
};

/** Returns undefined for a request that changes nothing. `response` is undefined if the request has failed. */
export function describeRegistryChange(
  route: string,
  call: RegistryRestRequest,
  response?: unknown,
): RequestedChange | undefined {
  const operation = operations[route.replace(/\/contexts\/:context|\/:subject/g, "")];
  if (operation === undefined) return undefined;
  const {
    id,
    version = call.param("version"),
    compatibility,
    mode,
  } = (response ?? {}) as Readonly<Record<string, unknown>>;
  const details = Object.entries({ id, version, compatibility, mode, permanent: call.flag("permanent") }).filter(
    ([, value]) => value,
  );
  return {
    operation,
    subject: call.subject === "" ? "registry" : `subject:${call.subject}`,
    details: details.map((entry) => entry.join("=")).join(", "),
  };
}
