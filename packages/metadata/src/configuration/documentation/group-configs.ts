/** One sentence of documentation for each setting of groups and of client metrics subscriptions. */
export const groupConfigDocs: Readonly<Record<string, string>> = {
  "consumer.assignment.interval.ms": "The minimum time between two assignments of a consumer group.",
  "consumer.heartbeat.interval.ms": "The heartbeat interval of members of a consumer group.",
  "consumer.session.timeout.ms": "A member is removed from its consumer group after this time without a heartbeat.",
  "errors.deadletterqueue.copy.record.enable": "Whether the dead letter topic gets the key and the value of records.",
  "errors.deadletterqueue.topic.name": "The dead letter topic for records that a share group could not process.",
  "share.assignment.interval.ms":
    "The minimum time between two assignments of a share group. It applies only if it is set, for the group or for the broker.",
  "share.auto.offset.reset": "Where a share group starts in a partition that it has not read yet.",
  "share.delivery.count.limit": "The maximum number of deliveries of a record before it is archived as failed.",
  "share.heartbeat.interval.ms": "The heartbeat interval of members of a share group.",
  "share.isolation.level": "Whether a share group reads only committed records of transactions.",
  "share.partition.max.record.locks": "The maximum number of acquired records in a partition of a share group.",
  "share.record.lock.duration.ms":
    "How long a record stays acquired by a member before it can be delivered to another one.",
  "share.renew.acknowledge.enable": "Whether members of a share group can renew the lock of a record.",
  "share.session.timeout.ms": "A member is removed from its share group after this time without a heartbeat.",
  "streams.assignment.interval.ms": "The minimum time between two assignments of a streams group.",
  "streams.assignor.name": "The assignor of a streams group.",
  "streams.heartbeat.interval.ms": "The heartbeat interval of members of a streams group.",
  "streams.initial.rebalance.delay.ms":
    "How long the first assignment of an empty streams group waits for more members.",
  "streams.num.standby.replicas": "The number of standby replicas of each task's state.",
  "streams.rack.aware.assignment.tags": "The client tags over which the standby replicas of a task are spread.",
  "streams.session.timeout.ms": "A member is removed from its streams group after this time without a heartbeat.",
};

export const clientMetricsConfigDocs: Readonly<Record<string, string>> = {
  "interval.ms": "The interval at which clients push these metrics.",
  match: "The clients that push these metrics, by patterns for their ids, versions and addresses.",
  metrics: "The name prefixes of the metrics that clients push.",
};
