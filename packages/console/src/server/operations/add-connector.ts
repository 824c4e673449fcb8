/** Creates a connector. One with the same name is never replaced. */
import { connectorFromInput, hasPassword, newConnector, requireConnectWorker } from "../connect-worker.ts";
import { type Failure, failureOf } from "../failure.ts";
import { operation } from "../operation.ts";

export const addConnector = operation({
  access: "write",
  hasSecrets: hasPassword,
  input: newConnector,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, input): Promise<readonly Failure[]> {
    try {
      await requireConnectWorker(context).add(connectorFromInput(input));
      return [];
    } catch (error) {
      return [failureOf(error)];
    }
  },
});
