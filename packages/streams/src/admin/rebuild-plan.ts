/** The result of `rebuild`. */
import type { TopicPartitionOffset } from "@samsa/client";

/** Where a rebuilt application begins to read. */
export interface RebuildStart {
  /** Streams are read from this time, in milliseconds since 1970; by default from their first record. */
  readonly fromMs?: number | undefined;
  /** Further inputs that are read completely, as tables are; none by default. */
  readonly fromStart?: readonly string[] | undefined;
  /** Further inputs whose present records are skipped, because they will be written again; none by default. */
  readonly fromEnd?: readonly string[] | undefined;
}

/** A topic that a rebuilt application reads again. */
export interface RebuildInput {
  readonly topic: string;
  /** By default a table is read from its `start`, and a stream that the application fills itself from its `end`. */
  readonly from: "start" | "time" | "end";
  /** The number of offsets from there to the end. */
  readonly records: number;
  /** The new offset of each partition. */
  readonly offsets: readonly TopicPartitionOffset[];
}

/** What `rebuild` does. */
export interface RebuildPlan {
  readonly applicationId: string;
  /** The number of running instances. Only a dry run accepts any. */
  readonly instances: number;
  readonly inputs: readonly RebuildInput[];
  /** The changelogs and repartition topics. The next start creates them again. */
  readonly deletedTopics: readonly string[];
  /** These topics keep their records, and get all results again. */
  readonly outputs: readonly string[];
  /** What may be lost or is unknown, in sentences. */
  readonly warnings: readonly string[];
}
