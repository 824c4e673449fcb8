/** SHOW PROPERTIES: all properties, with their values in the session. */
import { normalizeSettingName, sessionSettings } from "../../../language/settings/settings.ts";
import type { PropertiesEntity } from "../entities.ts";

export function showProperties(session: ReadonlyMap<string, string>): PropertiesEntity {
  const given = new Map(Array.from(session, ([name, value]) => [normalizeSettingName(name), value]));
  return {
    "@type": "properties",
    properties: Array.from(sessionSettings, ([name, setting]) => ({
      name,
      scope: "KSQL",
      value: given.get(name) ?? setting.default ?? null,
      editable: true,
    })),
    overwrittenProperties: [...given.keys()],
  };
}
