/** A part of the context of sources that is not public. */

import type { ProblemReporter } from "../problems/problem-reporter.ts";
import type { BoundaryOpener, SnapshotSource } from "./rows/boundaries.ts";
import type { OutboxWriter } from "./rows/outbox.ts";
import type { SnapshotCounts } from "./snapshot-meter.ts";

export interface InternalSourceContext {
  /** The topics in which the worker stores its connectors, their offsets and their states. */
  readonly storageTopics?: readonly string[];
  /** Returns the names of the source connectors that have written to the topic. */
  readonly sourcesOf?: (topic: string) => readonly string[];
  /** Resolves when no transaction is in progress and `onStored` has been called, or after a timeout. */
  readonly waitForCommits?: () => Promise<void>;
  /** Resolves when all batches that were yielded so far are committed. */
  readonly waitUntilCommitted?: () => Promise<void>;
  /**
   * Set if the worker requests snapshots of the tables with repairable problems. `listTables` returns those that the
   * source reads, except those that wait for a snapshot.
   */
  readonly offerRepairs?: (listTables: () => readonly string[]) => void;
  /** Whether the source is an archive or an outbox, which nothing may empty or repeat. */
  readonly keepsHistory?: boolean;
  /** If it is called before `read` returns, the task is not RUNNING until the returned function is called. */
  readonly deferStart?: () => () => void;
  /** Whether records can get the header `samsa.types`. */
  readonly hasTypesHeader?: boolean;
  /** Whether that header tells SQL the former names and the missing values of columns. */
  readonly writesFormerNames?: boolean;
  readonly compressesRecords?: boolean;
  readonly publishesDefinitions?: boolean;
  /** Whether the worker replaces the truncate records of tables with a key by tombstones. */
  readonly hasCopyTopics?: boolean;
  /** Whether a converter replaces characters in the names of fields. */
  readonly sanitizesNames?: boolean;
  /** Whether the bytes of a key depend on its schema. */
  readonly hasKeySchemas?: boolean;
  readonly problems?: ProblemReporter;
  /** Call it before connecting to the database, so that readers also wait for a source that cannot start. */
  readonly announceBoundaries?: (topicPrefix: string) => Promise<void>;
  /** It replaces `announceBoundaries`. The snapshot is complete when `read` has returned. */
  readonly announceSnapshot?: (source: SnapshotSource) => Promise<void>;
  /** For a source that continues. It takes effect after the batches that were yielded so far. */
  readonly reportSnapshotState?: (state: "running" | "complete") => Promise<void>;
  /** Takes the reasons why that snapshot lacks tables, by their topics. */
  readonly reportUnreadTables?: (reasons: ReadonlyMap<string, string>) => void;
  /** Takes the counts of the running snapshot, which the source keeps current, and undefined at its end. */
  readonly reportSnapshot?: (counts: SnapshotCounts | undefined) => void;
  /** Takes a text that changes with the definitions of the database's tables. */
  readonly reportCatalogVersion?: (version: string) => void;
  readonly outbox?: OutboxWriter;
  readonly openBoundaries?: BoundaryOpener;
  /** After the first call, the task is stalled if the source neither calls it nor yields for a minute. */
  readonly reportAlive?: () => void;
}

export const reportSourceAlive = (context: object): void => (context as InternalSourceContext).reportAlive?.();
