/** What the worker stores in `connect-offsets` besides the positions of sources. The keys are a stored format. */

import type { TopicPartition } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { ProblemCode } from "@samsa/health/problems";
import { isEarlierProblemNote } from "../compat/earlier-problems.ts";
import { messageWithCauses } from "../connect-error.ts";
import type { SourceOffset, SourcePartition } from "../connector/records.ts";
import { definitionNoteKind } from "../connector/rows/table-definition.ts";
import type { WorkerStorage } from "./storage.ts";

export const problemNoteKind = "problem";
/** A change of a sink's offsets deletes these notes. */
export const begunPartitionKind = "begun";
export const snapshotRequestKind = "snapshot requested";

/** Replaces a connector's name for the notes on topics and targets, which outlast their connectors. */
export const keyFormatsConnectorName = "samsa/keys";

/** Replaces a connector's name for its position in the outbox, which a reset of its offsets must not move. */
export const outboxConnectorName = "samsa/outbox";

export const noteKeys = {
  problem: (task: number, code: ProblemCode, subject: string) => ({ samsa: problemNoteKind, task, code, subject }),
  begun: ({ topic, partition }: TopicPartition) => ({ samsa: begunPartitionKind, topic, partition }),
  written: ({ topic, partition }: TopicPartition) => ({ samsa: begunPartitionKind, topic, partition, written: true }),
  lateWrite: ({ topic, partition }: TopicPartition) => ({ samsa: begunPartitionKind, topic, partition, late: "write" }),
  lateWriteRepair: ({ topic, partition }: TopicPartition) => ({
    samsa: begunPartitionKind,
    topic,
    partition,
    late: "repair",
  }),
  /** They stay if single offsets are moved, or if the sink is removed. */
  marks: (each: TopicPartition) => ({ samsa: begunPartitionKind, written: true, marksOf: formatTopicPartition(each) }),
  snapshotRequest: (table: string) => ({ samsa: snapshotRequestKind, table }),
  snapshotCompletion: (table: string) => ({ samsa: "snapshot accepted", table }),
  definition: (topic: string) => ({ samsa: definitionNoteKind, topic }),
  tableList: (server: string, list: string) => ({ server, samsa: list }),
  // The others belong to `keyFormatsConnectorName`. Those without a target are of sources.
  keyFormat: (topic: string, from: string, target?: string) => ({ ...(target && { target }), topic, from }),
  quotes: (target: string, topic: string) => ({ target, quotesOf: topic }),
  table: (target: string, topic: string) => ({ target, tableOf: topic }),
  partitionCounts: (topic: string) => ({ target: "all", partitionCountsOf: topic }),
} satisfies Record<string, (...parts: never[]) => SourcePartition>;

export const isProblemNote = (partition: SourcePartition): boolean =>
  partition.samsa === problemNoteKind || isEarlierProblemNote(partition);

export interface SinkStateStorage {
  readonly offsetOf: (partition: SourcePartition) => SourceOffset | undefined;
  store(partition: SourcePartition, offset: SourceOffset): void;
}

/** Never rejects. */
export async function deleteNotes(
  { storage, logger }: { readonly storage: WorkerStorage; readonly logger: Logger },
  connector: string,
  isDeleted: (partition: SourcePartition) => boolean,
): Promise<void> {
  const { offsets } = storage;
  const records = offsets
    .of(connector)
    .flatMap(({ partition }) =>
      isDeleted(partition) ? offsets.recordsForAllKeys(connector, partition, undefined) : [],
    );
  if (records.length === 0) return;
  await storage
    .storeOffsets(records)
    .catch((error) => logger.warn(`The state of ${connector} could not be cleared: ${messageWithCauses(error)}`));
}
