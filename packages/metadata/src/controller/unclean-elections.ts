/**
 * The active controller's elections for partitions without a leader: each takes place when the logs that it awaits are
 * reported. If the user has limited the wait, it ends after one broker session. That time begins when a default leader
 * could be elected, and again under a new controller, like the brokers' sessions.
 */
import type { Clock, Logger } from "@samsa/env";
import { noLeader, type PartitionImage } from "../image/partition-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import { electionsPerRoundMax } from "../partitions/leader-balance.ts";
import {
  leaderlessPartitions,
  PartitionLeaderElector,
  type TopicAndPartitionImage,
} from "../partitions/partition-elections.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { AwaitedBrokersLog } from "./awaited-brokers-log.ts";
import { PeriodicTask } from "./periodic-task.ts";

/** The delay after the metadata log had no room for the records. */
const retryMs = 100;

export interface UncleanElectionsOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** `unclean.leader.election.interval.ms` */
  readonly intervalMs: number;
  readonly state: () => ControllerState;
  /** Returns whether the records were appended. */
  readonly append: (records: readonly MetadataRecord[]) => boolean;
}

interface Wait {
  readonly leaderEpoch: PartitionImage["leaderEpoch"];
  readonly deadlineMs: number;
}

/** The result of one pass over the partitions without a leader. */
interface Round {
  readonly records: MetadataRecord[];
  /** By topic id and partition index. */
  readonly waits: Map<string, Wait>;
  /** The brokers whose logs were not compared, although they were awaited. */
  readonly late: Set<number>;
  nextDeadlineMs: number;
}

export class UncleanElections {
  readonly #options: UncleanElectionsOptions;
  readonly #task: PeriodicTask;
  readonly #awaitedBrokers: AwaitedBrokersLog;
  #waits = new Map<string, Wait>();
  /** False if the last round found a leader for every partition. */
  #hasLeaderless = true;

  constructor(options: UncleanElectionsOptions) {
    this.#options = options;
    this.#awaitedBrokers = new AwaitedBrokersLog(options.logger);
    this.#task = new PeriodicTask(options.clock, { intervalMs: options.intervalMs, run: () => this.#run() });
    this.#task.runWithin();
  }

  logsReported(): void {
    this.#task.runWithin();
  }

  recordsAppended(records: readonly MetadataRecord[]): void {
    const matters = ({ type, message }: MetadataRecord): boolean =>
      this.#hasLeaderless ? type !== "NoOpRecord" : type === "PartitionChangeRecord" && message.leader === noLeader;
    if (records.some(matters)) this.#task.runWithin();
  }

  cancel(): void {
    this.#task.cancel();
  }

  /** Returns true if there may be more partitions to elect leaders for. */
  #run(): boolean {
    const { logger, append } = this.#options;
    const state = this.#options.state();
    state.replicaLogs.removeOutdated(state.image.topics);
    const elections = new PartitionLeaderElector(state);
    const round: Round = { records: [], waits: new Map(), late: new Set(), nextDeadlineMs: Number.POSITIVE_INFINITY };
    const leaderless = [...leaderlessPartitions(state.image.topics)];
    for (const partition of leaderless) this.#decide({ state, elections, round }, partition);
    this.#hasLeaderless = leaderless.length > 0;
    this.#waits = round.waits;
    const { records, late } = round;
    // Appended records start another round, which knows the partitions that are left.
    if (records.length === 0)
      round.nextDeadlineMs = Math.min(round.nextDeadlineMs, this.#awaitedBrokers.update(state, leaderless));
    this.#task.runWithin(Math.ceil(round.nextDeadlineMs - state.nowMs));
    if (records.length === 0) return false;
    if (!append(records)) {
      this.#task.runWithin(retryMs);
      return false;
    }
    logger.info("Electing the most complete logs of partitions without a clean candidate", {
      partitions: records.length,
    });
    if (late.size > 0)
      logger.warn("Leaders were elected without the replicas that did not report their logs within a session", {
        brokers: [...late].join(),
      });
    return records.length >= electionsPerRoundMax;
  }

  #decide(
    { state, elections, round }: { state: ControllerState; elections: PartitionLeaderElector; round: Round },
    leaderless: TopicAndPartitionImage,
  ): void {
    const { topic, partitionIndex, partition } = leaderless;
    const key = `${topic.id}-${partitionIndex}`;
    const known = this.#waits.get(key);
    const result = elections.uncleanElection(leaderless);
    if (result.kind === "impossible") return;
    if (result.kind === "waiting") {
      const { leaderEpoch } = partition;
      const deadlineMs =
        known?.leaderEpoch === leaderEpoch ? known.deadlineMs : state.nowMs + state.config.sessionTimeoutMs;
      round.waits.set(key, { leaderEpoch, deadlineMs });
      if (elections.waitsWithoutLimit(topic)) return;
      if (state.nowMs < deadlineMs) {
        round.nextDeadlineMs = Math.min(round.nextDeadlineMs, deadlineMs);
        return;
      }
    } else if (known === undefined && !elections.mayBeUnclean(topic) && !elections.reportsLogs(result.leader)) {
      // Apache Kafka's broker assigns a new disk at once, so this log may be empty. Its controller does not hurry either.
      return;
    }
    if (round.records.length >= electionsPerRoundMax) return;
    const message = elections.change(leaderless, { target: {}, wait: "none" });
    if (message !== undefined) round.records.push({ type: "PartitionChangeRecord", version: 2, message });
    if (result.kind === "waiting") for (const id of result.awaited) round.late.add(id);
  }
}
