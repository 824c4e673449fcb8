/** Finds the broker of each partition, because a node with several cores has several. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { type MetadataResponse, metadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { Listener } from "../raw-load.ts";
import { ReadingConnection } from "./reading-connection.ts";

export interface Leader {
  readonly listener: Listener;
  readonly partitions: readonly number[];
}

const metadataVersion = 8;
const listOffsetsVersion = 5;
/** The special timestamp for the log end offset. */
const latest = -1;
const waitMsMax = 120_000;

/** The leaders have the same kind of listener as `bootstrap`. */
export function findLeaders(bootstrap: Listener, topic: string): Promise<Leader[]> {
  return retry(async () => {
    const { brokers, topics } = await readMetadata(bootstrap, topic);
    const { errorCode, partitions } = topics[0]!;
    assert.equal(errorCode, 0, topic);
    return Array.from(
      Map.groupBy(partitions, ({ leaderId }) => leaderId),
      ([leaderId, led]) => {
        const broker = brokers.find(({ nodeId }) => nodeId === leaderId);
        assert(broker !== undefined, `a partition of ${topic} has no leader`);
        const listener = { ...bootstrap, address: `${broker.host}:${broker.port}` };
        return { listener, partitions: led.map(({ partitionIndex }) => partitionIndex) };
      },
    );
  });
}

export async function countAllRecords(topic: string, leaders: readonly Leader[]): Promise<number> {
  return (await countRecords(topic, leaders)).reduce((sum, count) => sum + count);
}

/** A broker opens its partitions some time after the metadata names it. */
export async function waitForLeaders(topic: string, leaders: readonly Leader[]): Promise<void> {
  await retry(() => countRecords(topic, leaders));
}

/** Resolves with the sum of each leader's end offsets. Rejects unless the brokers lead their partitions. */
export function countRecords(name: string, leaders: readonly Leader[]): Promise<number[]> {
  const countAt = async ({ listener, partitions }: Leader): Promise<number> => {
    using connection = await ReadingConnection.open(listener, Buffer.allocUnsafe(64 * 1024));
    const items = partitions.map((partitionIndex) => ({ partitionIndex, timestamp: latest }));
    const request = { replicaId: -1, topics: [{ name, partitions: items }] };
    const { topics } = await connection.request(listOffsetsRequest, listOffsetsResponse, listOffsetsVersion, request);
    for (const { errorCode } of topics[0]!.partitions) assert.equal(errorCode, 0, name);
    return topics[0]!.partitions.reduce((sum, { offset }) => sum + Number(offset), 0);
  };
  return Promise.all(leaders.map(countAt));
}

async function readMetadata(listener: Listener, name: string): Promise<MetadataResponse> {
  using connection = await ReadingConnection.open(listener, Buffer.allocUnsafe(64 * 1024));
  const request = { topics: [{ name }], allowAutoTopicCreation: false };
  return await connection.request(metadataRequest, metadataResponse, metadataVersion, request);
}

async function retry<T>(attempt: () => Promise<T>): Promise<T> {
  for (const endMs = performance.now() + waitMsMax; ; await sleep(20)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}
