/**
 * Requests changes of in-sync sets from the controller (AlterPartition): one request at a time, for all partitions that
 * need a change by then.
 *
 * Invariants: each partition has at most one change in progress; each is notified of the result once, however often the
 * request was retried; a partition whose change is refused for now delays no other.
 */
import { backoffMs, type Clock, type Logger, type Timer } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { AlterPartitionRequest } from "@samsa/protocol/messages/alter-partition-request";
import type { AlterPartitionResponse } from "@samsa/protocol/messages/alter-partition-response";
import type { HostedPartition } from "../partitions/partition.ts";
import type { IsrChange } from "../partitions/partition-leadership.ts";

/** The first version with broker epochs (KIP-903). */
const alterPartitionVersion = 3;
/** The first pause after a failure; each further one in a row is twice as long. */
const retryMs = { min: 50, max: 1000 };

interface ChangedSet {
  readonly partition: string;
  readonly inSync: string;
}

/** The part of the controller that is needed here. */
export type AlterPartitionSender = Pick<ControllerRequests, "alterPartition">;

export interface IsrChangeQueueOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

/** Changes of in-sync sets since the start. */
export interface IsrChangeCounts {
  more: number;
  fewer: number;
  refused: number;
}

export class IsrChangeQueue {
  readonly counts: IsrChangeCounts = { more: 0, fewer: 0, refused: 0 };
  readonly #options: IsrChangeQueueOptions;
  #controller: AlterPartitionSender | undefined;
  readonly #pending = new Map<HostedPartition, IsrChange>();
  /** Partitions whose changes the controller has refused for now; they are requested again when `retry` fires. */
  readonly #refused = new Set<HostedPartition>();
  #isRequesting = false;
  #retry: Timer | undefined;
  #isClosed = false;
  #failures = 0;

  constructor(options: IsrChangeQueueOptions) {
    this.#options = options;
  }

  /** The broker is registered: from now on requests are sent. */
  begin(controller: AlterPartitionSender): void {
    this.#controller = controller;
    this.#requestSoon();
  }

  /** A later change of the same partition replaces an earlier one that was not sent yet. */
  add(partition: HostedPartition, change: IsrChange): void {
    this.#pending.set(partition, change);
    this.#requestSoon();
  }

  close(): void {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#pending.clear();
    this.#refused.clear();
  }

  /** Deferred, because many partitions need a change in one turn after a broker has joined or left. */
  #requestSoon(): void {
    if (this.#isRequesting || this.#isClosed || this.#controller === undefined || !this.#hasChangesToSend) return;
    const controller = this.#controller;
    this.#isRequesting = true;
    this.#options.clock.defer(() => void this.#requestAll(controller));
  }

  get #hasChangesToSend(): boolean {
    for (const partition of this.#pending.keys()) if (!this.#refused.has(partition)) return true;
    return false;
  }

  async #requestAll(controller: AlterPartitionSender): Promise<void> {
    // Changes of partitions that were deleted or have another leader by now are dropped.
    for (const partition of this.#pending.keys()) if (!partition.isLeader) this.#pending.delete(partition);
    const requested = [...this.#pending].filter(([partition]) => !this.#refused.has(partition));
    const error = requested.length === 0 ? undefined : await this.#request(controller, requested);
    this.#isRequesting = false;
    if (this.#isClosed) return;
    if (error !== undefined) this.#retryLater(error);
    else if (this.#refused.size === 0) this.#failures = 0;
    this.#requestSoon();
  }

  #retryLater(error: string): void {
    if (this.#retry !== undefined) return;
    // Only the first failure in a row is logged.
    if (this.#failures === 0)
      this.#options.logger.warn("The controller did not apply an ISR change; retrying", { error });
    const pauseMs = backoffMs(retryMs, this.#failures++);
    this.#retry = this.#options.clock.setTimer(pauseMs, () => {
      this.#retry = undefined;
      this.#refused.clear();
      this.#requestSoon();
    });
  }

  /** Returns the error if all or some changes must be requested again; those are in `refused` then. */
  async #request(
    controller: AlterPartitionSender,
    requested: readonly [HostedPartition, IsrChange][],
  ): Promise<string | undefined> {
    const { nodeId, brokerEpoch } = this.#options;
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), topics: topicsOf(requested) };
    let response: AlterPartitionResponse | undefined;
    let problem: string | undefined;
    try {
      response = await controller.alterPartition(request, { apiVersion: alterPartitionVersion });
      if (response.errorCode !== errorCode.NONE) problem = errorByCode(response.errorCode).name;
    } catch (error) {
      problem = String(error);
    }
    if (response === undefined || problem !== undefined) {
      for (const [partition] of requested) this.#refused.add(partition);
      return problem;
    }
    const responses = new Map(
      response.topics.flatMap(({ topicId, partitions }) =>
        partitions.map((response) => [`${topicId}-${response.partitionIndex}`, response]),
      ),
    );
    const changed: ChangedSet[] = [];
    let error: string | undefined;
    for (const [partition, change] of requested) {
      const response = responses.get(`${partition.topicId}-${partition.index}`);
      if (response !== undefined) {
        if (this.#pending.get(partition) === change) this.#pending.delete(partition);
        this.counts[response.errorCode === errorCode.NONE ? change.kind : "refused"]++;
        if (response.errorCode === errorCode.NONE && partition.isLeader)
          changed.push({ partition: partition.log.name, inSync: response.isr.join() });
        partition.onInSyncSetResponse(change, response);
      }
      const needsRetry = this.#pending.get(partition) === change;
      if (!needsRetry) continue;
      this.#refused.add(partition);
      error ??= response === undefined ? "no response" : errorByCode(response.errorCode).name;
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

function topicsOf(requested: readonly [HostedPartition, IsrChange][]): AlterPartitionRequest["topics"] {
  const topics = new Map<string, AlterPartitionRequest["topics"][number]["partitions"]>();
  for (const [{ topicId, index }, { inSync, leaderEpoch, partitionEpoch }] of requested) {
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
