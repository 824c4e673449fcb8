/** Reads the end of a topic, from which its formats and columns are inferred. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { RecordHeader } from "../records/row-reader.ts";
import { readTopicRecords } from "./topic-records.ts";

export interface SampleRecord {
  readonly key: Buffer | null;
  readonly value: Buffer;
  readonly headers: readonly RecordHeader[];
}

/** The records that are kept. */
const samplesMax = 50;
/** The offsets that are read in each partition; more if the first ones have only tombstones or transaction markers. */
const tailLengths = [samplesMax, 10_000];
const timeoutMs = 10_000;

/**
 * The last records with a value, the newest first. Empty if the topic does not exist yet, or the user may only describe
 * it. Rejects if the user may not even do that, because the server's own access to the registry follows.
 */
export async function fetchNewestRecords(kafka: Kafka, topic: string): Promise<SampleRecord[]> {
  const [{ error } = {}] = await kafka.admin().topics.describe([topic]);
  if (error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return [];
  if (error !== undefined) throw error;
  const timeout = new AbortController();
  const timer = kafka.cluster.world.clock.setTimer(timeoutMs, () => timeout.abort());
  let found: SampleRecord[] = [];
  try {
    for (const last of tailLengths) {
      const options = { endsWithLast: true, signal: timeout.signal };
      for await (const batch of readTopicRecords(kafka, new Map([[topic, { last }]]), options)) {
        const samples = batch.flatMap(({ key, value, headers }) =>
          value === null ? [] : [{ key, value, headers: headers?.headers ?? [] }],
        );
        found = [...found, ...samples].slice(-samplesMax);
      }
      if (timeout.signal.aborted)
        throw new Error(`The end of the topic ${topic} could not be read in ${timeoutMs} ms.`);
      if (found.length > 0) break;
    }
    return found.reverse();
  } catch (failure) {
    if (KafkaError.is(failure) && failure.code === "TOPIC_AUTHORIZATION_FAILED") return [];
    throw failure;
  } finally {
    timer.cancel();
  }
}
