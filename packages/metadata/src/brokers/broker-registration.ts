/**
 * Registration of brokers and controllers.
 *
 * A broker that restarts after a crash is removed from the in-sync sets, since it may have lost records. Others may
 * have crashed at the same time and still count as alive until their sessions expire. They would stay in the sets, and
 * the last one would be the only replica that may lead, even if it never returns. So the registration waits until every
 * other broker is fenced, has restarted too, or has sent a heartbeat.
 *
 * Invariants: a broker id belongs to one incarnation until its session expires or another one has its directories; a
 * directory belongs to one broker; a new incarnation starts fenced, and its epoch is the offset of the first record of
 * its batch.
 */

import { errorCode, zeroUuid } from "@samsa/protocol";
import type { BrokerRegistrationRequest } from "@samsa/protocol/messages/broker-registration-request";
import type { BrokerRegistrationResponse } from "@samsa/protocol/messages/broker-registration-response";
import type { ControllerRegistrationRequest } from "@samsa/protocol/messages/controller-registration-request";
import type { ControllerRegistrationResponse } from "@samsa/protocol/messages/controller-registration-response";
import { kraftVersionFeature } from "../features/feature-levels.ts";
import { groupAclsRegistrationError } from "../features/group-acls.ts";
import { endStrictKeysRecords } from "../features/strict-keys.ts";
import {
  type BrokerRegistration,
  type FeatureRange,
  registerBrokerRecord,
  registerControllerRecord,
} from "../image/cluster-image.ts";
import { metadataVersionFeature } from "../image/features-image.ts";
import { lostDirectoryId, migratingDirectoryId, unassignedDirectoryId } from "../image/partition-image.ts";
import type { ApiError, ControllerOperation, ControllerState } from "../operation/control-operation.ts";
import {
  isInIsr,
  isInIsrOrElr,
  leaderElectionRecords,
  newLeaderEpochRecords,
} from "../partitions/partition-elections.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The response with an error message. The protocol has no field for it, but a broker in this process can log it. */
export interface BrokerRegistrationResult extends BrokerRegistrationResponse {
  readonly errorMessage?: string | null;
}

export const registerBroker: ControllerOperation<BrokerRegistrationRequest, BrokerRegistrationResult> = {
  handle(state, request, context) {
    const error =
      disklessError(state, request.brokerId) ??
      identityError(state, request) ??
      directoryError(state, request) ??
      featureError(state, request) ??
      groupAclsError(state, request.brokerId, request.features);
    if (error !== undefined) return { records: [], response: refuse(error) };
    const existing = state.image.cluster.broker(request.brokerId);
    const sameIncarnation = existing?.incarnationId === request.incarnationId ? existing : undefined;
    // Brokers cannot report a clean shutdown before version 3.
    const clean = context.apiVersion >= 3 && existing?.epoch === request.previousBrokerEpoch;
    const registration: BrokerRegistration = {
      id: request.brokerId,
      epoch: sameIncarnation?.epoch ?? state.nextOffset,
      incarnationId: request.incarnationId,
      endPoints: request.listeners,
      features: request.features,
      rack: request.rack,
      fenced: sameIncarnation?.fenced ?? true,
      inControlledShutdown: sameIncarnation?.inControlledShutdown ?? false,
      isMigratingZkBroker: false,
      logDirs: request.logDirs,
      cordonedLogDirs: null,
    };
    return {
      records: [
        ...(sameIncarnation === undefined ? newIncarnationRecords(state, request.brokerId, clean) : []),
        // A killed broker continues. If it has lost records after all, new epochs show its followers where.
        ...(sameIncarnation !== undefined && clean ? newLeaderEpochRecords(state, request.brokerId) : []),
        registerBrokerRecord(registration),
        ...endStrictKeysRecords(state.image, registration),
      ],
      response: { throttleTimeMs: 0, errorCode: errorCode.NONE, brokerEpoch: registration.epoch },
    };
  },
  refuse: (_request, error) => refuse(error),
};

export const registerController: ControllerOperation<ControllerRegistrationRequest, ControllerRegistrationResponse> = {
  handle(state, request) {
    const error =
      disklessError(state, request.controllerId) ?? groupAclsError(state, request.controllerId, request.features);
    if (error !== undefined) return { records: [], response: registerController.refuse(request, error) };
    const record = registerControllerRecord({
      id: request.controllerId,
      incarnationId: request.incarnationId,
      zkMigrationReady: false,
      endPoints: request.listeners,
      features: request.features,
    });
    return { records: [record], response: { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: "" } };
  },
  refuse: (_request, error) => ({ throttleTimeMs: 0, errorCode: error.code, errorMessage: error.message }),
};

