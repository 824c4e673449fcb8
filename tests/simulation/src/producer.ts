/**
 * Producers: a plain one, which sends each batch once, and an idempotent one, which retries a batch until its result is
 * known.
 *
 * Invariants: each producer has one request in flight; an idempotent producer sends the next batch after the response
 * to the last one, a plain one without waiting for a result.
 */
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch } from "@samsa/protocol/records";
import { type Client, NoResponseError } from "./client.ts";
import { producerIdsAreNew } from "./invariants.ts";
import type { PartitionLedger } from "./ledger.ts";
import { recordToSend, type SentBatch, type SentRecord, toRecordToWrite } from "./sent-records.ts";
import type { Workload } from "./workload.ts";

const produceTimeoutMs = 30_000;
const retryPauseMs = 50;
const batchRecordsMax = 6;
const valueBytesMax = 400;
const bigBatchBytes = 9000;
/** A broker accepts any first sequence number from an unknown producer. This one wraps soon. */
const firstSequence = 2 ** 31 - 20;

interface Outcome {
  readonly error: number;
  readonly baseOffset: number;
  /** Whether the broker waits for its followers before it responds (acks=all). */
  readonly isAcknowledgedByAll: boolean;
  /** The ledger's number of power failures when the request was sent. */
  readonly powerCuts: number;
}

/** `batch` is called when the request is sent. Rejects with `NoResponseError`. */
async function produce(
  workload: Workload,
  client: Client,
  ledger: PartitionLedger,
  batch: () => Buffer,
): Promise<Outcome> {
  let powerCuts = ledger.powerCuts;
  let acks = 1;
  return client.request(
    workload.apis.produce,
    () => {
      powerCuts = ledger.powerCuts;
      const topic = { name: ledger.topic, topicId: workload.topicId(ledger.topic) };
      const partitionData = [{ index: ledger.partition, records: batch() }];
      acks = workload.random.integer(2) === 0 ? 1 : -1;
      return { acks, timeoutMs: produceTimeoutMs, topicData: [{ ...topic, partitionData }] };
    },
    ({ responses }) => {
      const response = responses[0]?.partitionResponses[0];
      if (response === undefined) throw new Error("a produce answer without its partition");
      const { errorCode: error, baseOffset } = response;
      return { error, baseOffset: Number(baseOffset), isAcknowledgedByAll: acks === -1, powerCuts };
    },
  );
}

function drawRecords(workload: Workload, client: Client, order: string, firstNumber: number): SentRecord[] {
  const { random } = workload;
  const count = 1 + random.integer(batchRecordsMax);
  const isBig = random.integer(12) === 0;
  return Array.from({ length: count }, (_, index) => {
    const valueBytes = isBig ? Math.floor(bigBatchBytes / count) : random.integer(valueBytesMax);
    return recordToSend(order, firstNumber + index, client.nowMs(), valueBytes);
  });
}

function acknowledge(workload: Workload, ledger: PartitionLedger, batch: SentBatch, outcome: Outcome): void {
  ledger.acknowledge(batch, outcome.baseOffset, outcome.powerCuts);
  workload.counts.recordsAcknowledged += batch.records.length;
}

/** Each batch is sent once; without a response, it is unknown whether it was or will be stored. */
export async function runPlainProducer(workload: Workload, client: Client): Promise<void> {
  let number = 0;
  while (!workload.endOfWriting) {
    await workload.breathe(client);
    const ledger = workload.drawPartition();
    let batch: SentBatch | undefined;
    try {
      const outcome = await produce(workload, client, ledger, () => {
        // Requests from the last connection may arrive later than those of this one, so each connection has its own
        // order.
        const records = drawRecords(workload, client, `${client.name}.${client.connectionNumber}`, number);
        number += records.length;
        batch = ledger.note(records);
        return buildRecordBatch({ records: records.map(toRecordToWrite), compression: workload.compression });
      });
      if (batch === undefined) throw new Error("an answer to nothing");
      if (outcome.error === errorCode.NONE) acknowledge(workload, ledger, batch, outcome);
      else if (!mayBeStored(outcome)) batch.outcome = "refused";
      if (outcome.error !== errorCode.NONE) await client.sleep(retryPauseMs);
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      workload.counts.requestsWithoutResponse++;
    }
  }
}

