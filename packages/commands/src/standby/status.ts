/** `samsa standby`: how far each standby topic is behind, from what the followers have stored. */
import { readableDuration } from "@samsa/env";
import {
  completeMsOfAll,
  followerReportsOf,
  isFollowerRunning,
  type StandbyTopic,
  standbySourceKey,
  standbyStateKey,
  standbyTopicOf,
} from "@samsa/metadata/configuration";
import type { BackupClient } from "../backup/backup-client.ts";
import { selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { StandbyOptions } from "./link.ts";

/** Uses DescribeConfigs, so that it needs fewer permissions than a follower. */
export async function showStatus(
  terminal: Terminal,
  { admin, cluster }: BackupClient,
  options: StandbyOptions,
): Promise<void> {
  const selected = selectRequestedTopics(await admin.topics.list(), options.topics ?? []);
  const resources = selected.map(({ name }) => ({ type: "topic", name }) as const);
  const propertiesOf = (configs: readonly { name: string; value: string | null }[] = []) =>
    new Map(configs.map(({ name, value }) => [name, value ?? ""]));
  const described = await admin.configs.describe(resources, { keys: [standbySourceKey, standbyStateKey] });
  const [ofCluster] = successfulOutcomes(terminal, await admin.configs.describe([{ type: "broker", name: "" }]));
  const reports = followerReportsOf(propertiesOf(ofCluster?.configs));
  const copies = successfulOutcomes(terminal, described).flatMap(({ name, configs }) => {
    const topic = standbyTopicOf(propertiesOf(configs), reports);
    return topic === undefined ? [] : [{ name, ...topic, state: stateOf(topic) }];
  });
  const followed = copies.filter(({ state }) => state === "following" || state === "copying");
  const followers = reports.filter(
    (report) =>
      followed.some(({ follower }) => (follower ?? report.id) === report.id) ||
      (report.grownTopics.length > 0 && isFollowerRunning(report, cluster.world.clock.nowMs())),
  );
  const result = {
    completeTimestamp: completeMsOfAll(followed) ?? null,
    topics: copies.map(({ name, state, completeMs, stopped }) => ({
      name,
      state,
      completeTimestamp: completeMs ?? null,
      reason: stopped ?? null,
    })),
    followers: followers.map(({ from, reportedMs, recordsBehind, problems }) => ({
      from,
      reportTimestamp: reportedMs,
      recordsBehind,
      problems,
    })),
  };
  printResult(terminal, options, result, () => {
    if (copies.length === 0)
      return "This cluster has no standby topics. samsa standby follow --from HOST:PORT creates them.\n";
    const age = (ms: number) => readableDuration(Math.max(0, cluster.world.clock.nowMs() - ms));
    const table = formatTable(copies, {
      TOPIC: ({ name }) => name,
      STATE: ({ state }) => state,
      "COMPLETE-AS-OF": ({ completeMs }) => (completeMs === undefined ? "-" : formatTimestamp(completeMs)),
      BEHIND: ({ completeMs, source }) => (completeMs === undefined || source === undefined ? "-" : age(completeMs)),
    });
    const notes = [
      ...followers.flatMap(({ from, reportedMs, recordsBehind, problems }) => [
        `The follower of ${from} reported ${age(reportedMs)} ago. Records left: ${recordsBehind}.`,
        ...problems,
      ]),
      ...copies.flatMap(({ stopped }) => stopped ?? []),
    ];
    return notes.length === 0 ? table : `${table}\n${notes.join("\n")}\n`;
  });
}

function stateOf({ source, stopped, completeMs, promotedMs }: StandbyTopic) {
  if (source === undefined) return promotedMs === undefined ? "promoting" : "promoted";
  if (stopped !== undefined) return "stopped";
  return completeMs === undefined ? "copying" : "following";
}
