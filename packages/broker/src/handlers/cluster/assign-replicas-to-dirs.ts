/**
 * AssignReplicasToDirs (key 73): a broker reports to the controller in which of its log directories replicas are
 * (KIP-858). Version 0.
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const assignReplicasToDirsHandler: RequestHandler = defineControllerHandler("assignReplicasToDirs", {
  name: "ASSIGN_REPLICAS_TO_DIRS",
  versions: { lowest: 0, highest: 0 },
  operation: "CLUSTER_ACTION",
});
