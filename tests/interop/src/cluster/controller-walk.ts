/**
 * Brokers that are simulated by their requests to a controller: the same random walk of registrations, in-sync sets,
 * reassignments and elections with each kind of controller.
 */
import assert from "node:assert/strict";
import { decodeMessage, type Encodable, type MessageCodec } from "@samsa/protocol";
import { alterPartitionReassignmentsRequest } from "@samsa/protocol/messages/alter-partition-reassignments-request";
import { alterPartitionReassignmentsResponse } from "@samsa/protocol/messages/alter-partition-reassignments-response";
import { alterPartitionRequest } from "@samsa/protocol/messages/alter-partition-request";
import { alterPartitionResponse } from "@samsa/protocol/messages/alter-partition-response";
import { brokerHeartbeatRequest } from "@samsa/protocol/messages/broker-heartbeat-request";
import { brokerHeartbeatResponse } from "@samsa/protocol/messages/broker-heartbeat-response";
import { brokerRegistrationRequest } from "@samsa/protocol/messages/broker-registration-request";
import { brokerRegistrationResponse } from "@samsa/protocol/messages/broker-registration-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { describeTopicPartitionsRequest } from "@samsa/protocol/messages/describe-topic-partitions-request";
import {
  describeTopicPartitionsResponse,
  type DescribeTopicPartitionsResponsePartition as Partition,
} from "@samsa/protocol/messages/describe-topic-partitions-response";
import { electLeadersRequest } from "@samsa/protocol/messages/elect-leaders-request";
import { electLeadersResponse } from "@samsa/protocol/messages/elect-leaders-response";
import { listPartitionReassignmentsRequest } from "@samsa/protocol/messages/list-partition-reassignments-request";
import {
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsResponse,
} from "@samsa/protocol/messages/list-partition-reassignments-response";
import { unregisterBrokerRequest } from "@samsa/protocol/messages/unregister-broker-request";
import { unregisterBrokerResponse } from "@samsa/protocol/messages/unregister-broker-response";
import type { RawConnection } from "../requests/raw-connection.ts";

const features = [
  ["metadata.version", 7, 30],
  ["kraft.version", 0, 1],
  ["eligible.leader.replicas.version", 0, 1],
  ["group.version", 0, 1],
  ["share.version", 0, 1],
  ["streams.version", 0, 1],
  ["transaction.version", 0, 2],
].map(([name, minSupportedVersion, maxSupportedVersion]) => ({ name, minSupportedVersion, maxSupportedVersion }));

const timeoutMs = 10_000;
/** The simulated brokers have always read the whole metadata log. */
const readAll = Number.MAX_SAFE_INTEGER;

/** One controller's side of the walk. Every method returns a result that can be compared. */
export class RandomWalkController {
  readonly #controller: RawConnection;
  readonly #broker: RawConnection;
  readonly #clusterId: string;
  readonly #epochs = new Map<number, number>();
  readonly #topicIds = new Map<string, string>();
  #incarnations = 0;

  constructor(options: { controller: RawConnection; broker: RawConnection; clusterId: string }) {
    this.#controller = options.controller;
    this.#broker = options.broker;
    this.#clusterId = options.clusterId;
  }

