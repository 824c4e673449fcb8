/**
 * Verifies or adds the partitions of a Produce request at the transaction coordinator, once for all of them. Converts
 * its errors into those that producers know.
 */
import { toPartitionSet } from "@samsa/coordinator";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { ProduceRequest } from "@samsa/protocol/messages/produce-request";
import type { ProduceResponse } from "@samsa/protocol/messages/produce-response";
import { recordBatch } from "@samsa/protocol/records";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";
import { isTransactionalBatch } from "./produce-validation.ts";

const knowsAbortableVersion = 11;
/** From this version on the broker adds partitions to the transaction for the client (KIP-890). */
const isAddedHereVersion = 12;

/** The transaction version of a client that uses this version of Produce. */
export function transactionVersionForProduceVersion(version: number): number {
  return version >= isAddedHereVersion ? 2 : 1;
}

export interface RecordsAwaitingVerification {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer;
}

interface Refusal {
  readonly error: number;
  readonly message: string | null;
}

/**
 * Whether the records are the first of their transaction in the partition, or follow records that are still waiting.
 */
export function needsTransactionVerification(
  { transactions }: NodeServices,
  { log }: HostedPartition,
  records: Buffer,
): boolean {
  if (!isTransactionalBatch(records)) return false;
  const { producerId, producerEpoch } = producerOf(records);
  return transactions.admission.isAwaited(producerId) || !log.hasOpenTransaction(producerId, producerEpoch);
}

/** Returns the refusal for each partition; undefined if its records may be appended. */
export async function verifyTransactionalRecords(
  { request, version }: RequestResponseExchange<ProduceRequest, ProduceResponse>,
  { transactions, partitions }: NodeServices,
  waiting: readonly RecordsAwaitingVerification[],
): Promise<(topic: string, partition: number) => Refusal | undefined> {
  const [first, ...others] = waiting.map(({ records }) => producerOf(records));
  if (first === undefined || others.some((other) => !isSame(first, other)))
    return () => ({ error: errorCode.INVALID_PRODUCER_ID_MAPPING, message: null });
  const isAddedHere = version >= isAddedHereVersion;
  const admission = await transactions.admission.admit({
    transactionalId: request.transactionalId ?? "",
    producerId: first.producerId,
    producerEpoch: first.producerEpoch,
    partitions: toPartitionSet(waiting.map(({ topic: name, partition }) => ({ name, partitions: [partition] }))),
    isAddedHere,
    knowsAbortable: version >= knowsAbortableVersion,
    isOpen: () =>
      waiting.every(({ topic, partition }) =>
        partitions.get(topic, partition)?.log.hasOpenTransaction(first.producerId, first.producerEpoch),
      ),
  });
  return (topic, partition) => {
    const error = admission(topic, partition);
    return error === errorCode.NONE ? undefined : refusalOf(error, isAddedHere);
  };
}

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

function producerOf(records: Buffer): Producer {
  return { producerId: recordBatch.producerId(records, 0), producerEpoch: recordBatch.producerEpoch(records, 0) };
}

function isSame(left: Producer, right: Producer): boolean {
  return left.producerId === right.producerId && left.producerEpoch === right.producerEpoch;
}

/** A temporary failure becomes an error upon which every producer retries. */
function refusalOf(error: number, isAddedHere: boolean): Refusal {
  if (error === errorCode.INVALID_TXN_STATE) return { error, message: "The partition is not in the transaction" };
  const passes = passing.has(error) || (error === errorCode.CONCURRENT_TRANSACTIONS && !isAddedHere);
  if (!passes) return { error, message: null };
  const message = `The transaction coordinator could not verify the partition: ${errorByCode(error).name}`;
  return { error: errorCode.NOT_ENOUGH_REPLICAS, message };
}

const passing: ReadonlySet<number> = new Set([
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.NOT_COORDINATOR,
  errorCode.NETWORK_EXCEPTION,
]);
