/**
 * A transactional producer by raw frames, like clients since Kafka 4 (KIP-890): the broker itself adds partitions to
 * the transaction.
 */
import type { Int64 } from "@samsa/protocol";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { txnOffsetCommitRequest } from "@samsa/protocol/messages/txn-offset-commit-request";
import { txnOffsetCommitResponse } from "@samsa/protocol/messages/txn-offset-commit-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import type { RawConnection } from "./raw-connection.ts";
import { findCoordinator, sendRequest } from "./raw-coordinators.ts";
import type { OffsetToCommit, RawMember } from "./raw-groups.ts";

const initProducerId = { request: initProducerIdRequest, response: initProducerIdResponse, version: 5 };
const produce = { request: produceRequest, response: produceResponse, version: 12 };
const txnOffsetCommit = { request: txnOffsetCommitRequest, response: txnOffsetCommitResponse, version: 5 };
const endTxn = { request: endTxnRequest, response: endTxnResponse, version: 5 };

export class TransactionalProducer {
  /** The connection to the current broker. */
  connection: RawConnection;
  readonly #transactionalId: string;
  /** Partition → sequence number of the next record in the current epoch. */
  readonly #sequences = new Map<string, number>();
  #producerId = -1;
  #epoch = -1;

  constructor(connection: RawConnection, transactionalId: string) {
    this.connection = connection;
    this.#transactionalId = transactionalId;
  }

  get #identity() {
    return { transactionalId: this.#transactionalId, producerId: this.#producerId, producerEpoch: this.#epoch };
  }

  /** Also aborts an open transaction of the previous producer with this id. */
  async begin(transactionTimeoutMs = 60_000): Promise<void> {
    await findCoordinator(this.connection, "transaction", this.#transactionalId);
    const message = { transactionalId: this.#transactionalId, transactionTimeoutMs };
    this.#become(await sendRequest(this.connection, initProducerId, message));
  }

  async send(topic: string, partition: number, values: readonly string[]): Promise<void> {
    const key = `${topic}-${partition}`;
    const baseSequence = this.#sequences.get(key) ?? 0;
    const records = buildRecordBatch({
      producerId: this.#producerId,
      producerEpoch: this.#epoch,
      baseSequence,
      isTransactional: true,
      records: values.map((value) => ({ timestamp: 1_700_000_000_000, key: null, value: Buffer.from(value) })),
    });
    await sendRequest(this.connection, produce, {
      transactionalId: this.#transactionalId,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    });
    this.#sequences.set(key, baseSequence + values.length);
  }

  async commitOffsets(member: RawMember, offsets: readonly OffsetToCommit[]): Promise<void> {
    await findCoordinator(this.connection, "group", member.groupId);
    await sendRequest(this.connection, txnOffsetCommit, {
      ...this.#identity,
      groupId: member.groupId,
      memberId: member.memberId,
      generationIdOrMemberEpoch: member.generation,
      topics: offsets.map(({ topic, partition, offset, metadata = "" }) => ({
        name: topic,
        partitions: [{ partitionIndex: partition, committedOffset: offset, committedMetadata: metadata }],
      })),
    });
  }

  async end(committed: boolean): Promise<void> {
    this.#become(await sendRequest(this.connection, endTxn, { ...this.#identity, committed }));
  }

  #become({ producerId, producerEpoch }: { readonly producerId: Int64; readonly producerEpoch: number }): void {
    this.#producerId = Number(producerId);
    this.#epoch = producerEpoch;
    this.#sequences.clear();
  }
}
