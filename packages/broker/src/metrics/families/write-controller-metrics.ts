/** The cluster as a controller sees it, and the metadata log as this replica sees it. */
import type { Controller, MetadataRecord } from "@samsa/metadata";
import { type MetadataImage, noLeader } from "@samsa/metadata/image";
import type { RaftClient } from "@samsa/raft";
import type { RaftTrafficCounters } from "../../quorum/raft-traffic-counters.ts";
import {
  defineCounter,
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";
import { RecentRateMeter } from "../recent-rate.ts";

interface ClusterCounts {
  readonly active: number;
  readonly topics: number;
  partitions: number;
  offline: number;
  notPreferred: number;
  readonly alive: number;
  readonly fenced: number;
  readonly appliedLagMs: number;
  readonly uncleanElections: number;
}

const controller = "kafka_controller_kafkacontroller";

const ofCluster: readonly MetricFamily<ClusterCounts>[] = [
  defineGauge(`${controller}_activecontrollercount`, "1: this node is the active controller", ({ active }) => active),
  defineGauge(`${controller}_offlinepartitionscount`, "Partitions without a leader", ({ offline }) => offline),
  defineGauge(
    `${controller}_preferredreplicaimbalancecount`,
    "Partitions that are not led by their preferred replica",
    (counts) => {
      return counts.notPreferred;
    },
  ),
  defineGauge(`${controller}_globaltopiccount`, "Topics of the cluster", ({ topics }) => topics),
  defineGauge(`${controller}_globalpartitioncount`, "Partitions of the cluster", ({ partitions }) => partitions),
  defineGauge(`${controller}_activebrokercount`, "Brokers that are not fenced", ({ alive }) => alive),
  defineGauge(`${controller}_fencedbrokercount`, "Fenced brokers", ({ fenced }) => fenced),
  // A node stops at the first error in its metadata, so the value is always 0.
  defineGauge(`${controller}_metadataerrorcount`, "Errors in the metadata; the node stops at the first", () => 0),
  defineGauge(
    `${controller}_lastappliedrecordlagms`,
    "Age of the last metadata record on this node; 0 on the active controller",
    (counts) => {
      return counts.appliedLagMs;
    },
  ),
  defineCounter(
    "kafka_controller_controllerstats_uncleanleaderelections_total",
    "Unclean leader elections by this controller",
    ({ uncleanElections }) => uncleanElections,
  ),
];

export function* writeControllerMetrics(
  text: PrometheusTextWriter,
  { image, own, nowMs }: { readonly image: MetadataImage; readonly own: Controller; readonly nowMs: number },
): IncrementalMetricsWrite {
  const { cluster, topics, provenance } = image;
  const alive = cluster.aliveBrokers().length;
  const counts: ClusterCounts = {
    active: Number(own.isActive),
    topics: topics.byId.size,
    partitions: 0,
    offline: 0,
    notPreferred: 0,
    alive,
    fenced: cluster.brokers.size - alive,
    appliedLagMs: own.isActive ? 0 : Math.max(0, nowMs - provenance.lastContainedLogTimestampMs),
    uncleanElections: own.uncleanElections,
  };
  for (const { partitions } of topics.byId.values()) {
    for (const { leader, replicas } of partitions.values()) {
      counts.partitions++;
      if (leader === noLeader) counts.offline++;
      if (leader !== replicas[0]) counts.notPreferred++;
      yield;
    }
  }
  yield* text.write(ofCluster, unlabelledMetricSubjects(counts));
}

interface QuorumMetrics {
  readonly leaderId: number;
  readonly epoch: number;
  readonly votedId: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly commitMs: number;
  readonly appendRate: number;
  readonly fetchRate: number;
}

const raftMetrics = "kafka_server_raftmetrics";

const ofState: readonly MetricFamily<number>[] = [
  defineGauge(`${raftMetrics}_current_state`, "1, with the role of this replica of the metadata log", (one) => one),
];

const ofQuorum: readonly MetricFamily<QuorumMetrics>[] = [
  defineGauge(`${raftMetrics}_current_leader`, "Leader of the metadata log; -1 if unknown", ({ leaderId }) => leaderId),
  defineGauge(`${raftMetrics}_current_epoch`, "Leader epoch of the metadata log", ({ epoch }) => epoch),
  defineGauge(
    `${raftMetrics}_current_vote`,
    "The candidate that this replica voted for in the epoch; -1 if none",
    (of) => of.votedId,
  ),
  defineGauge(`${raftMetrics}_high_watermark`, "Offset after the last committed record", (of) => of.highWatermark),
  defineGauge(`${raftMetrics}_log_end_offset`, "Offset of the next record", ({ logEndOffset }) => logEndOffset),
  defineGauge(`${raftMetrics}_commit_latency_avg`, "Commit latency in the last minute (ms)", (of) => of.commitMs),
  defineGauge(
    `${raftMetrics}_append_records_rate`,
    "Records appended as leader per second",
    ({ appendRate }) => appendRate,
  ),
  defineGauge(`${raftMetrics}_fetch_records_rate`, "Records fetched from the leader per second", (of) => of.fetchRate),
];

const channel = "kafka_server_raftchannelmetrics";

const ofTraffic: readonly MetricFamily<RaftTrafficCounters>[] = [
  defineCounter(
    `${channel}_incoming_byte_total`,
    "Bytes received from other controllers",
    ({ incomingBytes }) => incomingBytes,
  ),
  defineCounter(
    `${channel}_outgoing_byte_total`,
    "Bytes sent to other controllers",
    ({ outgoingBytes }) => outgoingBytes,
  ),
  defineCounter(`${channel}_request_total`, "Requests to other controllers", ({ requests }) => requests),
  defineCounter(`${channel}_response_total`, "Responses from other controllers", ({ responses }) => responses),
];

/** Rates of one replica over the last minute. */
export class QuorumMetricFamilies {
  readonly #raft: RaftClient<MetadataRecord>;
  readonly #traffic: RaftTrafficCounters;
  readonly #records: RecentRateMeter;
  readonly #commits: RecentRateMeter;
  readonly #commitMs: RecentRateMeter;

  constructor(raft: RaftClient<MetadataRecord>, traffic: RaftTrafficCounters, nowMs: number) {
    this.#raft = raft;
    this.#traffic = traffic;
    this.#records = new RecentRateMeter(nowMs, raft.logEndOffset);
    this.#commits = new RecentRateMeter(nowMs);
    this.#commitMs = new RecentRateMeter(nowMs);
  }

  *write(text: PrometheusTextWriter, nowMs: number): IncrementalMetricsWrite {
    const { leader, metrics, highWatermark = -1, logEndOffset } = this.#raft;
    const isLeader = metrics.role === "leader";
    const recordRate = this.#records.at(logEndOffset, nowMs);
    const commitRate = this.#commits.at(metrics.commits, nowMs);
    const commitMsRate = this.#commitMs.at(metrics.commitMs, nowMs);
    const subject: QuorumMetrics = {
      ...leader,
      votedId: metrics.votedId,
      highWatermark,
      logEndOffset,
      commitMs: commitRate === 0 ? 0 : commitMsRate / commitRate,
      appendRate: isLeader ? recordRate : 0,
      fetchRate: isLeader ? 0 : recordRate,
    };
    yield* text.write(ofState, [{ labels: formatMetricLabels({ current_state: metrics.role }), subject: 1 }]);
    yield* text.write(ofQuorum, unlabelledMetricSubjects(subject));
    yield* text.write(ofTraffic, unlabelledMetricSubjects(this.#traffic));
  }
}
