/** All operations, by the names that the page uses: `POST /api/listTopics`. */
import type { UntypedApiOperation } from "../operation.ts";
import { addRules } from "./access/add-rules.ts";
import { explainAccess } from "./access/explain-access.ts";
import { listRules } from "./access/list-rules.ts";
import { listUsers } from "./access/list-users.ts";
import { removeRule } from "./access/remove-rule.ts";
import { removeUser } from "./access/remove-user.ts";
import { addUser, setPassword } from "./access/set-password.ts";
import { describeApplication } from "./applications/describe-application.ts";
import { planRebuild, rebuildApplication } from "./applications/rebuild-application.ts";
import { abortTransaction } from "./cluster/abort-transaction.ts";
import { canMeasureDisk } from "./cluster/can-measure-disk.ts";
import { describeCluster } from "./cluster/describe-cluster.ts";
import { describeDirectories } from "./cluster/describe-directories.ts";
import { describeQuorum } from "./cluster/describe-quorum.ts";
import { describeReplicas } from "./cluster/describe-replicas.ts";
import { findHangingTransactions } from "./cluster/find-hanging-transactions.ts";
import { listOpenTransactions } from "./cluster/list-open-transactions.ts";
import { listReassignments } from "./cluster/list-reassignments.ts";
import { measureDisk } from "./cluster/measure-disk.ts";
import { readThroughput } from "./cluster/read-throughput.ts";
import { addConnector } from "./connectors/add-connector.ts";
import { changeConnector } from "./connectors/change-connector.ts";
import { checkConnector } from "./connectors/check-connector.ts";
import { editConnector } from "./connectors/edit-connector.ts";
import { listConnectorPlugins } from "./connectors/list-connector-plugins.ts";
import { listConnectors } from "./connectors/list-connectors.ts";
import { readConnector } from "./connectors/read-connector.ts";
import { readConnectorSlot } from "./connectors/read-connector-slot.ts";
import { listCopies, verifyCopies } from "./connectors/source-copies.ts";
import { countLag } from "./groups/count-lag.ts";
import { deleteGroup } from "./groups/delete-group.ts";
import { deleteGroupOffsets } from "./groups/delete-group-offsets.ts";
import { findLateGroups } from "./groups/find-late-groups.ts";
import { listGroups } from "./groups/list-groups.ts";
import { measureGroups } from "./groups/measure-groups.ts";
import { planReset } from "./groups/plan-reset.ts";
import { readGroupLags } from "./groups/read-group-lags.ts";
import { removeGroupMember } from "./groups/remove-group-member.ts";
import { resetGroup } from "./groups/reset-group.ts";
import { acknowledgeProblems } from "./platform/acknowledge-problems.ts";
import { createTable } from "./platform/create-table.ts";
import { describeConsole } from "./platform/describe-console.ts";
import { describeTable } from "./platform/describe-table.ts";
import { describeView } from "./platform/describe-view.ts";
import { endTable } from "./platform/end-table.ts";
import { listDependents } from "./platform/list-dependents.ts";
import { listLiveQueries } from "./platform/list-live-queries.ts";
import { listQueries } from "./platform/list-queries.ts";
import { listSqlNames } from "./platform/list-sql-names.ts";
import { listStoredTables } from "./platform/list-stored-tables.ts";
import { listTables } from "./platform/list-tables.ts";
import { readDataFlow } from "./platform/read-data-flow.ts";
import { readHealth } from "./platform/read-health.ts";
import { readNeighbours } from "./platform/read-neighbours.ts";
import { rebuildTable } from "./platform/rebuild-table.ts";
import {
  addJob,
  cancelJob,
  emptyQueue,
  pauseQueue,
  redriveQueue,
  removeDeadJob,
  resumeQueue,
} from "./queues/change-queue.ts";
import { listDeadJobs } from "./queues/list-dead-jobs.ts";
import { listQueues } from "./queues/list-queues.ts";
import { listRecurringJobs } from "./queues/list-recurring-jobs.ts";
import { listScheduledJobs, readJob } from "./queues/list-scheduled-jobs.ts";
import { listWaitingJobs } from "./queues/list-waiting-jobs.ts";
import { checkFilter } from "./records/check-filter.ts";
import { compareRow } from "./records/compare-row.ts";
import { findMissingFields } from "./records/find-missing-fields.ts";
import { findPositions } from "./records/find-positions.ts";
import { offsetsAtTime } from "./records/offsets-at-time.ts";
import { produceRecord } from "./records/produce-record.ts";
import { readNewestRows } from "./records/read-newest-rows.ts";
import { readRecord } from "./records/read-record.ts";
import { readRecords } from "./records/read-records.ts";
import { topicTimes } from "./records/topic-times.ts";
import { checkSchema } from "./schemas/check-schema.ts";
import { describeSubject } from "./schemas/describe-subject.ts";
import { listSubjects } from "./schemas/list-subjects.ts";
import { readSchema } from "./schemas/read-schema.ts";
import { registerSchema } from "./schemas/register-schema.ts";
import { setCompatibility } from "./schemas/set-compatibility.ts";
import { summarizeSubjects } from "./schemas/summarize-subjects.ts";
import { addPartitions } from "./topics/add-partitions.ts";
import { changeSetting } from "./topics/change-setting.ts";
import { countExpiringRecords } from "./topics/count-expiring-records.ts";
import { createTopic } from "./topics/create-topic.ts";
import { deleteTopic } from "./topics/delete-topic.ts";
import { describeSettings } from "./topics/describe-settings.ts";
import { emptyTopic } from "./topics/empty-topic.ts";
import { listTopics } from "./topics/list-topics.ts";
import { measureTopics } from "./topics/measure-topics.ts";
import { readTopicSizes } from "./topics/read-topic-sizes.ts";

