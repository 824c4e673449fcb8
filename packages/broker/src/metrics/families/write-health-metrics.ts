/** What ends a node's work unless somebody acts in time: disks, client state, certificates, and voters that fall behind. */

import type { ClientStateUsage, DiskHealth } from "@samsa/client/connections";
import type { DiskLatency } from "@samsa/env";
import {
  completeMsOfAll,
  failedBackupValue,
  firstBackupKey,
  followerReportsOf,
  lastBackupKey,
  type StandbyTopic,
  standbyTopicOf,
} from "@samsa/metadata/configuration";
import { configResourceType } from "@samsa/protocol";
import type { NodeServices } from "../../handlers/node-services.ts";
import {
  defineCounter,
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type MetricFamily,
  type PrometheusTextWriter,
} from "../metrics-text.ts";

const ofDisk: readonly MetricFamily<DiskHealth>[] = [
  defineGauge("samsa_disk_usable_bytes", "Free space on the disk of a log directory", (disk) => disk.usableBytes),
  defineGauge("samsa_disk_total_bytes", "Size of that disk", (disk) => disk.totalBytes),
  defineGauge("samsa_disk_reserve_bytes", "Free space below which producers are refused", (disk) => disk.reserveBytes),
  defineGauge(
    "samsa_disk_seconds_left",
    "Seconds until the reserve is reached at the recent rate; absent unless the disk is filling",
    (disk) => disk.secondsLeft ?? undefined,
  ),
  defineGauge("samsa_disk_low", "1 if the disk is full or will be full soon", ({ state }) => state !== "ok"),
  defineGauge("samsa_disk_full", "1 while producers are refused", ({ state }) => state === "full"),
];

const ofLatency: readonly MetricFamily<DiskLatency>[] = [
  defineGauge("samsa_disk_write_seconds", "Mean duration of the recent appends", (disk) => disk.writeMs / 1000),
  defineGauge("samsa_disk_sync_seconds", "Duration of a recent sync of a small file", (disk) => disk.syncMs / 1000),
  defineGauge("samsa_disk_unsynced_bytes", "Bytes that wait for a background flush", (disk) => disk.unsyncedBytes),
  defineGauge("samsa_disk_slow", "1 while the disk counts as slow", ({ slowMs }) => slowMs !== null),
];

const ofClientState: readonly MetricFamily<ClientStateUsage>[] = [
  defineGauge("samsa_client_state_entries", "Producer entries, transactional ids or groups", (of) => of.entries),
  defineGauge(
    "samsa_client_state_bytes",
    "Estimated heap size of producer entries, transactional ids or groups",
    (of) => of.heapBytes,
  ),
  defineGauge(
    "samsa_client_state_limit_bytes",
    "Heap size from which new entries are refused",
    (of) => of.limitBytes ?? undefined,
  ),
  defineCounter("samsa_client_state_refused_total", "Refusals of new entries at the limit", (of) => of.refused),
];

const ofEvictions: readonly MetricFamily<number>[] = [
  defineCounter("samsa_producers_evicted_total", "Idle producer entries that were evicted near the limit", (n) => n),
];

const ofHangingTransactions: readonly MetricFamily<number>[] = [
  defineCounter(
    "samsa_hanging_transactions_ended_total",
    "Transactions that this broker has ended in a partition, because no coordinator would have",
    (count) => count,
  ),
];

const ofTruncations: readonly MetricFamily<number>[] = [
  defineGauge(
    "samsa_truncated_record_ranges",
    "Truncations of records that may have been acknowledged, until they are deleted with samsa truncated-records",
    (count) => count,
  ),
];

const ofCorruption: readonly MetricFamily<number>[] = [
  defineGauge(
    "samsa_corrupt_logs",
    "Logs in which the background check has found a damaged batch, up to 20",
    (count) => count,
  ),
];

const ofInternalTopics: readonly MetricFamily<number>[] = [
  defineGauge(
    "samsa_internal_topics_refused",
    "Topics of coordinators that a client has needed, and that cannot be created",
    (count) => count,
  ),
];

const ofFirstBackup: readonly MetricFamily<boolean>[] = [
  defineGauge(
    "samsa_backup_first_failed",
    "1 if a backup has failed, and none has ever succeeded",
    (isFailed) => isFailed,
  ),
];

const ofCertificate: readonly MetricFamily<number>[] = [
  defineGauge("samsa_certificate_expiry_timestamp_seconds", "When a listener's certificate expires", (ms) => ms / 1000),
];

