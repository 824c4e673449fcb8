/**
 * AlterPartition (KIP-497, KIP-841, KIP-903): a partition's leader changes the in-sync set. Versions 2 and 3; from 3 on
 * each replica comes with its broker epoch, so that a restarted broker is not taken for the incarnation that had caught
 * up.
 */
import { errorCode } from "@samsa/protocol";
import type {
  AlterPartitionRequest,
  AlterPartitionRequestBrokerState,
  AlterPartitionRequestPartitionData,
} from "@samsa/protocol/messages/alter-partition-request";
import type {
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
} from "@samsa/protocol/messages/alter-partition-response";
import { leaderRecoveryState, noLeaderChange, type PartitionImage } from "../image/partition-image.ts";
import { staleBrokerEpochError } from "../operation/broker-epoch.ts";
import type { ControllerOperation, ControllerState } from "../operation/control-operation.ts";
import type { TopicAndPartitionImage } from "./partition-elections.ts";
import { PartitionChangeCollector } from "./requested-changes.ts";

export const alterPartition: ControllerOperation<AlterPartitionRequest, AlterPartitionResponse> = {
  handle(state, request, { apiVersion }) {
    const stale = staleBrokerEpochError(state.image.cluster, request.brokerId, request.brokerEpoch);
    if (stale !== undefined) return { records: [], response: refuse(stale.code) };
    const changes = new PartitionChangeCollector(state);
    const topics = request.topics.map(({ topicId, partitions }) => {
      const topic = state.image.topics.topicById(topicId);
      return {
        topicId,
        partitions: partitions.map((requested) => {
          if (topic === undefined) return refused(requested, errorCode.UNKNOWN_TOPIC_ID);
          const partitionOfTopic = changes.partition(topic, requested.partitionIndex);
          if (partitionOfTopic === undefined) return refused(requested, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
          const alteration = { brokerId: request.brokerId, requested, isr: newIsr(requested, apiVersion) };
          return alterOne({ state, changes }, partitionOfTopic, alteration);
        }),
      };
    });
    const { records } = changes;
    return { records, isDivisible: true, response: { throttleTimeMs: 0, errorCode: errorCode.NONE, topics } };
  },
  refuse: (_request, error) => refuse(error.code),
};

function refuse(code: number): AlterPartitionResponse {
  return { throttleTimeMs: 0, errorCode: code, topics: [] };
}

function refused(
  { partitionIndex }: AlterPartitionRequestPartitionData,
  code: number,
): AlterPartitionResponsePartitionData {
  return {
    partitionIndex,
    errorCode: code,
    leaderId: 0,
    leaderEpoch: 0,
    isr: [],
    leaderRecoveryState: leaderRecoveryState.recovered,
    partitionEpoch: 0,
  };
}

/** -1 matches any epoch. */
const anyEpoch = -1;

function newIsr(requested: AlterPartitionRequestPartitionData, apiVersion: number): AlterPartitionRequestBrokerState[] {
  if (apiVersion >= 3) return requested.newIsrWithEpochs;
  return requested.newIsr.map((brokerId) => ({ brokerId, brokerEpoch: anyEpoch }));
}

interface Alteration {
  /** The broker that sent the request. */
  readonly brokerId: number;
  readonly requested: AlterPartitionRequestPartitionData;
  readonly isr: readonly AlterPartitionRequestBrokerState[];
}

function alterOne(
  { state, changes }: { state: ControllerState; changes: PartitionChangeCollector },
  partitionOfTopic: TopicAndPartitionImage,
  alteration: Alteration,
): AlterPartitionResponsePartitionData {
  const { partition, partitionIndex } = partitionOfTopic;
  const { requested, brokerId, isr } = alteration;
  const code =
    epochError(partition, alteration) ?? isrError(partition, alteration) ?? eligibilityError(state, alteration);
  if (code !== undefined) return refused(requested, code);
  const target = { isr: isr.map((replica) => replica.brokerId), leaderRecoveryState: requested.leaderRecoveryState };
  const change = changes.change(partitionOfTopic, { target });
  if (change === undefined) return accepted(partitionIndex, partition);
  // The last replica in sync completes a reassignment, which may remove the requesting leader itself.
  const { leader } = change.message;
  if (leader !== noLeaderChange && leader !== brokerId) return refused(requested, errorCode.NEW_LEADER_ELECTED);
  return accepted(partitionIndex, change.partition);
}

function accepted(partitionIndex: number, partition: PartitionImage): AlterPartitionResponsePartitionData {
  return {
    partitionIndex,
    errorCode: errorCode.NONE,
    leaderId: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    isr: [...partition.isr],
    leaderRecoveryState: partition.leaderRecoveryState,
    partitionEpoch: partition.partitionEpoch,
  };
}

/** Checks that the requesting broker is the leader and has current epochs. */
function epochError(partition: PartitionImage, { requested, brokerId }: Alteration): number | undefined {
  // The broker knows a newer epoch, so it comes from another controller: this one is behind, or no longer the leader.
  if (requested.leaderEpoch > partition.leaderEpoch) return errorCode.NOT_CONTROLLER;
  if (requested.partitionEpoch > partition.partitionEpoch) return errorCode.NOT_CONTROLLER;
  if (requested.leaderEpoch < partition.leaderEpoch) return errorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return errorCode.INVALID_REQUEST;
  return requested.partitionEpoch < partition.partitionEpoch ? errorCode.INVALID_UPDATE_VERSION : undefined;
}

/** Checks that the requested ISR is valid for this partition and leader. */
function isrError(partition: PartitionImage, { requested, isr }: Alteration): number | undefined {
  const ids = new Set(isr.map(({ brokerId }) => brokerId));
  const { recovering, recovered } = leaderRecoveryState;
  const isPossible =
    ids.size === isr.length &&
    isr.every(({ brokerId }) => partition.replicas.includes(brokerId)) &&
    ids.has(partition.leader) &&
    requested.leaderRecoveryState <= recovering &&
    // While the leader recovers from an unclean election it must be the only replica in the ISR, and a recovered leader
    // cannot go back to recovering.
    !(requested.leaderRecoveryState === recovering && (ids.size > 1 || partition.leaderRecoveryState === recovered));
  return isPossible ? undefined : errorCode.INVALID_REQUEST;
}

function eligibilityError({ image }: ControllerState, { isr }: Alteration): number | undefined {
  const isEligible = ({ brokerId, brokerEpoch }: AlterPartitionRequestBrokerState) => {
    const broker = image.cluster.broker(brokerId);
    if (broker === undefined || broker.inControlledShutdown || broker.fenced) return false;
    return brokerEpoch === anyEpoch || brokerEpoch === broker.epoch;
  };
  return isr.every(isEligible) ? undefined : errorCode.INELIGIBLE_REPLICA;
}
