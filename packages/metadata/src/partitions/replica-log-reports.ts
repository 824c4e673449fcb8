/**
 * The logs that brokers have reported for partitions without a leader. They are lost with the controller's leadership,
 * and the brokers report them again.
 *
 * Invariant: a report counts only in its leader epoch, in which no leader can change the log, and only until its broker
 * registers again, because a restart can.
 */
import type { TopicsImage } from "../image/topics-image.ts";
import type { ReplicaLog } from "./unclean-election.ts";

export interface ReplicaLogReport {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly leaderEpoch: number;
  readonly log: ReplicaLog | "offline";
}

export class ReplicaLogReports {
  readonly #byBroker = new Map<number, Map<string, ReplicaLogReport>>();

  add(brokerId: number, report: ReplicaLogReport): void {
    const reports = this.#byBroker.get(brokerId) ?? new Map<string, ReplicaLogReport>();
    this.#byBroker.set(brokerId, reports.set(`${report.topicId}-${report.partitionIndex}`, report));
  }

  get(brokerId: number, partition: Omit<ReplicaLogReport, "log">): ReplicaLogReport["log"] | undefined {
    const report = this.#byBroker.get(brokerId)?.get(`${partition.topicId}-${partition.partitionIndex}`);
    return report?.leaderEpoch === partition.leaderEpoch ? report.log : undefined;
  }

  removeBroker(brokerId: number): void {
    this.#byBroker.delete(brokerId);
  }

  removeOutdated(topics: TopicsImage): void {
    for (const reports of this.#byBroker.values()) {
      for (const [key, { topicId, partitionIndex, leaderEpoch }] of reports)
        if (topics.partition(topicId, partitionIndex)?.leaderEpoch !== leaderEpoch) reports.delete(key);
    }
  }
}
