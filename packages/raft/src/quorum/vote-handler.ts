/** Handles the requests of other voters: Vote, BeginQuorumEpoch, EndQuorumEpoch. Errors are Kafka's. */
import { errorCode } from "@samsa/protocol";
import type { BeginQuorumEpochRequest } from "@samsa/protocol/messages/begin-quorum-epoch-request";
import type { EndQuorumEpochRequest } from "@samsa/protocol/messages/end-quorum-epoch-request";
import type { VoteRequest } from "@samsa/protocol/messages/vote-request";
import { endpointForListener, isSameReplica, type ReplicaKey } from "../core/voter-set.ts";
import { isOnlyMetadataPartition, metadataPartitionIndex, metadataTopic, toSafeOffset } from "./messages.ts";
import { isOtherClusterId, leaderResponseFields, type RaftReplicaContext } from "./replica.ts";

export class VoteHandler {
  readonly #replica: RaftReplicaContext;

  constructor(replica: RaftReplicaContext) {
    this.#replica = replica;
  }

  vote(request: VoteRequest) {
    const partition = this.#partitionOf(request);
    if (typeof partition === "number") return Promise.resolve({ errorCode: partition });
    return this.#replica.inTurn(async () => {
      const { replicaEpoch: epoch, replicaId, replicaDirectoryId, lastOffsetEpoch, preVote } = partition;
      const endOffset = toSafeOffset(partition.lastOffset);
      const isPossible = lastOffsetEpoch >= 0 && (preVote ? lastOffsetEpoch <= epoch : lastOffsetEpoch < epoch);
      const error = endOffset < 0 || !isPossible ? errorCode.INVALID_REQUEST : this.#voterError(epoch, replicaId);
      if (error !== errorCode.NONE) return this.#votes(error, false);
      const named = { id: request.voterId, directoryId: partition.voterDirectoryId };
      if (!this.#isMeant(named)) return this.#votes(errorCode.INVALID_VOTER_KEY, false);
      const effects = await this.#replica.apply({
        type: "voteRequested",
        candidate: { id: replicaId, directoryId: replicaDirectoryId },
        epoch,
        lastEpoch: lastOffsetEpoch,
        endOffset,
        isPreVote: preVote,
      });
      return this.#votes(
        errorCode.NONE,
        effects.some((effect) => effect.type === "respondToVote" && effect.isGranted),
      );
    });
  }

  beginEpoch(request: BeginQuorumEpochRequest) {
    const partition = this.#partitionOf(request);
    if (typeof partition === "number") return Promise.resolve({ errorCode: partition });
    return this.#replica.inTurn(async () => {
      const { leaderId, leaderEpoch } = partition;
      const error = this.#voterError(leaderEpoch, leaderId);
      if (error !== errorCode.NONE) return this.#respond(error);
      const leaderEndpoint = endpointForListener(request.leaderEndpoints, this.#replica.state.listenerName);
      await this.#replica.apply({ type: "epochSeen", epoch: leaderEpoch, leaderId, leaderEndpoint });
      const isMeant = this.#isMeant({ id: request.voterId, directoryId: partition.voterDirectoryId });
      return this.#respond(isMeant ? errorCode.NONE : errorCode.INVALID_VOTER_KEY);
    });
  }

  endEpoch(request: EndQuorumEpochRequest) {
    const partition = this.#partitionOf(request);
    if (typeof partition === "number") return Promise.resolve({ errorCode: partition });
    return this.#replica.inTurn(async () => {
      const { leaderId, leaderEpoch: epoch, preferredCandidates } = partition;
      const error = this.#voterError(epoch, leaderId);
      if (error !== errorCode.NONE) return this.#respond(error);
      const leaderEndpoint = endpointForListener(request.leaderEndpoints, this.#replica.state.listenerName);
      await this.#replica.apply({ type: "epochSeen", epoch, leaderId, leaderEndpoint });
      const successors = preferredCandidates.map(({ candidateId, candidateDirectoryId }) => ({
        id: candidateId,
        directoryId: candidateDirectoryId,
      }));
      await this.#replica.apply({ type: "epochEnded", leaderId, epoch, successors });
      return this.#respond(errorCode.NONE);
    });
  }

  /** Returns the request's partition, or the error for the whole request. */
  #partitionOf<Partition extends { readonly partitionIndex: number }>(request: {
    readonly clusterId: string | null;
    readonly topics: readonly { readonly topicName: string; readonly partitions: readonly Partition[] }[];
  }): Partition | number {
    if (isOtherClusterId(this.#replica, request.clusterId)) return errorCode.INCONSISTENT_CLUSTER_ID;
    const [topic, ...others] = request.topics;
    const [partition] = topic?.partitions ?? [];
    const isRequested = isOnlyMetadataPartition(topic?.partitions.map(({ partitionIndex }) => partitionIndex) ?? []);
    const isOne = topic?.topicName === metadataTopic && others.length === 0 && isRequested;
    return isOne && partition !== undefined ? partition : errorCode.INVALID_REQUEST;
  }

  #voterError(epoch: number, voterId: number): number {
    if (epoch < this.#replica.state.epoch) return errorCode.FENCED_LEADER_EPOCH;
    return voterId < 0 ? errorCode.INVALID_REQUEST : errorCode.NONE;
  }

  /** A request for another replica was sent to an old address. Old versions do not contain the recipient. */
  #isMeant(named: ReplicaKey): boolean {
    return named.id < 0 || isSameReplica(named, this.#replica.state.local.key);
  }

  #votes(error: number, voteGranted: boolean) {
    return this.#responded({ partitionIndex: metadataPartitionIndex, errorCode: error, voteGranted });
  }

  #respond(error: number) {
    return this.#responded({ partitionIndex: metadataPartitionIndex, errorCode: error });
  }

  #responded<Partition extends object>(partition: Partition) {
    const { nodeEndpoints, ...leader } = leaderResponseFields(this.#replica.state);
    return {
      errorCode: errorCode.NONE,
      topics: [{ topicName: metadataTopic, partitions: [{ ...partition, ...leader }] }],
      nodeEndpoints,
    };
  }
}
