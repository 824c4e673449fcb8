/** The cluster as a controller sees it, and the metadata log as this replica sees it. */
import type { Controller, MetadataRecord } from "@samsa/metadata";
import { type MetadataImage, noLeader } from "@samsa/metadata/image";
import type { RaftClient } from "@samsa/raft";
import type { RaftTrafficCounters } from "../../quorum/raft-traffic-counters.ts";
import {
  counter,
  gauge,
  labelsOf,
  type MetricFamily,
  type MetricsPageSteps,
  type MetricsText,
  unlabelled,
} from "../metrics-text.ts";
import { RecentRate } from "../recent-rate.ts";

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
  gauge(`${controller}_activecontrollercount`, "1: this node is the active controller", ({ active }) => active),
  gauge(`${controller}_offlinepartitionscount`, "Partitions without a leader", ({ offline }) => offline),
  gauge(
    `${controller}_preferredreplicaimbalancecount`,
    "Partitions that are not led by their preferred replica",
    (counts) => {
      return counts.notPreferred;
    },
  ),
  gauge(`${controller}_globaltopiccount`, "Topics of the cluster", ({ topics }) => topics),
  gauge(`${controller}_globalpartitioncount`, "Partitions of the cluster", ({ partitions }) => partitions),
  gauge(`${controller}_activebrokercount`, "Brokers that are not fenced", ({ alive }) => alive),
  gauge(`${controller}_fencedbrokercount`, "Fenced brokers", ({ fenced }) => fenced),
  // A node stops at the first error in its metadata, so the value is always 0.
  gauge(`${controller}_metadataerrorcount`, "Errors in the metadata; the node stops at the first", () => 0),
  gauge(
    `${controller}_lastappliedrecordlagms`,
    "Age of the last metadata record on this node; 0 on the active controller",
    (counts) => {
      return counts.appliedLagMs;
    },
  ),
  counter(
    "kafka_controller_controllerstats_uncleanleaderelections_total",
    "Unclean leader elections by this controller",
    ({ uncleanElections }) => uncleanElections,
  ),
];

export function* writeControllerMetrics(
  text: MetricsText,
  { image, own, nowMs }: { readonly image: MetadataImage; readonly own: Controller; readonly nowMs: number },
): MetricsPageSteps {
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
  yield* text.write(ofCluster, unlabelled(counts));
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
  gauge(`${raftMetrics}_current_state`, "1, with the role of this replica of the metadata log", (one) => one),
];

const ofQuorum: readonly MetricFamily<QuorumMetrics>[] = [
  gauge(`${raftMetrics}_current_leader`, "Leader of the metadata log; -1 if unknown", ({ leaderId }) => leaderId),
  gauge(`${raftMetrics}_current_epoch`, "Its epoch", ({ epoch }) => epoch),
  gauge(
    `${raftMetrics}_current_vote`,
    "The candidate that this replica voted for in the epoch; -1 if none",
    (of) => of.votedId,
  ),
  gauge(`${raftMetrics}_high_watermark`, "Offset after the last committed record", (of) => of.highWatermark),
  gauge(`${raftMetrics}_log_end_offset`, "Offset of the next record", ({ logEndOffset }) => logEndOffset),
  gauge(`${raftMetrics}_commit_latency_avg`, "Commit latency in the last minute (ms)", (of) => of.commitMs),
  gauge(`${raftMetrics}_append_records_rate`, "Records appended as leader per second", ({ appendRate }) => appendRate),
  gauge(`${raftMetrics}_fetch_records_rate`, "Records fetched from the leader per second", (of) => of.fetchRate),
];

const channel = "kafka_server_raftchannelmetrics";

const ofTraffic: readonly MetricFamily<RaftTrafficCounters>[] = [
  counter(
    `${channel}_incoming_byte_total`,
    "Bytes received from other controllers",
    ({ incomingBytes }) => incomingBytes,
  ),
  counter(`${channel}_outgoing_byte_total`, "Bytes sent to other controllers", ({ outgoingBytes }) => outgoingBytes),
  counter(`${channel}_request_total`, "Requests to other controllers", ({ requests }) => requests),
  counter(`${channel}_response_total`, "Responses from other controllers", ({ responses }) => responses),
];

/** Rates of one replica over the last minute. */
export class QuorumFamilies {
  readonly #raft: RaftClient<MetadataRecord>;
  readonly #traffic: RaftTrafficCounters;
  readonly #records: RecentRate;
  readonly #commits: RecentRate;
  readonly #commitMs: RecentRate;

  constructor(raft: RaftClient<MetadataRecord>, traffic: RaftTrafficCounters, nowMs: number) {
    this.#raft = raft;
    this.#traffic = traffic;
    this.#records = new RecentRate(nowMs, raft.logEndOffset);
    this.#commits = new RecentRate(nowMs);
    this.#commitMs = new RecentRate(nowMs);
  }

  *write(text: MetricsText, nowMs: number): MetricsPageSteps {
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
    yield* text.write(ofState, [{ labels: labelsOf({ current_state: metrics.role }), subject: 1 }]);
    yield* text.write(ofQuorum, unlabelled(subject));
    yield* text.write(ofTraffic, unlabelled(this.#traffic));
  }
}
