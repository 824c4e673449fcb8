/** Validates the arguments of a send, and converts its messages to the client's records. */
import type { AtomicWriteRecord, BatchSettings } from "@samsa/client/internals";
import { BoundedMap } from "@samsa/env";
import type { IHeaders, Message } from "../api/basics.ts";
import type { ProducerBatch } from "../api/producer.ts";
import { checkArgument, checkListArgument, checkNameArgument, parseIntegerOption } from "../common/arguments.ts";

/** By the numbers of `CompressionTypes`. */
const codecs = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
/** Sends share a batch only if they have the same object. */
const sharedSettings = new BoundedMap<string, BatchSettings>(100);

export function resolveBatchSettings(batch: ProducerBatch, isIdempotent: boolean): BatchSettings {
  const acks = Number(batch.acks ?? -1);
  const compression = codecs[batch.compression ?? 0];
  const replicationTimeoutMs = parseIntegerOption(batch.timeout, "timeout", 30_000, 0);
  checkArgument(acks === -1 || !isIdempotent, "idempotent producers and transactions require acks: -1");
  checkArgument(acks === -1 || acks === 0 || acks === 1, `acks is ${batch.acks}; expected -1, 0 or 1`);
  checkArgument(
    typeof compression === "string",
    `compression is ${batch.compression}; expected one of CompressionTypes`,
  );
  const key = `${acks} ${compression} ${replicationTimeoutMs}`;
  const settings = sharedSettings.get(key) ?? { acks, compression, replicationTimeoutMs };
  sharedSettings.set(key, settings);
  return settings;
}

/** Returns copies of the lists, because programs reuse them while a send waits for its topic. */
export function groupMessagesByTopic({ topicMessages = [] }: ProducerBatch): Map<string, Message[]> {
  const byTopic = new Map<string, Message[]>();
  for (const { topic, messages } of topicMessages) {
    checkNameArgument(topic, "topic");
    checkListArgument(messages, "messages");
    checkArgument(
      messages.every(({ value }) => value !== undefined),
      `a message for ${topic} has no value; use null for a tombstone`,
    );
    byTopic.set(topic, (byTopic.get(topic) ?? []).concat(messages));
  }
  return byTopic;
}

/** Throws a TypeError if a key, value or header is neither a string nor bytes. */
export function messageToRecord({ key, value, headers, timestamp }: Message, nowMs: number): AtomicWriteRecord {
  const timestampMs = Math.trunc(Number(timestamp || nowMs));
  if (!Number.isSafeInteger(timestampMs))
    checkArgument(false, `the timestamp is ${timestamp}; expected milliseconds since 1970`);
  return {
    key: bytesOf(key ?? null, "key"),
    value: bytesOf(value, "value"),
    headers: headers ? headerListOf(headers) : undefined,
    timestamp: timestampMs,
  };
}

function headerListOf(headers: IHeaders): AtomicWriteRecord["headers"] {
  const list: { key: string; value: string | Uint8Array | null }[] = [];
  for (const [key, values] of Object.entries(headers))
    for (const value of Array.isArray(values) ? values : [values]) list.push({ key, value: bytesOf(value, "header") });
  return list;
}

function bytesOf(value: unknown, field: string): string | Uint8Array | null {
  // kafkajs writes half of a surrogate pair as U+FFFD, which the client would refuse.
  if (typeof value === "string") return value.toWellFormed();
  if (value === null || Buffer.isBuffer(value)) return value;
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const message = `the ${field} of a message must be a string or a Buffer, not of type ${typeof value}`;
  throw Object.assign(new TypeError(message), { code: "ERR_INVALID_ARG_TYPE" });
}
