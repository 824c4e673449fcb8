/**
 * Writes to one partition that must have a single writer at a time, such as a state that several processes replay. A
 * new writer fences the earlier ones by their common transactional id. Nothing is transactional, so the log gets no
 * markers, which some readers cannot handle.
 *
 * Invariant: between the first record after `takeOver` and the next failure, no earlier writer can write.
 */
import { errorCode } from "@samsa/protocol";
import { compression, RecordBatchWriter, type WritableValue } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import type { ConnectionPurpose } from "../connections/connections.ts";
import { KafkaError } from "../kafka-error.ts";
import { requirePartitionLeader } from "../offsets/list-offsets.ts";
import type { TopicPartition } from "../offsets/topic-partition.ts";
import { ProducerIdentity } from "./producer-identity.ts";
import { produceApi } from "./sending/produce-request.ts";

export interface FencedWriterOptions extends TopicPartition {
  readonly transactionalId: string;
}

export interface RecordToAppend {
  readonly key: WritableValue;
  readonly value: WritableValue;
}

const initialBytes = 1024;
/** Every epoch begins at 0. */
const firstSequence = 0;
/** Required by the request, though there are no transactions. */
const transactionTimeoutMs = 60_000;

export class FencedWriter {
  readonly #cluster: Cluster;
  readonly #options: FencedWriterOptions;
  #identity: ProducerIdentity | undefined;
  #sequence = firstSequence;

  constructor(cluster: Cluster, options: FencedWriterOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Earlier writers are fenced as soon as this one has written its first record. */
  async takeOver(deadline: Deadline): Promise<void> {
    const { transactionalId } = this.#options;
    this.#identity = undefined;
    // Without the previous epoch, the request is never refused.
    const identity = new ProducerIdentity(this.#cluster, { transactionalId, transactionTimeoutMs });
    await identity.begin(deadline);
    this.#identity = identity;
    this.#sequence = firstSequence;
  }

  /**
   * Stores the records together, and returns the offset after them. Only one call may run at a time. Rejects with
   * INVALID_PRODUCER_EPOCH if another writer has taken over. After any other error they may be stored nevertheless, and
   * `takeOver` must be called before the next records.
   */
  async append(records: readonly RecordToAppend[], deadline: Deadline): Promise<number> {
    const { topic, partition } = this.#options;
    const identity = this.#identity;
    if (identity === undefined)
      throw new KafkaError(
        "INVALID_PRODUCER_EPOCH",
        `topic ${topic} may have another writer; call takeOver() before writing`,
      );
    this.#identity = undefined;
    const bytes = this.#batchOf(records, identity);
    const offset = await appendBatch(this.#cluster, { topic, partition }, bytes, { deadline });
    this.#identity = identity;
    this.#sequence += records.length;
    return offset + records.length;
  }

  #batchOf(records: readonly RecordToAppend[], { producerId, producerEpoch }: ProducerIdentity): Buffer {
    const batch = new RecordBatchWriter(initialBytes);
    const nowMs = this.#cluster.world.clock.nowMs();
    for (const { key, value } of records) batch.append(nowMs, key, value);
    const baseSequence = this.#sequence;
    return batch.finish({
      compression: compression.NONE,
      producerId,
      producerEpoch,
      baseSequence,
      isTransactional: false,
    });
  }
}

interface AppendOptions {
  readonly deadline: Deadline;
  readonly purpose?: ConnectionPurpose;
  /** Called before each request that can store the batch. */
  readonly onAttempt?: () => void;
}

/** Returns the offset of the batch's first record. A missing topic is not created. */
export function appendBatch(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  bytes: Buffer,
  { deadline, purpose = "administration", onAttempt }: AppendOptions,
): Promise<number> {
  const what = `writing to ${topic}-${partition}`;
  return cluster.persist(what, deadline, async () => {
    await cluster.topic(topic, deadline);
    if (cluster.isOld) await cluster.refresh(deadline);
    const broker = requirePartitionLeader(cluster, topic, partition);
    const topicData = [{ name: topic, partitionData: [{ index: partition, records: bytes }] }];
    const message = {
      transactionalId: null,
      acks: -1,
      timeoutMs: Math.ceil(deadline.leftMs),
      topicData,
    };
    onAttempt?.();
    const { responses } = await cluster.send({ broker }, produceApi, () => message, { deadline, purpose });
    const returned = responses[0]?.partitionResponses[0];
    const code = returned?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) throw KafkaError.ofCode(code, what, returned?.errorMessage, "WRITE");
    return Number(returned?.baseOffset);
  });
}
