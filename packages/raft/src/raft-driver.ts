/**
 * Carries out the core's effects: writes elections to `quorum-state`, batches to the log and snapshots to files, and
 * delivers committed batches to the listeners.
 *
 * Invariants: `quorum-state` is durable before the epoch's first batch is written; records count towards a majority
 * only once they are synced; after a failed write, sync or read, or an exception of a listener, this replica resigns,
 * calls `onFault` once and `beginShutdown` on all listeners.
 */
import assert from "node:assert";
import { channel } from "node:diagnostics_channel";
import type { Timer, World } from "@samsa/env";
import { AppendPipeline } from "./append-pipeline.ts";
import { type BatchHeaderFields, batchBytesMax, buildControlBatch, buildDataBatch } from "./batches.ts";
import {
  CommittedBatchDispatcher,
  type CommittedBatchSource,
  type LeaderWithEpochStart,
} from "./committed-batch-dispatcher.ts";
import { readControlRecordsFromLog, resetLogToNewerSnapshot } from "./control-loading.ts";
import { latestKraftVersion, latestVoterSet, votersAndKraftVersionAt } from "./core/control-history.ts";
import { describeQuorum } from "./core/describe.ts";
import { readElectionState, writeElectionState } from "./core/election-state.ts";
import type { ElectionTimings, RaftEffect, RaftInput, RaftState } from "./core/state.ts";
import { applyRaftInput, initialRaftState, nextDeadlineMs } from "./core/step.ts";
import { endpointForListener, localVoter, staticVoter } from "./core/voter-set.ts";
import { withErrorLocation } from "./metadata-file-error.ts";
import { QuorumMember } from "./quorum/quorum-member.ts";
import { noPeersNetwork, type QuorumNetwork } from "./quorum/quorum-network.ts";
import { knownLeader, type RaftReplicaContext } from "./quorum/replica.ts";
import { SerialQueue } from "./quorum/serial-queue.ts";
import {
  AppendQueueFullError,
  type CommittedBatch,
  type Endpoint,
  type LeaderAndEpoch,
  type LoadedSnapshot,
  NotLeaderError,
  type QuorumDescription,
  QuorumRefusedError,
  type QuorumRequestHandlers,
  type RaftClient,
  type RaftListener,
  RecordBatchTooLargeError,
  type ReplicaMetrics,
  type SnapshotId,
} from "./raft-client.ts";
import type { ReplicatedLog } from "./replicated-log.ts";
import { cleanMetadataLog, type MetadataRetentionConfig } from "./retention.ts";
import type { RecordSerde } from "./serde.ts";
import { type DecodedSnapshot, decodeSnapshot, encodeSnapshot } from "./snapshot-format.ts";
import { SnapshotStore } from "./snapshot-store.ts";

/** Published with `{ nodeId, from, to, epoch }` at every change of role. */
const transitions = channel("samsa:raft:transition");

/** How often old snapshots are deleted, as in Kafka. */
const cleaningIntervalMs = 60_000;
/** How long a stopping leader tries to notify the others, which would otherwise wait for their fetch timeout. */
const resignationMsMax = 1000;
/** The resolution of the random number. */
const chances = 1_000_000;

/** Options for a replica with peers. */
export interface QuorumOptions {
  readonly clusterId: string;
  readonly network: QuorumNetwork;
  /** `controller.quorum.bootstrap.servers`: the nodes to query for the leader. */
  readonly bootstrapServers: readonly Pick<Endpoint, "host" | "port">[];
  readonly timings: ElectionTimings & { readonly retryBackoffMs: number };
  /** Whether this controller replaces the voter of its previous disk. */
  readonly regainsVote?: boolean;
  /** Whether this controller adds itself to the voters (`controller.quorum.auto.join.enable`). */
  readonly joins?: boolean;
}

