/** Writes copies of records to a topic, in order. */
import { KafkaError, type Producer } from "@samsa/client";
import { asProduceError, errorMessageOf } from "../failure.ts";
import { findInvalidHeaderNames } from "../records/header-names.ts";
import type { RecordWithPartition } from "../records/read-page.ts";

export interface RecordCopyOptions {
  readonly keepsPartition: boolean;
  readonly keepsTime: boolean;
  /** How many were written before, for the error message. */
  readonly before: number;
}

type Bytes = string | Uint8Array | null;

/** Returns how many were written. Throws KafkaError with the first record that was refused. */
export async function produceRecordCopies(
  producer: Producer<Bytes, Bytes>,
  topic: string,
  records: readonly RecordWithPartition[],
  { keepsPartition, keepsTime, before }: RecordCopyOptions,
): Promise<number> {
  const sent = await Promise.allSettled(
    records.map(({ partition, record }) => {
      if (findInvalidHeaderNames(record).size > 0)
        return Promise.reject(
          new KafkaError("BAD_VALUE", "The record cannot be copied, because a header name has invalid UTF-8."),
        );
      const { key, value, headers, timestamp } = record;
      return producer.send(topic, {
        key,
        value,
        ...(headers && { headers: headers.headers }),
        ...(keepsPartition && { partition }),
        ...(keepsTime && timestamp >= 0 && { timestamp }),
      });
    }),
  );
  const written = sent.filter(({ status }) => status === "fulfilled").length;
  for (const [at, result] of sent.entries()) {
    if (result.status === "fulfilled") continue;
    const { partition, record } = records[at] as RecordWithPartition;
    const where = `The record with offset ${record.offset} in partition ${partition} was refused`;
    const error = asProduceError(result.reason);
    const code = KafkaError.is(error) ? error.code : "UNKNOWN_SERVER_ERROR";
    throw new KafkaError(
      code,
      `${where}: ${errorMessageOf(error).replace(/\.$/, "")}. ${before + written} records were written.`,
    );
  }
  return written;
}