/**
 * The batch may be stored in spite of the error if the storage failed, or if the leader was replaced while it waited
 * for its followers.
 */
function mayBeStored({ error, isAcknowledgedByAll }: Outcome): boolean {
  return error === errorCode.KAFKA_STORAGE_ERROR || (error === errorCode.NOT_LEADER_OR_FOLLOWER && isAcknowledgedByAll);
}

/** Errors after which the same batch is sent again. */
const passingErrors: ReadonlySet<number> = new Set([
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.LEADER_NOT_AVAILABLE,
  errorCode.REQUEST_TIMED_OUT,
]);

/** The broker has lost the producer's sequence numbers, which only a power failure may cause. */
const lostStateErrors: ReadonlySet<number> = new Set([
  errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCode.UNKNOWN_PRODUCER_ID,
]);

export async function runIdempotentProducer(workload: Workload, client: Client): Promise<void> {
  const producer = new IdempotentProducer(workload, client);
  while (!workload.endOfWriting) {
    await workload.breathe(client);
    await producer.sendNext(workload.drawPartition());
  }
}

class IdempotentProducer {
  readonly #workload: Workload;
  readonly #client: Client;
  #number = 0;
  #producerId = -1;
  #powerCuts = 0;
  #sequences = new Map<PartitionLedger, number>();

  constructor(workload: Workload, client: Client) {
    this.#workload = workload;
    this.#client = client;
  }

  /** Resolves when the batch's result is known. */
  async sendNext(ledger: PartitionLedger): Promise<void> {
    if (this.#producerId < 0) await this.#takeProducerId(ledger);
    const baseSequence = this.#sequences.get(ledger) ?? firstSequence;
    const records = drawRecords(this.#workload, this.#client, this.#client.name, this.#number);
    this.#number += records.length;
    const batch = ledger.note(records);
    const producerId = this.#producerId;
    const identity = { producerId, producerEpoch: 0, baseSequence };
    for (;;) {
      const outcome = await this.#attempt(ledger, () =>
        buildRecordBatch({
          records: records.map(toRecordToWrite),
          compression: this.#workload.compression,
          ...identity,
        }),
      );
      if (outcome?.error === errorCode.NONE) {
        acknowledge(this.#workload, ledger, batch, outcome);
        this.#sequences.set(ledger, (baseSequence + records.length) % 2 ** 31);
        return;
      }
      if (outcome !== undefined && lostStateErrors.has(outcome.error)) {
        if (ledger.powerCuts === this.#powerCuts) throw new Error(`${ledger.name} refused sequence ${baseSequence}`);
        this.#producerId = -1;
        return;
      }
      if (outcome !== undefined && !passingErrors.has(outcome.error)) {
        throw new Error(`${ledger.name} refused a batch: error ${outcome.error}`);
      }
      await this.#client.sleep(retryPauseMs);
    }
  }

  async #attempt(ledger: PartitionLedger, batch: () => Buffer): Promise<Outcome | undefined> {
    try {
      return await produce(this.#workload, this.#client, ledger, batch);
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      this.#workload.counts.requestsWithoutResponse++;
      return undefined;
    }
  }

  async #takeProducerId(ledger: PartitionLedger): Promise<void> {
    while (this.#producerId < 0) {
      try {
        this.#producerId = await this.#client.request(
          this.#workload.apis.initProducerId,
          () => ({ transactionalId: null, transactionTimeoutMs: 2 ** 31 - 1, producerId: -1, producerEpoch: -1 }),
          (response) => (response.errorCode === errorCode.NONE ? Number(response.producerId) : -1),
        );
      } catch (error) {
        if (!(error instanceof NoResponseError)) throw error;
      }
      if (this.#producerId < 0) await this.#client.sleep(retryPauseMs);
    }
    producerIdsAreNew(this.#workload.producerIds, this.#producerId);
    this.#workload.producerIds.add(this.#producerId);
    this.#workload.counts.producerIds++;
    this.#sequences = new Map();
    this.#powerCuts = ledger.powerCuts;
  }
}
