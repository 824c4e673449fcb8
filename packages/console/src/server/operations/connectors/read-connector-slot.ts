/** The replication slot of a PostgreSQL source, for the dialog that deletes the connector. */
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";

export const readConnectorSlot = defineApiOperation({
  access: "read",
  input: Type.Object({ connector: Type.String({ minLength: 1 }) }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: (context, { connector }) => requireConnectWorker(context).slot(connector),
});
