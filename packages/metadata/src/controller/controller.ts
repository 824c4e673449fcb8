/**
 * The KRaft controller. While this node leads the metadata log, it handles requests: an operation reads the state and
 * returns records, which are appended as one atomic batch and replayed at once. The response is sent when they are
 * committed. On other nodes the controller follows the log.
 *
 * Invariants: only `MetadataDelta.replay` changes the image, here and everywhere; when the leadership ends, uncommitted
 * changes are dropped and their requests fail with NOT_CONTROLLER; responses are sent in the order of their offsets.
 */
import assert from "node:assert";
import { type Clock, type Logger, type Random, sleep, type Timer } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { BrokerHeartbeatRequest } from "@samsa/protocol/messages/broker-heartbeat-request";
import type { BrokerHeartbeatResponse } from "@samsa/protocol/messages/broker-heartbeat-response";
import type { ElectLeadersRequest } from "@samsa/protocol/messages/elect-leaders-request";
import type { ElectLeadersResponse } from "@samsa/protocol/messages/elect-leaders-response";
import type { UpdateFeaturesRequest } from "@samsa/protocol/messages/update-features-request";
import type { UpdateFeaturesResponse } from "@samsa/protocol/messages/update-features-response";
import {
  AppendQueueFullError,
  type CommittedBatch,
  type LeaderAndEpoch,
  type LoadedSnapshot,
  NotLeaderError,
  type RaftClient,
  type RaftListener,
  RecordBatchTooLargeError,
} from "@samsa/raft";
import { brokerFencingRecords } from "../brokers/broker-fencing.ts";
import { BrokerHeartbeatTracker } from "../brokers/broker-heartbeats.ts";
import { featureLevelsError, kraftVersionFeature, UnsupportedFeatureLevelError } from "../features/feature-levels.ts";
import { registrationChangeCode } from "../image/cluster-image.ts";
import { emptyConfigurationsImage } from "../image/configurations-image.ts";
import { MetadataDelta } from "../image/metadata-delta.ts";
import type { MetadataImage } from "../image/metadata-image.ts";
import { nodeOfBroker } from "../image/node-brokers.ts";
import { MetadataLogReplayer } from "../loading/log-replay.ts";
import { staleBrokerEpochError } from "../operation/broker-epoch.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  type RequestContext,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import type { ControllerConfig } from "../operation/controller-config.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import { awaitsLogReports } from "../partitions/elect-leaders.ts";
import { electionsPerRoundMax, preferredElectionRecords } from "../partitions/leader-balance.ts";
import { ReplicaLogReports } from "../partitions/replica-log-reports.ts";
import { ControllerMutationQuotas } from "../quotas/mutation-quotas.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { expiredTokenRecords } from "../tokens/change-delegation-token.ts";
import { delegationTokenSecretKey } from "../tokens/token-hmac.ts";
import { controllerActivationRecords } from "./activation.ts";
import { type ControllerRequests, controllerApis, createControllerRequests } from "./controller-apis.ts";
import { fenceBrokerIfKilled, isUncleanElection } from "./early-fencing.ts";
import { PeriodicTask } from "./periodic-task.ts";
import { UncleanElections } from "./unclean-elections.ts";

/** The most responses that may wait for a commit at the same time. */
const waitingResponsesMax = 10_000;
/** How often a requested unclean election checks whether the logs are reported. */
const reportsPollMs = 50;

export interface ControllerOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly raft: RaftClient<MetadataRecord>;
  readonly config: ControllerConfig;
  /** Resolves with whether the node's ports refuse connections. Without it, no broker is fenced early. */
  readonly refusesConnections?: (nodeId: number) => Promise<boolean>;
}

interface Waiter {
  committed(): void;
  refused(error: ApiError): void;
}

/** An appended batch that is not committed yet, with the image after it. */
interface Append {
  readonly lastOffset: number;
  readonly image: MetadataImage;
  readonly waiters: Waiter[];
}

/** State that exists only while this node leads. */
interface Leadership {
  readonly epoch: number;
  readonly heartbeats: BrokerHeartbeatTracker;
  readonly mutationQuotas: ControllerMutationQuotas;
  readonly replicaLogs: ReplicaLogReports;
  /** Includes everything appended, committed or not. */
  image: MetadataImage;
  readonly appends: Append[];
  waiting: number;
  sessionTimer: Timer | undefined;
  readonly tasks: PeriodicTask[];
  uncleanElections: UncleanElections | undefined;
}

