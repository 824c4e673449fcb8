/** All operations, by the names that the page uses: `POST /api/listTopics`. */
import type { UntypedApiOperation } from "../operation.ts";
import { abortTransaction } from "./abort-transaction.ts";
import { acknowledgeProblems } from "./acknowledge-problems.ts";
import { addConnector } from "./add-connector.ts";
import { addPartitions } from "./add-partitions.ts";
import { addRules } from "./add-rules.ts";
import { canMeasureDisk } from "./can-measure-disk.ts";
import { changeConnector } from "./change-connector.ts";
import { changeSetting } from "./change-setting.ts";
import { checkConnector } from "./check-connector.ts";
import { checkFilter } from "./check-filter.ts";
import { checkSchema } from "./check-schema.ts";
import { countLag } from "./count-lag.ts";
import { createTopic } from "./create-topic.ts";
import { deleteGroup } from "./delete-group.ts";
import { deleteGroupOffsets } from "./delete-group-offsets.ts";
import { deleteTopic } from "./delete-topic.ts";
import { describeCluster } from "./describe-cluster.ts";
import { describeConsole } from "./describe-console.ts";
import { describeDirectories } from "./describe-directories.ts";
import { describeQuorum } from "./describe-quorum.ts";
import { describeReplicas } from "./describe-replicas.ts";
import { describeSettings } from "./describe-settings.ts";
import { describeSubject } from "./describe-subject.ts";
import { describeTable } from "./describe-table.ts";
import { editConnector } from "./edit-connector.ts";
import { emptyTopic } from "./empty-topic.ts";
import { endTable } from "./end-table.ts";
import { explainAccess } from "./explain-access.ts";
import { findHangingTransactions } from "./find-hanging-transactions.ts";
import { findLateGroups } from "./find-late-groups.ts";
import { findPositions } from "./find-positions.ts";
import { listConnectorPlugins } from "./list-connector-plugins.ts";
import { listConnectors } from "./list-connectors.ts";
import { listGroups } from "./list-groups.ts";
import { listOpenTransactions } from "./list-open-transactions.ts";
import { listQueries } from "./list-queries.ts";
import { listReassignments } from "./list-reassignments.ts";
import { listRules } from "./list-rules.ts";
import { listSqlNames } from "./list-sql-names.ts";
import { listSubjects } from "./list-subjects.ts";
import { listTables } from "./list-tables.ts";
import { listTopics } from "./list-topics.ts";
import { listUsers } from "./list-users.ts";
import { measureDisk } from "./measure-disk.ts";
import { measureGroups } from "./measure-groups.ts";
import { measureTopics } from "./measure-topics.ts";
import { offsetsAtTime } from "./offsets-at-time.ts";
import { planReset } from "./plan-reset.ts";
import { produceRecord } from "./produce-record.ts";
import { readConnector } from "./read-connector.ts";
import { readDataFlow } from "./read-data-flow.ts";
import { readGroupLags } from "./read-group-lags.ts";
import { readHealth } from "./read-health.ts";
import { readNeighbours } from "./read-neighbours.ts";
import { readRecord } from "./read-record.ts";
import { readRecords } from "./read-records.ts";
import { readSchema } from "./read-schema.ts";
import { readThroughput } from "./read-throughput.ts";
import { readTopicSizes } from "./read-topic-sizes.ts";
import { rebuildTable } from "./rebuild-table.ts";
import { registerSchema } from "./register-schema.ts";
import { removeGroupMember } from "./remove-group-member.ts";
import { removeRule } from "./remove-rule.ts";
import { removeUser } from "./remove-user.ts";
import { resetGroup } from "./reset-group.ts";
import { setCompatibility } from "./set-compatibility.ts";
import { setPassword } from "./set-password.ts";
import { summarizeSubjects } from "./summarize-subjects.ts";
import { topicTimes } from "./topic-times.ts";

export const apiOperations = {
  abortTransaction,
  acknowledgeProblems,
  addConnector,
  addPartitions,
  addRules,
  canMeasureDisk,
  changeConnector,
  changeSetting,
  checkConnector,
  checkFilter,
  checkSchema,
  countLag,
  createTopic,
  deleteGroup,
  deleteGroupOffsets,
  deleteTopic,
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
  findPositions,
  listConnectorPlugins,
  listConnectors,
  listGroups,
  listOpenTransactions,
  listQueries,
  listReassignments,
  listRules,
  listSqlNames,
  listSubjects,
  listTables,
  listTopics,
  listUsers,
  measureDisk,
  measureGroups,
  measureTopics,
  offsetsAtTime,
  planReset,
  produceRecord,
  readConnector,
  readDataFlow,
  readGroupLags,
  readHealth,
  readNeighbours,
  readRecord,
  readRecords,
  readSchema,
  readThroughput,
  readTopicSizes,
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
