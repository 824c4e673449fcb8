/**
 * A member of a share group by raw frames (KIP-932), for suites that need a group in a known state: it sends heartbeats
 * only on request.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import {
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatResponse,
} from "@samsa/protocol/messages/share-group-heartbeat-response";
import type { RawConnection } from "./raw-connection.ts";
import { sendRequest } from "./raw-coordinators.ts";

const heartbeat = { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse, version: 1 };
const pauseMs = 20;

interface WhoShares {
  readonly groupId: string;
  readonly memberId: string;
  readonly topic: string;
}

export class ShareMember {
  /** The connection to the current broker. */
  connection: RawConnection;
  readonly #who: WhoShares;
  epoch = 0;
  reads: readonly number[] = [];

  constructor(connection: RawConnection, who: WhoShares) {
    this.connection = connection;
    this.#who = who;
  }

  async beat(): Promise<ShareGroupHeartbeatResponse> {
    const { topic, ...who } = this.#who;
    const message = { ...who, memberEpoch: this.epoch, subscribedTopicNames: [topic] };
    const reply = await sendRequest(this.connection, heartbeat, message);
    this.epoch = reply.memberEpoch;
    this.reads = reply.assignment?.topicPartitions[0]?.partitions ?? [];
    return reply;
  }

  /** Sends heartbeats until it has that many partitions. */
  async settle(partitionCount: number): Promise<void> {
    while (this.reads.length < partitionCount) {
      await this.beat();
      await sleep(pauseMs);
    }
  }
}
