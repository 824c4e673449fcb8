/** `/config` and `/mode`: the compatibility level and the mode, global or of a subject. */
import {
  type CompatibilityLevel,
  compatibilityLevels,
  deleteConfig,
  deleteMode,
  effectiveSubjectConfig,
  effectiveSubjectMode,
  type JsonObject,
  noSubjectConfigError,
  noSubjectModeError,
  RegistryError,
  registryModes,
  requireValidSubjectName,
  type SubjectConfigUpdate,
  setConfig,
  setMode,
} from "@samsa/registry/server";
import type { RegistryRestRequest } from "../call.ts";
import type { RegistryRouteRegistration } from "../routes.ts";

export const serveConfigAndModeRoutes: RegistryRouteRegistration = (route) => {
  for (const path of ["/config", "/config/:subject"]) {
    route("GET", path, async (call) => {
      const subject = await settingsOf(call, "DESCRIBE");
      const { state } = call.parts;
      if (subject !== undefined && state.config(subject) === undefined && !call.flag("defaultToGlobal"))
        throw noSubjectConfigError(subject);
      return effectiveSubjectConfig(state, subject).all;
    });
    route("PUT", path, async (call) => {
      const requested = requestedConfig(call.body);
      const subject = await settingsOf(call, "WRITE");
      await call.change(({ state }) => setConfig(state, subject, requested));
      const { level, normalize } = requested;
      return { ...(level && { compatibility: level }), ...(normalize === undefined ? {} : { normalize }) };
    });
    route("DELETE", path, async (call) => {
      const subject = await settingsOf(call, "WRITE");
      const deleted = await call.change(({ state }) => deleteConfig(state, subject));
      // Confluent's clients read the deleted level, and Karapace's the one that applies now.
      return { ...deleted, compatibility: effectiveSubjectConfig(call.parts.state, subject).level };
    });
  }
  for (const path of ["/mode", "/mode/:subject"]) {
    route("GET", path, async (call) => {
      const subject = await settingsOf(call, "DESCRIBE");
      const { state } = call.parts;
      if (subject !== undefined && state.mode(subject) === undefined && !call.flag("defaultToGlobal"))
        throw noSubjectModeError(subject);
      return { mode: effectiveSubjectMode(state, subject) };
    });
    route("PUT", path, async (call) => {
      const mode = registryModes.find((each) => each === call.body.mode);
      if (mode === undefined)
        throw new RegistryError(42204, `Invalid mode. Valid values are ${registryModes.join(", ")}`);
      const subject = await settingsOf(call, "WRITE");
      // An import chooses ids, which all subjects share.
      if (mode === "IMPORT") await call.permissions.require("WRITE", [undefined]);
      const isForced = call.flag("force");
      return { mode: await call.change(({ state }) => setMode(state, subject, { mode, isForced })) };
    });
    route("DELETE", path, async (call) => {
      const subject = await settingsOf(call, "WRITE");
      return { mode: await call.change(({ state }) => deleteMode(state, subject)) };
    });
  }
};

/** Returns undefined for the global settings, which are those of the default context. */
async function settingsOf(call: RegistryRestRequest, permission: "DESCRIBE" | "WRITE"): Promise<string | undefined> {
  const subject = call.subject || undefined;
  if (subject !== undefined && permission === "WRITE" && !subject.endsWith(":")) requireValidSubjectName(subject);
  await call.permissions.require(permission, [subject]);
  return subject;
}

/** Refuses settings that only Confluent's registry supports, so that nobody relies on them. */
function requestedConfig(body: JsonObject): SubjectConfigUpdate {
  const { compatibility, normalize, ...others } = body;
  const [other] = Object.entries(others).find(([, value]) => value !== null) ?? [];
  if (other !== undefined)
    throw new RegistryError(
      422,
      `The setting ${other.slice(0, 100)} is not supported; expected compatibility or normalize.`,
    );
  if (normalize !== undefined && normalize !== null && typeof normalize !== "boolean")
    throw new RegistryError(422, '"normalize" must be true or false.');
  if (compatibility === undefined && typeof normalize === "boolean") return { normalize };
  const written = String(compatibility).toUpperCase();
  const level: CompatibilityLevel | undefined = compatibilityLevels.find((each) => each === written);
  if (level === undefined)
    throw new RegistryError(
      42203,
      "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive",
    );
  return { level, ...(typeof normalize === "boolean" ? { normalize } : {}) };
}
