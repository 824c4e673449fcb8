/**
 * A job's group membership, with either protocol: its partitions and its generation.
 *
 * Invariant: `owned` has the partitions that the coordinator has assigned and not revoked, as far as the member knows.
 */
import { errorCode } from "@samsa/protocol";
import type { Client } from "../client.ts";
import { copyApis } from "./copy-apis.ts";
import { assertNoError } from "./refused-error.ts";

const sessionTimeoutMs = 1500;
const rebalanceTimeoutMs = 1500;
const protocolType = "consumer";
const protocolName = "in-turn";

export interface Membership {
  readonly memberId: string;
  /** The generation, or the member epoch. */
  readonly epoch: number;
  readonly owned: readonly number[];
  /** Resolves when the group has assigned its partitions. Rejects with `RefusedError` or `NoResponseError`. */
  join(): Promise<void>;
  /** Must be called frequently. Rejects if the member must rejoin. */
  heartbeat(): Promise<void>;
}

export interface GroupOptions {
  readonly client: Client;
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: number;
}

/** JoinGroup and SyncGroup; the leader assigns the partitions round-robin. */
export class ClassicMembership implements Membership {
  memberId = "";
  epoch = -1;
  owned: readonly number[] = [];
  readonly #options: GroupOptions;

  constructor(options: GroupOptions) {
    this.#options = options;
  }

  async join(): Promise<void> {
    this.owned = [];
    const { client, groupId, partitions } = this.#options;
    const joined = await client.request(
      copyApis.joinGroup,
      () => ({
        groupId,
        sessionTimeoutMs,
        rebalanceTimeoutMs,
        memberId: this.memberId,
        protocolType,
        protocols: [{ name: protocolName, metadata: Buffer.from(client.name) }],
      }),
      ({ errorCode: error, memberId, generationId, members, leader }) => ({
        error,
        memberId,
        generationId,
        isLeader: leader === memberId,
        others: members.map((member) => member.memberId),
      }),
    );
    if (joined.error === errorCode.MEMBER_ID_REQUIRED) this.memberId = joined.memberId;
    if (joined.error === errorCode.UNKNOWN_MEMBER_ID) this.memberId = "";
    assertNoError("JoinGroup", joined.error);
    this.memberId = joined.memberId;
    this.epoch = joined.generationId;
    const assignments = joined.isLeader ? assignInTurn(joined.others, partitions) : [];
    this.owned = await client.request(
      copyApis.syncGroup,
      () => ({ groupId, generationId: this.epoch, memberId: this.memberId, protocolType, protocolName, assignments }),
      ({ errorCode: error, assignment }) => {
        assertNoError("SyncGroup", error);
        return [...assignment];
      },
    );
  }

  async heartbeat(): Promise<void> {
    const { client, groupId } = this.#options;
    await client.request(
      copyApis.heartbeat,
      () => ({ groupId, generationId: this.epoch, memberId: this.memberId }),
      ({ errorCode: error }) => {
        if (error === errorCode.UNKNOWN_MEMBER_ID) this.memberId = "";
        assertNoError("Heartbeat", error);
      },
    );
  }
}

/** An assignment has one byte for each partition. */
function assignInTurn(members: readonly string[], partitions: number) {
  const sorted = members.toSorted();
  return sorted.map((memberId, at) => {
    const owned = Array.from({ length: partitions }, (_, index) => index).filter((i) => i % sorted.length === at);
    return { memberId, assignment: Buffer.from(owned) };
  });
}

/** ConsumerGroupHeartbeat (KIP-848): the broker assigns and revokes partitions with its heartbeat responses. */
export class ConsumerMembership implements Membership {
  memberId: string;
  epoch = 0;
  owned: readonly number[] = [];
  readonly #options: GroupOptions;
  readonly #topicId: () => string;

  constructor(options: GroupOptions, identity: { readonly memberId: string; readonly topicId: () => string }) {
    this.#options = options;
    this.memberId = identity.memberId;
    this.#topicId = identity.topicId;
  }

  async join(): Promise<void> {
    this.epoch = 0;
    this.owned = [];
    await this.#beat(true);
  }

  heartbeat(): Promise<void> {
    return this.#beat(false);
  }

  async #beat(isFirst: boolean): Promise<void> {
    const { client, groupId, topic } = this.#options;
    const before = this.owned;
    await client.request(
      copyApis.consumerGroupHeartbeat,
      () => ({
        groupId,
        memberId: this.memberId,
        memberEpoch: this.epoch,
        rebalanceTimeoutMs: isFirst ? rebalanceTimeoutMs : -1,
        subscribedTopicNames: isFirst ? [topic] : null,
        topicPartitions: this.owned.length === 0 ? [] : [{ topicId: this.#topicId(), partitions: [...this.owned] }],
      }),
      ({ errorCode: error, memberEpoch, assignment }) => {
        assertNoError("ConsumerGroupHeartbeat", error);
        this.epoch = memberEpoch;
        if (assignment !== null) this.owned = assignment.topicPartitions.flatMap(({ partitions }) => [...partitions]);
      },
    );
    // Confirms the revocation at once, because the job does no work between two heartbeats.
    if (!isFirst && before.some((index) => !this.owned.includes(index))) await this.#beat(false);
  }
}
