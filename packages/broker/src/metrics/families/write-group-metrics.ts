/**
 * The groups that this node coordinates, and their lag. That needs the end offsets of partitions that other nodes lead:
 * their leaders are queried once for each page.
 */
import type { GroupCoordinatorState } from "@samsa/coordinator";
import type { Int64 } from "@samsa/protocol";
import type { GroupCoordinator } from "../../coordinators/group-coordinator.ts";
import type { HighWatermarkLookup, PartitionHighWatermark } from "../high-watermark-lookup.ts";
import {
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type LabelledMetricSubject,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";

class GroupCounts {
  readonly byState = new Map<string, number>();
  groups = 0;
  offsets = 0;

  add(stateName: string): void {
    this.groups++;
    this.byState.set(stateName, (this.byState.get(stateName) ?? 0) + 1);
  }
}

const manager = "kafka_coordinator_group_groupmetadatamanager";
const inState = (name: string, state: string) =>
  defineGauge<GroupCounts>(
    `${manager}_numgroups${name}`,
    `Groups in the state ${state}`,
    ({ byState }) => byState.get(state) ?? 0,
  );

const ofManager: readonly MetricFamily<GroupCounts>[] = [
  defineGauge(`${manager}_numgroups`, "Groups that this node coordinates", ({ groups }) => groups),
  inState("stable", "Stable"),
  inState("empty", "Empty"),
  inState("preparingrebalance", "PreparingRebalance"),
  defineGauge(
    `${manager}_numoffsets`,
    "Committed offsets of the groups that this node coordinates",
    ({ offsets }) => offsets,
  ),
];

/** Its start and end are undefined if its leader does not respond. */
interface Committed extends PartitionHighWatermark {
  readonly offset: Int64;
}

const ofOffsets: readonly MetricFamily<Committed>[] = [
  defineGauge("kafka_consumergroup_current_offset", "The group's committed offset", ({ offset }) => Number(offset)),
  defineGauge("kafka_consumergroup_lag", "Lag of the group in records", ({ offset, end }) => {
    return end === undefined ? undefined : Math.max(0, end - Number(offset));
  }),
  defineGauge(
    "samsa_consumergroup_deleted_records",
    "The part of the lag that is deleted, and that the group will skip; absent if there is none",
    ({ offset, start = 0 }) => (start > offset ? start - Number(offset) : undefined),
  ),
];

const ofUncommitted: readonly MetricFamily<PartitionHighWatermark>[] = [
  defineGauge(
    "samsa_consumergroup_backlog_without_offset",
    "Records in a partition that a member has, and in which the group has no committed offset",
    ({ start, end }) => (start === undefined || end === undefined ? undefined : Math.max(0, end - start)),
  ),
];

export function* writeGroupMetrics(
  text: PrometheusTextWriter,
  groups: GroupCoordinator,
  logEnds: HighWatermarkLookup,
): IncrementalMetricsWrite {
  const counts = new GroupCounts();
  const committed: LabelledMetricSubject<Committed>[] = [];
  const uncommitted: LabelledMetricSubject<PartitionHighWatermark>[] = [];
  for (const state of groups.states()) {
    for (const group of state.groups.values()) {
      counts.add(group.stateName);
      for (const each of uncommittedOf(state, group.id)) uncommitted.push(each);
      yield;
    }
    for (const each of offsetsOf(state)) {
      committed.push(each);
      yield;
    }
  }
  counts.offsets = committed.length;
  yield* text.write(ofManager, unlabelledMetricSubjects(counts));
  const partitions = [...committed, ...uncommitted].map(({ subject }) => subject);
  if (partitions.length === 0) return;
  yield Promise.all([logEnds.find(partitions, "end"), logEnds.find(partitions, "start")]).then(() => {});
  yield* text.write(ofOffsets, committed);
  yield* text.write(ofUncommitted, uncommitted);
}

/** The leader of a classic group can assign a partition twice, or one that does not exist. */
function uncommittedOf(
  { groups, offsets, services }: GroupCoordinatorState,
  consumergroup: string,
): Iterable<LabelledMetricSubject<PartitionHighWatermark>> {
  const { topics } = services.image();
  const found = new Map<string, LabelledMetricSubject<PartitionHighWatermark>>();
  for (const { topic, partitions } of groups.get(consumergroup)?.assignedPartitions?.(topics) ?? [])
    for (const partition of partitions) {
      const exists = topics.topic(topic)?.partitions.has(partition) === true;
      if (!exists || offsets.stable.get(consumergroup, topic, partition) !== undefined) continue;
      const labels = formatMetricLabels({ consumergroup, topic, partition });
      found.set(labels, { labels, subject: { topic, partition, end: undefined } });
    }
  return found.values();
}

function* offsetsOf({ offsets: { stable } }: GroupCoordinatorState): Generator<LabelledMetricSubject<Committed>> {
  for (const consumergroup of stable.groupIds) {
    for (const [topic, partitions] of stable.ofGroup(consumergroup)) {
      for (const [partition, { offset }] of partitions) {
        const subject = { topic, partition, offset, end: undefined };
        yield { labels: formatMetricLabels({ consumergroup, topic, partition }), subject };
      }
    }
  }
}
