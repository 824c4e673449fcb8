/** The kinds of connectors that can be created. */
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";

export const listConnectorPlugins = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  handle: async (context) => requireConnectWorker(context).plugins(),
});
