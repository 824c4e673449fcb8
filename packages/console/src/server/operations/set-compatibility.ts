/** Sets the compatibility level of a subject. */
import { Type } from "typebox";
import type { Failure } from "../failure.ts";
import { operation } from "../operation.ts";
import { requireRegistry } from "../schema-registry.ts";

export const setCompatibility = operation({
  access: "write",
  input: Type.Object({ subject: Type.String({ minLength: 1 }), level: Type.String() }),
  async handle(context, { subject, level }): Promise<readonly Failure[]> {
    await requireRegistry(context).setCompatibility(subject, level);
    return [];
  },
});