const ofStandby: readonly MetricFamily<readonly StandbyTopic[]>[] = [
  defineGauge(
    "samsa_standby_complete_timestamp_seconds",
    "The time up to which the followed standby topics are complete; 0 during the first copy",
    (topics) => {
      const followed = topics.filter(({ stopped }) => stopped === undefined);
      return followed.length === 0 ? undefined : (completeMsOfAll(followed) ?? 0) / 1000;
    },
  ),
  defineGauge(
    "samsa_standby_stopped_topics",
    "Standby topics that no longer follow their source",
    (topics) => topics.filter(({ stopped }) => stopped !== undefined).length,
  ),
];

const ofBackup: readonly MetricFamily<number>[] = [
  defineGauge("samsa_backup_last_timestamp_seconds", "When the cluster's last backup was taken", (ms) => ms / 1000),
];

const ofVoter: readonly MetricFamily<{ readonly records: number; readonly seconds: number }>[] = [
  defineGauge(
    "samsa_quorum_voter_lag_records",
    "Records of the leader's metadata log that a voter lacks",
    (lag) => lag.records,
  ),
  defineGauge(
    "samsa_quorum_voter_lag_seconds",
    "Seconds since a voter had the whole metadata log",
    (lag) => lag.seconds,
  ),
];

export function* writeHealthMetrics(
  text: PrometheusTextWriter,
  { health, raft, world, partitions, producerBudget, hangingTransactions }: NodeServices,
): IncrementalMetricsWrite {
  const { disks, diskLatencies, certificates, clientState, truncatedRecords, corruptLogs, missingInternalTopics } =
    health();
  const truncations = truncatedRecords.reduce((sum, { count }) => sum + count, 0);
  yield* text.write(ofTruncations, [{ labels: "", subject: truncations }]);
  yield* text.write(ofCorruption, [{ labels: "", subject: corruptLogs?.length ?? 0 }]);
  const refused = (missingInternalTopics ?? []).filter(({ refusal }) => refusal !== null);
  yield* text.write(ofInternalTopics, [{ labels: "", subject: refused.length }]);
  yield* text.write(
    ofClientState,
    clientState.map((subject) => ({ labels: formatMetricLabels({ kind: subject.kind }), subject })),
  );
  yield* text.write(ofEvictions, [{ labels: "", subject: producerBudget.evicted }]);
  yield* text.write(ofHangingTransactions, [{ labels: "", subject: hangingTransactions.endedCount }]);
  yield* text.write(
    ofLatency,
    diskLatencies.map((subject) => ({ labels: formatMetricLabels({ directory: subject.path }), subject })),
  );
  yield* text.write(
    ofDisk,
    disks.map((subject) => ({ labels: formatMetricLabels({ directory: subject.path }), subject })),
  );
  yield* text.write(
    ofCertificate,
    certificates.map(({ listener, expiresMs }) => ({ labels: formatMetricLabels({ listener }), subject: expiresMs })),
  );
  const { configurations, topics } = partitions.visible;
  const clusterConfigs = configurations.properties(configResourceType.broker, "");
  const backupMs = Number(clusterConfigs.get(lastBackupKey));
  yield* text.write(ofBackup, backupMs > 0 ? [{ labels: "", subject: backupMs }] : []);
  const isFailed = clusterConfigs.get(firstBackupKey) === failedBackupValue && !clusterConfigs.has(lastBackupKey);
  yield* text.write(ofFirstBackup, [{ labels: "", subject: isFailed }]);
  const reports = followerReportsOf(clusterConfigs);
  const standby = [...topics.byName.keys()]
    .flatMap((name) => standbyTopicOf(configurations.properties(configResourceType.topic, name), reports) ?? [])
    .filter(({ source }) => source !== undefined);
  yield* text.write(ofStandby, standby.length > 0 ? [{ labels: "", subject: standby }] : []);
  const nowMs = world.clock.nowMs();
  const voters = (raft.describeQuorum()?.voters ?? []).map(({ replicaId, logEndOffset, lastCaughtUpTimestampMs }) => ({
    labels: formatMetricLabels({ voter: replicaId }),
    subject: {
      records: raft.logEndOffset - Math.max(0, logEndOffset),
      seconds:
        lastCaughtUpTimestampMs < 0 ? Number.POSITIVE_INFINITY : Math.max(0, nowMs - lastCaughtUpTimestampMs) / 1000,
    },
  }));
  yield* text.write(ofVoter, voters);
}
