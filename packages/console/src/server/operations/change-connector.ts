/** Stops, resumes, restarts or removes a connector. */
import { Type } from "typebox";
import { requireConnectWorker } from "../connect-worker.ts";
import { type Failure, failureOf } from "../failure.ts";
import { operation } from "../operation.ts";

export const changeConnector = operation({
  access: "write",
  input: Type.Object({
    connector: Type.String({ minLength: 1 }),
    action: Type.Union([Type.Literal("resume"), Type.Literal("stop"), Type.Literal("restart"), Type.Literal("remove")]),
  }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { connector, action }): Promise<readonly Failure[]> {
    try {
      await requireConnectWorker(context).change(connector, action);
      return [];
    } catch (error) {
      return [failureOf(error)];
    }
  },
});
