/** Generates load for coordinators with raw frames: offset commits, heartbeats of both protocols, transactions. */
import assert from "node:assert/strict";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { decodeMessage, type Encodable, encodeRequestFrame, errorCode, type MessageCodec } from "@samsa/protocol";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { FrameSender } from "./raw-load.ts";

/** The topic of the committed offsets and of the transactions' records. */
export const groupTopic = "groups";
const keyType = { group: 0, transaction: 1 } as const;
const sessionTimeoutMs = 45_000;
const depth = 32;
const retryMs = 20;
const retryMsMax = 60_000;

async function send<Q, R>(
  connection: RawConnection,
  [request, response, version]: readonly [MessageCodec<Q>, MessageCodec<R>, number],
  message: Encodable<Q>,
): Promise<R> {
  return decodeMessage(response, version, await connection.request(request, version, message));
}

/** Coordinators are created and loaded when they are first used. */
async function untilAccepted<R>(work: () => Promise<R>, errorOf: (response: R) => number | undefined): Promise<R> {
  const deadlineMs = performance.now() + retryMsMax;
  for (;;) {
    const response = await work();
    const error = errorOf(response);
    if (error === errorCode.NONE) return response;
    assert(performance.now() < deadlineMs, `still refused with error ${error}`);
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

async function findCoordinator(connection: RawConnection, type: number, key: string): Promise<void> {
  const message = { keyType: type, coordinatorKeys: [key] };
  await untilAccepted(
    () => send(connection, [findCoordinatorRequest, findCoordinatorResponse, 4], message),
    ({ coordinators }) => coordinators[0]?.errorCode,
  );
}

function frameOf<Q>(codec: MessageCodec<Q>, version: number, message: Encodable<Q>): Buffer {
  return Buffer.concat(encodeRequestFrame(codec, version, 1, "bench", message));
}

async function sendFrames(bootstrap: string, frames: readonly Buffer[], count: number): Promise<void> {
  const sender = await FrameSender.open(bootstrap);
  await sender.sendAll(count, depth, (index) => frames[index % frames.length] as Buffer);
  sender.socket.destroy();
}

/** Commits one offset per request, for groups without members. Returns a function that sends `count` requests. */
export async function commitLoad(bootstrap: string, groups: number): Promise<(count: number) => Promise<void>> {
  const version = 8;
  const messages = Array.from({ length: groups }, (_, index) => ({
    groupId: `commits-${index}`,
    topics: [{ name: groupTopic, partitions: [{ partitionIndex: 0, committedOffset: index, committedMetadata: "" }] }],
  }));
  const connection = await openRawConnection(bootstrap);
  await findCoordinator(connection, keyType.group, "commits-0");
  for (const message of messages) {
    await untilAccepted(
      () => send(connection, [offsetCommitRequest, offsetCommitResponse, version], message),
      ({ topics }) => topics[0]?.partitions[0]?.errorCode,
    );
  }
  connection.close();
  const frames = messages.map((message) => frameOf(offsetCommitRequest, version, message));
  return (count) => sendFrames(bootstrap, frames, count);
}

/** Sends heartbeats of classic groups with one member each. */
export async function heartbeatLoad(bootstrap: string, groups: number): Promise<(count: number) => Promise<void>> {
  const connection = await openRawConnection(bootstrap);
  await findCoordinator(connection, keyType.group, "heartbeats-0");
  const frames: Buffer[] = [];
  for (let index = 0; index < groups; index++) {
    const groupId = `heartbeats-${index}`;
    const member = await joinClassic(connection, groupId);
    frames.push(frameOf(heartbeatRequest, 4, { groupId, ...member }));
  }
  connection.close();
  return (count) => sendFrames(bootstrap, frames, count);
}

async function joinClassic(connection: RawConnection, groupId: string) {
  const protocols = [{ name: "range", metadata: Buffer.alloc(0) }];
  const timeouts = { sessionTimeoutMs, rebalanceTimeoutMs: sessionTimeoutMs };
  // Version 3 accepts a member without an id at once.
  const joined = await untilAccepted(
    () =>
      send(connection, [joinGroupRequest, joinGroupResponse, 3], {
        groupId,
        protocolType: "consumer",
        protocols,
        ...timeouts,
      }),
    ({ errorCode: error }) => error,
  );
  const { memberId, generationId } = joined;
  const assignments = [{ memberId, assignment: Buffer.alloc(0) }];
  const synced = await send(connection, [syncGroupRequest, syncGroupResponse, 3], {
    groupId,
    generationId,
    memberId,
    assignments,
  });
  assert.equal(synced.errorCode, errorCode.NONE);
  return { memberId, generationId };
}

/** Sends heartbeats of consumer groups (KIP-848) with one member each. */
export async function consumerHeartbeatLoad(
  bootstrap: string,
  groups: number,
): Promise<(count: number) => Promise<void>> {
  const codecs = [consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse, 0] as const;
  const connection = await openRawConnection(bootstrap);
  const frames: Buffer[] = [];
  for (let index = 0; index < groups; index++) {
    const groupId = `consumers-${index}`;
    const joining = {
      groupId,
      memberId: "",
      memberEpoch: 0,
      rebalanceTimeoutMs: sessionTimeoutMs,
      subscribedTopicNames: [groupTopic],
      topicPartitions: [],
    };
    const joined = await untilAccepted(
      () => send(connection, codecs, joining),
      ({ errorCode: error }) => error,
    );
    const { memberId, memberEpoch } = joined;
    assert(memberId !== null);
    const topicPartitions = joined.assignment?.topicPartitions ?? [];
    await send(connection, codecs, { groupId, memberId, memberEpoch, topicPartitions });
    frames.push(frameOf(consumerGroupHeartbeatRequest, 0, { groupId, memberId, memberEpoch }));
  }
  connection.close();
  return (count) => sendFrames(bootstrap, frames, count);
}

/**
 * Runs transactions with one record each, like producers since Kafka 4: the broker adds the partition, and the end of
 * the transaction returns a new epoch.
 */
export async function runTransactions(bootstrap: string, producers: number, count: number): Promise<void> {
  await Promise.all(
    Array.from({ length: producers }, async (_, index) => {
      const producer = await TransactionalProducer.open(bootstrap, `transactions-${index}`);
      for (let done = 0; done < count / producers; done++) await producer.transact();
      producer.close();
    }),
  );
}

class TransactionalProducer {
  readonly #connection: RawConnection;
  readonly #transactionalId: string;
  #producerId: number;
  #epoch: number;

  private constructor(connection: RawConnection, transactionalId: string, producerId: number, epoch: number) {
    this.#connection = connection;
    this.#transactionalId = transactionalId;
    this.#producerId = producerId;
    this.#epoch = epoch;
  }

  static async open(bootstrap: string, transactionalId: string): Promise<TransactionalProducer> {
    const connection = await openRawConnection(bootstrap);
    await findCoordinator(connection, keyType.transaction, transactionalId);
    const message = { transactionalId, transactionTimeoutMs: sessionTimeoutMs, producerId: -1, producerEpoch: -1 };
    const { producerId, producerEpoch } = await untilAccepted(
      () => send(connection, [initProducerIdRequest, initProducerIdResponse, 5], message),
      ({ errorCode: error }) => error,
    );
    return new TransactionalProducer(connection, transactionalId, Number(producerId), producerEpoch);
  }

  async transact(): Promise<void> {
    const producer = { producerId: this.#producerId, producerEpoch: this.#epoch };
    const value = Buffer.alloc(100, "v");
    const records = buildRecordBatch({
      records: [{ timestamp: Date.now(), key: null, value }],
      ...producer,
      baseSequence: 0,
      isTransactional: true,
    });
    const produced = {
      transactionalId: this.#transactionalId,
      acks: -1,
      timeoutMs: retryMsMax,
      topicData: [{ name: groupTopic, partitionData: [{ index: 0, records }] }],
    };
    await untilAccepted(
      () => send(this.#connection, [produceRequest, produceResponse, 12], produced),
      ({ responses }) => responses[0]?.partitionResponses[0]?.errorCode,
    );
    const ended = await untilAccepted(
      () =>
        send(this.#connection, [endTxnRequest, endTxnResponse, 5], {
          transactionalId: this.#transactionalId,
          committed: true,
          ...producer,
        }),
      ({ errorCode: error }) => error,
    );
    this.#producerId = Number(ended.producerId);
    this.#epoch = ended.producerEpoch;
  }

  close(): void {
    this.#connection.close();
  }
}
