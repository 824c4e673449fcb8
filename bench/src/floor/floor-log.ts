/** The topics of the floor. A partition is one file, without indexes, segments, producer state or syncs. */
import assert from "node:assert/strict";
import { closeSync, mkdirSync, openSync, rmSync, writevSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorCode } from "@samsa/protocol";
import { decompress, IncrementalRecordValidator, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import {
  type AppendValidationContext,
  finishBatchValidation,
  type InvalidBatch,
  invalidBatchResult,
  type ValidBatch,
  validateAppend,
} from "../../../packages/log/src/appending/append-validation.ts";
import { appendDecompressedBytesMax } from "../../../packages/log/src/batches/batch-decompression.ts";
import { defaultLogConfig } from "../../../packages/log/src/log-config.ts";

interface Partition {
  readonly path: string;
  readonly file: number;
  endOffset: number;
  unwritten: Buffer[];
}

export class FloorLog {
  readonly #directory: string;
  readonly #topics = new Map<string, Partition[]>();
  readonly #withUnwritten: Partition[] = [];
  /** One for all batches. The topic and the partition only appear in messages. */
  readonly #context = {
    topic: "floor",
    partition: 0,
    config: defaultLogConfig,
    origin: "client" as const,
    leaderEpoch: 0,
    baseOffset: 0,
    nowMs: 0,
    turns: { spend(): void {} },
  };

  constructor(directory: string) {
    this.#directory = directory;
  }

  create(topic: string, length: number): void {
    assert(!this.#topics.has(topic), `${topic} already exists`);
    const partitions = Array.from({ length }, (_, index): Partition => {
      const path = join(this.#directory, `${topic}-${index}`, "batches.log");
      mkdirSync(dirname(path));
      return { path, file: openSync(path, "a"), endOffset: 0, unwritten: [] };
    });
    this.#topics.set(topic, partitions);
  }

  delete(topic: string): void {
    this.write();
    for (const { path, file } of this.partitionsOf(topic)) {
      closeSync(file);
      rmSync(dirname(path), { recursive: true });
    }
    this.#topics.delete(topic);
  }

  partitionsOf(topic: string): readonly Partition[] {
    return this.#topics.get(topic) ?? assert.fail(`${topic} does not exist`);
  }

  /** Returns the error code. An accepted batch must not change until `write`. */
  append(partition: Partition, batch: Buffer, nowMs: number): number {
    const context = this.#context;
    context.baseOffset = partition.endOffset;
    context.nowMs = nowMs;
    const first = validateAppend(batch, context);
    const result = first.valid === undefined ? validateLargeBatch(first.framed, context) : first;
    if (!result.valid) return result.error;
    partition.endOffset = result.lastOffset + 1;
    if (partition.unwritten.push(result.bytes) === 1) this.#withUnwritten.push(partition);
    return errorCode.NONE;
  }

  /** Makes one call for each partition with new batches. */
  write(): void {
    for (const partition of this.#withUnwritten) {
      writevSync(partition.file, partition.unwritten);
      partition.unwritten = [];
    }
    this.#withUnwritten.length = 0;
  }
}

const validator = new IncrementalRecordValidator();

/** A broker does this in steps or on another thread. No other client waits for the floor. */
function validateLargeBatch(batch: Buffer, context: AppendValidationContext): ValidBatch | InvalidBatch {
  const options = { bytesMax: appendDecompressedBytesMax, borrow: true };
  const records = decompress(recordBatch.compression(batch, 0), batch.subarray(recordBatchHeaderBytes), options);
  validator.begin(batch, 0, records, 0, records.length, false);
  validator.step(Number.POSITIVE_INFINITY);
  if (!validator.result.ok) return invalidBatchResult(errorCode.INVALID_RECORD);
  return finishBatchValidation(batch, undefined, validator.result, context);
}
