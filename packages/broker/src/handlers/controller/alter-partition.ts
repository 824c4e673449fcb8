/**
 * AlterPartition (key 56): the leader of partitions changes their in-sync sets (KIP-497). Versions 2 and 3.
 *
 * 2: topic ids; 3: the replicas' broker epochs, so that a replica that has restarted meanwhile does not count
 * (KIP-903).
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const alterPartitionHandler: RequestHandler = defineControllerHandler("alterPartition", {
  name: "ALTER_PARTITION",
  versions: { lowest: 2, highest: 3 },
  operation: "CLUSTER_ACTION",
});
