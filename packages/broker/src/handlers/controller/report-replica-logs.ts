/**
 * ReportReplicaLogs (key 1020, Samsa's own): a broker reports its logs of the partitions without a leader, so that the
 * most complete one is elected. Version 0.
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const reportReplicaLogsHandler: RequestHandler = defineControllerHandler("reportReplicaLogs", {
  name: "REPORT_REPLICA_LOGS",
  versions: { lowest: 0, highest: 0 },
  operation: "CLUSTER_ACTION",
});
