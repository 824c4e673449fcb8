/** The Kafka client: producers, consumers and administration of any Kafka cluster. */
import "#checked-classes";

export { type Logger, silentLogger } from "@samsa/env";
export type { Admin, AdminOptions } from "./admin/admin.ts";
export type { OffsetResetTarget, PlannedOffset } from "./admin/groups/offset-plan.ts";
export type { OnMissing, Outcome } from "./admin/requests/requests.ts";
export type { CustomLogin, SaslExchange } from "./connections/sasl/authenticator.ts";
export type { ExternalLogger } from "./console-logger.ts";
export type { ConsumedRecord } from "./consumer/consumed-record.ts";
export type { Consumer, PartitionLag } from "./consumer/consumer.ts";
export type { BadRecord, ConsumerOptions, DeletedRecords } from "./consumer/consumer-options.ts";
export type {
  CustomAssignor,
  CustomAssignorGroup,
  CustomAssignorMember,
  GroupAssignment,
} from "./consumer/group/classic/assignors/custom-assignor.ts";
export type { GroupJoin } from "./consumer/group/membership.ts";
export type { HandlerContext } from "./consumer/running/attempt.ts";
export { type ConsumerRunOptions, PermanentError, type RunOptions } from "./consumer/running/retries.ts";
export type { OffsetGoal, OwnHeader } from "./deprecated.ts";
export type {
  ClientConnectionEvent,
  ClientRebalanceEvent,
  ClientRequestEvent,
  ClientRetryEvent,
} from "./diagnostics/channels.ts";
export type { ProcessTraceEvent, SendTraceEvent } from "./diagnostics/tracing.ts";
export { type ClientStatistics, Kafka } from "./kafka.ts";
export { KafkaError, type KafkaErrorCode } from "./kafka-error.ts";
export type { KafkaOptions } from "./kafka-options.ts";
export type { GroupIdentity, OffsetToCommit } from "./offsets/group-identity.ts";
export type { TopicPartition } from "./offsets/topic-partition.ts";
export type { SentRecord } from "./producer/delivery.ts";
export type { Partitioner, PartitionerName } from "./producer/partitioners/partitioner.ts";
export type { Producer, RecordToSend } from "./producer/producer.ts";
export type { ProducerOptions } from "./producer/producer-options.ts";
export type { Transaction } from "./producer/transactions/transaction.ts";
export type { DeadJob } from "./queue/dead-jobs.ts";
export type { Queue } from "./queue/queue.ts";
export type { AddJobOptions, Job, QueueOptions, WorkOptions } from "./queue/queue-options.ts";
export type { QueueCounts } from "./queue/queue-state.ts";
export type { ShareConsumer } from "./share-consumer/share-consumer.ts";
export type { ShareConsumerOptions } from "./share-consumer/share-consumer-options.ts";
export type { ShareRecord } from "./share-consumer/share-record.ts";
export type { TableChange } from "./table/table-changes.ts";
export type { TableOptions } from "./table/table-options.ts";
export type { TopicTable } from "./table/topic-table.ts";
export { type JsonOptions, json, type StandardSchema } from "./values/json.ts";
export { bigint64, float32, float64, int16, int32, int64, uuid } from "./values/numbers.ts";
export {
  bytes,
  nullable,
  type RecordOrigin,
  type TypeHeader,
  text,
  type ValueOf,
  type ValueType,
} from "./values/value-type.ts";
