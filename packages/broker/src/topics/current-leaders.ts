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

export class CurrentLeaderHints {
  readonly endpoints: NodeEndpoint[] = [];
  readonly #services: NodeServices;
  readonly #listenerName: string;

  constructor(services: NodeServices, listenerName: string) {
    this.#services = services;
    this.#listenerName = listenerName;
  }

  /** Returns the fields to add to a partition's response. */
  forError(
    error: number,
    partition: HostedPartition | undefined,
  ): { currentLeader?: { leaderId: number; leaderEpoch: number } } {
    const moved = error === errorCode.NOT_LEADER_OR_FOLLOWER || error === errorCode.FENCED_LEADER_EPOCH;
    if (!moved || partition === undefined) return {};
    const { leaderId, leaderEpoch } = partition;
    this.#addEndpoint(leaderId);
    return { currentLeader: { leaderId, leaderEpoch } };
  }

  #addEndpoint(nodeId: number): void {
    if (this.endpoints.some((endpoint) => endpoint.nodeId === nodeId)) return;
    const broker = this.#services.partitions.visible.cluster.broker(nodeId);
    const endPoint = broker?.endPoints.find(({ name }) => name === this.#listenerName);
    if (broker === undefined || broker.fenced || endPoint === undefined) return;
    this.endpoints.push({ nodeId, host: endPoint.host, port: endPoint.port, rack: broker.rack });
  }
}
