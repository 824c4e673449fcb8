/** Whether `measureDisk` is available: a Samsa node serves the page, and the user may alter the cluster here. */

import { hasClusterPermission } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const canMeasureDisk = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  handle: async ({ inside, isReadOnly, kafka }) =>
    inside !== undefined && !isReadOnly && hasClusterPermission(kafka, "ALTER"),
});
