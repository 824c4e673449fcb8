/** What the worker gives to a running connector. */
import type { Kafka } from "@samsa/client";
import type { Clock, FileSystem, Logger, ObjectStore } from "@samsa/env";
import type { SourceBatch, SourceOffset, SourcePartition } from "./records.ts";
import type { SettingDefinitions, Settings } from "./settings.ts";

/** The host and the port on which a connector accepts connections. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** An S3 server's bucket, or a folder. */
export type ObjectStoreLocation =
  | { readonly folder: string }
  | {
      readonly bucket: string;
      /** Undefined for AWS itself. */
      readonly endpoint: string | undefined;
      readonly region: string | undefined;
      /** The bucket is part of the path, not of the host name. */
      readonly isPathStyle: boolean;
      /** Without a key, the worker's own credentials are used. */
      readonly accessKeyId: string | undefined;
      readonly secretAccessKey: string | undefined;
    };

/** What connectors may use on the worker's machine. */
export interface MachineAccess {
  /**
   * Returns the absolute path of a file, which need not exist yet. Rejects with ConfigurationRefused unless it is in a
   * folder that the worker's connectors may use. Connectors open only what this has returned.
   */
  allowedPath(path: string): Promise<string>;
  /**
   * Returns where to listen for a port. Throws ConfigurationRefused unless the worker's connectors may use it. Connectors
   * listen only where this specifies.
   */
  allowedAddress(port: number): ListenAddress;
  /** Rejects with ConfigurationRefused if a folder is not allowed, or if there are no credentials. */
  openObjectStore(location: ObjectStoreLocation): Promise<ObjectStore>;
}

/** What the worker gives to every connector: its settings, a logger, a clock and access to other systems. */
export interface ConnectorContext<Definitions extends SettingDefinitions> extends MachineAccess {
  /** The connector's name. */
  readonly name: string;
  readonly config: Settings<Definitions>;
  /** Aborted when the connector has to stop. */
  readonly signal: AbortSignal;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly files: FileSystem;
  /** The worker's cluster. */
  readonly kafka: Kafka;
  /** Rejects when `signal` is aborted. */
  sleep(delayMs: number): Promise<void>;
}

/** The offset at which a sink continues in a partition. */
export interface PartitionOffset {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the next record to write. */
  readonly offset: number;
  /** That of the records. The offset is not committed if their topic was deleted. */
  readonly topicId?: string;
}

/** What the worker gives to the task of a sink. */
export interface SinkContext<Definitions extends SettingDefinitions> extends ConnectorContext<Definitions> {
  /** For connectors that declare `commitsOffsets`. Rejects if a partition belongs to another task by now. */
  commitOffsets(offsets: readonly PartitionOffset[]): Promise<void>;
  /** For sinks that retry by themselves. The task is RESTARTING until `write` has succeeded, or the reason is undefined. */
  retrying(reason: string | undefined): void;
  /** Says what the target lacks although the task runs, and what to do. It stays until a user acknowledges it or restarts the task. */
  reportProblem(problem: string): void;
}

/** Stored in Kafka as text, so without secrets. */
export type TaskSettings = Readonly<Record<string, string>>;

/** A missing field keeps its last value. */
export interface SourceLag {
  /** Records that are not yielded yet; null if that is unknown. */
  readonly behindRecords?: number | null;
  /** Such as bytes of a database's log; null if that is unknown. */
  readonly behindBytes?: number | null;
  /** When the newest change that was read happened at the source. */
  readonly newestChangeMs?: number;
  /** Why some records are not delivered although the task runs, and what to do. The status shows it until it is null. */
  readonly problem?: string | null;
}

/** A user's request to read all rows of a table again. */
export interface SnapshotRequest {
  readonly table: string;
  /** A truncate record should precede the rows, so that sinks delete those that no longer exist. */
  readonly truncate: boolean;
  /** To be yielded when no restart can lose the snapshot. Until then, each run of the task gets the request. */
  readonly completion: SourceBatch;
}

/** A source's response to the question whether a table can get a snapshot. */
export interface SnapshotRequestCheck {
  /** Why the table can get no snapshot. */
  readonly problem?: string | undefined;
  /** What the snapshot will not repair. */
  readonly warning?: string | undefined;
}

/** What the worker knows about the topics in which a source's records end. */
export interface TopicRouting {
  readonly hasTransforms?: boolean;
  /** The topics to which transforms have routed Debezium's envelopes for this topic, also before a reset of the offsets. */
  routesOf?(topic: string): readonly string[];
}

/** What the worker gives to the task of a source, such as its stored offsets. */
export interface SourceContext<Definitions extends SettingDefinitions>
  extends ConnectorContext<Definitions>,
    TopicRouting {
  /** The settings of this task as `tasks` has returned them. */
  readonly task: TaskSettings;
  /** The committed offset of the partition `{}`; undefined at the first start. */
  readonly offset: SourceOffset | undefined;
  offsetOf(partition: SourcePartition): SourceOffset | undefined;
  /** The committed offsets of all the connector's partitions when the task started. */
  readonly offsets?: readonly { readonly partition: SourcePartition; readonly offset: SourceOffset }[];
  /**
   * `committed` is called when Kafka has committed the records that were yielded with this offset. Only then may the
   * source confirm the position to the other system. A further call replaces the function.
   */
  onCommitted(committed: (offset: SourceOffset, partition: SourcePartition) => void): void;
  /** For sources with `checkSnapshotRequest`. Returns the requests that this run of the task has not got yet. */
  takeSnapshotRequests?(): readonly SnapshotRequest[];
  /** For the lag that `samsa connect` shows. */
  report(lag: SourceLag): void;
}
