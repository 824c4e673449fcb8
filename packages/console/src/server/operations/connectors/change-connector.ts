/** Stops, resumes, restarts or removes a connector. */
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { type ErrorDto, toErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

export const changeConnector = defineApiOperation({
  access: "write",
  input: Type.Object({
    connector: Type.String({ minLength: 1 }),
    action: Type.Union([Type.Literal("resume"), Type.Literal("stop"), Type.Literal("restart"), Type.Literal("remove")]),
  }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { connector, action }): Promise<readonly ErrorDto[]> {
    try {
      await requireConnectWorker(context).change(connector, action);
      return [];
    } catch (error) {
      return [toErrorDto(error)];
    }
  },
});