export const apiOperations = {
  abortTransaction,
  acknowledgeProblems,
  addConnector,
  addPartitions,
  addRules,
  addUser,
  canMeasureDisk,
  changeConnector,
  changeSetting,
  checkConnector,
  checkFilter,
  compareRow,
  checkSchema,
  countExpiringRecords,
  countLag,
  createTable,
  createTopic,
  deleteGroup,
  deleteGroupOffsets,
  deleteTopic,
  describeApplication,
  describeCluster,
  describeConsole,
  describeDirectories,
  describeQuorum,
  describeReplicas,
  describeSettings,
  describeSubject,
  describeTable,
  editConnector,
  emptyTopic,
  endTable,
  explainAccess,
  findHangingTransactions,
  findLateGroups,
  findMissingFields,
  findPositions,
  listConnectorPlugins,
  listConnectors,
  listCopies,
  listDependents,
  listGroups,
  listOpenTransactions,
  describeView,
  listLiveQueries,
  listStoredTables,
  listQueries,
  listReassignments,
  listRules,
  listSqlNames,
  listSubjects,
  listTables,
  listQueues,
  listDeadJobs,
  listRecurringJobs,
  listWaitingJobs,
  redriveQueue,
  removeDeadJob,
  emptyQueue,
  listScheduledJobs,
  readJob,
  addJob,
  cancelJob,
  pauseQueue,
  resumeQueue,
  listTopics,
  listUsers,
  measureDisk,
  measureGroups,
  measureTopics,
  offsetsAtTime,
  planRebuild,
  planReset,
  produceRecord,
  readConnector,
  readConnectorSlot,
  verifyCopies,
  readDataFlow,
  readGroupLags,
  readHealth,
  readNeighbours,
  readNewestRows,
  readRecord,
  readRecords,
  readSchema,
  readThroughput,
  readTopicSizes,
  rebuildApplication,
  rebuildTable,
  registerSchema,
  removeGroupMember,
  removeRule,
  removeUser,
  resetGroup,
  setCompatibility,
  setPassword,
  summarizeSubjects,
  topicTimes,
} satisfies Record<string, UntypedApiOperation>;

export type ApiOperations = typeof apiOperations;
