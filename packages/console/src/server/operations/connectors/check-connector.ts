/** The settings of a new or a changed connector, with what is wrong with them. To check them, the worker connects to what they name. */
import { Type } from "typebox";
import {
  connectorFromInput,
  editedConnectorSchema,
  hasLiteralPassword,
  requireConnectWorker,
} from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";

const input = Type.Object({
  ...editedConnectorSchema.properties,
  /** Missing for a new connector. */
  kept: Type.Optional(editedConnectorSchema.properties.kept),
});

export const checkConnector = defineApiOperation({
  access: "write",
  hasSecrets: hasLiteralPassword,
  input,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, given) {
    const { kept } = given;
    const requested = { ...connectorFromInput(given), ...(kept === undefined ? {} : { kept }) };
    return { settings: await requireConnectWorker(context).check(requested) };
  },
});
