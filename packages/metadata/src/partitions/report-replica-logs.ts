/**
 * ReportReplicaLogs (Samsa's own): a broker reports how far its logs of the partitions without a leader reach. A log
 * of an earlier leader epoch is ignored, because the broker reports again when it sees the current one.
 */
import { errorCode } from "@samsa/protocol";
import type { ReportReplicaLogsRequest } from "@samsa/protocol/messages/report-replica-logs-request";
import type { ReportReplicaLogsResponse } from "@samsa/protocol/messages/report-replica-logs-response";
import { noLeader } from "../image/partition-image.ts";
import { staleBrokerEpochError } from "../operation/broker-epoch.ts";
import type { ControllerOperation } from "../operation/control-operation.ts";
import type { ReplicaLogReport } from "./replica-log-reports.ts";

export const reportReplicaLogs: ControllerOperation<ReportReplicaLogsRequest, ReportReplicaLogsResponse> = {
  handle({ image, replicaLogs }, { brokerId, brokerEpoch, topics }) {
    const stale = staleBrokerEpochError(image.cluster, brokerId, brokerEpoch);
    if (stale !== undefined) return { records: [], response: { errorCode: stale.code } };
    const reports: ReplicaLogReport[] = [];
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex, currentLeaderEpoch: leaderEpoch, isOffline, ...reported } of partitions) {
        const { lastEpoch, endOffset, supersededReplicas } = reported;
        if (typeof endOffset !== "number" || endOffset < 0 || lastEpoch < -1)
          return { records: [], response: { errorCode: errorCode.INVALID_REQUEST } };
        const partition = image.topics.partition(topicId, partitionIndex);
        if (partition?.leader !== noLeader || partition.leaderEpoch !== leaderEpoch) continue;
        if (!partition.replicas.includes(brokerId)) continue;
        const log = isOffline ? "offline" : { lastEpoch, endOffset, supersededReplicas };
        reports.push({ topicId, partitionIndex, leaderEpoch, log });
      }
    }
    const appended = (): void => {
      for (const report of reports) replicaLogs.add(brokerId, report);
    };
    return { records: [], appended, response: { errorCode: errorCode.NONE } };
  },
  refuse: (_request, error) => ({ errorCode: error.code }),
};
