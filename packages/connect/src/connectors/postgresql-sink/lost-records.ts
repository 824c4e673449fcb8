/** Finds out whether a partition has other records at stored offsets, after a restored directory or an unclean election. */

import { createProblem, type Problem } from "@samsa/health/problems";
import type { PartitionOffset, SettingDefinitions, SinkContext, SinkRecord } from "../../connector/index.ts";
import type { ReadAheadContext } from "../../connector/read-ahead.ts";
import { computeRecordFingerprint, fingerprintOfSinkRecord } from "../../connector/rows/record-fingerprint.ts";
import { fetchPartitionOffset } from "../partition-offset.ts";

export type SinkTopicAccess = Pick<SinkContext<SettingDefinitions>, "kafka"> & ReadAheadContext;

export interface StoredSinkOffset extends PartitionOffset {
  /** Offset and fingerprint of the record before the offset. The first release did not store or update it. */
  readonly lastRecord: string | null;
}

export const formatLastRecord = (record: SinkRecord): string => `${record.offset}~${fingerprintOfSinkRecord(record)}`;

export const lostRecordProblem = ({ topic, partition, offset }: PartitionOffset): Problem =>
  createProblem(
    "log-replaced",
    topic,
    `${topic}-${partition} no longer has the last record that the sink has written, at offset ${offset - 1}. Unless compaction has removed it, the broker has lost records, for example by an older copy of its data directory. The sink continues at an earlier offset. Its tables keep the lost changes, and those without a key can have rows twice.`,
  );

/** False if retention has deleted the record. */
export async function isLastRecordLost(
  { kafka }: SinkTopicAccess,
  { topic, partition, offset: next, lastRecord }: StoredSinkOffset,
): Promise<boolean> {
  const offsetAt = (at: "earliest" | "latest"): Promise<number> =>
    fetchPartitionOffset(kafka, { topic, partition }, at, { isolation: "read_uncommitted" });
  if (next > (await offsetAt("latest"))) return true;
  const offset = next - 1;
  if (!lastRecord?.startsWith(`${offset}~`)) return false;
  const consumer = kafka.consumer({
    partitions: [{ topic, partition, offset }],
    from: "latest",
    until: "end",
    isolation: "read_uncommitted",
  });
  try {
    for await (const record of consumer) {
      const fingerprint = computeRecordFingerprint(record.timestamp, record.key, record.value);
      if (`${record.offset}~${fingerprint}` === lastRecord) return false;
      break;
    }
  } finally {
    await consumer.close();
  }
  return offset >= (await offsetAt("earliest"));
}
