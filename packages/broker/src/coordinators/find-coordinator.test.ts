/**
 * The first request for a coordinator creates the internal topic, and returns the broker that leads the key's
 * partition.
 */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { testNodeHost, withTestNode } from "../node/test-node.ts";

const group = 0;

test("the first FindCoordinator for a group creates __consumer_offsets, and every version returns the coordinator", async () => {
  await withTestNode(async ({ connect, node }) => {
    const client = await connect();
    const send = async (version: number) => {
      const message = version < 4 ? { key: "a", keyType: group } : { keyType: group, coordinatorKeys: ["a", "b"] };
      const response = await client.call(findCoordinatorRequest, findCoordinatorResponse, version, message);
      return version < 4 ? [response] : response.coordinators;
    };
    for (const version of [6, 4, 3, 0]) {
      for (const { errorCode: error, nodeId, host, port } of await send(version)) {
        assert.deepStrictEqual({ error, nodeId, host, port }, { error: 0, nodeId: 1, host: testNodeHost, port: 9092 });
      }
    }
    const topic = node.inspect()?.image.topics.topic("__consumer_offsets");
    assert.strictEqual(topic?.partitions.size, 50);
    assert.deepStrictEqual(topic?.partitions.get(0)?.replicas, [1]);
    client.frames.close();
  });
});

test("FindCoordinator with an unknown key type is rejected", async () => {
  await withTestNode(async ({ connect }) => {
    const client = await connect();
    const message = { keyType: 7, coordinatorKeys: ["a"] };
    const { coordinators } = await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, message);
    assert.strictEqual(coordinators[0]?.errorCode, errorCode.INVALID_REQUEST);
    client.frames.close();
  });
});
