/** For tests of partitions without a cluster: all brokers are alive, and the test responds for the controller. */
import type { Clock } from "@samsa/env";
import { TrafficCounters } from "../metrics/topic-counters.ts";
import type { HostedPartition, PartitionContext } from "../partitions/partition.ts";
import type { IsrChange } from "../partitions/partition-leadership.ts";

export class TestPartitionContext implements PartitionContext {
  readonly nodeId: number;
  readonly brokerEpoch = 100;
  readonly lagTimeMaxMs = 30_000;
  readonly traffic = new TrafficCounters();
  /** The changes that were requested from the controller. */
  readonly requested: IsrChange[] = [];
  readonly #clock: Clock;

  constructor(nodeId: number, clock: Clock) {
    this.nodeId = nodeId;
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.monotonicMs();
  }

  broker(id: number) {
    return { epoch: 100 + id, fenced: false, inControlledShutdown: false, logDirs: [] };
  }

  isOnThisMachine(): boolean {
    return false;
  }

  defer(callback: () => void): void {
    this.#clock.defer(callback);
  }

  alterInSyncSet(_partition: HostedPartition, change: IsrChange): void {
    this.requested.push(change);
  }

  leadershipChanged(): void {}
}
