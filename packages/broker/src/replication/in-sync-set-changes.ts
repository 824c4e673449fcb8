/**
 * Requests changes of in-sync sets from the controller (AlterPartition): one request at a time, for all partitions that
 * want a change by then.
 *
 * Invariants: each partition has at most one change in progress; each is notified of the result once, however often the
 * request was retried; a partition whose change is refused for now delays no other.
 */
import { backoffMs, type Clock, type Logger, type Timer } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { AlterPartitionRequest } from "@samsa/protocol/messages/alter-partition-request";
import type { AlterPartitionResponse } from "@samsa/protocol/messages/alter-partition-response";
import type { Partition } from "../partitions/partition.ts";
import type { InSyncSetChange } from "../partitions/partition-leadership.ts";

/** The first version with broker epochs (KIP-903). */
const alterPartitionVersion = 3;
/** The first pause after a failure; each further one in a row is twice as long. */
const retryMs = { min: 50, max: 1000 };

interface ChangedSet {
  readonly partition: string;
  readonly inSync: string;
}

/** The part of the controller that is needed here. */
export type InSyncSetController = Pick<ControllerRequests, "alterPartition">;

export interface InSyncSetChangesOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

/** Changes of in-sync sets since the start. */
export interface InSyncSetCounts {
  more: number;
  fewer: number;
  refused: number;
}

export class InSyncSetChanges {
  readonly counts: InSyncSetCounts = { more: 0, fewer: 0, refused: 0 };
  readonly #options: InSyncSetChangesOptions;
  #controller: InSyncSetController | undefined;
  readonly #wanted = new Map<Partition, InSyncSetChange>();
  /** Partitions whose changes the controller has refused for now; they are requested again when `retry` fires. */
  readonly #refused = new Set<Partition>();
  #isAsking = false;
  #retry: Timer | undefined;
  #isClosed = false;
  #failures = 0;

  constructor(options: InSyncSetChangesOptions) {
    this.#options = options;
  }

  /** The broker is registered: from now on requests are sent. */
  begin(controller: InSyncSetController): void {
    this.#controller = controller;
    this.#requestSoon();
  }

  /** A later change of the same partition replaces an earlier one that was not sent yet. */
  add(partition: Partition, change: InSyncSetChange): void {
    this.#wanted.set(partition, change);
    this.#requestSoon();
  }

  close(): void {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#wanted.clear();
    this.#refused.clear();
  }

  /** Deferred, because many partitions want a change in one turn after a broker has joined or left. */
  #requestSoon(): void {
    if (this.#isAsking || this.#isClosed || this.#controller === undefined || !this.#hasSomethingToAsk) return;
    const controller = this.#controller;
    this.#isAsking = true;
    this.#options.clock.defer(() => void this.#requestAll(controller));
  }

  get #hasSomethingToAsk(): boolean {
    for (const partition of this.#wanted.keys()) if (!this.#refused.has(partition)) return true;
    return false;
  }

  async #requestAll(controller: InSyncSetController): Promise<void> {
    // Changes of partitions that were deleted or have another leader by now are dropped.
    for (const partition of this.#wanted.keys()) if (!partition.isLeader) this.#wanted.delete(partition);
    const asked = [...this.#wanted].filter(([partition]) => !this.#refused.has(partition));
    const error = asked.length === 0 ? undefined : await this.#request(controller, asked);
    this.#isAsking = false;
    if (this.#isClosed) return;
    if (error !== undefined) this.#retryLater(error);
    else if (this.#refused.size === 0) this.#failures = 0;
    this.#requestSoon();
  }

  #retryLater(error: string): void {
    if (this.#retry !== undefined) return;
    // Only the first failure in a row is logged.
    if (this.#failures === 0)
      this.#options.logger.warn("The controller has not changed the in-sync set; retrying", { error });
    const pauseMs = backoffMs(retryMs, this.#failures++);
    this.#retry = this.#options.clock.setTimer(pauseMs, () => {
      this.#retry = undefined;
      this.#refused.clear();
      this.#requestSoon();
    });
  }

  /** Returns the error if all or some changes must be requested again; those are in `refused` then. */
  async #request(
    controller: InSyncSetController,
    asked: readonly [Partition, InSyncSetChange][],
  ): Promise<string | undefined> {
    const { nodeId, brokerEpoch } = this.#options;
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), topics: topicsOf(asked) };
    let response: AlterPartitionResponse | undefined;
    let problem: string | undefined;
    try {
      response = await controller.alterPartition(request, { apiVersion: alterPartitionVersion });
      if (response.errorCode !== errorCode.NONE) problem = errorByCode(response.errorCode).name;
    } catch (error) {
      problem = String(error);
    }
    if (response === undefined || problem !== undefined) {
      for (const [partition] of asked) this.#refused.add(partition);
      return problem;
    }
    const answers = new Map(
      response.topics.flatMap(({ topicId, partitions }) =>
        partitions.map((answer) => [`${topicId}-${answer.partitionIndex}`, answer]),
      ),
    );
    const changed: ChangedSet[] = [];
    let error: string | undefined;
    for (const [partition, change] of asked) {
      const answer = answers.get(`${partition.topicId}-${partition.index}`);
      if (answer !== undefined) {
        if (this.#wanted.get(partition) === change) this.#wanted.delete(partition);
        this.counts[answer.errorCode === errorCode.NONE ? change.kind : "refused"]++;
        if (answer.errorCode === errorCode.NONE && partition.isLeader)
          changed.push({ partition: partition.log.name, inSync: answer.isr.join() });
        partition.inSyncSetAnswered(change, answer);
      }
      const isToBeAskedAgain = this.#wanted.get(partition) === change;
      if (!isToBeAskedAgain) continue;
      this.#refused.add(partition);
      error ??= answer === undefined ? "no answer" : errorByCode(answer.errorCode).name;
    }
    this.#logChanged(changed);
    return error;
  }

  /** One log line, even when a broker with thousands of partitions has joined or left. */
  #logChanged(changed: readonly ChangedSet[]): void {
    const { logger } = this.#options;
    const [first] = changed;
    if (first === undefined) return;
    const message = "In-sync set changed";
    if (changed.length === 1) {
      logger.info(message, { ...first });
      return;
    }
    logger.info(message, { partitions: changed.length, example: first.partition, inSync: first.inSync });
    for (const each of changed) logger.debug(message, { ...each });
  }
}

function topicsOf(asked: readonly [Partition, InSyncSetChange][]): AlterPartitionRequest["topics"] {
  const topics = new Map<string, AlterPartitionRequest["topics"][number]["partitions"]>();
  for (const [{ topicId, index }, { inSync, leaderEpoch, partitionEpoch }] of asked) {
    const partitions = topics.get(topicId) ?? [];
    topics.set(topicId, partitions);
    partitions.push({
      partitionIndex: index,
      leaderEpoch,
      newIsr: [],
      newIsrWithEpochs: inSync.map((broker) => ({ ...broker })),
      leaderRecoveryState: 0,
      partitionEpoch,
    });
  }
  return Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions }));
}
