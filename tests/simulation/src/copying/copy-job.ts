/**
 * A typical exactly-once job: it reads its group's partitions, writes the records to another topic, and commits the
 * offsets in the same transaction. After any error it starts again from the committed state.
 */
import { buildRecordBatch, findBatchEndPosition, forEachRecord } from "@samsa/protocol/records";
import { type Client, NoResponseError } from "../client.ts";
import { copyApis, type TransactionApis } from "./copy-apis.ts";
import type { Membership } from "./membership.ts";
import { assertNoError, RefusedError } from "./refused-error.ts";

const transactionTimeoutMs = 3000;
const produceTimeoutMs = 1000;
const retryPauseMs = 60;
/** Short enough that most faults occur during a transaction. */
const roundPauseMs = 5;
const recordsPerTransactionMax = 3;
const fetchBytesMax = 4000;

export interface CopyJobOptions {
  readonly client: Client;
  readonly membership: Membership;
  readonly apis: TransactionApis;
  readonly groupId: string;
  readonly input: string;
  readonly output: string;
  /** Whether to abort a transaction that could be committed. */
  readonly drawAbort: () => boolean;
  /** Whether the response to the end of a transaction is lost, so that the job does not know the result. */
  readonly drawLostResponse: () => boolean;
  readonly isOver: () => boolean;
}

export class CopyJob {
  readonly transactions = { committed: 0, aborted: 0 };
  readonly #options: CopyJobOptions;
  #producer = { producerId: -1, producerEpoch: -1 };
  #sequences = new Map<number, number>();
  #positions = new Map<number, number>();

  constructor(options: CopyJobOptions) {
    this.#options = options;
  }

  async run(): Promise<void> {
    const { client, membership, isOver } = this.#options;
    while (!isOver()) {
      try {
        await this.#begin();
        while (!isOver()) {
          await membership.heartbeat();
          this.#forgetLost();
          for (const partition of membership.owned) await this.#copy(partition);
          await client.sleep(roundPauseMs);
        }
      } catch (error) {
        if (!(error instanceof NoResponseError || error instanceof RefusedError)) throw error;
        await client.sleep(retryPauseMs);
      }
    }
  }

