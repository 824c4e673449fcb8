/**
 * One partition of the model, with its records and with what Kafka's `ProducerStateManager` knows about their
 * producers.
 */
import { errorCode } from "@samsa/protocol";
import { forEachRecord, recordBatch } from "@samsa/protocol/records";

export interface ReceivedBatch {
  readonly topic: string;
  readonly partition: number;
  readonly sizeInBytes: number;
  readonly values: readonly string[];
  /** The id of the producer; -1 when it is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
}

export interface AppendResult {
  readonly errorCode: number;
  readonly baseOffset: number;
  readonly recordErrors?: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string }[];
}

interface KnownBatch {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly baseOffset: number;
}

interface KnownProducer {
  epoch: number;
  batches: KnownBatch[];
}

const rememberedBatches = 5;
const sequences = 2 ** 31;

export function parseReceivedBatch({ topic, index }: FakePartition, records: Buffer): ReceivedBatch {
  const values: string[] = [];
  forEachRecord(records, 0, { decompressedBytesMax: 100_000_000 }, ({ value }) => values.push(String(value)));
  return {
    topic,
    partition: index,
    sizeInBytes: records.length,
    values,
    producerId: Number(recordBatch.producerId(records, 0)),
    producerEpoch: recordBatch.producerEpoch(records, 0),
    baseSequence: recordBatch.baseSequence(records, 0),
  };
}

export class FakePartition {
  readonly topic: string;
  readonly index: number;
  leader: number;
  /** The values of the records; the index is the offset. */
  readonly log: string[] = [];
  readonly #producers = new Map<number, KnownProducer>();

  constructor(topic: string, index: number, leader: number) {
    this.topic = topic;
    this.index = index;
    this.leader = leader;
  }

  append({ producerId, producerEpoch, baseSequence, values }: ReceivedBatch): AppendResult {
    const baseOffset = this.log.length;
    if (producerId >= 0) {
      const lastSequence = (baseSequence + values.length - 1) % sequences;
      const batch = { firstSequence: baseSequence, lastSequence, baseOffset };
      const known = this.#producers.get(producerId) ?? { epoch: producerEpoch, batches: [] };
      const stored = known.epoch === producerEpoch ? known.batches.find((each) => isSame(each, batch)) : undefined;
      if (stored !== undefined) return { errorCode: errorCode.NONE, baseOffset: stored.baseOffset };
      const refusal = refusalOf(known, producerEpoch, baseSequence);
      if (refusal !== errorCode.NONE) return { errorCode: refusal, baseOffset: -1 };
      const batches = known.epoch === producerEpoch ? known.batches : [];
      this.#producers.set(producerId, {
        epoch: producerEpoch,
        batches: [...batches, batch].slice(-rememberedBatches),
      });
    }
    this.log.push(...values);
    return { errorCode: errorCode.NONE, baseOffset };
  }
}

function isSame(a: KnownBatch, b: KnownBatch): boolean {
  return a.firstSequence === b.firstSequence && a.lastSequence === b.lastSequence;
}

/** Kafka accepts any sequence number from a producer that it does not know. */
function refusalOf({ epoch, batches }: KnownProducer, producerEpoch: number, baseSequence: number): number {
  if (producerEpoch < epoch) return errorCode.INVALID_PRODUCER_EPOCH;
  const last = batches.at(-1);
  if (last === undefined) return errorCode.NONE;
  const next = producerEpoch > epoch ? 0 : (last.lastSequence + 1) % sequences;
  return baseSequence === next ? errorCode.NONE : errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
}
