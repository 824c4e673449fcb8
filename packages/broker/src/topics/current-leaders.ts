/**
 * The current leaders of partitions. They are included in errors that send clients to another broker (KIP-951), so that
 * they need not request metadata first. This class also collects the endpoints of these leaders.
 */
import { errorCode } from "@samsa/protocol";
import type { NodeServices } from "../handlers/node-services.ts";
import type { HostedPartition } from "../partitions/partition.ts";

export interface NodeEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

interface CurrentLeader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

/** Older versions of Produce have the topic's name instead of its id. */
interface RequestedPartition {
  readonly topicId: string;
  readonly topic?: string;
  readonly partition: number;
}

export class CurrentLeaderHints {
  readonly endpoints: NodeEndpoint[] = [];
  readonly #services: NodeServices;
  readonly #listenerName: string;

  constructor(services: NodeServices, listenerName: string) {
    this.#services = services;
    this.#listenerName = listenerName;
  }

  /** Returns the fields to add to a partition's response. `hosted` is undefined if this broker has no replica. */
  forError(
    error: number,
    hosted: HostedPartition | undefined,
    requested: RequestedPartition,
  ): { currentLeader?: CurrentLeader } {
    const moved = error === errorCode.NOT_LEADER_OR_FOLLOWER || error === errorCode.FENCED_LEADER_EPOCH;
    const leader = moved ? (hosted ?? this.#leaderInMetadata(requested)) : undefined;
    if (leader === undefined) return {};
    const { leaderId, leaderEpoch } = leader;
    this.#addEndpoint(leaderId);
    return { currentLeader: { leaderId, leaderEpoch } };
  }

  #leaderInMetadata({ topicId, topic = "", partition }: RequestedPartition): CurrentLeader | undefined {
    const { topics } = this.#services.partitions.visible;
    const found = (topics.byId.get(topicId) ?? topics.topic(topic))?.partitions.get(partition);
    return found && { leaderId: found.leader, leaderEpoch: found.leaderEpoch };
  }

  #addEndpoint(nodeId: number): void {
    if (this.endpoints.some((endpoint) => endpoint.nodeId === nodeId)) return;
    const broker = this.#services.partitions.visible.cluster.broker(nodeId);
    const endPoint = broker?.endPoints.find(({ name }) => name === this.#listenerName);
    if (broker === undefined || broker.fenced || endPoint === undefined) return;
    this.endpoints.push({ nodeId, host: endPoint.host, port: endPoint.port, rack: broker.rack });
  }
}
