/** The options of a consumer. */
import { scaledBudget, type World } from "@samsa/env";
import { int32Max } from "../check-options.ts";
import type { TopicPartition, TopicPartitionOffset } from "../offsets/topic-partition.ts";
import type { ValueType } from "../values/value-type.ts";
import type { CustomAssignor } from "./group/classic/assignors/custom-assignor.ts";
import type { GroupJoin } from "./group/membership.ts";
import type { ReceivedRecord, RecordHeaders } from "./received-record.ts";

/**
 * Where to start if there is no committed offset: at the first record, after the last one, or at the first record that
 * is not older than a timestamp in milliseconds. `none` ends the loop with an error. With `latest`, a topic or partition
 * that is created while the consumer runs is read from its first record, and so is a partition that is added to a topic
 * for which the group has committed offsets.
 */
export type StartPosition = "earliest" | "latest" | "none" | number;

/** Records that were deleted before a consumer has read them: from `offset` on, up to `nextOffset`, which still exists. */
export interface DeletedRecords extends TopicPartitionOffset {
  readonly nextOffset: number;
}

/** A record that cannot be deserialized, or whose handler threw in `run`. */
export interface BadRecord extends TopicPartitionOffset {
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The headers by name. If a name occurs several times, this has the last value; `headerList` has all. */
  readonly headers: RecordHeaders;
  readonly headerList: ReceivedRecord<unknown, unknown>["headerList"];
  readonly error: unknown;
}

/**
 * How the consumer treats a bad record. `stop` (the default) throws the error out of the loop, and the record is
 * delivered again. `skip` continues with the next record. A dead-letter topic receives the record unchanged, with
 * headers for the reason and the origin; then the partition continues. That topic keeps its records, unless it has a
 * retention of its own.
 */
export type OnBadRecord = "stop" | "skip" | { readonly deadLetterTopic: string } | ((record: BadRecord) => unknown);

/** `RoundRobinAssigner` is the name that kafkajs gives to its `roundrobin`. */
export type AssignorName = "range" | "roundrobin" | "cooperative-sticky" | "RoundRobinAssigner";

/** The options of `kafka.consumer`. It needs either `topics` or `partitions`. */
export interface ConsumerOptions<Key, Value> {
  /**
   * The id of the consumer group, whose members share the partitions. A consumer without a group reads all partitions
   * and stores no offsets.
   */
  readonly group?: string;
  /** One topic, several topics, or a pattern that must match the whole topic name. */
  readonly topics?: string | readonly string[] | RegExp;
  /** Assigns exactly these partitions, even if other consumers read them too. */
  readonly partitions?: readonly (TopicPartition & { readonly offset?: number })[];
  /**
   * Where to start if there is no committed offset, for all topics or by topic name. The default, also for topics that
   * are not named, is `earliest` with a `group` or with `until`, and otherwise `latest`.
   */
  readonly from?: StartPosition | Readonly<Record<string, StartPosition>>;
  /**
   * With `end`, the consumer closes itself when it has finished the records that its partitions had when they were
   * assigned. Some newer ones may be delivered too. By default it waits for new records.
   */
  readonly until?: "end";
  /** The type of the keys, such as `text` or `int32`. By default they are bytes. */
  readonly key?: ValueType<Key>;
  /** The type of the values, such as `json()`. By default they are bytes. */
  readonly value?: ValueType<Value>;
  /** What to do with a record that cannot be deserialized or processed; `stop` by default. */
  readonly onBadRecord?: OnBadRecord;
  /** With `read_committed` (the default), records of a transaction are delivered only after it was committed. */
  readonly isolation?: "read_committed" | "read_uncommitted";
  /**
   * The group protocol. `classic` is the default. `consumer` (KIP-848) needs Kafka 4.0; with it, a member that joins or
   * leaves does not interrupt the others.
   */
  readonly protocol?: "classic" | "consumer";
  /**
   * The assignors of a classic group. All are offered by default, `range` first, and the group uses one that all
   * members support. If only `cooperative-sticky` is offered, members keep the partitions that do not move.
   */
  readonly assignors?: readonly (AssignorName | CustomAssignor)[];
  /** The id of a static member. The group keeps its partitions assigned while it restarts. */
  readonly instanceId?: string;
  /**
   * A member without a heartbeat for this long loses its partitions; 45 seconds by default. Only for classic groups;
   * otherwise the broker decides.
   */
  readonly sessionTimeoutMs?: number;
  /** The time between the heartbeats in a classic group; by default 3 seconds, or a third of a shorter session. */
  readonly heartbeatIntervalMs?: number;
  /** How long the current record may take when its partition is revoked; five minutes by default. */
  readonly rebalanceTimeoutMs?: number;
  /**
   * The maximum time for processing one record. The default, 0, means no limit. After the timeout, `run` treats the
   * record as `onBadRecord` specifies. A `for await` loop cannot be interrupted: there the consumer leaves its group,
   * so that other members get its partitions, and rejoins when the loop requests the next record.
   */
  readonly handlerTimeoutMs?: number;
  /**
   * Whether finished records are committed automatically; true by default. With false, only `commit`, `commitOffsets`
   * and transactions commit. Only valid with a `group`.
   */
  readonly autoCommit?: boolean;
  /**
   * How often finished records are committed; every 5 seconds by default. With 0, only when `commit` is called, when
   * partitions are revoked, and at the end.
   */
  readonly commitIntervalMs?: number;
  /** The maximum size of prefetched records in bytes; 50 MiB by default, and 2 MiB through a gateway. */
  readonly bufferBytes?: number;
  /** A broker responds when it has this many bytes, or after `fetchWaitMsMax`; 1 by default. */
  readonly fetchBytesMin?: number;
  /**
   * The maximum size of a fetch response in bytes; 50 MiB by default, but never more than a part of `bufferBytes`. A
   * single record that is larger is still delivered.
   */
  readonly fetchBytesMax?: number;
  /**
   * The maximum size of one partition's records in a fetch response; 1 MiB by default, and 256 KiB through a gateway. A
   * single record that is larger is still delivered.
   */
  readonly fetchPartitionBytesMax?: number;
  /** How long a broker waits for `fetchBytesMin`; 500 milliseconds by default, and 30 seconds through a gateway. */
  readonly fetchWaitMsMax?: number;
  /** The rack of this consumer. It reads from a replica in the same rack if the broker offers one. */
  readonly rack?: string;
  /**
   * Called when the next records were deleted, because the consumer was away for longer than the topic keeps them. It is
   * awaited, and then reading continues at the first record that is left. Without this function the consumer logs a
   * warning with the gap. With `from: "none"` its loop throws instead.
   */
  readonly onDeleted?: (records: DeletedRecords) => unknown;
  /** Called after each rebalance of a classic group, before `onAssigned`. It is not awaited. */
  readonly onJoined?: (join: GroupJoin) => void;
  /**
   * Called when partitions are assigned, before the consumer reads from them, and awaited. It may call `seek`. With
   * `latest`, records that are written from this call on are read.
   */
  readonly onAssigned?: (partitions: readonly TopicPartition[]) => unknown;
  /**
   * Called when partitions are revoked, after their current records are finished and before the last commit, and
   * awaited. It may call `commit`.
   */
  readonly onRevoked?: (partitions: readonly TopicPartition[]) => unknown;
  /**
   * Called when the group has already assigned these partitions to other members, so that nothing can be committed for
   * them. If undefined, `onRevoked` is called.
   */
  readonly onLost?: (partitions: readonly TopicPartition[]) => unknown;
}

