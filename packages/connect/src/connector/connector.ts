/** Declares connectors: `source()` reads into Kafka, `sink()` writes out of it. */
import type {
  ConnectorContext,
  PartitionOffset,
  SinkContext,
  SnapshotRequest,
  SnapshotRequestCheck,
  SourceContext,
  TaskSettings,
  TopicRouting,
} from "./context.ts";
import type { SinkRecord, SourceBatch } from "./records.ts";
import type { SettingDefinitions, SettingError, SettingRules } from "./settings.ts";

interface Described<Definitions extends SettingDefinitions> {
  readonly config: Definitions;
  readonly rules?: SettingRules;
  /** The connector copies records whose keys, values and headers are bytes. The worker's converters do not apply to it. */
  readonly copiesBytes?: true;
  readonly version?: string;
  readonly doc?: string;
  /**
   * Finds errors that need a look at the other system, such as missing privileges. Returns all of them, each with its
   * fix. Called when the configuration is valid otherwise.
   */
  check?(context: ConnectorContext<Definitions>): readonly SettingError[] | Promise<readonly SettingError[]>;
  /** Cleans up in the other system when the connector is deleted, but not when it is stopped. The user gets its error as a warning. */
  remove?(context: ConnectorContext<Definitions> & Pick<SourceContext<Definitions>, "offsetOf">): void | Promise<void>;
}

/** The settings and the functions of a source, for `source()`. */
export interface SourceDefinition<Definitions extends SettingDefinitions> extends Described<Definitions> {
  /**
   * Divides the work: returns the settings of each task, of which there can be `tasksMax`. Each task calls `read` with its
   * own, and may run on another worker. No two tasks may read the same source partition. Without this function a source
   * has one task.
   */
  tasks?(
    context: ConnectorContext<Definitions>,
    tasksMax: number,
  ): readonly TaskSettings[] | Promise<readonly TaskSettings[]>;
  /**
   * Yields records with the offset after them. The worker requests more when it has room. If the generator ends, the
   * connector has read everything and rests until it is restarted.
   */
  read(context: SourceContext<Definitions>): AsyncIterable<SourceBatch>;
  /** For sources with one task that support `samsa connect snapshot`. */
  checkSnapshotRequest?(
    context: ConnectorContext<Definitions> & TopicRouting,
    request: Pick<SnapshotRequest, "table" | "truncate">,
  ): Promise<SnapshotRequestCheck>;
}

/** A partition that the task of a sink reads. */
export interface SinkPartition {
  readonly topic: string;
  /** A topic that is deleted and recreated has another id. */
  readonly topicId: string;
  readonly partition: number;
}

/** A sink's open connection to its target, which writes the records of one task. */
export interface OpenSink {
  /** Resolves when the records are stored. Rejects with RecordRefused if a record can never be stored. */
  write(records: readonly SinkRecord[]): void | Promise<void>;
  /**
   * For targets that store offsets in the same transaction as the records. Returns those of the given partitions that
   * are stored; the worker continues there.
   */
  offsets?(partitions: readonly SinkPartition[]): Promise<readonly PartitionOffset[]>;
  /** The partitions were revoked. Their next owner writes the records that are not stored yet. */
  onRevoked?(partitions: readonly Pick<SinkPartition, "topic" | "partition">[]): void;
  close?(): void | Promise<void>;
}

/** The settings and the functions of a sink, for `sink()`. */
export type SinkDefinition<Definitions extends SettingDefinitions> = Described<Definitions> & {
  /** The sink commits offsets itself, because it stores records some time after it has got them. */
  readonly commitsOffsets?: true;
  /**
   * For targets that store offsets. Called while the connector is stopped, after a user has changed or reset the offsets
   * of these partitions; undefined stands for all. The sink deletes what it has stored, so that the group's offsets count.
   */
  resetOffsets?(
    context: ConnectorContext<Definitions>,
    partitions: readonly Pick<SinkPartition, "topic" | "partition">[] | undefined,
  ): void | Promise<void>;
} & (
    | {
        /** Like `write` of OpenSink. */
        write(records: readonly SinkRecord[], context: ConnectorContext<Definitions>): void | Promise<void>;
        open?: never;
      }
    | { open(context: SinkContext<Definitions>): OpenSink | Promise<OpenSink>; write?: never }
  );

/** A connector that reads another system into topics. `source()` defines it. */
export type SourceConnector<Definitions extends SettingDefinitions = SettingDefinitions> =
  SourceDefinition<Definitions> & { readonly type: "source" };

/** A connector that writes records to another system. `sink()` defines it. */
export type SinkConnector<Definitions extends SettingDefinitions = SettingDefinitions> = SinkDefinition<Definitions> & {
  readonly type: "sink";
};

/** Defines a connector that reads another system into topics. */
export function source<const Definitions extends SettingDefinitions>(
  definition: SourceDefinition<Definitions>,
): SourceConnector<Definitions> {
  return { ...definition, type: "source" };
}

/** Defines a connector that writes records to another system. */
export function sink<const Definitions extends SettingDefinitions>(
  definition: SinkDefinition<Definitions>,
): SinkConnector<Definitions> {
  return { ...definition, type: "sink" };
}
