/** All settings of a topic, a broker or a group, with their values, sources and descriptions. */

import { hasEffectInSamsa } from "@samsa/metadata/configuration";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { configResourceSchema, requiredConfigPermissions } from "../../topics/config-input.ts";
import { isSamsa } from "../../topics/is-samsa.ts";
import { htmlToPlainText } from "../../topics/plain-text.ts";

export const describeSettings = defineApiOperation({
  access: "read",
  input: Type.Object(configResourceSchema),
  needs: (resource) => requiredConfigPermissions(resource, "DescribeConfigs"),
  async handle({ admin, kafka }, resource) {
    const [described] = await admin.configs.describe([resource], { documentation: true });
    if (described?.error !== undefined) throw described.error;
    const { type, name } = resource;
    const isOfSamsa = await isSamsa(kafka, type === "broker" && name !== "" ? Number(name) : undefined);
    return (described?.configs ?? []).map(({ synonyms, ...setting }) => ({
      ...setting,
      hasEffect: !isOfSamsa || hasEffectInSamsa(setting.name),
      documentation: setting.documentation === null ? null : htmlToPlainText(setting.documentation),
      /** The value after a reset; null if there is none, or if the broker does not report it. */
      inherited: inUnitOf(
        setting.name,
        synonyms.find(({ source }) => source !== setting.source),
      ),
    }));
  },
});

const msByUnit: Readonly<Record<string, number>> = { hours: 3_600_000, minutes: 60_000 };

/** `retention.ms` can inherit from `log.retention.hours`. */
function inUnitOf(setting: string, synonym?: { readonly name: string; readonly value: string | null }): string | null {
  if (synonym?.value == null) return null;
  const unitMs = setting.endsWith(".ms") ? msByUnit[synonym.name.split(".").at(-1) ?? ""] : undefined;
  return unitMs === undefined ? synonym.value : String(Math.max(-1, Number(synonym.value) * unitMs));
}
