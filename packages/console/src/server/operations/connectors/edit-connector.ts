/** Changes the settings of an existing connector. Those that are not given get their defaults. */
import {
  connectorFromInput,
  editedConnectorSchema,
  hasLiteralPassword,
  requireConnectWorker,
} from "../../connect-worker.ts";
import { type ErrorDto, toErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

export const editConnector = defineApiOperation({
  access: "write",
  hasSecrets: hasLiteralPassword,
  input: editedConnectorSchema,
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, input): Promise<readonly ErrorDto[]> {
    try {
      await requireConnectWorker(context).edit({ ...connectorFromInput(input), kept: input.kept });
      return [];
    } catch (error) {
      return [toErrorDto(error)];
    }
  },
});
