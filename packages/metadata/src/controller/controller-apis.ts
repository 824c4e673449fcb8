/**
 * Every request that the active controller handles: its messages, its operation and who sends it. The functions of
 * `Controller`, the forwarding to a remote controller and the handlers of the controller listener are all made from
 * this table.
 */
import type { MessageCodec } from "@samsa/protocol";
import { allocateProducerIdsRequest } from "@samsa/protocol/messages/allocate-producer-ids-request";
import { allocateProducerIdsResponse } from "@samsa/protocol/messages/allocate-producer-ids-response";
import { alterClientQuotasRequest } from "@samsa/protocol/messages/alter-client-quotas-request";
import { alterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import { alterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import { alterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import { alterPartitionReassignmentsRequest } from "@samsa/protocol/messages/alter-partition-reassignments-request";
import { alterPartitionReassignmentsResponse } from "@samsa/protocol/messages/alter-partition-reassignments-response";
import { alterPartitionRequest } from "@samsa/protocol/messages/alter-partition-request";
import { alterPartitionResponse } from "@samsa/protocol/messages/alter-partition-response";
import { alterUserScramCredentialsRequest } from "@samsa/protocol/messages/alter-user-scram-credentials-request";
import { alterUserScramCredentialsResponse } from "@samsa/protocol/messages/alter-user-scram-credentials-response";
import { assignReplicasToDirsRequest } from "@samsa/protocol/messages/assign-replicas-to-dirs-request";
import { assignReplicasToDirsResponse } from "@samsa/protocol/messages/assign-replicas-to-dirs-response";
import { brokerHeartbeatRequest } from "@samsa/protocol/messages/broker-heartbeat-request";
import { brokerHeartbeatResponse } from "@samsa/protocol/messages/broker-heartbeat-response";
import { brokerRegistrationRequest } from "@samsa/protocol/messages/broker-registration-request";
import { brokerRegistrationResponse } from "@samsa/protocol/messages/broker-registration-response";
import { controllerRegistrationRequest } from "@samsa/protocol/messages/controller-registration-request";
import { controllerRegistrationResponse } from "@samsa/protocol/messages/controller-registration-response";
import { createAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import { createAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import { deleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { electLeadersRequest } from "@samsa/protocol/messages/elect-leaders-request";
import { electLeadersResponse } from "@samsa/protocol/messages/elect-leaders-response";
import { expireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import { expireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { listPartitionReassignmentsRequest } from "@samsa/protocol/messages/list-partition-reassignments-request";
import { listPartitionReassignmentsResponse } from "@samsa/protocol/messages/list-partition-reassignments-response";
import { renewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import { renewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import { reportReplicaLogsRequest } from "@samsa/protocol/messages/report-replica-logs-request";
import { reportReplicaLogsResponse } from "@samsa/protocol/messages/report-replica-logs-response";
import { restoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import { restoreMetadataResponse } from "@samsa/protocol/messages/restore-metadata-response";
import { unregisterBrokerRequest } from "@samsa/protocol/messages/unregister-broker-request";
import { unregisterBrokerResponse } from "@samsa/protocol/messages/unregister-broker-response";
import { unregisterControllerRequest } from "@samsa/protocol/messages/unregister-controller-request";
import { unregisterControllerResponse } from "@samsa/protocol/messages/unregister-controller-response";
import { updateFeaturesRequest } from "@samsa/protocol/messages/update-features-request";
import { updateFeaturesResponse } from "@samsa/protocol/messages/update-features-response";
import { createAcls } from "../acls/create-acls.ts";
import { deleteAcls } from "../acls/delete-acls.ts";
import { brokerHeartbeat } from "../brokers/broker-heartbeat.ts";
import { registerBroker, registerController } from "../brokers/broker-registration.ts";
import { unregisterBroker } from "../brokers/unregister-broker.ts";
import { unregisterController } from "../brokers/unregister-controller.ts";
import { alterConfigs } from "../configuration-changes/alter-configs.ts";
import { incrementalAlterConfigs } from "../configuration-changes/configuration-control.ts";
import { updateFeatures } from "../features/update-features.ts";
import type { ControllerOperation, RequestContext } from "../operation/control-operation.ts";
import { alterPartition } from "../partitions/alter-partition.ts";
import {
  alterPartitionReassignments,
  listPartitionReassignments,
} from "../partitions/alter-partition-reassignments.ts";
import { assignReplicasToDirs } from "../partitions/assign-replicas-to-dirs.ts";
import { electLeaders } from "../partitions/elect-leaders.ts";
import { reportReplicaLogs } from "../partitions/report-replica-logs.ts";
import { alterClientQuotas } from "../quotas/alter-client-quotas.ts";
import { expireDelegationToken, renewDelegationToken } from "../tokens/change-delegation-token.ts";
import { createDelegationToken } from "../tokens/create-delegation-token.ts";
import { createPartitions } from "../topics/create-partitions.ts";
import { createTopics } from "../topics/create-topics.ts";
import { deleteTopics } from "../topics/delete-topics.ts";
import { alterUserScramCredentials } from "../users/alter-user-scram-credentials.ts";
import { allocateProducerIds } from "./producer-id-control.ts";
import { restoreMetadata } from "./restore-metadata.ts";

/**
 * Who sends a request. A controller handles one request of a connection at a time, so requests that keep brokers alive
 * ("heartbeats") and requests that producers wait for ("in-sync sets") have their own connections.
 */
export type ControllerConnectionPurpose = "clients" | "brokers" | "heartbeats" | "in-sync sets";

export interface ControllerApi<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  readonly operation: ControllerOperation<Request, Response>;
  readonly use: ControllerConnectionPurpose;
}

export type ControllerRequestSender<Request, Response> = (
  request: Request,
  context: RequestContext,
) => Promise<Response>;

function api<Request, Response, OperationResponse extends Response>(
  use: ControllerConnectionPurpose,
  request: MessageCodec<Request>,
  response: MessageCodec<Response>,
  operation: ControllerOperation<Request, OperationResponse>,
) {
  // The operation's response may have fields that are not sent.
  return { use, request, response: response as MessageCodec<unknown> as MessageCodec<OperationResponse>, operation };
}

export const controllerApis = {
  createTopics: api("clients", createTopicsRequest, createTopicsResponse, createTopics),
  createPartitions: api("clients", createPartitionsRequest, createPartitionsResponse, createPartitions),
  deleteTopics: api("clients", deleteTopicsRequest, deleteTopicsResponse, deleteTopics),
  alterConfigs: api("clients", alterConfigsRequest, alterConfigsResponse, alterConfigs),
  incrementalAlterConfigs: api(
    "clients",
    incrementalAlterConfigsRequest,
    incrementalAlterConfigsResponse,
    incrementalAlterConfigs,
  ),
  alterPartitionReassignments: api(
    "clients",
    alterPartitionReassignmentsRequest,
    alterPartitionReassignmentsResponse,
    alterPartitionReassignments,
  ),
  listPartitionReassignments: api(
    "clients",
    listPartitionReassignmentsRequest,
    listPartitionReassignmentsResponse,
    listPartitionReassignments,
  ),
  electLeaders: api("clients", electLeadersRequest, electLeadersResponse, electLeaders),
  unregisterBroker: api("clients", unregisterBrokerRequest, unregisterBrokerResponse, unregisterBroker),
  unregisterController: api("clients", unregisterControllerRequest, unregisterControllerResponse, unregisterController),
  createAcls: api("clients", createAclsRequest, createAclsResponse, createAcls),
  deleteAcls: api("clients", deleteAclsRequest, deleteAclsResponse, deleteAcls),
  updateFeatures: api("clients", updateFeaturesRequest, updateFeaturesResponse, updateFeatures),
  alterUserScramCredentials: api(
    "clients",
    alterUserScramCredentialsRequest,
    alterUserScramCredentialsResponse,
    alterUserScramCredentials,
  ),
  createDelegationToken: api(
    "clients",
    createDelegationTokenRequest,
    createDelegationTokenResponse,
    createDelegationToken,
  ),
  renewDelegationToken: api("clients", renewDelegationTokenRequest, renewDelegationTokenResponse, renewDelegationToken),
  expireDelegationToken: api(
    "clients",
    expireDelegationTokenRequest,
    expireDelegationTokenResponse,
    expireDelegationToken,
  ),
  alterClientQuotas: api("clients", alterClientQuotasRequest, alterClientQuotasResponse, alterClientQuotas),
  restoreMetadata: api("clients", restoreMetadataRequest, restoreMetadataResponse, restoreMetadata),
  allocateProducerIds: api("brokers", allocateProducerIdsRequest, allocateProducerIdsResponse, allocateProducerIds),
  assignReplicasToDirs: api("brokers", assignReplicasToDirsRequest, assignReplicasToDirsResponse, assignReplicasToDirs),
  reportReplicaLogs: api("brokers", reportReplicaLogsRequest, reportReplicaLogsResponse, reportReplicaLogs),
  alterPartition: api("in-sync sets", alterPartitionRequest, alterPartitionResponse, alterPartition),
  registerController: api(
    "heartbeats",
    controllerRegistrationRequest,
    controllerRegistrationResponse,
    registerController,
  ),
  registerBroker: api("heartbeats", brokerRegistrationRequest, brokerRegistrationResponse, registerBroker),
  brokerHeartbeat: api("heartbeats", brokerHeartbeatRequest, brokerHeartbeatResponse, brokerHeartbeat),
};

type Apis = typeof controllerApis;
export type ControllerApiName = keyof Apis;

/** The requests of brokers and clients to the active controller, either in this process or over the network. */
export type ControllerRequests = {
  readonly [Name in ControllerApiName]: Apis[Name] extends ControllerApi<infer Request, infer Response>
    ? ControllerRequestSender<Request, Response>
    : never;
};

/** Creates one function for each API in the table. */
export function createControllerRequests(
  make: <Request extends object, Response>(
    api: ControllerApi<Request, Response>,
    name: ControllerApiName,
  ) => ControllerRequestSender<Request, Response>,
): ControllerRequests {
  const rows = Object.entries(controllerApis) as unknown as [ControllerApiName, ControllerApi<object, unknown>][];
  return Object.fromEntries(rows.map(([name, row]) => [name, make(row, name)])) as unknown as ControllerRequests;
}
