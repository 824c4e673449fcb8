/**
 * The partitions of a node, individually and counted. kafka_exporter's metrics of the cluster are reported by each
 * partition's leader only, to avoid duplicates.
 */
import type { HostedPartition } from "../../partitions/partition.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import type { ReplicationService } from "../../replication/replication.ts";
import {
  defineCounter,
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type LabelledMetricSubject,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";

const isUnderReplicated = (partition: HostedPartition) =>
  partition.isLeader && partition.inSyncReplicas < partition.assignedReplicas;

const ofEach: readonly MetricFamily<HostedPartition>[] = [
  defineGauge("kafka_log_log_size", "Bytes on disk", ({ log }) => log.sizeInBytes),
  defineGauge("kafka_log_log_logstartoffset", "Log start offset", ({ log }) => log.logStartOffset),
  defineGauge("kafka_log_log_logendoffset", "Log end offset", ({ log }) => log.logEndOffset),
  defineGauge("kafka_log_log_numlogsegments", "Number of segments", ({ log }) => log.segmentCount),
  defineGauge("kafka_cluster_partition_underreplicated", "1: led by this node and under-replicated", isUnderReplicated),
  defineGauge(
    "kafka_cluster_partition_underminisr",
    "1: led by this node, with fewer in-sync replicas than min.insync.replicas",
    (partition) => partition.isLeader && partition.underMinInSyncReplicas,
  ),
  defineGauge(
    "kafka_cluster_partition_atminisr",
    "1: led by this node, with exactly min.insync.replicas in-sync replicas",
    (partition) => partition.isLeader && partition.isAtMinInSyncReplicas,
  ),
  defineGauge("kafka_cluster_partition_replicascount", "Number of replicas, reported by the leader", (partition) =>
    partition.isLeader ? partition.assignedReplicas : 0,
  ),
  defineGauge(
    "kafka_cluster_partition_insyncreplicascount",
    "Number of in-sync replicas, reported by the leader",
    (partition) => (partition.isLeader ? partition.inSyncReplicas : 0),
  ),
  defineGauge(
    "kafka_cluster_partition_laststableoffsetlag",
    "Records between the last stable offset and the high watermark",
    ({ log }) => log.highWatermark - log.lastStableOffset,
  ),
];

const ofLed: readonly MetricFamily<HostedPartition>[] = [
  defineGauge("kafka_topic_partition_current_offset", "High watermark", ({ log }) => {
    return log.highWatermark;
  }),
  defineGauge("kafka_topic_partition_oldest_offset", "Log start offset", ({ log }) => log.logStartOffset),
  defineGauge("kafka_topic_partition_replicas", "Replicas", ({ assignedReplicas }) => assignedReplicas),
  defineGauge("kafka_topic_partition_leader_is_preferred", "1: led by the preferred replica", (partition) => {
    return partition.isLedByPreferredReplica;
  }),
  defineGauge(
    "kafka_topic_partition_in_sync_replica",
    "Number of in-sync replicas",
    ({ inSyncReplicas }) => inSyncReplicas,
  ),
  defineGauge("kafka_topic_partition_under_replicated_partition", "1: under-replicated", isUnderReplicated),
];

const partitionsOfTopic: readonly MetricFamily<number>[] = [
  defineGauge("kafka_topic_partitions", "Partitions of the topic", (count) => count),
];

class ReplicaCounts {
  partitions = 0;
  led = 0;
  underReplicated = 0;
  underMinIsr = 0;
  atMinIsr = 0;
  offline = 0;
  reassigned = 0;

  add(partition: HostedPartition): void {
    this.partitions++;
    if (partition.log.failure !== undefined) this.offline++;
    if (!partition.isLeader) return;
    this.led++;
    if (isUnderReplicated(partition)) this.underReplicated++;
    if (partition.underMinInSyncReplicas) this.underMinIsr++;
    if (partition.isAtMinInSyncReplicas) this.atMinIsr++;
    if (partition.isBeingReassigned) this.reassigned++;
  }
}

const replicaManager = "kafka_server_replicamanager";
const counted: readonly MetricFamily<ReplicaCounts>[] = [
  defineGauge(`${replicaManager}_partitioncount`, "Replicas here", ({ partitions }) => partitions),
  defineGauge(`${replicaManager}_leadercount`, "Partitions led by this node", ({ led }) => led),
  defineGauge(
    `${replicaManager}_underreplicatedpartitions`,
    "Under-replicated partitions led by this node",
    (counts) => {
      return counts.underReplicated;
    },
  ),
  defineGauge(
    `${replicaManager}_underminisrpartitioncount`,
    "Partitions led by this node with fewer in-sync replicas than min.insync.replicas",
    ({ underMinIsr }) => underMinIsr,
  ),
  defineGauge(
    `${replicaManager}_atminisrpartitioncount`,
    "Partitions led by this node with exactly min.insync.replicas in-sync replicas",
    ({ atMinIsr }) => atMinIsr,
  ),
  defineGauge(`${replicaManager}_offlinereplicacount`, "Replicas in offline log directories", ({ offline }) => offline),
  defineGauge(
    `${replicaManager}_reassigningpartitions`,
    "Partitions led by this node with a reassignment in progress",
    (counts) => {
      return counts.reassigned;
    },
  ),
];

const ofReplication: readonly MetricFamily<ReplicationService>[] = [
  defineCounter(
    `${replicaManager}_isrshrinks_total`,
    "Replicas removed from in-sync sets, in partitions led by this node",
    ({ inSyncSetCounts }) => inSyncSetCounts.fewer,
  ),
  defineCounter(
    `${replicaManager}_isrexpands_total`,
    "Replicas added to in-sync sets, in partitions led by this node",
    ({ inSyncSetCounts }) => inSyncSetCounts.more,
  ),
  defineCounter(
    `${replicaManager}_failedisrupdates_total`,
    "Changes of in-sync sets that the controller rejected",
    ({ inSyncSetCounts }) => inSyncSetCounts.refused,
  ),
];

const ofFetchers: readonly MetricFamily<ReplicationService>[] = [
  defineGauge(
    "kafka_server_replicafetchermanager_maxlag",
    "Largest lag of a replica behind its leader, in records",
    ({ recordsBehindMax }) => recordsBehindMax,
  ),
];

export function* writePartitionMetrics(
  text: PrometheusTextWriter,
  { partitions, replication }: { readonly partitions: HostedPartitions; readonly replication: ReplicationService },
): IncrementalMetricsWrite {
  const here: LabelledMetricSubject<HostedPartition>[] = [];
  const counts = new ReplicaCounts();
  for (const subject of partitions.all()) {
    here.push({ labels: formatMetricLabels({ topic: subject.topic, partition: subject.index }), subject });
    counts.add(subject);
    yield;
  }
  counts.offline += partitions.offlineCount;
  yield* text.write(counted, unlabelledMetricSubjects(counts));
  yield* text.write(ofReplication, unlabelledMetricSubjects(replication));
  yield* text.write(ofFetchers, [{ labels: formatMetricLabels({ clientId: "Replica" }), subject: replication }]);
  yield* text.write(ofEach, here);
  const led = here.filter(({ subject }) => subject.isLeader);
  yield* text.write(ofLed, led);
  // The leader of a topic's first partition reports the topic's metrics.
  const topics = led
    .filter(({ subject }) => subject.index === 0)
    .map(({ subject: { topic } }) => ({
      labels: formatMetricLabels({ topic }),
      subject: partitions.visible.topics.topic(topic)?.partitions.size ?? 0,
    }));
  yield* text.write(partitionsOfTopic, topics);
}
