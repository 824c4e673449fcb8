/**
 * Reports this broker's logs of the partitions without a leader to the controller, which elects the most complete one.
 * The broker sends them unasked, because a controller may have neither a route nor a login to the brokers' listeners.
 *
 * Invariants: one request at a time has all logs that are not reported yet; a log is read when an image without a
 * leader is visible, so that no fetch can change it in that leader epoch; a new controller gets all logs again.
 */
import { sleep, type World } from "@samsa/env";
import { type ControllerRequests, leaderlessPartitions, type MetadataPublisher } from "@samsa/metadata";
import { type BrokerRegistration, type MetadataDelta, type MetadataImage, noLeader } from "@samsa/metadata/image";
import { errorByCode, errorCode } from "@samsa/protocol";
import type {
  ReportReplicaLogsRequestPartitionLog,
  ReportReplicaLogsRequestTopicLogs,
} from "@samsa/protocol/messages/report-replica-logs-request";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import type { DepartedReplicas } from "./departed-replicas.ts";

const retryMs = 200;

export interface ReplicaLogReporterOptions {
  readonly nodeId: number;
  readonly controller: Pick<ControllerRequests, "reportReplicaLogs">;
  readonly partitions: Pick<HostedPartitions, "visible" | "settled" | "getById">;
  readonly departedReplicas: Pick<DepartedReplicas, "supersedes">;
  /** -1 until this process has registered. */
  readonly brokerEpoch: () => number;
  readonly failed: (error: unknown) => void;
}

/** Must get each image after the partitions. */
export class ReplicaLogReporter implements MetadataPublisher {
  readonly name = "replica logs";
  readonly #world: Pick<World, "clock" | "logger">;
  readonly #options: ReplicaLogReporterOptions;
  /** What the active controller was sent, by topic id and partition index. */
  #sent = new Map<string, ReportReplicaLogsRequestPartitionLog>();
  #registration: BrokerRegistration | undefined;
  #state: "idle" | "reporting" | "closed" = "idle";
  #isDue = false;
  #lastError: number = errorCode.NONE;

  constructor(world: Pick<World, "clock" | "logger">, options: ReplicaLogReporterOptions) {
    this.#world = world;
    this.#options = options;
  }

  onMetadataUpdate(delta: MetadataDelta, { cluster }: MetadataImage): void {
    const registration = cluster.broker(this.#options.nodeId);
    if (registration !== this.#registration) {
      this.#registration = registration;
      this.reportAll();
    } else if (changesLeaderlessPartition(delta)) this.#reportSoon();
  }

  /** The controller may have forgotten the reports: it is another one, or this broker has registered again. */
  reportAll(): void {
    this.#sent = new Map();
    this.#reportSoon();
  }

  close(): void {
    this.#state = "closed";
  }

  #reportSoon(): void {
    this.#isDue = true;
    if (this.#state !== "idle") return;
    this.#state = "reporting";
    this.#reportWhileDue().catch(this.#options.failed);
  }

  async #reportWhileDue(): Promise<void> {
    while (this.#isDue) {
      this.#isDue = false;
      await this.#options.partitions.settled();
      if (this.#state === "closed") return;
      if (await this.#report()) continue;
      await sleep(this.#world.clock, retryMs, { background: true });
      this.reportAll();
    }
    if (this.#state === "reporting") this.#state = "idle";
  }

  /** Resolves to false if the request must be retried. */
  async #report(): Promise<boolean> {
    const { nodeId: brokerId, partitions, controller } = this.#options;
    const brokerEpoch = this.#options.brokerEpoch();
    const registration = partitions.visible.cluster.broker(brokerId);
    if (registration?.epoch !== brokerEpoch || registration.fenced) return true;
    const topics = this.#takeUnreported();
    if (topics.length === 0) return true;
    const { errorCode: code } = await controller.reportReplicaLogs(
      { brokerId, brokerEpoch, topics },
      { apiVersion: 0 },
    );
    // The controllers of Apache Kafka elect without reports.
    const isDone = code === errorCode.NONE || code === errorCode.UNSUPPORTED_VERSION;
    if (!isDone && code !== this.#lastError && this.#state !== "closed")
      this.#world.logger.warn(`Reporting the logs of partitions without a leader failed: ${errorByCode(code).name}`);
    this.#lastError = code;
    return isDone;
  }

  #takeUnreported(): ReportReplicaLogsRequestTopicLogs[] {
    const { nodeId, partitions, departedReplicas } = this.#options;
    const before = this.#sent;
    this.#sent = new Map();
    const unreported = new Map<string, ReportReplicaLogsRequestTopicLogs>();
    for (const { topic, partitionIndex, partition } of leaderlessPartitions(partitions.visible.topics)) {
      if (!partition.replicas.includes(nodeId)) continue;
      const log = describeLog(partitions.getById(topic.id, partitionIndex));
      const supersededReplicas = partition.replicas.filter((id) =>
        departedReplicas.supersedes({ topicId: topic.id, index: partitionIndex }, id, log.endOffset),
      );
      const report = { partitionIndex, currentLeaderEpoch: partition.leaderEpoch, ...log, supersededReplicas };
      const key = `${topic.id}-${partitionIndex}`;
      this.#sent.set(key, report);
      const known = before.get(key);
      if (known?.currentLeaderEpoch === report.currentLeaderEpoch && known.isOffline === report.isOffline) continue;
      const ofTopic = unreported.get(topic.id) ?? { topicId: topic.id, partitions: [] };
      ofTopic.partitions.push(report);
      unreported.set(topic.id, ofTopic);
    }
    return [...unreported.values()];
  }
}

function changesLeaderlessPartition({ topics }: MetadataDelta): boolean {
  for (const { partitionChanges } of topics?.changedTopics.values() ?? [])
    for (const { leader } of partitionChanges.values()) if (leader === noLeader) return true;
  return false;
}

/**
 * A log counts up to its first gap. Its latest epoch may have no records, because a leader assigns its epoch before it
 * appends, also after a restart with a lost tail.
 */
function describeLog(partition: HostedPartition | undefined): {
  readonly isOffline: boolean;
  readonly lastEpoch: number;
  readonly endOffset: number;
} {
  if (partition === undefined || partition.log.failure !== undefined)
    return { isOffline: true, lastEpoch: -1, endOffset: 0 };
  const { log } = partition;
  const endOffset = log.gapOffset ?? log.logEndOffset;
  return { isOffline: false, lastEpoch: log.epochOfOffset(endOffset - 1), endOffset };
}
