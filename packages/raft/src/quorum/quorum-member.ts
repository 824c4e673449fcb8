/** This replica's connection to the other members of the quorum: the requests it sends and those it handles. */
import { sleep } from "@samsa/env";
import type { AddRaftVoterRequest } from "@samsa/protocol/messages/add-raft-voter-request";
import type { BeginQuorumEpochRequest } from "@samsa/protocol/messages/begin-quorum-epoch-request";
import type { DescribeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import type { EndQuorumEpochRequest } from "@samsa/protocol/messages/end-quorum-epoch-request";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import type { FetchSnapshotRequest } from "@samsa/protocol/messages/fetch-snapshot-request";
import type { RemoveRaftVoterRequest } from "@samsa/protocol/messages/remove-raft-voter-request";
import type { UpdateRaftVoterRequest } from "@samsa/protocol/messages/update-raft-voter-request";
import type { VoteRequest } from "@samsa/protocol/messages/vote-request";
import { describeQuorum } from "../core/describe.ts";
import type { RaftState } from "../core/state.ts";
import type { QuorumRequestContext, QuorumRequestHandlers } from "../raft-client.ts";
import type { QuorumOptions } from "../raft-driver.ts";
import { QuorumFetchHandler } from "./fetch-service.ts";
import { FollowerReplication, type FollowerReplicationOptions } from "./follower-replication.ts";
import { PeerRequestSender } from "./peer-requests.ts";
import { buildDescribeQuorumResponse } from "./quorum-description.ts";
import { keepLeaderEndpointForListener, type RaftReplicaContext } from "./replica.ts";
import { VoteHandler } from "./vote-handler.ts";
import { VoterChangeHandler } from "./voter-changes.ts";

export interface QuorumMemberOptions extends FollowerReplicationOptions {
  readonly quorum: QuorumOptions;
}

export class QuorumMember implements QuorumRequestHandlers {
  readonly #replica: RaftReplicaContext;
  readonly #voting: VoteHandler;
  readonly #fetches: QuorumFetchHandler;
  readonly #changes: VoterChangeHandler;
  readonly #following: FollowerReplication;
  readonly #peers: PeerRequestSender;
  #isUpdateDue = false;
  /** The state when `#wakeWaiting` last woke the waiting requests. */
  #notified: (Pick<RaftState, "highWatermark" | "epoch"> & { readonly role: string }) | undefined;

  constructor(options: QuorumMemberOptions) {
    const { replica, quorum } = options;
    const { network, bootstrapServers, timings, joins = false, regainsVote = false } = quorum;
    this.#replica = replica;
    this.#voting = new VoteHandler(replica);
    this.#fetches = new QuorumFetchHandler(replica);
    this.#changes = new VoterChangeHandler(replica, network);
    this.#following = new FollowerReplication(options);
    const { retryBackoffMs } = timings;
    this.#peers = new PeerRequestSender({
      replica,
      network,
      following: this.#following,
      bootstrapServers,
      retryBackoffMs,
      joins,
      regainsVote,
    });
  }

  /** Records were written to the own log; they may not be durable yet. */
  written(): void {
    this.#fetches.changed();
  }

  /** Wakes the requests that wait for this change. Requests to peers are sent after the current turn. */
  stateChanged(): void {
    this.#wakeWaiting();
    if (this.#isUpdateDue) return;
    this.#isUpdateDue = true;
    this.#replica.world.clock.defer(() => {
      this.#isUpdateDue = false;
      this.update();
    });
  }

  /** Only if a value that they wait for has changed: every fetch changes the state and would wake all others. */
  #wakeWaiting(): void {
    const { highWatermark, epoch, role } = this.#replica.state;
    const reported = this.#notified;
    if (reported?.highWatermark === highWatermark && reported?.epoch === epoch && reported.role === role.name) return;
    this.#notified = { highWatermark, epoch, role: role.name };
    this.#fetches.changed();
    this.#changes.changed();
  }

  update(): void {
    this.#peers.update();
  }

  /** Resolves when all voters have acknowledged the resignation, or after `waitMsMax`. */
  async awaitResignation(waitMsMax: number): Promise<void> {
    const { clock } = this.#replica.world;
    const unnotified = (): number => {
      const { role } = this.#replica.state;
      return role.name === "resigned" ? role.unnotified.length : 0;
    };
    if (unnotified() === 0) return;
    this.update();
    const deadlineMs = clock.monotonicMs() + waitMsMax;
    while (unnotified() > 0 && clock.monotonicMs() < deadlineMs) await sleep(clock, resignationCheckMs);
  }

  close(): void {
    this.#peers.close();
    this.#fetches.changed();
    this.#changes.changed();
  }

  async vote(request: VoteRequest, { listenerName }: QuorumRequestContext) {
    return keepLeaderEndpointForListener(listenerName, await this.#voting.vote(request));
  }

  async beginQuorumEpoch(request: BeginQuorumEpochRequest, { listenerName }: QuorumRequestContext) {
    return keepLeaderEndpointForListener(listenerName, await this.#voting.beginEpoch(request));
  }

  async endQuorumEpoch(request: EndQuorumEpochRequest, { listenerName }: QuorumRequestContext) {
    return keepLeaderEndpointForListener(listenerName, await this.#voting.endEpoch(request));
  }

  async fetch(request: FetchRequest, { listenerName, version }: QuorumRequestContext) {
    return keepLeaderEndpointForListener(listenerName, await this.#fetches.fetch(request, version));
  }

  async fetchSnapshot(request: FetchSnapshotRequest, { listenerName }: QuorumRequestContext) {
    return keepLeaderEndpointForListener(listenerName, await this.#fetches.fetchSnapshot(request));
  }

  async addRaftVoter(request: AddRaftVoterRequest) {
    return { throttleTimeMs: 0, ...(await this.#changes.add(request)) };
  }

  async removeRaftVoter(request: RemoveRaftVoterRequest) {
    return { throttleTimeMs: 0, ...(await this.#changes.remove(request)) };
  }

  describeQuorum(request: DescribeQuorumRequest, version: number) {
    const { state, world } = this.#replica;
    const quorum = describeQuorum(state, world.clock.nowMs(), world.clock.monotonicMs());
    return Promise.resolve(buildDescribeQuorumResponse(quorum, request, version));
  }

  updateRaftVoter(request: UpdateRaftVoterRequest, { listenerName }: QuorumRequestContext) {
    return this.#changes.update(request, listenerName);
  }

  upgradeKraftVersion(kraftVersion: number, options: { readonly validateOnly: boolean }) {
    return this.#changes.upgradeKraftVersion(kraftVersion, options);
  }
}

const resignationCheckMs = 5;
