/** Creates a connector. One with the same name is never replaced. */
import { connectorFromInput, hasPassword, newConnector, workerOf } from "../connect-worker.ts";
import { type Failure, failureOf } from "../failure.ts";
import { operation } from "../operation.ts";

export const addConnector = operation({
  access: "write",
  hasSecrets: hasPassword,
  input: newConnector,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, input): Promise<readonly Failure[]> {
    try {
      await workerOf(context).add(connectorFromInput(input));
      return [];
    } catch (error) {
      return [failureOf(error)];
    }
  },
});
