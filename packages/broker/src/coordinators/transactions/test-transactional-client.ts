/** For tests: a transactional producer that is controlled step by step and sends raw frames. */
import assert from "node:assert";
import { errorByCode, errorCode } from "@samsa/protocol";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import { addPartitionsToTxnResponse } from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import type { TestClient } from "../../node/test-node.ts";

export const testTransactionalId = "x";

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A client with one transaction version; each call returns the name of its error. */
export class TestTransactionalClient {
  readonly #client: TestClient;
  readonly #leader: TestClient;
  readonly #isRaised: boolean;
  producer: Producer = { producerId: -1, producerEpoch: -1 };

  /** `leader` is connected to the leader of partition 0 of `t`, `client` to the transaction coordinator. */
  constructor(client: TestClient, version: 1 | 2, leader = client) {
    this.#client = client;
    this.#leader = leader;
    this.#isRaised = version === 2;
  }

  async begin(): Promise<void> {
    const find = { keyType: 1, coordinatorKeys: [testTransactionalId] };
    await this.#client.call(findCoordinatorRequest, findCoordinatorResponse, 6, find);
    const request = { transactionalId: testTransactionalId, transactionTimeoutMs: 60_000 };
    const send = () => this.#client.call(initProducerIdRequest, initProducerIdResponse, 5, request);
    let response = await send();
    // The previous transaction is still ending.
    while (response.errorCode === errorCode.CONCURRENT_TRANSACTIONS) response = await send();
    assert.equal(response.errorCode, errorCode.NONE);
    this.producer = { producerId: Number(response.producerId), producerEpoch: response.producerEpoch };
  }

  async add(): Promise<string> {
    const response = await this.#client.call(addPartitionsToTxnRequest, addPartitionsToTxnResponse, 3, {
      v3AndBelowTransactionalId: testTransactionalId,
      v3AndBelowProducerId: this.producer.producerId,
      v3AndBelowProducerEpoch: this.producer.producerEpoch,
      v3AndBelowTopics: [{ name: "t", partitions: [0] }],
    });
    return errorCodeName(response.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode);
  }

  async write(value: string, { baseSequence = 0, version = this.#isRaised ? 12 : 9 } = {}): Promise<string> {
    const records = buildRecordBatch({
      ...this.producer,
      baseSequence,
      isTransactional: true,
      records: [{ timestamp: 0, key: null, value: Buffer.from(value) }],
    });
    const topicData = [{ name: "t", partitionData: [{ index: 0, records }] }];
    const request = { transactionalId: testTransactionalId, acks: -1, timeoutMs: 1000, topicData };
    const response = await this.#leader.call(produceRequest, produceResponse, version, request);
    return errorCodeName(response.responses[0]?.partitionResponses[0]?.errorCode);
  }

  async end(committed: boolean): Promise<string> {
    const request = { transactionalId: testTransactionalId, ...this.producer, committed };
    const response = await this.#client.call(endTxnRequest, endTxnResponse, this.#isRaised ? 5 : 4, request);
    if (this.#isRaised && response.errorCode === errorCode.NONE)
      this.producer = { producerId: Number(response.producerId), producerEpoch: response.producerEpoch };
    return errorCodeName(response.errorCode);
  }
}

export function errorCodeName(error: number | undefined): string {
  return errorByCode(error ?? errorCode.UNKNOWN_SERVER_ERROR).name;
}
