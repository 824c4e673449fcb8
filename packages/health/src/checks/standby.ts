/** How far the standby topics are behind their source. A cluster without any has no finding. */
import { readableDuration } from "@samsa/env";
import {
  completeMsOfAll,
  followerReportsOf,
  followerSilenceMsMax,
  isFollowerRunning,
  standbyTopicOf,
} from "@samsa/metadata/configuration";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList } from "./formatting.ts";

export function checkStandby({ topicConfigs, clusterConfigs, nowMs }: ClusterState): HealthFinding[] {
  const reports = followerReportsOf(clusterConfigs);
  const copies = [...topicConfigs].flatMap(([name, configs]) => {
    const topic = standbyTopicOf(configs, reports);
    return topic?.source === undefined ? [] : [{ name, ...topic }];
  });
  const findings: HealthFinding[] = [];
  const stopped = copies.filter((topic) => topic.stopped !== undefined);
  if (stopped.length > 0) {
    const topics = stopped.map(({ name }) => name);
    findings.push(
      createFinding("standby-stopped", "warning", {
        cause: `These standby topics no longer follow their source: ${formatNameList(topics)}. ${stopped[0]?.stopped}`,
        advice: "Delete a copy to start it again, or if it is not needed. This shows the reason for each topic:",
        command: "samsa standby",
        topics,
      }),
    );
  }
  const running = reports.filter((report) => isFollowerRunning(report, nowMs));
  const grown = [...new Set(running.flatMap(({ grownTopics }) => grownTopics))];
  if (grown.length > 0)
    findings.push(
      createFinding("standby-source-written", "warning", {
        cause: `These promoted topics have newer records in the source, which are not copied: ${formatNameList(grown)}.`,
        advice:
          "Move their producers, and send these records again. Then delete the topics in the source, or add them to the follower's --exclude. This shows up to when each is complete:",
        command: "samsa standby",
        topics: grown,
      }),
    );
  const followed = copies.filter((topic) => topic.stopped === undefined);
  if (followed.length === 0) return findings;
  const completeMs = completeMsOfAll(followed);
  const late = followed.filter((topic) => nowMs - (topic.completeMs ?? topic.createdMs ?? 0) > followerSilenceMsMax);
  const progress =
    completeMs === undefined
      ? "The first copy of the standby topics has not finished."
      : `The standby topics are complete as of ${readableDuration(Math.max(0, nowMs - completeMs))} ago.`;
  const reasons = running.length === 0 ? ["No follower is running."] : running.flatMap(({ problems }) => problems);
  findings.push(
    late.length === 0
      ? createFinding("standby-following", "notice", {
          cause: [progress, "Clients can read them, but not write to them.", ...reasons.slice(0, 1)].join(" "),
          advice: "This shows each topic:",
          command: "samsa standby",
          topics: followed.map(({ name }) => name),
        })
      : createFinding("standby-behind", "warning", {
          cause: [progress, ...reasons.slice(0, 1)].join(" "),
          advice: "Check that samsa standby follow runs and reaches the source. This shows its last report:",
          command: "samsa standby",
          topics: late.map(({ name }) => name),
        }),
  );
  return findings;
}