  /** A new producer epoch aborts any open transaction of the previous one. */
  async #begin(): Promise<void> {
    const { client, membership } = this.#options;
    const transactionalId = client.name;
    this.#producer = await client.request(
      copyApis.initProducerId,
      () => ({ transactionalId, transactionTimeoutMs, producerId: -1, producerEpoch: -1 }),
      ({ errorCode: error, producerId, producerEpoch }) => {
        assertNoError("InitProducerId", error);
        return { producerId: Number(producerId), producerEpoch };
      },
    );
    this.#sequences = new Map();
    this.#positions = new Map();
    await membership.join();
  }

  /** Forgets revoked partitions, since other members have continued with them. */
  #forgetLost(): void {
    const { owned } = this.#options.membership;
    for (const partition of this.#positions.keys()) if (!owned.includes(partition)) this.#positions.delete(partition);
  }

  async #copy(partition: number): Promise<void> {
    const position = this.#positions.get(partition) ?? (await this.#committedOffset(partition));
    this.#positions.set(partition, position);
    const values = await this.#read(partition, position);
    if (values.length === 0) return;
    const isAborted = this.#options.drawAbort();
    await this.#write(partition, values);
    await this.#commitOffset(partition, position + values.length);
    await this.#end(!isAborted);
    if (this.#options.drawLostResponse()) throw new NoResponseError("the answer to EndTxn got lost");
    if (isAborted) this.transactions.aborted++;
    else {
      this.transactions.committed++;
      this.#positions.set(partition, position + values.length);
    }
  }

  /** Waits for open transactions that contain offsets of the partition. */
  #committedOffset(partition: number): Promise<number> {
    const { client, groupId, input, membership } = this.#options;
    const topics = [{ name: input, partitionIndexes: [partition] }];
    return client.request(
      copyApis.offsetFetch,
      () => ({
        groups: [{ groupId, memberId: membership.memberId, memberEpoch: membership.epoch, topics }],
        requireStable: true,
      }),
      ({ groups: [group] }) => {
        assertNoError("OffsetFetch", group?.errorCode);
        const found = group?.topics[0]?.partitions[0];
        assertNoError("OffsetFetch", found?.errorCode);
        return Math.max(0, Number(found?.committedOffset));
      },
    );
  }

  #read(partition: number, position: number): Promise<string[]> {
    const { client, input } = this.#options;
    const requested = { partition, fetchOffset: position, partitionMaxBytes: fetchBytesMax };
    return client.request(
      copyApis.fetch,
      () => ({ maxWaitMs: 0, minBytes: 0, sessionEpoch: -1, topics: [{ topic: input, partitions: [requested] }] }),
      ({ responses }) => {
        const data = responses[0]?.partitions[0];
        assertNoError("Fetch", data?.errorCode);
        const values: string[] = [];
        const bytes = data?.records ?? Buffer.alloc(0);
        for (let at = 0; at < bytes.length; at = findBatchEndPosition(bytes, at)) {
          forEachRecord(bytes, at, { decompressedBytesMax: bytes.length }, ({ offset, value }) => {
            if (offset >= position) values.push(value?.toString() ?? "");
          });
        }
        return values.slice(0, recordsPerTransactionMax);
      },
    );
  }

  async #write(partition: number, values: readonly string[]): Promise<void> {
    const { client, apis, output } = this.#options;
    const transactionalId = client.name;
    if (!apis.isSecondPart) {
      const v3AndBelowTopics = [{ name: output, partitions: [partition] }];
      await client.request(
        apis.addPartitions,
        () => ({
          v3AndBelowTransactionalId: transactionalId,
          v3AndBelowProducerId: this.#producer.producerId,
          v3AndBelowProducerEpoch: this.#producer.producerEpoch,
          v3AndBelowTopics,
        }),
        ({ resultsByTopicV3AndBelow: [topic] }) =>
          assertNoError("AddPartitionsToTxn", topic?.resultsByPartition[0]?.partitionErrorCode),
      );
    }
    const baseSequence = this.#sequences.get(partition) ?? 0;
    const records = buildRecordBatch({
      records: values.map((value) => ({ timestamp: client.nowMs(), key: null, value: Buffer.from(value) })),
      ...this.#producer,
      baseSequence,
      isTransactional: true,
    });
    await client.request(
      apis.produce,
      () => ({
        transactionalId,
        acks: -1,
        timeoutMs: produceTimeoutMs,
        topicData: [{ name: output, partitionData: [{ index: partition, records }] }],
      }),
      ({ responses }) => assertNoError("Produce", responses[0]?.partitionResponses[0]?.errorCode),
    );
    this.#sequences.set(partition, baseSequence + values.length);
  }

  async #commitOffset(partition: number, committedOffset: number): Promise<void> {
    const { client, apis, groupId, input, membership } = this.#options;
    const transactionalId = client.name;
    if (!apis.isSecondPart) {
      await client.request(
        apis.addOffsets,
        () => ({ transactionalId, ...this.#producer, groupId }),
        ({ errorCode: error }) => assertNoError("AddOffsetsToTxn", error),
      );
    }
    const partitions = [{ partitionIndex: partition, committedOffset, committedMetadata: "" }];
    await client.request(
      apis.commitOffsets,
      () => ({
        transactionalId,
        groupId,
        ...this.#producer,
        generationIdOrMemberEpoch: membership.epoch,
        memberId: membership.memberId,
        topics: [{ name: input, partitions }],
      }),
      ({ topics }) => assertNoError("TxnOffsetCommit", topics[0]?.partitions[0]?.errorCode),
    );
  }

  async #end(committed: boolean): Promise<void> {
    const { client, apis } = this.#options;
    const next = await client.request(
      apis.end,
      () => ({ transactionalId: client.name, ...this.#producer, committed }),
      ({ errorCode: error, producerId, producerEpoch }) => {
        assertNoError("EndTxn", error);
        return { producerId: Number(producerId), producerEpoch };
      },
    );
    if (!apis.isSecondPart) return;
    this.#producer = next;
    this.#sequences = new Map();
  }
}
