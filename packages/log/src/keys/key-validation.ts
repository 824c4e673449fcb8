/** The part of an append's validation that only topics with a key index have. */
import { errorCode, murmur2PartitionForRange } from "@samsa/protocol";
import { type RecordView, recordBatch } from "@samsa/protocol/records";
import type { AppendValidationContext, InvalidBatch } from "../appending/append-validation.ts";
import { BatchKeys, batchKeysMax } from "./batch-keys.ts";

export class KeyValidation {
  /** Undefined if the batch is left to the background. */
  readonly keys: BatchKeys | undefined;
  /** Set by the first record of a strict topic that belongs to another partition. */
  rejection: InvalidBatch | undefined;
  readonly #context: AppendValidationContext;
  readonly #isControl: boolean;
  /** 1 if every key may be in this partition. */
  readonly #partitionCount: number;

  constructor(b: Buffer, context: AppendValidationContext) {
    const { keySeed, config } = context;
    this.#context = context;
    this.#isControl = recordBatch.isControl(b, 0);
    this.#partitionCount = config.strictPartitionCount ?? 1;
    if (keySeed !== undefined && recordBatch.recordCount(b, 0) <= batchKeysMax) this.keys = new BatchKeys(keySeed, b);
  }

  readonly visit = (record: RecordView): void => {
    if (this.#isControl) return;
    this.keys?.visit(record);
    if (this.#partitionCount === 1 || record.keyLength < 0) return;
    const right = murmur2PartitionForRange(record.bytes, record.keyStart, record.keyLength, this.#partitionCount);
    if (right !== this.#context.partition) this.rejection ??= this.#misplaced(record.index, right);
  };

  #misplaced(batchIndex: number, right: number): InvalidBatch {
    const { topic, partition } = this.#context;
    const message =
      `A record for partition ${partition} of ${topic} has a key that belongs to partition ${right}. ` +
      "The topic has samsa.key.index=strict, so producers must use the murmur2 partitioner of Java's client " +
      "(librdkafka: partitioner=murmur2_random). With samsa.key.index=on, the topic accepts any partition.";
    const recordErrors = [{ batchIndex, message }];
    return { valid: false, error: errorCode.INVALID_RECORD, errorMessage: message, recordErrors };
  }
}
