/**
 * The APIs that each kind of listener serves: this is the only list. ApiVersions shows exactly these, and a request of
 * any other API closes its connection.
 */

import type { ApiName } from "@samsa/protocol";
import { createAclsHandler } from "./acls/create-acls.ts";
import { deleteAclsHandler } from "./acls/delete-acls.ts";
import { describeAclsHandler } from "./acls/describe-acls.ts";
import { exportMetadataHandler } from "./backup/export-metadata.ts";
import { holdForBackupHandler } from "./backup/hold-for-backup.ts";
import { restoreMetadataHandler } from "./backup/restore-metadata.ts";
import { restoreRecordsHandler } from "./backup/restore-records.ts";
import type { ListenerRole } from "./client-connection.ts";
import { alterReplicaLogDirsHandler } from "./cluster/alter-replica-log-dirs.ts";
import { apiVersionsHandler } from "./cluster/api-versions.ts";
import { assignReplicasToDirsHandler } from "./cluster/assign-replicas-to-dirs.ts";
import { describeClusterHandler } from "./cluster/describe-cluster.ts";
import { describeLogDirsHandler } from "./cluster/describe-log-dirs.ts";
import { findCoordinatorHandler } from "./cluster/find-coordinator.ts";
import { unregisterBrokerHandler } from "./cluster/unregister-broker.ts";
import { unregisterControllerHandler } from "./cluster/unregister-controller.ts";
import { updateFeaturesHandler } from "./cluster/update-features.ts";
import { alterConfigsHandler } from "./configuration/alter-configs.ts";
import { describeConfigsHandler } from "./configuration/describe-configs.ts";
import { incrementalAlterConfigsHandler } from "./configuration/incremental-alter-configs.ts";
import { listConfigResourcesHandler } from "./configuration/list-config-resources.ts";
import { allocateProducerIdsHandler } from "./controller/allocate-producer-ids.ts";
import { alterPartitionHandler } from "./controller/alter-partition.ts";
import { brokerHeartbeatHandler } from "./controller/broker-heartbeat.ts";
import { brokerRegistrationHandler } from "./controller/broker-registration.ts";
import { controllerRegistrationHandler } from "./controller/controller-registration.ts";
import { envelopeHandler } from "./controller/envelope.ts";
import { reportReplicaLogsHandler } from "./controller/report-replica-logs.ts";
import { consumerGroupDescribeHandler } from "./groups/consumer-group-describe.ts";
import { consumerGroupHeartbeatHandler } from "./groups/consumer-group-heartbeat.ts";
import { deleteGroupsHandler } from "./groups/delete-groups.ts";
import { describeGroupsHandler } from "./groups/describe-groups.ts";
import { findSlowestGroupsHandler } from "./groups/find-slowest-groups.ts";
import { heartbeatHandler } from "./groups/heartbeat.ts";
import { joinGroupHandler } from "./groups/join-group.ts";
import { leaveGroupHandler } from "./groups/leave-group.ts";
import { listGroupsHandler } from "./groups/list-groups.ts";
import { offsetCommitHandler } from "./groups/offset-commit.ts";
import { offsetDeleteHandler } from "./groups/offset-delete.ts";
import { offsetFetchHandler } from "./groups/offset-fetch.ts";
import { streamsGroupDescribeHandler } from "./groups/streams-group-describe.ts";
import { streamsGroupHeartbeatHandler } from "./groups/streams-group-heartbeat.ts";
import { streamsGroupTopologyDescriptionUpdateHandler } from "./groups/streams-group-topology-description-update.ts";
import { syncGroupHandler } from "./groups/sync-group.ts";
import type { RequestHandler } from "./handler.ts";
import { appendToKeysHandler } from "./keys/append-to-keys.ts";
import { readKeyHandler } from "./keys/read-key.ts";
import { saslAuthenticateHandler } from "./logins/sasl-authenticate.ts";
import { saslHandshakeHandler } from "./logins/sasl-handshake.ts";
import { alterPartitionReassignmentsHandler } from "./partitions/alter-partition-reassignments.ts";
import { electLeadersHandler } from "./partitions/elect-leaders.ts";
import { listPartitionReassignmentsHandler } from "./partitions/list-partition-reassignments.ts";
import { addRaftVoterHandler } from "./quorum/add-raft-voter.ts";
import { beginQuorumEpochHandler } from "./quorum/begin-quorum-epoch.ts";
import { describeQuorumHandler } from "./quorum/describe-quorum.ts";
import { endQuorumEpochHandler } from "./quorum/end-quorum-epoch.ts";
import { fetchMetadataLogHandler } from "./quorum/fetch-metadata-log.ts";
import { fetchSnapshotHandler } from "./quorum/fetch-snapshot.ts";
import { removeRaftVoterHandler } from "./quorum/remove-raft-voter.ts";
import { updateRaftVoterHandler } from "./quorum/update-raft-voter.ts";
import { voteHandler } from "./quorum/vote.ts";
import { alterClientQuotasHandler } from "./quotas/alter-client-quotas.ts";
import { describeClientQuotasHandler } from "./quotas/describe-client-quotas.ts";
import { deleteRecordsHandler } from "./records/delete-records.ts";
import { fetchHandler } from "./records/fetch.ts";
import { listOffsetsHandler } from "./records/list-offsets.ts";
import { offsetForLeaderEpochHandler } from "./records/offset-for-leader-epoch.ts";
import { produceHandler } from "./records/produce.ts";
import { shareAcknowledgeHandler } from "./records/share-acknowledge.ts";
import { shareFetchHandler } from "./records/share-fetch.ts";
import { alterShareGroupOffsetsHandler } from "./share-groups/alter-share-group-offsets.ts";
import { deleteShareGroupOffsetsHandler } from "./share-groups/delete-share-group-offsets.ts";
import { describeShareGroupOffsetsHandler } from "./share-groups/describe-share-group-offsets.ts";
import { shareGroupDescribeHandler } from "./share-groups/share-group-describe.ts";
import { shareGroupHeartbeatHandler } from "./share-groups/share-group-heartbeat.ts";
import { deleteShareGroupStateHandler } from "./share-state/delete-share-group-state.ts";
import { initializeShareGroupStateHandler } from "./share-state/initialize-share-group-state.ts";
import { readShareGroupStateHandler } from "./share-state/read-share-group-state.ts";
import { readShareGroupStateSummaryHandler } from "./share-state/read-share-group-state-summary.ts";
import { writeShareGroupStateHandler } from "./share-state/write-share-group-state.ts";
import { getTelemetrySubscriptionsHandler } from "./telemetry/get-telemetry-subscriptions.ts";
import { pushTelemetryHandler } from "./telemetry/push-telemetry.ts";
import { createDelegationTokenHandler } from "./tokens/create-delegation-token.ts";
import { describeDelegationTokenHandler } from "./tokens/describe-delegation-token.ts";
import { expireDelegationTokenHandler } from "./tokens/expire-delegation-token.ts";
import { renewDelegationTokenHandler } from "./tokens/renew-delegation-token.ts";
import { createPartitionsHandler } from "./topics/create-partitions.ts";
import { createTopicsHandler } from "./topics/create-topics.ts";
import { deleteTopicsHandler } from "./topics/delete-topics.ts";
import { describeTopicPartitionsHandler } from "./topics/describe-topic-partitions.ts";
import { metadataHandler } from "./topics/metadata.ts";
import { recoverTopicsHandler } from "./topics/recover-topics.ts";
import { addOffsetsToTxnHandler } from "./transactions/add-offsets-to-txn.ts";
import { addPartitionsToTxnHandler } from "./transactions/add-partitions-to-txn.ts";
import { describeProducersHandler } from "./transactions/describe-producers.ts";
import { describeTransactionsHandler } from "./transactions/describe-transactions.ts";
import { endTxnHandler } from "./transactions/end-txn.ts";
import { initProducerIdHandler } from "./transactions/init-producer-id.ts";
import { listTransactionsHandler } from "./transactions/list-transactions.ts";
import { txnOffsetCommitHandler } from "./transactions/txn-offset-commit.ts";
import { writeTxnMarkersHandler } from "./transactions/write-txn-markers.ts";
import { alterUserScramCredentialsHandler } from "./users/alter-user-scram-credentials.ts";
import { describeUserScramCredentialsHandler } from "./users/describe-user-scram-credentials.ts";

