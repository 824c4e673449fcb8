/** The requests that show whether a broker serves, and how long it lets a client wait. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { describeProducersRequest } from "@samsa/protocol/messages/describe-producers-request";
import { describeProducersResponse } from "@samsa/protocol/messages/describe-producers-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";

/** The only topic that gets new records, because the others share their files. */
export const liveTopic = { name: "live", partitions: 50 } as const;
const groupIds = ["billing", "shipping", "search", "audit"];
const pingMs = 10;

async function withConnection<T>(address: string, work: (connection: RawConnection) => Promise<T>): Promise<T> {
  const connection = await openRawConnection(address);
  return work(connection).finally(() => connection.close());
}

/** Commits the offsets of each group, and initializes a transactional id. Rejects unless all are accepted. */
export function useCoordinators(address: string): Promise<void> {
  const partitions = Array.from({ length: liveTopic.partitions }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 0,
    committedMetadata: "",
  }));
  return withConnection(address, async (connection) => {
    for (const groupId of groupIds) {
      const commit = { groupId, topics: [{ name: liveTopic.name, partitions }] };
      const body = await connection.request(offsetCommitRequest, 8, commit);
      const [topic] = decodeMessage(offsetCommitResponse, 8, body).topics;
      assert.equal(topic?.partitions[0]?.errorCode, errorCode.NONE, "OffsetCommit");
    }
    const init = { transactionalId: "payments", transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
    const body = await connection.request(initProducerIdRequest, 4, init);
    assert.equal(decodeMessage(initProducerIdResponse, 4, body).errorCode, errorCode.NONE, "InitProducerId");
  });
}

export function countProducers(address: string, name: string, partition: number): Promise<number | undefined> {
  return withConnection(address, async (connection) => {
    const topics = [{ name, partitionIndexes: [partition] }];
    const body = await connection.request(describeProducersRequest, 0, { topics });
    return decodeMessage(describeProducersResponse, 0, body).topics[0]?.partitions[0]?.activeProducers.length;
  });
}

/**
 * Sends ApiVersions until the signal, and returns the longest wait in milliseconds. The first response does not count,
 * because a broker may listen before it has started.
 */
export async function measureLongestWaitMs(address: string, signal: AbortSignal): Promise<number> {
  let connection: RawConnection | undefined;
  while (connection === undefined) {
    if (signal.aborted) return Number.NaN;
    connection = await openRawConnection(address).catch(() => sleep(pingMs, undefined));
  }
  await connection.request(apiVersionsRequest, 0, {});
  let longestMs = 0;
  while (!signal.aborted) {
    const sentMs = performance.now();
    await connection.request(apiVersionsRequest, 0, {});
    longestMs = Math.max(longestMs, performance.now() - sentMs);
    await sleep(pingMs);
  }
  connection.close();
  return longestMs;
}
