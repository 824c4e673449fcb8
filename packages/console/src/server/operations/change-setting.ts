/** Sets or resets a setting. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";
import { configPermissions, configResource } from "../topics/config-input.ts";

export const changeSetting = operation({
  access: "write",
  input: Type.Object({
    ...configResource,
    setting: Type.String(),
    /** Null resets the setting. */
    value: Type.Union([Type.String(), Type.Null()]),
  }),
  needs: (resource) => configPermissions(resource, "AlterConfigs"),
  handle: async ({ admin }, { type, name, setting, value }) =>
    itemErrorsOf(
      await admin.configs.alter([
        { type, name, ...(value === null ? { remove: [setting] } : { set: { [setting]: value } }) },
      ]),
    ),
});