type HandlerTable = Readonly<Partial<Record<ApiName, RequestHandler>>>;

const brokerHandlers = {
  PRODUCE: produceHandler,
  FETCH: fetchHandler,
  LIST_OFFSETS: listOffsetsHandler,
  METADATA: metadataHandler,
  OFFSET_COMMIT: offsetCommitHandler,
  OFFSET_FETCH: offsetFetchHandler,
  FIND_COORDINATOR: findCoordinatorHandler,
  JOIN_GROUP: joinGroupHandler,
  HEARTBEAT: heartbeatHandler,
  LEAVE_GROUP: leaveGroupHandler,
  SYNC_GROUP: syncGroupHandler,
  DESCRIBE_GROUPS: describeGroupsHandler,
  LIST_GROUPS: listGroupsHandler,
  SASL_HANDSHAKE: saslHandshakeHandler,
  API_VERSIONS: apiVersionsHandler,
  CREATE_TOPICS: createTopicsHandler,
  DELETE_TOPICS: deleteTopicsHandler,
  INIT_PRODUCER_ID: initProducerIdHandler,
  DELETE_RECORDS: deleteRecordsHandler,
  OFFSET_FOR_LEADER_EPOCH: offsetForLeaderEpochHandler,
  ADD_PARTITIONS_TO_TXN: addPartitionsToTxnHandler,
  ADD_OFFSETS_TO_TXN: addOffsetsToTxnHandler,
  END_TXN: endTxnHandler,
  WRITE_TXN_MARKERS: writeTxnMarkersHandler,
  TXN_OFFSET_COMMIT: txnOffsetCommitHandler,
  DESCRIBE_ACLS: describeAclsHandler,
  CREATE_ACLS: createAclsHandler,
  DELETE_ACLS: deleteAclsHandler,
  DESCRIBE_CONFIGS: describeConfigsHandler,
  ALTER_CONFIGS: alterConfigsHandler,
  ALTER_REPLICA_LOG_DIRS: alterReplicaLogDirsHandler,
  DESCRIBE_LOG_DIRS: describeLogDirsHandler,
  SASL_AUTHENTICATE: saslAuthenticateHandler,
  CREATE_PARTITIONS: createPartitionsHandler,
  CREATE_DELEGATION_TOKEN: createDelegationTokenHandler,
  RENEW_DELEGATION_TOKEN: renewDelegationTokenHandler,
  EXPIRE_DELEGATION_TOKEN: expireDelegationTokenHandler,
  DESCRIBE_DELEGATION_TOKEN: describeDelegationTokenHandler,
  DELETE_GROUPS: deleteGroupsHandler,
  INCREMENTAL_ALTER_CONFIGS: incrementalAlterConfigsHandler,
  ELECT_LEADERS: electLeadersHandler,
  ALTER_PARTITION_REASSIGNMENTS: alterPartitionReassignmentsHandler,
  LIST_PARTITION_REASSIGNMENTS: listPartitionReassignmentsHandler,
  UPDATE_FEATURES: updateFeaturesHandler,
  UNREGISTER_BROKER: unregisterBrokerHandler,
  UNREGISTER_CONTROLLER: unregisterControllerHandler,
  OFFSET_DELETE: offsetDeleteHandler,
  DESCRIBE_USER_SCRAM_CREDENTIALS: describeUserScramCredentialsHandler,
  ALTER_USER_SCRAM_CREDENTIALS: alterUserScramCredentialsHandler,
  DESCRIBE_CLIENT_QUOTAS: describeClientQuotasHandler,
  ALTER_CLIENT_QUOTAS: alterClientQuotasHandler,
  DESCRIBE_QUORUM: describeQuorumHandler,
  DESCRIBE_CLUSTER: describeClusterHandler,
  DESCRIBE_PRODUCERS: describeProducersHandler,
  CONSUMER_GROUP_HEARTBEAT: consumerGroupHeartbeatHandler,
  CONSUMER_GROUP_DESCRIBE: consumerGroupDescribeHandler,
  SHARE_GROUP_HEARTBEAT: shareGroupHeartbeatHandler,
  SHARE_GROUP_DESCRIBE: shareGroupDescribeHandler,
  DESCRIBE_SHARE_GROUP_OFFSETS: describeShareGroupOffsetsHandler,
  ALTER_SHARE_GROUP_OFFSETS: alterShareGroupOffsetsHandler,
  DELETE_SHARE_GROUP_OFFSETS: deleteShareGroupOffsetsHandler,
  STREAMS_GROUP_HEARTBEAT: streamsGroupHeartbeatHandler,
  STREAMS_GROUP_DESCRIBE: streamsGroupDescribeHandler,
  STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE: streamsGroupTopologyDescriptionUpdateHandler,
  SHARE_FETCH: shareFetchHandler,
  SHARE_ACKNOWLEDGE: shareAcknowledgeHandler,
  GET_TELEMETRY_SUBSCRIPTIONS: getTelemetrySubscriptionsHandler,
  PUSH_TELEMETRY: pushTelemetryHandler,
  LIST_CONFIG_RESOURCES: listConfigResourcesHandler,
  DESCRIBE_TRANSACTIONS: describeTransactionsHandler,
  LIST_TRANSACTIONS: listTransactionsHandler,
  DESCRIBE_TOPIC_PARTITIONS: describeTopicPartitionsHandler,
  INITIALIZE_SHARE_GROUP_STATE: initializeShareGroupStateHandler,
  READ_SHARE_GROUP_STATE: readShareGroupStateHandler,
  WRITE_SHARE_GROUP_STATE: writeShareGroupStateHandler,
  DELETE_SHARE_GROUP_STATE: deleteShareGroupStateHandler,
  READ_SHARE_GROUP_STATE_SUMMARY: readShareGroupStateSummaryHandler,
  ADD_RAFT_VOTER: addRaftVoterHandler,
  REMOVE_RAFT_VOTER: removeRaftVoterHandler,
  RECOVER_TOPICS: recoverTopicsHandler,
  EXPORT_METADATA: exportMetadataHandler,
  HOLD_FOR_BACKUP: holdForBackupHandler,
  RESTORE_METADATA: restoreMetadataHandler,
  RESTORE_RECORDS: restoreRecordsHandler,
  FIND_SLOWEST_GROUPS: findSlowestGroupsHandler,
  READ_KEY: readKeyHandler,
  APPEND_TO_KEYS: appendToKeysHandler,
} satisfies HandlerTable;

