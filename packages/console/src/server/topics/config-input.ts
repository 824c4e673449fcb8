/** The resource whose settings are described or changed. */
import { Type } from "typebox";
import type { RequiredPermissions } from "../failure.ts";

export const configResourceSchema = {
  type: Type.Union([Type.Literal("topic"), Type.Literal("broker"), Type.Literal("group")]),
  /** The id of a broker; "" for the default of all brokers. */
  name: Type.String(),
};

/** Broker settings need permissions for the cluster. */
export function requiredConfigPermissions(
  { type, name }: { readonly type: "topic" | "broker" | "group"; readonly name: string },
  operation: "AlterConfigs" | "DescribeConfigs",
): RequiredPermissions {
  return type === "broker" ? { cluster: [operation] } : { [type]: [operation, name] };
}
