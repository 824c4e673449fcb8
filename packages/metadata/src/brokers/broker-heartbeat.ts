/**
 * BrokerHeartbeat: brokers send one every few seconds, and the controller moves them between the states fenced,
 * unfenced, controlled shutdown and shutdown (KIP-631).
 */
import assert from "node:assert";
import { errorCode, type Int64 } from "@samsa/protocol";
import type { BrokerHeartbeatRequest } from "@samsa/protocol/messages/broker-heartbeat-request";
import type { BrokerHeartbeatResponse } from "@samsa/protocol/messages/broker-heartbeat-response";
import type { BrokerRegistration } from "../image/cluster-image.ts";
import { staleBrokerEpochError } from "../operation/broker-epoch.ts";
import type { ApiError, ControllerOperation, ControllerState } from "../operation/control-operation.ts";
import { leadsAnyPartition } from "../partitions/partition-elections.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import {
  brokerFencingRecords,
  brokerUnfencingRecords,
  controlledShutdownRecords,
  cordonedDirectoryRecords,
  offlineDirectoryRecords,
} from "./broker-fencing.ts";
import type { BrokerState } from "./broker-heartbeats.ts";

export const brokerHeartbeat: ControllerOperation<BrokerHeartbeatRequest, BrokerHeartbeatResponse> = {
  handle(state, request) {
    const { brokerId } = request;
    const stale = staleBrokerEpochError(state.image.cluster, brokerId, request.brokerEpoch);
    if (stale !== undefined) return { records: [], response: refuse(stale) };
    const broker = state.image.cluster.broker(brokerId);
    assert(broker !== undefined, "a broker with a valid epoch must be registered");
    const metadataOffset = offsetOf(request.currentMetadataOffset);
    const { wantFence, wantShutDown, offlineLogDirs } = request;
    const { current, next } = state.heartbeats.nextState(
      { brokerId, currentMetadataOffset: metadataOffset, wantFence, wantShutDown },
      () => leadsAnyPartition(state, brokerId),
    );
    const fenced = next === "fenced" || next === "shutdown-now";
    const records = [
      ...(current === next ? [] : transitionRecords(state, broker, { next, offlineDirectories: offlineLogDirs })),
      ...offlineDirectoryRecords(state, broker, offlineLogDirs),
      ...cordonedDirectoryRecords(state, broker, request.cordonedLogDirs),
    ];
    return {
      records,
      isDivisible: true,
      appended: (lastOffset) => {
        state.heartbeats.recordContact(brokerId, { fenced, metadataOffset, nowMs: state.nowMs });
        if (next === "controlled-shutdown") state.heartbeats.startControlledShutdown(brokerId, lastOffset);
      },
      response: {
        throttleTimeMs: 0,
        errorCode: errorCode.NONE,
        isCaughtUp: metadataOffset >= state.heartbeats.registrationOffset(brokerId),
        isFenced: fenced,
        shouldShutDown: next === "shutdown-now",
      },
    };
  },
  refuse: (_request, error) => refuse(error),
};

function transitionRecords(
  state: ControllerState,
  broker: BrokerRegistration,
  { next, offlineDirectories }: { next: BrokerState; offlineDirectories: readonly string[] },
): MetadataRecord[] {
  switch (next) {
    case "fenced":
    case "shutdown-now":
      return brokerFencingRecords(state, broker);
    case "unfenced":
      return brokerUnfencingRecords(state, broker, offlineDirectories);
    case "controlled-shutdown":
      return controlledShutdownRecords(state, broker);
  }
}

function offsetOf(offset: Int64): number {
  return typeof offset === "number" ? offset : Number.MAX_SAFE_INTEGER;
}

function refuse(error: ApiError): BrokerHeartbeatResponse {
  return { throttleTimeMs: 0, errorCode: error.code, isCaughtUp: false, isFenced: true, shouldShutDown: false };
}
