/** The controller's settings at startup. */
import type { MetadataRecord } from "../records/metadata-record.ts";

export interface ControllerConfig {
  readonly nodeId: number;
  /** From `meta.properties`; a broker with another cluster id is refused. */
  readonly clusterId: string;
  /** `num.partitions`, the default for new topics. */
  readonly defaultPartitions: number;
  /** `default.replication.factor`, the default for new topics. */
  readonly defaultReplicationFactor: number;
  /**
   * If there are more brokers than the default, new topics get as many replicas as there are brokers, up to this limit.
   */
  readonly defaultReplicationFactorMax: number;
  /** `delete.topic.enable` */
  readonly deleteTopicEnable: boolean;
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `metadata.max.idle.interval.ms`; 0 disables the NoOpRecord. */
  readonly idleIntervalMsMax: number;
  /** The first records of an empty log: those of `bootstrap.checkpoint`, else `defaultBootstrapRecords()`. */
  readonly bootstrapRecords: readonly MetadataRecord[];
  /** The keys in the node's configuration file. */
  readonly staticProperties: ReadonlyMap<string, string>;
  /** No other node may register, and new topics without compaction are tiered. */
  readonly isDiskless?: boolean;
  /** Topics whose names differ only in case would share their directories. */
  readonly fileNamesIgnoreCase?: boolean;
}
