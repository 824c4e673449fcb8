/** Sets or resets a setting. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";
import { configResourceSchema, requiredConfigPermissions } from "../../topics/config-input.ts";

export const changeSetting = defineApiOperation({
  access: "write",
  input: Type.Object({
    ...configResourceSchema,
    setting: Type.String(),
    /** Null resets the setting. */
    value: Type.Union([Type.String(), Type.Null()]),
  }),
  needs: (resource) => requiredConfigPermissions(resource, "AlterConfigs"),
  handle: async ({ admin }, { type, name, setting, value }) =>
    collectItemErrors(
      await admin.configs.alter([
        { type, name, ...(value === null ? { remove: [setting] } : { set: { [setting]: value } }) },
      ]),
    ),
});