const controllerHandlers = {
  FETCH: fetchMetadataLogHandler,
  SASL_HANDSHAKE: saslHandshakeHandler,
  API_VERSIONS: apiVersionsHandler,
  CREATE_TOPICS: createTopicsHandler,
  DELETE_TOPICS: deleteTopicsHandler,
  DESCRIBE_ACLS: describeAclsHandler,
  CREATE_ACLS: createAclsHandler,
  DELETE_ACLS: deleteAclsHandler,
  DESCRIBE_CONFIGS: describeConfigsHandler,
  ALTER_CONFIGS: alterConfigsHandler,
  SASL_AUTHENTICATE: saslAuthenticateHandler,
  CREATE_PARTITIONS: createPartitionsHandler,
  CREATE_DELEGATION_TOKEN: createDelegationTokenHandler,
  RENEW_DELEGATION_TOKEN: renewDelegationTokenHandler,
  EXPIRE_DELEGATION_TOKEN: expireDelegationTokenHandler,
  DESCRIBE_DELEGATION_TOKEN: describeDelegationTokenHandler,
  INCREMENTAL_ALTER_CONFIGS: incrementalAlterConfigsHandler,
  ELECT_LEADERS: electLeadersHandler,
  ALTER_PARTITION_REASSIGNMENTS: alterPartitionReassignmentsHandler,
  LIST_PARTITION_REASSIGNMENTS: listPartitionReassignmentsHandler,
  UPDATE_FEATURES: updateFeaturesHandler,
  UNREGISTER_BROKER: unregisterBrokerHandler,
  UNREGISTER_CONTROLLER: unregisterControllerHandler,
  VOTE: voteHandler,
  BEGIN_QUORUM_EPOCH: beginQuorumEpochHandler,
  END_QUORUM_EPOCH: endQuorumEpochHandler,
  DESCRIBE_USER_SCRAM_CREDENTIALS: describeUserScramCredentialsHandler,
  ALTER_USER_SCRAM_CREDENTIALS: alterUserScramCredentialsHandler,
  ALTER_CLIENT_QUOTAS: alterClientQuotasHandler,
  DESCRIBE_QUORUM: describeQuorumHandler,
  ALTER_PARTITION: alterPartitionHandler,
  ENVELOPE: envelopeHandler,
  FETCH_SNAPSHOT: fetchSnapshotHandler,
  DESCRIBE_CLUSTER: describeClusterHandler,
  BROKER_REGISTRATION: brokerRegistrationHandler,
  BROKER_HEARTBEAT: brokerHeartbeatHandler,
  ALLOCATE_PRODUCER_IDS: allocateProducerIdsHandler,
  CONTROLLER_REGISTRATION: controllerRegistrationHandler,
  ASSIGN_REPLICAS_TO_DIRS: assignReplicasToDirsHandler,
  ADD_RAFT_VOTER: addRaftVoterHandler,
  REMOVE_RAFT_VOTER: removeRaftVoterHandler,
  UPDATE_RAFT_VOTER: updateRaftVoterHandler,
  RESTORE_METADATA: restoreMetadataHandler,
  REPORT_REPLICA_LOGS: reportReplicaLogsHandler,
} satisfies HandlerTable;

/** The handlers of each kind of listener, by API key. */
export const handlersByListenerRole: Readonly<Record<ListenerRole, ReadonlyMap<number, RequestHandler>>> = {
  broker: byKey(brokerHandlers),
  controller: byKey(controllerHandlers),
};

function byKey(table: HandlerTable): ReadonlyMap<number, RequestHandler> {
  return new Map(Object.values(table).map((handler) => [handler.apiKey, handler]));
}
