/** Stops, resumes, restarts, repairs or removes a connector. */
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { type ErrorDto, toErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

export const changeConnector = defineApiOperation({
  access: "write",
  input: Type.Object({
    connector: Type.String({ minLength: 1 }),
    action: Type.Union([
      Type.Literal("resume"),
      Type.Literal("stop"),
      Type.Literal("restart"),
      Type.Literal("remove"),
      Type.Literal("repair"),
    ]),
    keptSlot: Type.Optional(Type.String()),
  }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { connector, action, keptSlot }): Promise<readonly ErrorDto[]> {
    try {
      const left = await requireConnectWorker(context).change(connector, action, keptSlot);
      if (left.length === 0) return [];
      if (action === "remove") return [{ code: "OBJECTS_LEFT", message: left.join("\n") }];
      const request = `The role of ${connector} may not run these statements. Run them as a superuser, or as a role that owns the tables and the publication, and then repair again:`;
      return [{ code: "STATEMENTS_NEEDED", message: [request, ...left].join("\n") }];
    } catch (error) {
      return [toErrorDto(error)];
    }
  },
});
