/** ListPartitionReassignments (key 46): partitions with a reassignment in progress (KIP-455). Version 0. */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const listPartitionReassignmentsHandler: RequestHandler = defineControllerHandler("listPartitionReassignments", {
  name: "LIST_PARTITION_REASSIGNMENTS",
  versions: { lowest: 0, highest: 0 },
  operation: "DESCRIBE",
});
