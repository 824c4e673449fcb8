/** Changes the settings of an existing connector. Those that are not given get their defaults. */
import { connectorFromInput, editedConnector, hasPassword, requireConnectWorker } from "../connect-worker.ts";
import { type Failure, failureOf } from "../failure.ts";
import { operation } from "../operation.ts";

export const editConnector = operation({
  access: "write",
  hasSecrets: hasPassword,
  input: editedConnector,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, input): Promise<readonly Failure[]> {
    try {
      await requireConnectWorker(context).edit({ ...connectorFromInput(input), kept: input.kept });
      return [];
    } catch (error) {
      return [failureOf(error)];
    }
  },
});
