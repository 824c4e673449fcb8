/** The settings of a new or a changed connector, with what is wrong with them. To check them, the worker connects to what they name. */
import { Type } from "typebox";
import { connectorFromInput, editedConnector, hasPassword, requireConnectWorker } from "../connect-worker.ts";
import { operation } from "../operation.ts";

const input = Type.Object({
  ...editedConnector.properties,
  /** Missing for a new connector. */
  kept: Type.Optional(editedConnector.properties.kept),
});

export const checkConnector = operation({
  access: "write",
  hasSecrets: hasPassword,
  input,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, given) {
    const { kept } = given;
    const requested = { ...connectorFromInput(given), ...(kept === undefined ? {} : { kept }) };
    return { settings: await requireConnectWorker(context).check(requested) };
  },
});
