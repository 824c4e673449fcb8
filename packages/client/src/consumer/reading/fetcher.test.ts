/** Reading when the broker that is asked does not lead the partition. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../cluster/cluster.ts";
import { resolveConsumerSettings } from "../consumer-options.ts";
import { Fetcher } from "./fetcher.ts";
import { ConsumedPartitionState } from "./partition-state.ts";

test("after a partition error, the fetcher waits for new metadata before it fetches from the partition's broker again", async () => {
  const response = { partitionIndex: 0, errorCode: errorCode.NOT_LEADER_OR_FOLLOWER };
  const looks = Promise.withResolvers<void>();
  let requested = 0;
  let looked = 0;
  const cluster = {
    world: createRealWorld({ logger: silentLogger }),
    metadata: {
      brokers: new Map([[1, {}]]),
      topics: new Map([["orders", { partitions: [{ leader: 1, leaderEpoch: 0, replicas: [1] }] }]]),
    },
    isOld: false,
    async send() {
      requested++;
      return { errorCode: errorCode.NONE, sessionId: 0, responses: [{ topic: "orders", partitions: [response] }] };
    },
    async refresh() {
      if (++looked === 3) looks.resolve();
    },
  };
  const partition = new ConsumedPartitionState({ topic: "orders", partition: 0 });
  partition.seek(0);
  const fetcher = new Fetcher({
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: resolveConsumerSettings({}, 1),
    partitions: () => [partition],
    arrived() {},
    outOfRange() {},
    truncated() {},
    recreated() {},
    failed: looks.reject,
  });
  fetcher.wake();
  await looks.promise;
  fetcher.close();
  assert.equal(requested, 3);
});