const alone: QuorumOptions = {
  clusterId: "",
  network: noPeersNetwork,
  bootstrapServers: [],
  timings: { electionTimeoutMs: 1000, electionBackoffMaxMs: 1000, fetchTimeoutMs: 2000, retryBackoffMs: 20 },
};

export interface RaftOptions<T> {
  readonly nodeId: number;
  /** `directory.id` of the metadata directory. */
  readonly directoryId: string;
  /** The path of `__cluster_metadata-0`, which contains the segments, `quorum-state` and the snapshots. */
  readonly directory: string;
  readonly log: ReplicatedLog;
  readonly serde: RecordSerde<T>;
  /** `controller.quorum.voters`; empty if the voters are in the log. */
  readonly staticVoters: readonly { readonly id: number; readonly endpoint: Endpoint }[];
  /** This node's controller listeners, with the addresses that others connect to. */
  readonly endpoints: readonly Endpoint[];
  /** The listener for connections to controllers: the first of `controller.listener.names`. */
  readonly listenerName: string;
  /** `metadata.max.retention.bytes` and `.ms` (negative: unlimited). */
  readonly retention: MetadataRetentionConfig;
  /** `internal.metadata.delete.delay.millis`: how long a `.deleted` snapshot is kept. */
  readonly fileDeleteDelayMs: number;
  /** Undefined for a replica without peers. */
  readonly quorum?: QuorumOptions;
  /** Called once, after a fatal error; the node must stop. */
  onFault(error: unknown): void;
}

export function createRaftClient<T>(world: World, options: RaftOptions<T>): RaftClient<T> {
  return new RaftDriver(world, options);
}

class RaftDriver<T> implements RaftClient<T>, RaftReplicaContext {
  readonly nodeId: number;
  readonly world: World;
  readonly #options: RaftOptions<T>;
  readonly #pipeline: AppendPipeline;
  readonly #feeds: CommittedBatchDispatcher<T>[] = [];
  /** Appended but not yet committed; bounded by the pipeline's bytes. */
  #uncommitted: CommittedBatch<T>[] = [];
  readonly #snapshotWrites = new Set<Promise<void>>();
  readonly #queue = new SerialQueue((error) => this.#fail(error));
  /** Undefined before the start. */
  #member: QuorumMember | undefined;
  #deadline: { readonly dueMs: number; readonly timer: Timer } | undefined;
  #state: RaftState;
  #announced: LeaderWithEpochStart | undefined;
  #snapshots: SnapshotStore | undefined;
  /** The newest snapshot as loaded at startup, kept for the listeners that registered before. */
  #startSnapshot: Promise<LoadedSnapshot<T>> | undefined;
  /** The part of the start that accesses the directory. A shutdown waits for it. */
  #opening: Promise<void> | undefined;
  #firstCommit: { resolve(): void; reject(error: unknown): void } | undefined;
  #nextCleaning: Timer | undefined;
  #cleaning: Promise<void> | undefined;
  #commits = 0;
  #commitMs = 0;
  #faulted = false;
  #stopped: Promise<void> | undefined;

