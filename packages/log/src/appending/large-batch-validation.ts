/**
 * Validates a batch that would block the event loop, because it takes long to decompress, has very many
 * records, or must be converted to another codec (large-batch.ts).
 *
 * Invariants: the result is the same as that of `validateAppend`; all memory is released when the work ends, even if it
 * is cancelled; the batch must not change until then.
 */

import { errorCode, ProtocolError } from "@samsa/protocol";
import { type Compression, compression, IncrementalRecordValidator } from "@samsa/protocol/records";
import { appendDecompressedBytesMax, isCompressedBatch } from "../batches/batch-decompression.ts";
import {
  compressIncrementally,
  eventLoopPause,
  type IncrementalWork,
  LargeBatchMemory,
  largeBatchRecordsPerStep,
  type MemoryAllocator,
  visitRecordsIncrementally,
} from "../batches/large-batch.ts";
import { KeyValidation } from "../keys/key-validation.ts";
import {
  type AppendValidationContext,
  configuredCompressionLevel,
  finishBatchValidation,
  type InvalidBatch,
  invalidBatchResult,
  mayHaveInvalidRecords,
  RecordErrorCollector,
  rebuildBatchWithCodec,
  requiresRecordKeys,
  targetCompression,
  type ValidBatch,
} from "./append-validation.ts";

export interface LargeBatchValidationContext extends MemoryAllocator {
  /** Returns the current validation context. */
  context(): AppendValidationContext;
}

export class LargeBatchValidation {
  readonly #framed: Buffer;
  readonly #tools: LargeBatchValidationContext;
  readonly #memory: LargeBatchMemory;

  /** `framed` must have a valid frame and header (`validateAppend`). */
  constructor(framed: Buffer, tools: LargeBatchValidationContext) {
    this.#framed = framed;
    this.#tools = tools;
    this.#memory = new LargeBatchMemory(tools, appendDecompressedBytesMax);
  }

  /** Releases its memory at the end, also if it is cancelled by `return()`. */
  *run(): IncrementalWork<ValidBatch | InvalidBatch> {
    try {
      return yield* this.#validate();
    } catch (error) {
      if (error instanceof ProtocolError) return invalidBatchResult(errorCode.INVALID_RECORD);
      throw error;
    } finally {
      this.#memory.release();
    }
  }

  *#validate(): IncrementalWork<ValidBatch | InvalidBatch> {
    const framed = this.#framed;
    yield eventLoopPause;
    const target = targetCompression(framed, this.#tools.context().config);
    const records = yield* this.#records(target !== undefined);
    const walker = new IncrementalRecordValidator();
    walker.begin(framed, 0, records, 0, records.length, requiresRecordKeys(this.#tools.context()));
    while (!walker.step(largeBatchRecordsPerStep)) yield eventLoopPause;
    const walk = walker.result;
    if (!walk.ok && walk.error !== "null-key") return invalidBatchResult(errorCode.INVALID_RECORD);
    const context = this.#tools.context();
    if (mayHaveInvalidRecords(framed, walk, context)) {
      const errors = new RecordErrorCollector(framed, context);
      yield* visitRecordsIncrementally(framed, records, errors.visit.bind(errors), () => errors.areEnough);
      const rejection = errors.rejection();
      if (rejection !== undefined) return rejection;
    }
    const keyed = context.config.keyIndex === "off" ? undefined : new KeyValidation(framed, context);
    if (keyed !== undefined) yield* visitRecordsIncrementally(framed, records, keyed.visit);
    if (keyed?.rejection !== undefined) return keyed.rejection;
    const converted = target === undefined ? undefined : yield* this.#converted(target, records);
    return finishBatchValidation(framed, converted, walk, this.#tools.context(), keyed?.keys);
  }

  /** Returns the decompressed records. */
  *#records(isConverted: boolean): IncrementalWork<Buffer> {
    const records = yield* this.#memory.records(this.#framed, isConverted ? 2 : 1);
    if (isConverted && !isCompressedBatch(this.#framed)) yield* this.#memory.reserve(records.length);
    return records;
  }

  *#converted(target: Compression, records: Buffer): IncrementalWork<Buffer> {
    const { config } = this.#tools.context();
    if (target === compression.NONE) {
      // One byte more than `max.message.bytes` is enough for `finishBatchValidation` to reject the batch.
      const kept = records.subarray(0, Math.min(records.length, config.maxMessageBytes + 1));
      return rebuildBatchWithCodec(this.#framed, target, kept);
    }
    return rebuildBatchWithCodec(
      this.#framed,
      target,
      yield* compressIncrementally(target, configuredCompressionLevel(target, config), records),
    );
  }
}
