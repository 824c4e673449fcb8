/**
 * The APIs that each kind of listener serves: this is the only list. ApiVersions shows exactly these, and a request of
 * any other API closes its connection.
 */
import type { ApiName } from "@samsa/protocol";
import { createAcls } from "./acls/create-acls.ts";
import { deleteAcls } from "./acls/delete-acls.ts";
import { describeAcls } from "./acls/describe-acls.ts";
import { exportMetadata } from "./backup/export-metadata.ts";
import { holdForBackup } from "./backup/hold-for-backup.ts";
import { restoreMetadata } from "./backup/restore-metadata.ts";
import { restoreRecords } from "./backup/restore-records.ts";
import type { ListenerRole } from "./client-connection.ts";
import { alterReplicaLogDirs } from "./cluster/alter-replica-log-dirs.ts";
import { apiVersions } from "./cluster/api-versions.ts";
import { assignReplicasToDirs } from "./cluster/assign-replicas-to-dirs.ts";
import { describeCluster } from "./cluster/describe-cluster.ts";
import { describeLogDirs } from "./cluster/describe-log-dirs.ts";
import { findCoordinator } from "./cluster/find-coordinator.ts";
import { unregisterBroker } from "./cluster/unregister-broker.ts";
import { unregisterController } from "./cluster/unregister-controller.ts";
import { updateFeatures } from "./cluster/update-features.ts";
import { alterConfigs } from "./configuration/alter-configs.ts";
import { describeConfigs } from "./configuration/describe-configs.ts";
import { incrementalAlterConfigs } from "./configuration/incremental-alter-configs.ts";
import { listConfigResources } from "./configuration/list-config-resources.ts";
import { allocateProducerIds } from "./controller/allocate-producer-ids.ts";
import { alterPartition } from "./controller/alter-partition.ts";
import { brokerHeartbeat } from "./controller/broker-heartbeat.ts";
import { brokerRegistration } from "./controller/broker-registration.ts";
import { controllerRegistration } from "./controller/controller-registration.ts";
import { envelope } from "./controller/envelope.ts";
import { consumerGroupDescribe } from "./groups/consumer-group-describe.ts";
import { consumerGroupHeartbeat } from "./groups/consumer-group-heartbeat.ts";
import { deleteGroups } from "./groups/delete-groups.ts";
import { describeGroups } from "./groups/describe-groups.ts";
import { heartbeat } from "./groups/heartbeat.ts";
import { joinGroup } from "./groups/join-group.ts";
import { leaveGroup } from "./groups/leave-group.ts";
import { listGroups } from "./groups/list-groups.ts";
import { offsetCommit } from "./groups/offset-commit.ts";
import { offsetDelete } from "./groups/offset-delete.ts";
import { offsetFetch } from "./groups/offset-fetch.ts";
import { streamsGroupDescribe } from "./groups/streams-group-describe.ts";
import { streamsGroupHeartbeat } from "./groups/streams-group-heartbeat.ts";
import { streamsGroupTopologyDescriptionUpdate } from "./groups/streams-group-topology-description-update.ts";
import { syncGroup } from "./groups/sync-group.ts";
import type { Handler } from "./handler.ts";
import { saslAuthenticate } from "./logins/sasl-authenticate.ts";
import { saslHandshake } from "./logins/sasl-handshake.ts";
import { alterPartitionReassignments } from "./partitions/alter-partition-reassignments.ts";
import { electLeaders } from "./partitions/elect-leaders.ts";
import { listPartitionReassignments } from "./partitions/list-partition-reassignments.ts";
import { addRaftVoter } from "./quorum/add-raft-voter.ts";
import { beginQuorumEpoch } from "./quorum/begin-quorum-epoch.ts";
import { describeQuorum } from "./quorum/describe-quorum.ts";
import { endQuorumEpoch } from "./quorum/end-quorum-epoch.ts";
import { fetchMetadataLog } from "./quorum/fetch-metadata-log.ts";
import { fetchSnapshot } from "./quorum/fetch-snapshot.ts";
import { removeRaftVoter } from "./quorum/remove-raft-voter.ts";
import { updateRaftVoter } from "./quorum/update-raft-voter.ts";
import { vote } from "./quorum/vote.ts";
import { alterClientQuotas } from "./quotas/alter-client-quotas.ts";
import { describeClientQuotas } from "./quotas/describe-client-quotas.ts";
import { deleteRecords } from "./records/delete-records.ts";
import { fetch } from "./records/fetch.ts";
import { listOffsets } from "./records/list-offsets.ts";
import { offsetForLeaderEpoch } from "./records/offset-for-leader-epoch.ts";
import { produce } from "./records/produce.ts";
import { shareAcknowledge } from "./records/share-acknowledge.ts";
import { shareFetch } from "./records/share-fetch.ts";
import { alterShareGroupOffsets } from "./share-groups/alter-share-group-offsets.ts";
import { deleteShareGroupOffsets } from "./share-groups/delete-share-group-offsets.ts";
import { describeShareGroupOffsets } from "./share-groups/describe-share-group-offsets.ts";
import { shareGroupDescribe } from "./share-groups/share-group-describe.ts";
import { shareGroupHeartbeat } from "./share-groups/share-group-heartbeat.ts";
import { deleteShareGroupState } from "./share-state/delete-share-group-state.ts";
import { initializeShareGroupState } from "./share-state/initialize-share-group-state.ts";
import { readShareGroupState } from "./share-state/read-share-group-state.ts";
import { readShareGroupStateSummary } from "./share-state/read-share-group-state-summary.ts";
import { writeShareGroupState } from "./share-state/write-share-group-state.ts";
import { getTelemetrySubscriptions } from "./telemetry/get-telemetry-subscriptions.ts";
import { pushTelemetry } from "./telemetry/push-telemetry.ts";
import { createDelegationToken } from "./tokens/create-delegation-token.ts";
import { describeDelegationToken } from "./tokens/describe-delegation-token.ts";
import { expireDelegationToken } from "./tokens/expire-delegation-token.ts";
import { renewDelegationToken } from "./tokens/renew-delegation-token.ts";
import { createPartitions } from "./topics/create-partitions.ts";
import { createTopics } from "./topics/create-topics.ts";
import { deleteTopics } from "./topics/delete-topics.ts";
import { describeTopicPartitions } from "./topics/describe-topic-partitions.ts";
import { metadata } from "./topics/metadata.ts";
import { recoverTopics } from "./topics/recover-topics.ts";
import { addOffsetsToTxn } from "./transactions/add-offsets-to-txn.ts";
import { addPartitionsToTxn } from "./transactions/add-partitions-to-txn.ts";
import { describeProducers } from "./transactions/describe-producers.ts";
import { describeTransactions } from "./transactions/describe-transactions.ts";
import { endTxn } from "./transactions/end-txn.ts";
import { initProducerId } from "./transactions/init-producer-id.ts";
import { listTransactions } from "./transactions/list-transactions.ts";
import { txnOffsetCommit } from "./transactions/txn-offset-commit.ts";
import { writeTxnMarkers } from "./transactions/write-txn-markers.ts";
import { alterUserScramCredentials } from "./users/alter-user-scram-credentials.ts";
import { describeUserScramCredentials } from "./users/describe-user-scram-credentials.ts";

