/** The settings of a connector, to change them. Passwords stay at the worker. */
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";

export const readConnector = defineApiOperation({
  access: "write",
  input: Type.Object({ connector: Type.String({ minLength: 1 }) }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async (context, { connector }) => requireConnectWorker(context).read(connector),
});
