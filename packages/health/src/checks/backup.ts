/** The age of the last backup, and restores that have not finished. A cluster that nobody backs up has no finding. */
import { readableDuration } from "@samsa/env";
import { failedBackupValue, firstBackupKey, lastBackupKey, unfinishedRestoreKey } from "@samsa/metadata/configuration";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList } from "./formatting.ts";

/** A daily backup has failed twice by then. */
const backupAgeMsMax = 2 * 86_400_000;

export function checkLastBackup(state: ClusterState): HealthFinding[] {
  return [...oldBackup(state), ...failedFirstBackup(state), ...unfinishedRestore(state)];
}

function oldBackup({ clusterConfigs, nowMs }: ClusterState): HealthFinding[] {
  const lastBackupMs = Number(clusterConfigs.get(lastBackupKey));
  if (!(lastBackupMs > 0) || nowMs - lastBackupMs <= backupAgeMsMax) return [];
  return [
    createFinding("backup-old", "warning", {
      cause: `The last backup is ${readableDuration(nowMs - lastBackupMs)} old.`,
      advice: "Check the backup job, and back up to the same location:",
      command: "samsa backup LOCATION",
    }),
  ];
}

function failedFirstBackup({ clusterConfigs, nowMs }: ClusterState): HealthFinding[] {
  const attempt = clusterConfigs.get(firstBackupKey);
  if (!attempt || clusterConfigs.has(lastBackupKey)) return [];
  const ageMs = nowMs - Number(attempt);
  if (attempt !== failedBackupValue && !(ageMs > backupAgeMsMax)) return [];
  const fact =
    attempt === failedBackupValue ? "The last one has failed" : `The first began ${readableDuration(ageMs)} ago`;
  return [
    createFinding("backup-failed", "warning", {
      cause: `No backup of this cluster has succeeded. ${fact}.`,
      advice: `If you want no backups, run "samsa configs alter --broker-defaults --delete-config ${firstBackupKey}". Otherwise fix what the backup job reports, and back up again:`,
      command: "samsa backup LOCATION",
    }),
  ];
}

function unfinishedRestore({ topicConfigs }: ClusterState): HealthFinding[] {
  const topics = [...topicConfigs.keys()].filter((name) => topicConfigs.get(name)?.get(unfinishedRestoreKey));
  if (topics.length === 0) return [];
  return [
    createFinding("restore-unfinished", "critical", {
      cause: `The restore of ${formatNameList(topics)} has not finished, so clients cannot use them.`,
      advice: "If the restore is no longer running, resume it from the same location:",
      command: "samsa restore LOCATION",
      topics,
    }),
  ];
}
