/** All settings of a topic, a broker or a group, with their values, sources and descriptions. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { configResourceSchema, requiredConfigPermissions } from "../../topics/config-input.ts";
import { htmlToPlainText } from "../../topics/plain-text.ts";

export const describeSettings = defineApiOperation({
  access: "read",
  input: Type.Object(configResourceSchema),
  needs: (resource) => requiredConfigPermissions(resource, "DescribeConfigs"),
  async handle({ admin }, resource) {
    const [described] = await admin.configs.describe([resource], { documentation: true });
    if (described?.error !== undefined) throw described.error;
    return (described?.configs ?? []).map(({ synonyms, ...setting }) => ({
      ...setting,
      documentation: setting.documentation === null ? null : htmlToPlainText(setting.documentation),
      /** The value after a reset; null if there is none. */
      inherited: synonyms.find(({ source }) => source !== setting.source)?.value ?? null,
    }));
  },
});
