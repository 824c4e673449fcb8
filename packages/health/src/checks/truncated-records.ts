/** Records that replicas had to truncate although they may have been acknowledged. */

import type { TruncatedRange } from "@samsa/client/connections";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { quoteShellArgument, topicNamesOfPartitions } from "./formatting.ts";

const shownMax = 10;

export function checkTruncatedRecords({ brokers }: ClusterState): HealthFinding[] {
  return brokers.flatMap(({ id, health }) =>
    (health?.truncatedRecords ?? []).map(({ directory, count, ranges }) => {
      const shown = ranges.slice(0, shownMax).map(describeRange);
      const more = count > shown.length ? [`The command lists ${count - shown.length} more.`] : [];
      const summary = `Node ${nodeOfBroker(id)} has truncated records that may have been acknowledged, because their leader lacks them.`;
      return createFinding("records-truncated", "warning", {
        cause: [summary, ...shown, ...more].join("\n"),
        advice: `Produce again what you need, and then end this finding with --delete. This prints the records on the machine of node ${nodeOfBroker(id)}:`,
        command: `samsa truncated-records ${quoteShellArgument(directory)}`,
        nodes: [id],
        topics: topicNamesOfPartitions(ranges),
      });
    }),
  );
}

function describeRange({ topic, partition, firstOffset, endOffset, keptEndOffset }: TruncatedRange): string {
  const lost = keptEndOffset < endOffset ? `, of which those from ${keptEndOffset} on could not be kept` : "";
  return `${topic}-${partition}: offsets ${firstOffset} to ${endOffset - 1}${lost}.`;
}
