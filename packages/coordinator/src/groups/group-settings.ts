/** The settings of groups, from the broker's configuration and that of each group. They can change at runtime. */

export interface GroupSettings {
  /** `group.initial.rebalance.delay.ms` */
  readonly initialRebalanceDelayMs: number;
  /** `group.max.size` */
  readonly classicMembersMax: number;
  /** `offset.metadata.max.bytes` */
  readonly offsetMetadataBytesMax: number;
  /** `offsets.retention.minutes` */
  readonly offsetsRetentionMs: number;
  /** `offsets.retention.check.interval.ms` */
  readonly offsetsRetentionCheckIntervalMs: number;
  /** `group.consumer.max.size` */
  readonly consumerMembersMax: number;
  /** `group.consumer.assignors`; the first is the default. */
  readonly consumerAssignors: readonly string[];
  /** `group.consumer.migration.policy` */
  readonly migrationPolicy: "disabled" | "downgrade" | "upgrade" | "bidirectional";
  /** `group.consumer.regex.refresh.interval.ms` */
  readonly regexRefreshIntervalMs: number;
  /** `group.streams.max.size` */
  readonly streamsMembersMax: number;
  /** `group.share.max.size` */
  readonly shareMembersMax: number;
  /** `group.share.initialize.retry.interval.ms` */
  readonly shareInitializeRetryMs: number;
  /** Returns the settings of one consumer group; the group's own configuration overrides the broker's. */
  consumerGroup(groupId: string): ConsumerGroupSettings;
  /** Returns the settings of one streams group, in the same way. */
  streamsGroup(groupId: string): StreamsGroupSettings;
  /** Returns the settings of one share group, in the same way. */
  shareGroup(groupId: string): ShareGroupSettings;
}

export interface ConsumerGroupSettings {
  /** `consumer.session.timeout.ms`, `group.consumer.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `consumer.heartbeat.interval.ms`, `group.consumer.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `consumer.assignment.interval.ms`, `group.consumer.assignment.interval.ms` */
  readonly assignmentIntervalMs: number;
}

export interface StreamsGroupSettings {
  /** `streams.session.timeout.ms`, `group.streams.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** For members with `shortSessionTag`. Undefined if the operator has chosen the session timeout or its minimum. */
  readonly shortSessionTimeoutMs?: number | undefined;
  /** `streams.heartbeat.interval.ms`, `group.streams.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `streams.assignment.interval.ms`, `group.streams.assignment.interval.ms` */
  readonly assignmentIntervalMs: number;
  /** `streams.initial.rebalance.delay.ms`, `group.streams.initial.rebalance.delay.ms` */
  readonly initialRebalanceDelayMs: number;
  /** `streams.num.standby.replicas`, `group.streams.num.standby.replicas` */
  readonly standbyReplicas: number;
  /** `streams.task.offset.interval.ms`, `group.streams.task.offset.interval.ms` */
  readonly taskOffsetIntervalMs: number;
  /** `streams.acceptable.recovery.lag`, `group.streams.acceptable.recovery.lag` */
  readonly acceptableRecoveryLag: number;
}

export interface ShareGroupSettings {
  /** `share.session.timeout.ms`, `group.share.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `share.heartbeat.interval.ms`, `group.share.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `share.assignment.interval.ms`, `group.share.assignment.interval.ms` */
  readonly assignmentIntervalMs: number;
}