  constructor(world: World, options: RaftOptions<T>) {
    this.world = world;
    this.#options = options;
    this.nodeId = options.nodeId;
    const { staticVoters, quorum = alone } = options;
    this.#state = initialRaftState({
      local: localVoter(options.nodeId, options.directoryId, options.endpoints),
      listenerName: options.listenerName,
      staticVoters: staticVoters.map(({ id, endpoint }) => staticVoter(id, endpoint)),
      timings: quorum.timings,
      hasBootstrapServers: quorum.bootstrapServers.length > 0,
    });
    this.#pipeline = new AppendPipeline(options.log, (callback) => world.clock.defer(callback), {
      written: () => this.#member?.written(),
      durable: (endOffset) => this.#take({ type: "synced", endOffset }),
      failed: (error) => this.#fail(error),
    });
  }

  get state(): RaftState {
    return this.#state;
  }

  get clusterId(): string | null {
    return this.#options.quorum?.clusterId ?? null;
  }

  get log(): ReplicatedLog {
    return this.#options.log;
  }

  get snapshots(): SnapshotStore {
    assert(this.#snapshots !== undefined, "the snapshots must be loaded at the start");
    return this.#snapshots;
  }

  get isStopping(): boolean {
    return this.#stopped !== undefined;
  }

  get requests(): QuorumRequestHandlers {
    assert(this.#member !== undefined, "requests can only be handled after the start");
    return this.#member;
  }

  get leader(): LeaderAndEpoch {
    return { leaderId: knownLeader(this.#state).leaderId, epoch: this.#state.epoch };
  }

  get metrics(): ReplicaMetrics {
    const { role, local } = this.#state;
    const votedId = "votedKey" in role ? (role.votedKey?.id ?? -1) : local.key.id;
    return { role: role.name, votedId, commits: this.#commits, commitMs: this.#commitMs };
  }

  get leaderEndpoint(): Pick<Endpoint, "host" | "port"> | undefined {
    return knownLeader(this.#state).endpoint;
  }

  get voterEndpoints(): Endpoint[] {
    const { history, listenerName } = this.#state;
    return latestVoterSet(history).flatMap(({ endpoints }) => endpointForListener(endpoints, listenerName) ?? []);
  }

  get voterIds(): number[] {
    return latestVoterSet(this.#state.history).map(({ key }) => key.id);
  }

  get highWatermark(): number | undefined {
    return this.#state.highWatermark;
  }

  get quorumHighWatermark(): number | undefined {
    const { highWatermark, leaderHighWatermark } = this.#state;
    return highWatermark === undefined ? undefined : Math.max(highWatermark, leaderHighWatermark);
  }

  get logEndOffset(): number {
    return this.#state.endOffset;
  }

  get kraftVersion(): number {
    return latestKraftVersion(this.#state.history);
  }

  register(listener: RaftListener<T>): void {
    assert(this.#stopped === undefined, "listeners must register before the shutdown");
    const feed = new CommittedBatchDispatcher(listener, this.#feedSource());
    this.#feeds.push(feed);
    this.world.clock.defer(() => this.#guarded(() => feed.advance(this.#announced)));
  }

  async start(): Promise<void> {
    assert(this.#opening === undefined, "the Raft client has already started");
    const committed = new Promise<void>((resolve, reject) => {
      this.#firstCommit = { resolve, reject };
    });
    committed.catch(() => {});
    this.#opening = this.#open();
    await this.#opening;
    this.#member?.update();
    this.#armDeadline();
    // A single voter becomes leader during the start.
    if (this.#state.role.name === "leader") await committed;
    this.#startSnapshot = undefined;
    this.#cleanLater();
  }

  /** Loads everything and starts the core. A shutdown waits for it, so that no file is accessed afterwards. */
  async #open(): Promise<void> {
    const { directory, log, fileDeleteDelayMs } = this.#options;
    const logStartOffset = log.startOffset;
    const snapshots = await SnapshotStore.open(this.world, { directory, logStartOffset, fileDeleteDelayMs });
    this.#snapshots = snapshots;
    const election = await readElectionState(this.world.files, directory);
    await this.#load(snapshots);
    await snapshots.removeUnneeded();
    const lastEpoch = Math.max(log.lastEpoch, snapshots.latest?.epoch ?? 0);
    const { quorum = alone } = this.#options;
    this.#member = new QuorumMember({
      replica: this,
      quorum,
      readSnapshot: (bytes, id) =>
        withErrorLocation(snapshots.path(id), () => decodeSnapshot(bytes, this.#options.serde).controlRecords),
      writesDone: () => this.#pipeline.idle(),
    });
    await this.apply({ type: "start", election, endOffset: log.endOffset, lastEpoch });
  }

  /** Runs `work` when no other input is being processed, and blocks further ones until it is done. */
  inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return this.#queue.taken(work);
  }

  /** Must be called within a turn. */
  async apply(input: RaftInput): Promise<readonly RaftEffect[]> {
    const effects = this.#step(input);
    await this.#executeAll(effects);
    this.#armDeadline();
    this.#member?.stateChanged();
    return effects;
  }

  append(epoch: number, records: readonly T[]): number {
    const values = records.map((record) => this.#options.serde.encode(record));
    const input = { type: "append", epoch, recordCount: records.length } as const;
    const { state, effects } = applyRaftInput(this.#state, input, this.#moment());
    const [effect] = effects;
    if (effect?.type === "refuseAppend") throw new NotLeaderError(effect.reason);
    assert(effect?.type === "appendBatch");
    const bytes = buildDataBatch(effect, values);
    if (bytes.length > batchBytesMax) {
      throw new RecordBatchTooLargeError(
        `a batch of ${bytes.length} bytes exceeds the metadata log's limit of ${batchBytesMax}`,
      );
    }
    if (!this.#pipeline.hasRoomFor(bytes.length)) {
      throw new AppendQueueFullError("too many bytes are waiting to be written to the metadata log");
    }
    this.#state = state;
    // After the epoch's first batch, which may still wait for the election to be durable.
    this.#queue.take(() => this.#push(effect, bytes, records));
    return state.endOffset - 1;
  }

  latestSnapshot(): SnapshotId | undefined {
    return this.#snapshots?.latest;
  }

  async createSnapshot(
    id: SnapshotId,
    lastContainedLogTimestampMs: number,
    batches: Iterable<readonly T[]>,
  ): Promise<void> {
    const snapshots = this.#snapshots;
    assert(
      snapshots !== undefined && this.#stopped === undefined,
      "snapshots can only be taken between start and shutdown",
    );
    assert(id.offset <= (this.highWatermark ?? 0), "a snapshot must contain only committed records");
    if (snapshots.latest !== undefined && snapshots.latest.offset >= id.offset) return;
    const { kraftVersion, voters } = votersAndKraftVersionAt(this.#state.history, id.offset);
    const head = { epoch: id.epoch, lastContainedLogTimestampMs, kraftVersion, voters };
    const parts = encodeSnapshot(head, batches, this.#options.serde, () => this.#now());
    const writing = snapshots.write(id, parts);
    this.#snapshotWrites.add(writing);
    try {
      await writing;
      this.#step({ type: "snapshotTaken", endOffset: id.offset });
    } finally {
      this.#snapshotWrites.delete(writing);
    }
  }

  describeQuorum(): QuorumDescription | undefined {
    return describeQuorum(this.#state, this.#now(), this.world.clock.monotonicMs());
  }

  handOverLeadership(): void {
    const quorum = this.describeQuorum();
    if (quorum === undefined || this.isStopping) return;
    const sinceMs = this.#now() - this.#state.timings.fetchTimeoutMs;
    const others = quorum.voters.filter(
      ({ replicaId, lastFetchTimestampMs }) => replicaId !== quorum.leaderId && lastFetchTimestampMs >= sinceMs,
    );
    if (2 * others.length <= quorum.voters.length) return;
    void this.inTurn(() => this.apply({ type: "resign" })).catch(() => {});
  }

  shutdown(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    this.#nextCleaning?.cancel();
    for (const feed of this.#feeds) feed.close();
    await this.#opening?.catch(() => {});
    await this.#pipeline.idle();
    this.#take({ type: "resign" });
    await this.#queue.idle();
    await this.#member?.awaitResignation(resignationMsMax);
    this.#deadline?.timer.cancel();
    this.#member?.close();
    await this.#queue.idle();
    this.#firstCommit?.reject(new Error("the replica was shut down during its startup"));
    await Promise.allSettled(this.#snapshotWrites);
    await this.#cleaning;
    this.#snapshots?.close();
  }

  #moment() {
    const { clock, random } = this.world;
    return { nowMs: clock.nowMs(), monotonicMs: clock.monotonicMs(), chance: random.integer(chances) / chances };
  }

  #armDeadline(): void {
    const dueMs = nextDeadlineMs(this.#state);
    if (this.isStopping || this.#faulted || (this.#deadline !== undefined && this.#deadline.dueMs <= dueMs)) return;
    this.#deadline?.timer.cancel();
    this.#deadline = undefined;
    if (dueMs === Number.POSITIVE_INFINITY) return;
    const waitMs = Math.max(0, Math.ceil(dueMs - this.world.clock.monotonicMs()));
    const pass = () => {
      this.#deadline = undefined;
      // In a turn, because a response of the leader that is being written extends the deadline.
      void this.inTurn(() => this.apply({ type: "timePassed" })).catch(() => {});
    };
    this.#deadline = { dueMs, timer: this.world.clock.setTimer(waitMs, pass, { background: true }) };
  }

  #now(): number {
    return this.world.clock.nowMs();
  }

  async #load(snapshots: SnapshotStore): Promise<void> {
    const { log, directory, endpoints } = this.#options;
    const { latest } = snapshots;
    if (latest !== undefined) {
      // Decode the snapshot before the log is truncated: if it is corrupt, the log must survive.
      const decoded = this.#decodeSnapshot(snapshots, latest);
      this.#startSnapshot = decoded;
      const { controlRecords } = await decoded;
      await resetLogToNewerSnapshot(log, latest, { logger: this.world.logger, isController: endpoints.length > 0 });
      for (const record of controlRecords) {
        this.#step({ type: "controlRecordLoaded", offset: latest.offset - 1, record });
      }
    }
    for await (const { offset, record } of readControlRecordsFromLog(log, latest?.offset ?? 0, directory)) {
      this.#step({ type: "controlRecordLoaded", offset, record });
    }
  }

  async #decodeSnapshot(snapshots: SnapshotStore, id: SnapshotId): Promise<LoadedSnapshot<T> & DecodedSnapshot<T>> {
    const bytes = await snapshots.read(id);
    return { id, ...withErrorLocation(snapshots.path(id), () => decodeSnapshot(bytes, this.#options.serde)) };
  }

  async #latestSnapshot(): Promise<LoadedSnapshot<T> | undefined> {
    const snapshots = this.#snapshots;
    if (snapshots?.latest === undefined) return undefined;
    const snapshot = await (this.#startSnapshot ?? this.#decodeSnapshot(snapshots, snapshots.latest));
    // The snapshot at offset 0 contains the records for the first controller, which take effect once it has written
    // them to the log.
    return snapshot.id.offset === 0 ? { ...snapshot, batches: [] } : snapshot;
  }

  #feedSource(): CommittedBatchSource<T> {
    return {
      log: this.#options.log,
      serde: this.#options.serde,
      highWatermark: () => this.#state.highWatermark ?? 0,
      latestSnapshot: () => this.#latestSnapshot(),
      directory: this.#options.directory,
      failed: (error) => this.#fail(error),
    };
  }

  /** Applies an input that comes from the own log, synchronously if no other is in progress. */
  #take(input: RaftInput): void {
    this.#queue.take(() => {
      const { highWatermark, role } = this.#state;
      const executed = this.#executeAll(this.#step(input));
      if (this.#state.highWatermark !== highWatermark || this.#state.role.name !== role.name)
        this.#member?.stateChanged();
      return executed;
    });
  }

  #step(input: RaftInput): readonly RaftEffect[] {
    const { state, effects } = applyRaftInput(this.#state, input, this.#moment());
    this.#state = state;
    return effects;
  }

  /** Executes the effects in order. Returns undefined if all of them were synchronous. */
  #executeAll(effects: readonly RaftEffect[], from = 0): Promise<void> | undefined {
    for (let at = from; at < effects.length; at++) {
      const executed = this.#execute(effects[at] as RaftEffect);
      if (executed !== undefined) return executed.then(() => this.#executeAll(effects, at + 1));
    }
    return undefined;
  }

  #execute(effect: RaftEffect): Promise<void> | undefined {
    switch (effect.type) {
      case "refuseStart":
        throw new QuorumRefusedError(effect.reason);
      case "transition":
        if (effect.from === "leader") this.#uncommitted = [];
        this.#publishTransition(effect);
        return undefined;
      case "persistElection":
        return writeElectionState(this.world.files, this.#options.directory, effect);
      case "appendControlBatch":
        this.#push(effect, buildControlBatch(effect, effect.records), [], effect.records.length);
        return undefined;
      case "announceLeader":
        this.#announced = effect;
        this.#advanceFeeds();
        return undefined;
      case "advanceHighWatermark":
        this.#commit(effect.offset);
        return undefined;
      case "respondToVote":
        return undefined;
      default:
        assert.fail(`the Raft effect ${effect.type} must be executed by the code that caused it`);
    }
  }

  #publishTransition({ from, to, epoch }: RaftEffect & { type: "transition" }): void {
    this.world.logger.debug(`Raft role ${to} in epoch ${epoch}`, { from });
    transitions.publish({ nodeId: this.nodeId, from, to, epoch });
  }

  #push(
    { baseOffset, epoch, timestampMs }: BatchHeaderFields,
    bytes: Buffer,
    records: readonly T[],
    recordCount = records.length,
  ): void {
    const endOffset = baseOffset + recordCount;
    const committed = { baseOffset, lastOffset: endOffset - 1, epoch, appendTimestampMs: timestampMs };
    this.#uncommitted.push({ ...committed, sizeInBytes: bytes.length, records });
    this.#pipeline.push({ bytes, endOffset });
  }

  #commit(highWatermark: number): void {
    const committed = this.#uncommitted.findIndex((batch) => batch.lastOffset >= highWatermark);
    const batches = this.#uncommitted.splice(0, committed === -1 ? this.#uncommitted.length : committed);
    const nowMs = this.#now();
    this.#commits += batches.length;
    for (const { appendTimestampMs } of batches) this.#commitMs += Math.max(0, nowMs - appendTimestampMs);
    this.#guarded(() => {
      for (const batch of batches) for (const feed of this.#feeds) feed.commit(batch);
    });
    this.#advanceFeeds();
    this.#firstCommit?.resolve();
    this.#firstCommit = undefined;
  }

  #advanceFeeds(): void {
    this.#guarded(() => {
      for (const feed of this.#feeds) feed.advance(this.#announced);
    });
  }

  /** A listener that has thrown has missed records and must not continue. */
  #guarded(action: () => void): void {
    if (this.#faulted) return;
    try {
      action();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#faulted) return;
    this.#faulted = true;
    this.#deadline?.timer.cancel();
    void this.#executeAll(this.#step({ type: "resign" }));
    this.#member?.close();
    this.#firstCommit?.reject(error);
    this.#options.onFault(error);
    // Notifies those who wait for a commit that none will follow.
    for (const feed of this.#feeds) feed.close();
  }

  #cleanLater(): void {
    if (this.#stopped !== undefined) return;
    const begin = () => {
      this.#cleaning = this.#clean();
    };
    this.#nextCleaning = this.world.clock.setTimer(cleaningIntervalMs, begin, { background: true });
  }

  async #clean(): Promise<void> {
    assert(this.#snapshots !== undefined);
    try {
      await cleanMetadataLog(this.#options.log, this.#snapshots, this.#options.retention, this.#now());
    } catch (error) {
      // Keeping too many snapshots is harmless; the next cleaning tries again.
      this.world.logger.error("Old metadata snapshots could not be deleted", { error });
    }
    this.#cleanLater();
  }
}