export interface ConsumerSettings {
  /** The consumer's number among the consumers of its client. */
  readonly number: number;
  readonly group: string | undefined;
  readonly from: NonNullable<ConsumerOptions<never, never>["from"]>;
  /** For the topics that `from` does not name. */
  readonly defaultFrom: "earliest" | "latest";
  readonly isReadCommitted: boolean;
  readonly protocol: "classic" | "consumer";
  readonly instanceId: string | undefined;
  readonly sessionTimeoutMs: number;
  heartbeatIntervalMs: number | undefined;
  readonly rebalanceTimeoutMs: number;
  readonly handlerTimeoutMs: number;
  readonly autoCommit: boolean;
  readonly commitIntervalMs: number;
  readonly bufferBytes: number;
  readonly fetchBytesMin: number;
  readonly fetchBytesMax: number;
  readonly fetchPartitionBytesMax: number;
  fetchWaitMsMax: number;
  /** Whether a member of a classic group is without partitions by design, so that it logs nothing about that. */
  mayBeIdle?: boolean;
  readonly rack: string;
}

/** Web pages have little memory, and there may be thousands of them, most of which wait. */
const gatewayDefaults = { bufferBytes: 2_097_152, fetchPartitionBytesMax: 262_144, fetchWaitMsMax: 30_000 };
const directDefaults = { bufferBytes: 52_428_800, fetchPartitionBytesMax: 1_048_576, fetchWaitMsMax: 500 };

export function resolveConsumerSettings(
  options: ConsumerOptions<never, never>,
  number: number,
  { isBehindGateway = false, world = {} }: { isBehindGateway?: boolean; world?: Pick<World, "memoryScale"> } = {},
): ConsumerSettings {
  const defaults = isBehindGateway ? gatewayDefaults : directDefaults;
  const defaultFrom = (options.group ?? options.until) === undefined ? "latest" : "earliest";
  return {
    number,
    group: options.group,
    from: options.from ?? defaultFrom,
    defaultFrom,
    isReadCommitted: options.isolation !== "read_uncommitted",
    protocol: options.protocol ?? "classic",
    instanceId: options.instanceId,
    sessionTimeoutMs: options.sessionTimeoutMs ?? 45_000,
    heartbeatIntervalMs: options.heartbeatIntervalMs,
    rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? 300_000,
    handlerTimeoutMs: intervalOf(options.handlerTimeoutMs ?? 0),
    autoCommit: options.autoCommit ?? true,
    commitIntervalMs: intervalOf(options.commitIntervalMs ?? 5000),
    bufferBytes: options.bufferBytes ?? scaledBudget(world, defaults.bufferBytes),
    fetchBytesMin: options.fetchBytesMin ?? 1,
    fetchBytesMax: options.fetchBytesMax ?? 52_428_800,
    fetchPartitionBytesMax: options.fetchPartitionBytesMax ?? defaults.fetchPartitionBytesMax,
    fetchWaitMsMax: options.fetchWaitMsMax ?? defaults.fetchWaitMsMax,
    rack: options.rack ?? "",
  };
}

export function startPositionForTopic({ from, defaultFrom }: ConsumerSettings, topic: string): StartPosition {
  if (typeof from !== "object") return from;
  return (Object.hasOwn(from, topic) ? from[topic] : undefined) ?? defaultFrom;
}

/** A timer cannot wait longer than this, so a longer interval means "never", and so does 0. */
function intervalOf(ms: number): number {
  return ms > int32Max ? 0 : ms;
}
