/** All connectors of the Connect worker by name, with their state and their lag. */
import { Type } from "typebox";
import { requireConnectWorker } from "../connect-worker.ts";
import { operation } from "../operation.ts";

export const listConnectors = operation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  handle: async (context) => requireConnectWorker(context).list(),
});
