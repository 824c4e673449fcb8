/** The Kafka client: producers, consumers and administration of any Kafka cluster. */
import "#checked-classes";

export type { TlsOptions } from "@samsa/env";
export { type Logger, silentLogger } from "@samsa/env";
export { applicationOptions } from "#application-options";
export { addToOutbox } from "#outbox";
export type { Acl, AclFilter, AclsAdmin, AclToCreate } from "./admin/access/acls.ts";
export type { AuthorizedOperations } from "./admin/access/authorized-operations.ts";
export type {
  DescribeQuotasOptions,
  Quota,
  QuotaChange,
  QuotaEntity,
  QuotaFilter,
  QuotasAdmin,
} from "./admin/access/quotas.ts";
export type {
  CreateTokenOptions,
  DelegationToken,
  DescribeTokensOptions,
  ExpireTokenOptions,
  RenewTokenOptions,
  TokensAdmin,
} from "./admin/access/tokens.ts";
export type { CredentialId, CredentialToSet, UserCredential, UsersAdmin } from "./admin/access/users.ts";
export type { Admin, AdminOptions } from "./admin/admin.ts";
export type { Broker, ClusterAdmin, ClusterDescription } from "./admin/cluster.ts";
export type {
  ConfigChange,
  ConfigEntry,
  ConfigResource,
  ConfigSynonym,
  ConfigsAdmin,
  DescribeConfigsOptions,
} from "./admin/configs.ts";
export type { DescribeFeaturesOptions, Feature, Features, FeatureUpdate } from "./admin/features.ts";
export type { GroupDescription, GroupMember, GroupTask } from "./admin/groups/describe-group.ts";
export type { CommittedOffset, GroupOffsetsWithLag, OffsetWithLag } from "./admin/groups/group-offsets.ts";
export type { PartitionBehind } from "./admin/groups/group-waiter.ts";
export type {
  CaughtUpOptions,
  GroupsAdmin,
  ListedGroup,
  ListGroupsOptions,
  MemberToRemove,
} from "./admin/groups/groups.ts";
export type { OffsetResetTarget, PlannedOffset } from "./admin/groups/offset-plan.ts";
export type {
  ShareGroupDescription,
  ShareGroupMember,
  ShareGroupOffset,
  ShareGroupsAdmin,
} from "./admin/groups/share-groups.ts";
export type { HangingTransactionSearchOptions } from "./admin/hanging-transactions.ts";
export type { LogDirectories, LogDirectory, LogDirsAdmin, Replica } from "./admin/log-dirs.ts";
export type {
  ElectionOptions,
  PartitionsAdmin,
  PartitionToReassign,
  Reassignment,
  ReassignOptions,
} from "./admin/partitions.ts";
export type { Quorum, QuorumReplica, Voter, VoterToAdd } from "./admin/quorum.ts";
export type { FoundOffset, OffsetAt, OffsetsOptions, RecordsAdmin } from "./admin/records.ts";
export type { OnMissing, Outcome } from "./admin/requests/requests.ts";
export type { ChangeOptions, CreatedTopic, NewPartitionCount, TopicsAdmin, TopicToCreate } from "./admin/topics.ts";
export type {
  ActiveProducer,
  DescribeProducersOptions,
  HangingTransaction,
  ListedTransaction,
  ListTransactionsOptions,
  TransactionDescription,
  TransactionsAdmin,
} from "./admin/transactions.ts";
export type { ApplicationOptions } from "./application/application-url.ts";
export type { PartitionInfo, TopicInfo } from "./cluster/cluster-metadata.ts";
export type { CallOptions } from "./cluster/deadline.ts";
export type {
  CustomLogin,
  PasswordLogin,
  RenewedLogin,
  SaslExchange,
  SaslOptions,
  TokenLogin,
} from "./connections/sasl/authenticator.ts";
export type { ExternalLogger } from "./console-logger.ts";
export type { ConsumedRecord } from "./consumer/consumed-record.ts";
export type { Consumer, PartitionLag } from "./consumer/consumer.ts";
export type {
  AssignorName,
  BadRecord,
  ConsumerOptions,
  DeletedRecords,
  OnBadRecord,
  StartPosition,
} from "./consumer/consumer-options.ts";
export type {
  CustomAssignor,
  CustomAssignorGroup,
  CustomAssignorMember,
  GroupAssignment,
} from "./consumer/group/classic/assignors/custom-assignor.ts";
export type { GroupJoin } from "./consumer/group/membership.ts";
export type { HandlerContext } from "./consumer/running/attempt.ts";
export { type ConsumerRunOptions, PermanentError, type RunOptions } from "./consumer/running/retries.ts";
export type { WritableSink } from "./consumer/write-to-sink.ts";
export type {
  ClientConnectionEvent,
  ClientRebalanceEvent,
  ClientRequestEvent,
  ClientRetryEvent,
} from "./diagnostics/channels.ts";
export type { ProcessTraceEvent, SendTraceEvent } from "./diagnostics/tracing.ts";
export { type ClientStatistics, Kafka } from "./kafka.ts";
export { KafkaError, type KafkaErrorCode, type SchemaIssue } from "./kafka-error.ts";
export type { KafkaOptions } from "./kafka-options.ts";
export type { HttpRequest, HttpResponse } from "./keys/http-exchange.ts";
export type { AppendResult } from "./keys/key-appender.ts";
export type {
  AppendOptions,
  FollowOptions,
  HistoryOptions,
  KeyHistory,
  KeyRecord,
  RespondOptions,
} from "./keys/key-options.ts";
export type { GroupIdentity, OffsetToCommit } from "./offsets/group-identity.ts";
export type { TopicPartition, TopicPartitionOffset } from "./offsets/topic-partition.ts";
export type { OutboxCancellation, OutboxEvent, OutboxJob } from "./outbox/add-to-outbox.ts";
export type { DatabaseTransaction } from "./outbox/database-transaction.ts";
export { outboxStatements } from "./outbox/outbox-table.ts";
export type { Delivery, SentRecord } from "./producer/delivery.ts";
export type { MultiRecordSendResult } from "./producer/multi-record-send-result.ts";
export type { PartitionChoice, Partitioner, PartitionerName } from "./producer/partitioners/partitioner.ts";
export type { Producer, RecordToSend, SendOptions } from "./producer/producer.ts";
export type { CompressionName, ProducerOptions } from "./producer/producer-options.ts";
export type { Transaction } from "./producer/transactions/transaction.ts";
export type { DeadJob, DeadJobsOptions } from "./queue/dead-jobs.ts";
export type { Queue } from "./queue/queue.ts";
export type {
  AddJobOptions,
  DeadJobNotice,
  EmptyQueueOptions,
  FollowJobOptions,
  Job,
  JobGroupsOptions,
  QueueOptions,
  RecurringJob,
  TransactionalCancelOptions,
  WorkOptions,
} from "./queue/queue-options.ts";
export type { QueueCounts } from "./queue/queue-state.ts";
export { RetryLater } from "./queue/retry-later.ts";
export type { JobScheduling } from "./queue/scheduler/job-events.ts";
export type { FoundJob, JobStatus } from "./queue/scheduler/job-status.ts";
export type { JobRate } from "./queue/scheduler/schedule.ts";
export type { JobGroup } from "./queue/scheduler/scheduled-jobs.ts";
export type { ShareConsumer } from "./share-consumer/share-consumer.ts";
export type { ShareConsumerOptions } from "./share-consumer/share-consumer-options.ts";
export type { ShareRecord } from "./share-consumer/share-record.ts";
export type { TableChange } from "./table/table-changes.ts";
export type { TableOptions } from "./table/table-options.ts";
export type { TopicTable } from "./table/topic-table.ts";
export type { Topic, TopicOptions } from "./topic.ts";
export { type JsonOptions, json, type SchemaValueType, type StandardSchema } from "./values/json.ts";
export { bigint64, float32, float64, int16, int32, int64, uuid } from "./values/numbers.ts";
export {
  bytes,
  type InputOf,
  nullable,
  type RecordOrigin,
  type TypeHeader,
  text,
  type ValueOf,
  type ValueType,
} from "./values/value-type.ts";
