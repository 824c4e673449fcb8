/** Creates a connector. One with the same name is never replaced. */
import {
  connectorFromInput,
  hasLiteralPassword,
  newConnectorSchema,
  requireConnectWorker,
} from "../../connect-worker.ts";
import { type ErrorDto, toErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

export const addConnector = defineApiOperation({
  access: "write",
  hasSecrets: hasLiteralPassword,
  input: newConnectorSchema,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, input): Promise<readonly ErrorDto[]> {
    try {
      await requireConnectWorker(context).add(connectorFromInput(input));
      return [];
    } catch (error) {
      return [toErrorDto(error)];
    }
  },
});
