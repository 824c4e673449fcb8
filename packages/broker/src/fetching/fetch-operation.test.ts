/**
 * A fetch alone: when the records that its response does not include are released, if the response waits for a slow
 * reader.
 */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { emptyMetadataImage } from "@samsa/metadata/image";
import { errorCode, zeroUuid } from "@samsa/protocol";
import { FetchOperation } from "./fetch-operation.ts";
import type { RequestedFetchPartition } from "./sessions/fetch-session.ts";
import type { FetchContext } from "./sessions/fetch-sessions.ts";
import { UnsentFetchBytes } from "./unsent-fetch-bytes.ts";

type Parts = ConstructorParameters<typeof FetchOperation>;

/** A partition that this node leads, with ten bytes to read. */
const partition = {
  appendedBytes: 10,
  traffic: { fetchRequests: 0, failedFetchRequests: 0, bytesOut: 0 },
  checkLeader: () => errorCode.NONE,
  checkReplica: () => errorCode.NONE,
  checkReadable: () => errorCode.NONE,
  log: {
    highWatermark: 5,
    lastStableOffset: 5,
    logStartOffset: 0,
    logEndOffset: 5,
    config: { compressionType: "producer" },
  },
  read: (_: unknown, done: (read: object) => void) =>
    done({
      error: 0,
      parts: [Buffer.alloc(10)],
      sizeInBytes: 10,
      cutShort: undefined,
      abortedTransactions: [],
      release() {},
    }),
};

const targets: RequestedFetchPartition[] = [0, 1, 2].map((number) => ({
  topic: "t",
  topicId: zeroUuid,
  partition: number,
  fetchOffset: 0,
  maxBytes: 100,
  currentLeaderEpoch: -1,
  lastFetchedEpoch: -1,
  logStartOffset: -1,
}));

/** The bytes that are held before and after the response, which includes these partitions, was sent. */
function heldBytes(named: readonly number[]): [number, number] {
  const { clock } = createSimulation({ seed: 1 }).world("node");
  const unsentFetchBytes = new UnsentFetchBytes({ clock, readers: [], bytesMax: 1000 });
  const services = {
    config: { fetch: { bytesMax: 1000 } },
    world: { clock },
    partitions: { get: () => partition, visible: emptyMetadataImage },
    unsentFetchBytes,
  };
  let leave = (): void => assert.fail("not answered");
  const exchange = {
    request: {
      replicaId: -1,
      replicaState: { replicaId: -1 },
      isolationLevel: 0,
      rackId: "",
      maxBytes: 1000,
      minBytes: 1,
      maxWaitMs: 0,
    },
    version: 12,
    abandoned: false,
    connection: { listenerName: "PLAINTEXT", allows: () => true },
    respond: (_: unknown, sent: () => void) => (leave = sent),
  };
  const context: FetchContext = {
    error: errorCode.NONE,
    size: targets.length,
    targets: () => targets,
    session: undefined,
    finish: (results) => ({
      error: errorCode.NONE,
      sessionId: 1,
      named: results.filter(({ target }) => named.includes(target.partition)),
    }),
  };
  new FetchOperation(exchange as unknown as Parts[0], services as unknown as Parts[1], context).begin();
  const held = unsentFetchBytes.held;
  leave();
  return [held, unsentFetchBytes.held];
}

test("a fetch releases record buffers that are not in its response at once, and the others when the response is sent", () => {
  assert.deepEqual(heldBytes([0, 1, 2]), [30, 0]);
  assert.deepEqual(heldBytes([1]), [10, 0]);
  assert.deepEqual(heldBytes([0, 2]), [20, 0]);
  assert.deepEqual(heldBytes([]), [0, 0]);
});
