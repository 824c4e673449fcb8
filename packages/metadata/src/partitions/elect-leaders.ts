/**
 * ElectLeaders (KIP-183, KIP-460): a preferred election makes the first replica the leader again; an unclean one elects
 * the most complete live replica if none is in sync, and can lose records.
 * Versions 0 to 2; 1: the type of election.
 */
import { errorCode } from "@samsa/protocol";
import type { ElectLeadersRequest } from "@samsa/protocol/messages/elect-leaders-request";
import type {
  ElectLeadersResponse,
  ElectLeadersResponsePartitionResult,
} from "@samsa/protocol/messages/elect-leaders-response";
import { noLeader } from "../image/partition-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { leaderlessPartitions, PartitionLeaderElector } from "./partition-elections.ts";
import { PartitionChangeCollector } from "./requested-changes.ts";

/** ElectionType in the protocol. */
const kinds = ["preferred", "unclean"] as const;
type Kind = (typeof kinds)[number];

const notNeeded = {
  code: errorCode.ELECTION_NOT_NEEDED,
  message: "Leader election not needed for topic partition.",
};
const notAvailable = {
  preferred: { code: errorCode.PREFERRED_LEADER_NOT_AVAILABLE, message: "The preferred leader was not available." },
  unclean: {
    code: errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
    message: "Eligible topic partition leaders are not available.",
  },
};

export const electLeaders: ControllerOperation<ElectLeadersRequest, ElectLeadersResponse> = {
  handle(state, request) {
    const kind = kinds[request.electionType];
    if (kind === undefined) {
      const error = { code: errorCode.INVALID_REQUEST, message: `Unknown election type ${request.electionType}` };
      return { records: [], response: refuse(request, error) };
    }
    const changes = new PartitionChangeCollector(state);
    const replicaElectionResults =
      request.topicPartitions === null
        ? electEverywhere(state, changes, kind)
        : results(request.topicPartitions, (topic, partition) => elect({ state, changes, kind }, topic, partition));
    if (changes.records.length > recordsPerRequestMax)
      return { records: [], response: refuse(request, recordsTooLargeError) };
    return {
      records: changes.records,
      response: { throttleTimeMs: 0, errorCode: errorCode.NONE, replicaElectionResults },
    };
  },
  refuse,
};

/** Whether the request would elect a leader before a running replica has reported its log. */
export function awaitsLogReports(
  state: ControllerState,
  { electionType, topicPartitions }: ElectLeadersRequest,
): boolean {
  if (kinds[electionType] !== "unclean") return false;
  const names = topicPartitions?.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`));
  const requested = names && new Set(names);
  const elections = new PartitionLeaderElector(state);
  return [...leaderlessPartitions(state.image.topics)].some(
    (each) =>
      (requested?.has(`${each.topic.name}-${each.partitionIndex}`) ?? true) &&
      elections.uncleanElection(each, { election: "unclean", wait: "running" }).kind === "waiting",
  );
}

function refuse({ topicPartitions }: ElectLeadersRequest, error: ApiError): ElectLeadersResponse {
  const replicaElectionResults = results(topicPartitions ?? [], () => error);
  return { throttleTimeMs: 0, errorCode: error.code, replicaElectionResults };
}

function results(
  topics: NonNullable<ElectLeadersRequest["topicPartitions"]>,
  errorOf: (topic: string, partitionId: number) => ApiError | undefined,
): ElectLeadersResponse["replicaElectionResults"] {
  return topics.map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => result(partitionId, errorOf(topic, partitionId))),
  }));
}

function result(partitionId: number, error: ApiError | undefined): ElectLeadersResponsePartitionResult {
  return { partitionId, errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? null };
}

/** The response only contains partitions that needed an election. */
function electEverywhere(
  state: ControllerState,
  changes: PartitionChangeCollector,
  kind: Kind,
): ElectLeadersResponse["replicaElectionResults"] {
  return [...state.image.topics.byName.values()].map(({ name, partitions }) => {
    const partitionResult: ElectLeadersResponsePartitionResult[] = [];
    for (const partitionId of partitions.keys()) {
      const error = elect({ state, changes, kind }, name, partitionId);
      if (error !== notNeeded) partitionResult.push(result(partitionId, error));
    }
    return { topic: name, partitionResult };
  });
}

function elect(
  { state, changes, kind }: { state: ControllerState; changes: PartitionChangeCollector; kind: Kind },
  topicName: string,
  partitionId: number,
): ApiError | undefined {
  const unknown = (message: string) => ({ code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message });
  const topic = state.image.topics.topic(topicName);
  if (topic === undefined) return unknown(`No such topic as ${topicName}`);
  const partitionOfTopic = changes.partition(topic, partitionId);
  if (partitionOfTopic === undefined) return unknown(`No such partition as ${topicName}-${partitionId}`);
  const { leader, replicas } = partitionOfTopic.partition;
  if (kind === "preferred" ? leader === replicas[0] : leader !== noLeader) return notNeeded;
  const change = changes.change(partitionOfTopic, {
    target: {},
    election: kind,
    ...(kind === "unclean" && { wait: "none" }),
  });
  return change === undefined ? notAvailable[kind] : undefined;
}
