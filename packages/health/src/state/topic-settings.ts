/** The settings of topics that are requested. A check that reads another one does not compile. */

export const topicKeys = [
  "min.insync.replicas",
  "cleanup.policy",
  "segment.bytes",
  "remote.storage.enable",
  "leader.replication.throttled.replicas",
  "follower.replication.throttled.replicas",
  "samsa.restore.unfinished",
  "samsa.standby.source",
  "samsa.standby.state",
  "samsa.table.name",
] as const;

export interface TopicSettings {
  /** A property, because a method could be passed to a function that reads any key. */
  readonly get: (key: (typeof topicKeys)[number]) => string | undefined;
}