const { operation: updateFeatures } = controllerApis.updateFeatures;
const { operation: brokerHeartbeat } = controllerApis.brokerHeartbeat;
const { operation: electLeaders } = controllerApis.electLeaders;
const { operation: reportReplicaLogs } = controllerApis.reportReplicaLogs;

const notController: ApiError = {
  code: errorCode.NOT_CONTROLLER,
  message: "This node is not the active controller.",
};

export class Controller implements RaftListener<MetadataRecord> {
  readonly #options: ControllerOptions;
  readonly #logger: Logger;
  readonly #log = new MetadataLogReplayer();
  /** Broker id → offset of its committed registration. */
  readonly #registrationOffsets = new Map<number, number>();
  #leadership: Leadership | undefined;
  /** The last known leader of the metadata log. */
  #lastLeaderId = -1;
  /** Unclean leader elections since startup. */
  uncleanElections = 0;

  readonly requests: ControllerRequests = {
    ...createControllerRequests(
      ({ operation }) =>
        (request, context) =>
          this.#write(operation, request, context),
    ),
    updateFeatures: (request, context) => this.#updateFeatures(request, context),
    brokerHeartbeat: (request, context) => this.#brokerHeartbeat(request, context),
    electLeaders: (request, context) => this.#electLeaders(request, context),
    reportReplicaLogs: (request, context) => {
      this.#leadership?.uncleanElections?.logsReported();
      return this.#write(reportReplicaLogs, request, context);
    },
  };

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.#logger = options.logger.child("Controller");
  }

  /** The committed state. */
  get image(): MetadataImage {
    return this.#log.image;
  }

  get isActive(): boolean {
    return this.#leadership !== undefined;
  }

  /** Raft changes its kraft.version first, so that the operation sees the new level. */
  async #updateFeatures(request: UpdateFeaturesRequest, context: RequestContext): Promise<UpdateFeaturesResponse> {
    const { validateOnly } = request;
    const requested = request.featureUpdates.find(({ feature }) => feature === kraftVersionFeature);
    const { raft } = this.#options;
    if (requested !== undefined && requested.maxVersionLevel > raft.kraftVersion) {
      const checked = await this.#write(updateFeatures, { ...request, validateOnly: true }, context);
      if (checked.errorCode !== errorCode.NONE) return checked;
      const upgraded = await raft.requests.upgradeKraftVersion(requested.maxVersionLevel, { validateOnly });
      const { errorCode: code, errorMessage: message } = upgraded;
      if (code !== errorCode.NONE) return updateFeatures.refuse(request, { code, message });
    }
    return this.#write(updateFeatures, request, context);
  }

  #brokerHeartbeat(request: BrokerHeartbeatRequest, context: RequestContext): Promise<BrokerHeartbeatResponse> {
    this.#noteContact(request);
    return this.#write(brokerHeartbeat, request, context);
  }

  /** An unclean election waits for the logs of the running replicas, for at most a session. */
  async #electLeaders(request: ElectLeadersRequest, context: RequestContext): Promise<ElectLeadersResponse> {
    const { clock, config } = this.#options;
    const deadlineMs = clock.monotonicMs() + config.sessionTimeoutMs;
    const isWaiting = (): boolean =>
      this.#leadership !== undefined && awaitsLogReports(this.#state(this.#leadership), request);
    while (clock.monotonicMs() < deadlineMs && isWaiting()) await sleep(clock, reportsPollMs);
    return this.#write(electLeaders, request, context);
  }

  handleCommit(batch: CommittedBatch<MetadataRecord>): void {
    this.#trackRegistrations(batch);
    // Records from the next leader may arrive before the leader change, at offsets that this leader has used.
    if (this.#leadership !== undefined && batch.epoch > this.#leadership.epoch) this.#resign();
    const append = this.#leadership?.appends[0];
    if (this.#leadership === undefined || append === undefined || batch.lastOffset < append.lastOffset) {
      this.#log.replayBatch(batch);
      return;
    }
    assert(batch.lastOffset === append.lastOffset, "records appended as one batch must be committed as one batch");
    this.#log.resetTo({
      ...append.image,
      provenance: {
        lastContainedOffset: batch.lastOffset,
        lastContainedEpoch: batch.epoch,
        lastContainedLogTimestampMs: batch.appendTimestampMs,
      },
    });
    this.#leadership.appends.shift();
    this.#leadership.waiting -= append.waiters.length;
    for (const waiter of append.waiters) waiter.committed();
  }

  handleLoadSnapshot(snapshot: LoadedSnapshot<MetadataRecord>): void {
    this.#log.replaySnapshot(snapshot);
    this.#registrationOffsets.clear();
    for (const id of this.#log.image.cluster.brokers.keys()) this.#registrationOffsets.set(id, snapshot.id.offset - 1);
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    const leads = leader.leaderId === this.#options.raft.nodeId;
    // Raft gives up the leadership when a majority is silent, even without a new leader.
    if (this.#leadership !== undefined && (!leads || this.#leadership.epoch !== leader.epoch)) this.#resign();
    if (leads && this.#leadership === undefined) {
      this.#activate(leader.epoch);
      // The brokers on the previous leader's node have had no connection to this controller.
      for (const id of this.#log.image.cluster.brokers.keys())
        if (nodeOfBroker(id) === this.#lastLeaderId) this.brokerConnectionClosed(id);
    }
    if (leader.leaderId >= 0) this.#lastLeaderId = leader.leaderId;
  }

  /** Fences the broker before its session expires if its process has ended. */
  brokerConnectionClosed(brokerId: number): void {
    const { clock, raft, refusesConnections } = this.#options;
    const leadership = this.#leadership;
    if (leadership === undefined || refusesConnections === undefined) return;
    if (brokerId === raft.nodeId || !leadership.heartbeats.hasSession(brokerId)) return;
    const state = () => (this.#leadership === leadership ? this.#state(leadership) : undefined);
    const append = (records: readonly MetadataRecord[]) => this.#tryAppend(leadership, records, true) === undefined;
    void fenceBrokerIfKilled({ clock, logger: this.#logger, state, append, refusesConnections }, brokerId);
  }

  beginShutdown(): void {
    if (this.#leadership !== undefined) this.#resign();
  }

  /**
   * Runs before the heartbeat can be refused: a controller whose own log is slow must not let its brokers' sessions
   * expire.
   */
  #noteContact({ brokerId, brokerEpoch }: BrokerHeartbeatRequest): void {
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    if (staleBrokerEpochError(leadership.image.cluster, brokerId, brokerEpoch) !== undefined) return;
    leadership.heartbeats.contacted(brokerId, this.#options.clock.monotonicMs());
  }

  #activate(epoch: number): void {
    const { clock, config } = this.#options;
    const heartbeats = new BrokerHeartbeatTracker(config.sessionTimeoutMs);
    const { image, openTransactionOffset } = this.#log;
    const isEmpty = image.features.levels.size === 0;
    const problem = featureLevelsError(isEmpty ? levelsOf(config.bootstrapRecords) : image.features.levels);
    if (problem !== undefined)
      throw new UnsupportedFeatureLevelError(`This node cannot lead the metadata log: ${problem}`);
    this.#leadership = {
      epoch,
      heartbeats,
      mutationQuotas: new ControllerMutationQuotas(),
      replicaLogs: new ReplicaLogReports(),
      image,
      appends: [],
      waiting: 0,
      sessionTimer: undefined,
      tasks: [],
      uncleanElections: undefined,
    };
    for (const broker of image.cluster.brokers.values()) {
      // A broker that has replayed all committed records has replayed its own registration.
      const offset = this.#registrationOffsets.get(broker.id) ?? image.provenance.lastContainedOffset;
      heartbeats.registered(broker.id, offset, broker.fenced, clock.monotonicMs());
    }
    const records = controllerActivationRecords({ isEmpty, openTransactionOffset }, config);
    this.#logger.info("Becoming the active controller", { epoch, activationRecords: records.length });
    if (records.length > 0) this.#append(this.#leadership, records);
    this.#startTasks(this.#leadership);
    this.#armSessionTimer(this.#leadership);
  }

  #resign(): void {
    const leadership = this.#leadership;
    assert(leadership !== undefined, "only the active controller can resign");
    this.#leadership = undefined;
    this.#logger.info("No longer the active controller", { epoch: leadership.epoch });
    leadership.sessionTimer?.cancel();
    for (const task of leadership.tasks) task.cancel();
    leadership.uncleanElections?.cancel();
    for (const append of leadership.appends) for (const waiter of append.waiters) waiter.refused(notController);
  }

  #write<Request, Response>(
    operation: ControllerOperation<Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    const leadership = this.#leadership;
    if (leadership === undefined) return Promise.resolve(operation.refuse(request, notController));
    if (leadership.waiting >= waitingResponsesMax) return Promise.resolve(operation.refuse(request, overloaded));
    const { records, response, appended, isDivisible } = operation.handle(this.#state(leadership), request, context);
    const error = this.#tryAppend(leadership, records, isDivisible);
    if (error !== undefined) return Promise.resolve(operation.refuse(request, error));
    appended?.(this.#options.raft.logEndOffset - 1);
    this.#armSessionTimer(leadership);
    // Even a response without records may contain uncommitted state, so it waits for the last append.
    const last = leadership.appends.at(-1);
    if (last === undefined) return Promise.resolve(response);
    leadership.waiting++;
    return new Promise((resolve) => {
      last.waiters.push({
        committed: () => resolve(response),
        refused: (reason) => resolve(operation.refuse(request, reason)),
      });
    });
  }

  #state(leadership: Leadership): ControllerState {
    const { config, random, raft, clock } = this.#options;
    return {
      image: leadership.image,
      config,
      random,
      nextOffset: raft.logEndOffset,
      nowMs: clock.monotonicMs(),
      wallClockMs: clock.nowMs(),
      kraftVersion: raft.kraftVersion,
      heartbeats: leadership.heartbeats,
      mutationQuotas: leadership.mutationQuotas,
      replicaLogs: leadership.replicaLogs,
    };
  }

  #tryAppend(leadership: Leadership, records: readonly MetadataRecord[], isDivisible = false): ApiError | undefined {
    const batchLength = isDivisible ? recordsPerBatchMax : records.length;
    try {
      for (let first = 0; first < records.length; first += batchLength) {
        this.#append(leadership, isDivisible ? records.slice(first, first + batchLength) : records);
      }
      return undefined;
    } catch (error) {
      if (error instanceof NotLeaderError) return notController;
      if (error instanceof AppendQueueFullError) return overloaded;
      if (error instanceof RecordBatchTooLargeError) return recordsTooLargeError;
      throw error;
    }
  }

  #append(leadership: Leadership, records: readonly MetadataRecord[]): void {
    const { raft, clock } = this.#options;
    const lastOffset = raft.append(leadership.epoch, records);
    const baseOffset = lastOffset - records.length + 1;
    const delta = new MetadataDelta(leadership.image);
    for (const record of records) {
      delta.replay(record);
      if (isUncleanElection(record)) this.uncleanElections++;
      if (record.type === "RegisterBrokerRecord") leadership.replicaLogs.removeBroker(record.message.brokerId);
    }
    leadership.image = delta.apply({ ...leadership.image.provenance, lastContainedOffset: lastOffset });
    leadership.appends.push({ lastOffset, image: leadership.image, waiters: [] });
    trackSessions(leadership.heartbeats, records, { baseOffset, nowMs: clock.monotonicMs() });
    leadership.uncleanElections?.recordsAppended(records);
  }

  #trackRegistrations({ records, baseOffset }: CommittedBatch<MetadataRecord>): void {
    for (const [index, record] of records.entries()) {
      if (record.type === "RegisterBrokerRecord") {
        this.#registrationOffsets.set(record.message.brokerId, baseOffset + index);
      } else if (record.type === "UnregisterBrokerRecord") {
        this.#registrationOffsets.delete(record.message.brokerId);
      }
    }
  }

  #startTasks(leadership: Leadership): void {
    const { clock, config } = this.#options;
    const own = effectiveNodeConfig(emptyConfigurationsImage, config);
    const start = (intervalMs: number, run: () => boolean) =>
      leadership.tasks.push(new PeriodicTask(clock, { intervalMs, run }));
    // An idle cluster writes a record now and then, so that followers and observers know that they are up to date.
    if (config.idleIntervalMsMax > 0) {
      start(config.idleIntervalMsMax, () => {
        this.#tryAppend(leadership, [{ type: "NoOpRecord", version: 0, message: {} }]);
        return false;
      });
    }
    if (own.boolean("auto.leader.rebalance.enable")) {
      const intervalMs = own.number("leader.imbalance.check.interval.seconds") * 1000;
      start(intervalMs, () => this.#balanceLeaders(leadership));
    }
    leadership.uncleanElections = new UncleanElections({
      clock,
      logger: this.#logger,
      intervalMs: own.number("unclean.leader.election.interval.ms"),
      state: () => this.#state(leadership),
      append: (records) => this.#tryAppend(leadership, records) === undefined,
    });
    if (delegationTokenSecretKey(own) !== undefined)
      start(own.number("delegation.token.expiry.check.interval.ms"), () => this.#removeOverTokens(leadership));
  }

  #removeOverTokens(leadership: Leadership): boolean {
    const records = expiredTokenRecords(this.#state(leadership));
    if (records.length > 0) this.#logger.info("Removing expired delegation tokens", { tokens: records.length });
    this.#tryAppend(leadership, records, true);
    return false;
  }

  /** Returns true if there may be more partitions to elect leaders for. */
  #balanceLeaders(leadership: Leadership): boolean {
    const records = preferredElectionRecords(this.#state(leadership));
    if (records.length === 0) return false;
    this.#logger.info("Electing leaders", { partitions: records.length });
    return this.#tryAppend(leadership, records) === undefined && records.length >= electionsPerRoundMax;
  }

  /** Fences one broker at a time, so that each fencing sees the result of the one before. */
  #armSessionTimer(leadership: Leadership, delayMsMin = 1): void {
    const { clock } = this.#options;
    if (leadership.sessionTimer !== undefined) return;
    const expiryMs = leadership.heartbeats.nextExpiryMs();
    if (expiryMs === undefined) return;
    const check = () => {
      leadership.sessionTimer = undefined;
      const state = this.#state(leadership);
      const stale = leadership.heartbeats.staleBroker(state.nowMs);
      const broker = stale === undefined ? undefined : state.image.cluster.broker(stale);
      let error: ApiError | undefined;
      if (broker !== undefined) {
        this.#logger.warn("Fencing a broker whose session has expired", { broker: broker.id });
        error = this.#tryAppend(leadership, brokerFencingRecords(state, broker), true);
      }
      this.#armSessionTimer(leadership, broker !== undefined && error === undefined ? 1 : fencingRetryMs);
    };
    const delayMs = Math.max(delayMsMin, Math.ceil(expiryMs - clock.monotonicMs()));
    leadership.sessionTimer = clock.setTimer(delayMs, check, { background: true });
  }
}

/** The batch size for divisible records: a broker can be in more in-sync sets than fit into one batch. */
const recordsPerBatchMax = 10_000;

/**
 * The delay before fencing is tried again, when the log had no room for the records or the broker waits for others. The
 * records are computed from all partitions, so retrying at once would be expensive.
 */
const fencingRetryMs = 100;

function levelsOf(records: readonly MetadataRecord[]): ReadonlyMap<string, number> {
  const levels = new Map<string, number>();
  for (const { type, message } of records)
    if (type === "FeatureLevelRecord") levels.set(message.name, message.featureLevel);
  return levels;
}

const overloaded: ApiError = {
  code: errorCode.REQUEST_TIMED_OUT,
  message: "The controller has too many uncommitted changes. Try again later.",
};

/** Updates the broker sessions from the records. */
function trackSessions(
  heartbeats: BrokerHeartbeatTracker,
  records: readonly MetadataRecord[],
  { baseOffset, nowMs }: { baseOffset: number; nowMs: number },
): void {
  for (const [index, record] of records.entries()) {
    if (record.type === "RegisterBrokerRecord") {
      heartbeats.registered(record.message.brokerId, baseOffset + index, record.message.fenced, nowMs);
    } else if (record.type === "UnregisterBrokerRecord") {
      heartbeats.remove(record.message.brokerId);
    } else if (
      record.type === "BrokerRegistrationChangeRecord" &&
      record.message.fenced !== registrationChangeCode.none
    ) {
      heartbeats.fencingChanged(record.message.brokerId, record.message.fenced === registrationChangeCode.fence, nowMs);
    }
  }
}