/**
 * A new incarnation leads nothing yet. After an unclean shutdown it may have lost records, so it also leaves the ISR.
 */
function newIncarnationRecords(state: ControllerState, brokerId: number, clean: boolean): MetadataRecord[] {
  return clean
    ? leaderElectionRecords(state, { remove: brokerId }, isInIsr(brokerId))
    : leaderElectionRecords(state, { uncleanShutdown: brokerId }, isInIsrOrElr(brokerId));
}

function disklessError({ config }: ControllerState, nodeId: number): ApiError | undefined {
  if (config.isDiskless !== true || nodeId === config.nodeId) return undefined;
  return { code: errorCode.INVALID_REGISTRATION, message: "No other node can join the cluster of a diskless node." };
}

function groupAclsError(state: ControllerState, id: number, features: readonly FeatureRange[]): ApiError | undefined {
  const message = groupAclsRegistrationError(state.image.cluster, { id, features });
  return message === undefined ? undefined : { code: errorCode.UNSUPPORTED_VERSION, message };
}

function identityError(state: ControllerState, request: BrokerRegistrationRequest): ApiError | undefined {
  if (request.clusterId !== state.config.clusterId) {
    return {
      code: errorCode.INCONSISTENT_CLUSTER_ID,
      message: `Expected cluster ID ${state.config.clusterId}, but got cluster ID ${request.clusterId}`,
    };
  }
  const existing = state.image.cluster.broker(request.brokerId);
  if (existing === undefined || existing.incarnationId === request.incarnationId) return undefined;
  if (!state.heartbeats.hasSession(request.brokerId)) return undefined;
  // The process that uses the directories holds their locks, so the old incarnation is dead.
  const hasDirectories = request.logDirs.some((id) => existing.logDirs.includes(id));
  if (hasDirectories && state.heartbeats.comesBack(request.brokerId, state.nowMs)) return undefined;
  return {
    code: errorCode.DUPLICATE_BROKER_REGISTRATION,
    message: "Another broker is registered with that broker id. Its session has to expire first.",
  };
}

function directoryError(state: ControllerState, request: BrokerRegistrationRequest): ApiError | undefined {
  if (request.isMigratingZkBroker) {
    return {
      code: errorCode.BROKER_ID_NOT_REGISTERED,
      message: "Controller does not support registering ZK brokers.",
    };
  }
  const reserved = [zeroUuid, migratingDirectoryId, unassignedDirectoryId, lostDirectoryId];
  const invalid = (message: string) => ({ code: errorCode.INVALID_REGISTRATION, message });
  if (request.logDirs.length === 0) return invalid("No directories specified in request");
  if (request.logDirs.some((each) => reserved.includes(each))) return invalid("Reserved directory ID in request");
  if (new Set(request.logDirs).size !== request.logDirs.length) return invalid("Duplicate directory ID in request");
  for (const other of state.image.cluster.brokers.values()) {
    if (other.id === request.brokerId) continue;
    const taken = request.logDirs.find((each) => other.logDirs.includes(each));
    if (taken !== undefined) return invalid(`Broker ${other.id} is already registered with directory ${taken}`);
  }
  return undefined;
}

/** The broker must support every finalized level. A feature that it does not name is supported at level 0 only. */
function featureError(state: ControllerState, request: BrokerRegistrationRequest): ApiError | undefined {
  if (!request.features.some((feature) => feature.name === metadataVersionFeature)) {
    return {
      code: errorCode.INVALID_REGISTRATION,
      message: "Request features do not contain 'metadata.version'",
    };
  }
  const finalized = new Map([...state.image.features.levels, [kraftVersionFeature, state.kraftVersion]]);
  const names = new Set([...request.features.map((feature) => feature.name), ...finalized.keys()]);
  for (const name of names) {
    const level = finalized.get(name) ?? 0;
    const range = request.features.find((feature) => feature.name === name);
    const lowest = range?.minSupportedVersion ?? 0;
    const highest = range?.maxSupportedVersion ?? 0;
    if (level >= lowest && level <= highest) continue;
    return {
      code: errorCode.UNSUPPORTED_VERSION,
      message:
        `Unable to register because the broker does not support finalized version ${level} of ${name}. ` +
        `The broker wants a version between ${lowest} and ${highest}, inclusive.`,
    };
  }
  return undefined;
}

function refuse(error: ApiError): BrokerRegistrationResult {
  return { throttleTimeMs: 0, errorCode: error.code, brokerEpoch: -1, errorMessage: error.message };
}
