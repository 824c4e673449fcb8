/** Finds the records that Kafka refuses because of their data, such as those that are larger than their topic allows. */
import { KafkaError, type Producer } from "@samsa/client";
import { type RoutedRecord, sendRecords } from "./send-records.ts";

type Bytes = Uint8Array | null;

/** Everything else may pass, or is a missing permission, which somebody may grant. */
const refusals: ReadonlySet<string> = new Set([
  "BAD_OPTION",
  "BAD_VALUE",
  "INVALID_RECORD",
  "INVALID_TIMESTAMP",
  "INVALID_TOPIC_EXCEPTION",
  "MESSAGE_TOO_LARGE",
  "RECORD_LIST_TOO_LARGE",
]);

export function isRecordRejectedError(error: unknown): error is KafkaError {
  return KafkaError.is(error) && refusals.has(error.code) && !error.retriable;
}

export function isRecordTooLargeError({ code }: KafkaError): boolean {
  return code === "MESSAGE_TOO_LARGE" || code === "RECORD_LIST_TOO_LARGE";
}

/** Tries ever smaller parts, in transactions that are aborted. Rejects if something else than the data is wrong. */
export async function findRejectedRecords<Sent extends RoutedRecord>(
  producer: Producer<Bytes, Bytes>,
  records: readonly Sent[],
): Promise<ReadonlyMap<Sent, KafkaError>> {
  const refusal = records.length === 0 ? undefined : await refusalOf(producer, records);
  if (refusal === undefined) return new Map();
  const [only, ...others] = records;
  if (only !== undefined && others.length === 0) return new Map([[only, refusal]]);
  const half = Math.ceil(records.length / 2);
  return new Map([
    ...(await findRejectedRecords(producer, records.slice(0, half))),
    ...(await findRejectedRecords(producer, records.slice(half))),
  ]);
}

async function refusalOf(
  producer: Producer<Bytes, Bytes>,
  records: readonly RoutedRecord[],
): Promise<KafkaError | undefined> {
  const triedOnly = new Error(
    "The transaction is aborted, because it only tests whether the broker accepts the records.",
  );
  try {
    await producer.transaction(async (transaction) => {
      await sendRecords(transaction, records);
      throw triedOnly;
    });
  } catch (error) {
    if (error === triedOnly) return undefined;
    if (isRecordRejectedError(error)) return error;
    throw error;
  }
  return undefined;
}
