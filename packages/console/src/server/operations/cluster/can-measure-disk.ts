/** Whether `measureDisk` is available: a Samsa node serves the page, and the user may alter the cluster here. */

import { Type } from "typebox";
import { mayAlterCluster } from "../../access/may-alter-cluster.ts";
import { defineApiOperation } from "../../operation.ts";

export const canMeasureDisk = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  handle: async ({ inside, isReadOnly, kafka }) => inside !== undefined && !isReadOnly && mayAlterCluster(kafka),
});
