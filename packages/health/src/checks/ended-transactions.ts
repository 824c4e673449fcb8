/** Transactions that brokers have ended themselves, because no coordinator would have. */

import { readableDuration } from "@samsa/env";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";

export function checkEndedTransactions({ brokers, nowMs }: ClusterState): HealthFinding[] {
  return brokers.flatMap(({ id, health }) =>
    (health?.endedTransactions ?? []).map(({ topic, partition, producerId, firstOffset, isCommit, endedMs }) => {
      const subject = `the transaction of producer ${producerId} from offset ${firstOffset} in ${topic}-${partition}`;
      const ago = `${readableDuration(Math.max(0, nowMs - endedMs))} ago`;
      return createFinding("transaction-ended", "notice", {
        cause: isCommit
          ? `Node ${nodeOfBroker(id)} committed ${subject} ${ago}, because the partition had lost its marker.`
          : `Node ${nodeOfBroker(id)} aborted ${subject} ${ago}, because no coordinator knew it. Its other partitions may have committed it.`,
        advice:
          "A log has lost its tail, as in a power failure of all replicas. Check the results of that producer. Consumers with read_uncommitted still get its records.",
        nodes: [id],
        topics: [topic],
      });
    }),
  );
}
