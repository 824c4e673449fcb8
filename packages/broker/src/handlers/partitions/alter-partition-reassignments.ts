/**
 * AlterPartitionReassignments (key 45): moves partitions to other replicas, or cancels a reassignment (KIP-455).
 * Versions 0 and 1.
 *
 * 1: whether the replication factor may change (KIP-860).
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const alterPartitionReassignmentsHandler: RequestHandler = defineControllerHandler(
  "alterPartitionReassignments",
  {
    name: "ALTER_PARTITION_REASSIGNMENTS",
    versions: { lowest: 0, highest: 1 },
    operation: "ALTER",
  },
);