type HandlerTable = Readonly<Partial<Record<ApiName, Handler>>>;

const brokerHandlers = {
  PRODUCE: produce,
  FETCH: fetch,
  LIST_OFFSETS: listOffsets,
  METADATA: metadata,
  OFFSET_COMMIT: offsetCommit,
  OFFSET_FETCH: offsetFetch,
  FIND_COORDINATOR: findCoordinator,
  JOIN_GROUP: joinGroup,
  HEARTBEAT: heartbeat,
  LEAVE_GROUP: leaveGroup,
  SYNC_GROUP: syncGroup,
  DESCRIBE_GROUPS: describeGroups,
  LIST_GROUPS: listGroups,
  SASL_HANDSHAKE: saslHandshake,
  API_VERSIONS: apiVersions,
  CREATE_TOPICS: createTopics,
  DELETE_TOPICS: deleteTopics,
  INIT_PRODUCER_ID: initProducerId,
  DELETE_RECORDS: deleteRecords,
  OFFSET_FOR_LEADER_EPOCH: offsetForLeaderEpoch,
  ADD_PARTITIONS_TO_TXN: addPartitionsToTxn,
  ADD_OFFSETS_TO_TXN: addOffsetsToTxn,
  END_TXN: endTxn,
  WRITE_TXN_MARKERS: writeTxnMarkers,
  TXN_OFFSET_COMMIT: txnOffsetCommit,
  DESCRIBE_ACLS: describeAcls,
  CREATE_ACLS: createAcls,
  DELETE_ACLS: deleteAcls,
  DESCRIBE_CONFIGS: describeConfigs,
  ALTER_CONFIGS: alterConfigs,
  ALTER_REPLICA_LOG_DIRS: alterReplicaLogDirs,
  DESCRIBE_LOG_DIRS: describeLogDirs,
  SASL_AUTHENTICATE: saslAuthenticate,
  CREATE_PARTITIONS: createPartitions,
  CREATE_DELEGATION_TOKEN: createDelegationToken,
  RENEW_DELEGATION_TOKEN: renewDelegationToken,
  EXPIRE_DELEGATION_TOKEN: expireDelegationToken,
  DESCRIBE_DELEGATION_TOKEN: describeDelegationToken,
  DELETE_GROUPS: deleteGroups,
  INCREMENTAL_ALTER_CONFIGS: incrementalAlterConfigs,
  ELECT_LEADERS: electLeaders,
  ALTER_PARTITION_REASSIGNMENTS: alterPartitionReassignments,
  LIST_PARTITION_REASSIGNMENTS: listPartitionReassignments,
  UPDATE_FEATURES: updateFeatures,
  UNREGISTER_BROKER: unregisterBroker,
  UNREGISTER_CONTROLLER: unregisterController,
  OFFSET_DELETE: offsetDelete,
  DESCRIBE_USER_SCRAM_CREDENTIALS: describeUserScramCredentials,
  ALTER_USER_SCRAM_CREDENTIALS: alterUserScramCredentials,
  DESCRIBE_CLIENT_QUOTAS: describeClientQuotas,
  ALTER_CLIENT_QUOTAS: alterClientQuotas,
  DESCRIBE_QUORUM: describeQuorum,
  DESCRIBE_CLUSTER: describeCluster,
  DESCRIBE_PRODUCERS: describeProducers,
  CONSUMER_GROUP_HEARTBEAT: consumerGroupHeartbeat,
  CONSUMER_GROUP_DESCRIBE: consumerGroupDescribe,
  SHARE_GROUP_HEARTBEAT: shareGroupHeartbeat,
  SHARE_GROUP_DESCRIBE: shareGroupDescribe,
  DESCRIBE_SHARE_GROUP_OFFSETS: describeShareGroupOffsets,
  ALTER_SHARE_GROUP_OFFSETS: alterShareGroupOffsets,
  DELETE_SHARE_GROUP_OFFSETS: deleteShareGroupOffsets,
  STREAMS_GROUP_HEARTBEAT: streamsGroupHeartbeat,
  STREAMS_GROUP_DESCRIBE: streamsGroupDescribe,
  STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE: streamsGroupTopologyDescriptionUpdate,
  SHARE_FETCH: shareFetch,
  SHARE_ACKNOWLEDGE: shareAcknowledge,
  GET_TELEMETRY_SUBSCRIPTIONS: getTelemetrySubscriptions,
  PUSH_TELEMETRY: pushTelemetry,
  LIST_CONFIG_RESOURCES: listConfigResources,
  DESCRIBE_TRANSACTIONS: describeTransactions,
  LIST_TRANSACTIONS: listTransactions,
  DESCRIBE_TOPIC_PARTITIONS: describeTopicPartitions,
  INITIALIZE_SHARE_GROUP_STATE: initializeShareGroupState,
  READ_SHARE_GROUP_STATE: readShareGroupState,
  WRITE_SHARE_GROUP_STATE: writeShareGroupState,
  DELETE_SHARE_GROUP_STATE: deleteShareGroupState,
  READ_SHARE_GROUP_STATE_SUMMARY: readShareGroupStateSummary,
  ADD_RAFT_VOTER: addRaftVoter,
  REMOVE_RAFT_VOTER: removeRaftVoter,
  RECOVER_TOPICS: recoverTopics,
  EXPORT_METADATA: exportMetadata,
  HOLD_FOR_BACKUP: holdForBackup,
  RESTORE_METADATA: restoreMetadata,
  RESTORE_RECORDS: restoreRecords,
} satisfies HandlerTable;