  async register(brokerId: number, isClean: boolean): Promise<unknown> {
    const response = await this.#send([brokerRegistrationRequest, brokerRegistrationResponse, 4], {
      brokerId,
      clusterId: this.#clusterId,
      incarnationId: text(`incarnation-${brokerId}-${++this.#incarnations}`),
      listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 1, securityProtocol: 0 }],
      features: features as never,
      logDirs: [text(`directory-${brokerId}`)],
      previousBrokerEpoch: isClean ? (this.#epochs.get(brokerId) ?? -1) : -1,
    });
    if (response.errorCode === 0) this.#epochs.set(brokerId, Number(response.brokerEpoch));
    return response.errorCode;
  }

  async beat(brokerId: number, flags: { wantFence?: boolean; wantShutDown?: boolean } = {}) {
    const { errorCode, isFenced, shouldShutDown } = await this.#send(
      [brokerHeartbeatRequest, brokerHeartbeatResponse, 1],
      {
        brokerId,
        brokerEpoch: this.#epochs.get(brokerId) ?? -1,
        currentMetadataOffset: readAll,
        ...flags,
      },
    );
    return { errorCode, isFenced, shouldShutDown };
  }

  async createTopic(name: string, replicas: readonly number[], configs: Record<string, string>): Promise<void> {
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [...replicas] }],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    };
    const { topics } = await this.#send([createTopicsRequest, createTopicsResponse, 7], { topics: [topic], timeoutMs });
    assert.equal(topics[0]?.errorCode, 0, topics[0]?.errorMessage ?? "");
    this.#topicIds.set(name, topics[0]?.topicId ?? "");
  }

  /** Tries rising partition epochs until the controller accepts one, because old ones are refused. */
  async alterPartition(
    topic: string,
    { leader, leaderEpoch }: Pick<PartitionLeaderState, "leader" | "leaderEpoch">,
    isr: readonly number[],
  ) {
    for (let partitionEpoch = 0; ; partitionEpoch++) {
      const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: this.#epochs.get(brokerId) ?? -1 }));
      const partition = { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs };
      const response = await this.#send([alterPartitionRequest, alterPartitionResponse, 3], {
        brokerId: leader,
        brokerEpoch: this.#epochs.get(leader) ?? -1,
        topics: [{ topicId: this.#topicIds.get(topic) ?? "", partitions: [partition] }],
      });
      const [altered] = response.topics[0]?.partitions ?? [];
      if (altered?.errorCode !== invalidUpdateVersion) {
        // Not compared: Kafka's epoch can be higher, because it corrects such partitions with additional records.
        return { errorCode: response.errorCode, altered: { ...altered, partitionEpoch: 0 } };
      }
    }
  }

  async reassign(name: string, replicas: number[] | null, allowReplicationFactorChange: boolean): Promise<unknown> {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
    const codecs = [alterPartitionReassignmentsRequest, alterPartitionReassignmentsResponse, 1] as const;
    return this.#send(codecs, { timeoutMs, allowReplicationFactorChange, topics });
  }

  async electLeader(topic: string, electionType: number): Promise<unknown> {
    const topicPartitions = [{ topic, partitions: [0] }];
    return this.#send([electLeadersRequest, electLeadersResponse, 2], { electionType, topicPartitions, timeoutMs });
  }

  async unregister(brokerId: number): Promise<unknown> {
    return this.#send([unregisterBrokerRequest, unregisterBrokerResponse, 0], { brokerId });
  }

  async state(): Promise<{
    reassigning: ListPartitionReassignmentsResponse["topics"];
    partitions: Record<string, PartitionLeaderState>;
  }> {
    const names = [...this.#topicIds.keys()].sort();
    if (names.length === 0) return { reassigning: [], partitions: {} };
    const described = await this.#send(
      [describeTopicPartitionsRequest, describeTopicPartitionsResponse, 0],
      { topics: names.map((name) => ({ name })), responsePartitionLimit: 100 },
      this.#broker,
    );
    const listed = await this.#send([listPartitionReassignmentsRequest, listPartitionReassignmentsResponse, 0], {
      timeoutMs,
      topics: names.map((name) => ({ name, partitionIndexes: [0] })),
    });
    const partitions = described.topics.map(
      ({ name, partitions: [partition] }) => [name ?? "", led(partition)] as const,
    );
    return { reassigning: listed.topics, partitions: Object.fromEntries(partitions) };
  }

  async #send<Request, Response>(
    [request, response, version]: readonly [MessageCodec<Request>, MessageCodec<Response>, number],
    message: Encodable<Request>,
    connection = this.#controller,
  ): Promise<Response> {
    return decodeMessage(response, version, await connection.request(request, version, message));
  }
}

const invalidUpdateVersion = 95;

export interface PartitionLeaderState {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[] | null;
}

/** The result has no replicas if the broker does not know the topic yet. */
function led(partition: Partition | undefined): PartitionLeaderState {
  const replicas = partition?.replicaNodes ?? [];
  return {
    leader: partition?.leaderId ?? -1,
    leaderEpoch: partition?.leaderEpoch ?? -1,
    replicas,
    isr: partition?.isrNodes ?? [],
    // Kafka keeps replicas that a reassignment has removed (packages/metadata/README.md).
    elr: (partition?.eligibleLeaderReplicas ?? []).filter((id) => replicas.includes(id)).sort((a, b) => a - b),
    lastKnownElr: partition?.lastKnownElr ?? null,
  };
}

/** Derives a UUID from the text. */
function text(of: string): string {
  return Buffer.from(of.padEnd(16, ".").slice(-16)).toString("base64url").slice(0, 22);
}
