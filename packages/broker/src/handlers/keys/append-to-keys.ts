/**
 * AppendToKeys (key 1041, Samsa's own): appends batches with `acks=all`, each only if the last record of its key is the
 * expected one. Version 0. A conflict reveals an offset of the key, so the client also needs the permission to read.
 */
import { errorCode, ProtocolError } from "@samsa/protocol";
import { appendToKeysRequest } from "@samsa/protocol/messages/append-to-keys-request";
import { appendToKeysResponse } from "@samsa/protocol/messages/append-to-keys-response";
import { compression, recordBatch, recordBatchHeaderBytes, visitRecords } from "@samsa/protocol/records";
import { keyAppendsMax, keyRequestWaitMsMax } from "../../limits.ts";
import { remoteLogMetadataTopic } from "../../remote-storage/remote-log-records.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler } from "../handler.ts";
import { DelayedProduce } from "../records/delayed-produce.ts";
import { produceRecordsErrorCode } from "../records/produce-validation.ts";
import { type ConditionalAppend, ConditionalAppends, type KeyAppendResult } from "./conditional-appends.ts";

export const appendToKeysHandler = defineHandler({
  name: "APPEND_TO_KEYS",
  request: appendToKeysRequest,
  response: appendToKeysResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) =>
    (["WRITE", "READ"] as const).map((operation) => ({ operation, resource: { type: "TOPIC", name: request.topic } })),
  refuse: ({ request }, { errorCode }) => ({ results: request.appends.map(() => ({ errorCode })) }),
  async handle(exchange, services) {
    const { topic, appends } = exchange.request;
    const refusal = requestRefusal(topic, appends.length);
    if (refusal !== undefined) return exchange.respond({ results: appends.map(() => refusal) });
    const results = new Array<KeyAppendResult>(appends.length);
    const byPartition = new Map<number, ConditionalAppend[]>();
    for (const [at, { partition, records, expectedOffset }] of appends.entries()) {
      const key = keyOf(records);
      const finish = (result: KeyAppendResult): void => {
        results[at] = result;
      };
      if (!Buffer.isBuffer(key)) finish(key);
      else {
        const append = { key, records: records as Buffer, expectedOffset: Number(expectedOffset), finish };
        byPartition.getOrInsertComputed(partition, () => []).push(append);
      }
    }
    const { clock } = services.world;
    const timeoutMs = Math.min(exchange.request.timeoutMs, keyRequestWaitMsMax);
    const replication = new DelayedProduce(clock, timeoutMs);
    const context = { clock, exchange, replication, deadlineMs: clock.monotonicMs() + timeoutMs };
    const decided = Array.from(byPartition, async ([index, own]) => {
      const partition = services.partitions.get(topic, index);
      if (partition !== undefined) return new ConditionalAppends(partition, context).run(own);
      const missing = missingPartitionErrorCode(services, { topic, partition: index, usesTopicIds: false });
      for (const { finish } of own) finish({ errorCode: missing });
    });
    await Promise.all(decided).finally(() => replication.end());
    exchange.respond({ results });
  },
});

function requestRefusal(topic: string, count: number): KeyAppendResult | undefined {
  if (isInternalTopic(topic) || topic === remoteLogMetadataTopic)
    return { errorCode: errorCode.INVALID_TOPIC_EXCEPTION };
  if (count <= keyAppendsMax) return undefined;
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage: `A request has at most ${keyAppendsMax} appends.` };
}

const malformed: KeyAppendResult = {
  errorCode: errorCode.INVALID_RECORD,
  errorMessage: "An append must be one uncompressed batch without a producer id, and its records must have a key.",
};

/** Returns the key of the first record, or a refusal. The log validates the rest. */
function keyOf(records: Buffer | null): Buffer | KeyAppendResult {
  const error = produceRecordsErrorCode(records, Number.POSITIVE_INFINITY);
  if (records === null || error !== errorCode.NONE) return { errorCode: error };
  let key = null as Buffer | null;
  try {
    const isPlain =
      recordBatch.compressionCode(records, 0) === compression.NONE && recordBatch.producerId(records, 0) < 0;
    if (!isPlain || recordBatch.isTransactional(records, 0)) return malformed;
    const end = recordBatch.sizeInBytes(records, 0);
    visitRecords(records, 0, records, end, { at: recordBatchHeaderBytes, index: 0 }, 1, (record) => {
      key = record.key;
    });
  } catch (thrown) {
    if (thrown instanceof ProtocolError) return malformed;
    throw thrown;
  }
  return key ?? malformed;
}