const controllerHandlers = {
  FETCH: fetchMetadataLog,
  SASL_HANDSHAKE: saslHandshake,
  API_VERSIONS: apiVersions,
  CREATE_TOPICS: createTopics,
  DELETE_TOPICS: deleteTopics,
  DESCRIBE_ACLS: describeAcls,
  CREATE_ACLS: createAcls,
  DELETE_ACLS: deleteAcls,
  DESCRIBE_CONFIGS: describeConfigs,
  ALTER_CONFIGS: alterConfigs,
  SASL_AUTHENTICATE: saslAuthenticate,
  CREATE_PARTITIONS: createPartitions,
  CREATE_DELEGATION_TOKEN: createDelegationToken,
  RENEW_DELEGATION_TOKEN: renewDelegationToken,
  EXPIRE_DELEGATION_TOKEN: expireDelegationToken,
  DESCRIBE_DELEGATION_TOKEN: describeDelegationToken,
  INCREMENTAL_ALTER_CONFIGS: incrementalAlterConfigs,
  ELECT_LEADERS: electLeaders,
  ALTER_PARTITION_REASSIGNMENTS: alterPartitionReassignments,
  LIST_PARTITION_REASSIGNMENTS: listPartitionReassignments,
  UPDATE_FEATURES: updateFeatures,
  UNREGISTER_BROKER: unregisterBroker,
  UNREGISTER_CONTROLLER: unregisterController,
  VOTE: vote,
  BEGIN_QUORUM_EPOCH: beginQuorumEpoch,
  END_QUORUM_EPOCH: endQuorumEpoch,
  DESCRIBE_USER_SCRAM_CREDENTIALS: describeUserScramCredentials,
  ALTER_USER_SCRAM_CREDENTIALS: alterUserScramCredentials,
  ALTER_CLIENT_QUOTAS: alterClientQuotas,
  DESCRIBE_QUORUM: describeQuorum,
  ALTER_PARTITION: alterPartition,
  ENVELOPE: envelope,
  FETCH_SNAPSHOT: fetchSnapshot,
  DESCRIBE_CLUSTER: describeCluster,
  BROKER_REGISTRATION: brokerRegistration,
  BROKER_HEARTBEAT: brokerHeartbeat,
  ALLOCATE_PRODUCER_IDS: allocateProducerIds,
  CONTROLLER_REGISTRATION: controllerRegistration,
  ASSIGN_REPLICAS_TO_DIRS: assignReplicasToDirs,
  ADD_RAFT_VOTER: addRaftVoter,
  REMOVE_RAFT_VOTER: removeRaftVoter,
  UPDATE_RAFT_VOTER: updateRaftVoter,
  RESTORE_METADATA: restoreMetadata,
} satisfies HandlerTable;

/** The handlers of each kind of listener, by API key. */
export const handlersByRole: Readonly<Record<ListenerRole, ReadonlyMap<number, Handler>>> = {
  broker: byKey(brokerHandlers),
  controller: byKey(controllerHandlers),
};

function byKey(table: HandlerTable): ReadonlyMap<number, Handler> {
  return new Map(Object.values(table).map((handler) => [handler.apiKey, handler]));
}
