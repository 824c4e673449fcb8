/**
 * The ends of the committed records of partitions: known here for those that this node leads, requested from the leader
 * for others.
 */
import type { Clock } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import type { HostedPartitions } from "../partitions/partitions.ts";
import type { ReplicationService } from "../replication/replication.ts";

/** How long a page waits for other nodes. */
const timeoutMs = 1000;
const partitionsPerRequestMax = 10_000;
const timestamps = { end: -1, start: -2 } as const;
const consumer = -1;
const listOffsetsApi = { request: listOffsetsRequest, response: listOffsetsResponse, lowestVersion: 4 };

export interface PartitionHighWatermark {
  readonly topic: string;
  readonly partition: number;
  end: number | undefined;
  /** The log start offset. */
  start?: number | undefined;
}

export interface HighWatermarkLookupOptions {
  readonly clock: Clock;
  readonly partitions: HostedPartitions;
  readonly replication: ReplicationService;
}

export class HighWatermarkLookup {
  readonly #options: HighWatermarkLookupOptions;

  constructor(options: HighWatermarkLookupOptions) {
    this.#options = options;
  }

  /** Sets each `end`, or each `start`, that is known in time. */
  find(requested: readonly PartitionHighWatermark[], field: "end" | "start" = "end"): Promise<void> {
    const { partitions, clock } = this.#options;
    const elsewhere = new Map<number, PartitionHighWatermark[]>();
    for (const each of requested) {
      const here = partitions.get(each.topic, each.partition);
      if (here?.isLeader === true) {
        each[field] = field === "end" ? here.log.highWatermark : here.log.logStartOffset;
        continue;
      }
      const leader = partitions.visible.topics.topic(each.topic)?.partitions.get(each.partition)?.leader ?? -1;
      if (leader < 0) continue;
      const ofLeader = elsewhere.get(leader) ?? [];
      elsewhere.set(leader, ofLeader);
      ofLeader.push(each);
    }
    const responses = Array.from(elsewhere, ([leader, ofLeader]) =>
      this.#request(leader, ofLeader, field).catch(() => {}),
    );
    return new Promise((resolve) => {
      const timer = clock.setTimer(timeoutMs, resolve, { background: true });
      void Promise.all(responses).then(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  async #request(leader: number, requested: readonly PartitionHighWatermark[], field: "end" | "start"): Promise<void> {
    const { replication } = this.#options;
    const address = replication.addressOf(leader);
    if (address === undefined) return;
    const connection = await replication.connections.to(address, "requests");
    for (let first = 0; first < requested.length; first += partitionsPerRequestMax) {
      const byTopic = Map.groupBy(requested.slice(first, first + partitionsPerRequestMax), ({ topic }) => topic);
      const request = {
        replicaId: consumer,
        topics: Array.from(byTopic, ([name, ends]) => ({
          name,
          partitions: [...new Set(ends.map(({ partition }) => partition))].map((partitionIndex) => ({
            partitionIndex,
            currentLeaderEpoch: -1,
            timestamp: timestamps[field],
          })),
        })),
      };
      const { topics } = await connection.call(listOffsetsApi, () => request);
      for (const { name, partitions } of topics) {
        const found = new Map(
          partitions
            .filter((partition) => partition.errorCode === errorCode.NONE)
            .map(({ partitionIndex, offset }) => [partitionIndex, Number(offset)]),
        );
        for (const each of byTopic.get(name) ?? []) each[field] = found.get(each.partition);
      }
    }
  }
}
