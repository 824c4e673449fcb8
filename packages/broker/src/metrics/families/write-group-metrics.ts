/**
 * The groups that this node coordinates, and their lag. That needs the end offsets of partitions that other nodes lead:
 * their leaders are queried once for each page.
 */
import type { GroupCoordinatorState } from "@samsa/coordinator";
import type { Int64 } from "@samsa/protocol";
import type { GroupCoordinator } from "../../coordinators/group-coordinator.ts";
import type { HighWatermarkLookup } from "../high-watermark-lookup.ts";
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

interface Committed {
  readonly topic: string;
  readonly partition: number;
  readonly offset: Int64;
  /** Undefined if its leader does not respond. */
  end: number | undefined;
}

const ofOffsets: readonly MetricFamily<Committed>[] = [
  defineGauge("kafka_consumergroup_current_offset", "The group's committed offset", ({ offset }) => Number(offset)),
  defineGauge("kafka_consumergroup_lag", "Lag of the group in records", ({ offset, end }) => {
    return end === undefined ? undefined : Math.max(0, end - Number(offset));
  }),
];

export function* writeGroupMetrics(
  text: PrometheusTextWriter,
  groups: GroupCoordinator,
  logEnds: HighWatermarkLookup,
): IncrementalMetricsWrite {
  const counts = new GroupCounts();
  const committed: LabelledMetricSubject<Committed>[] = [];
  for (const state of groups.states()) {
    for (const { stateName } of state.groups.values()) {
      counts.add(stateName);
      yield;
    }
    for (const each of offsetsOf(state)) {
      committed.push(each);
      yield;
    }
  }
  counts.offsets = committed.length;
  yield* text.write(ofManager, unlabelledMetricSubjects(counts));
  if (committed.length === 0) return;
  yield logEnds.find(committed.map(({ subject }) => subject));
  yield* text.write(ofOffsets, committed);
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
