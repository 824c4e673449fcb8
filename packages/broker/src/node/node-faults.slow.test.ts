/**
 * A node with a failing disk or an invalid configuration logs the reason, closes what it opened, and affects no other
 * node.
 */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { createNode, type KafkaNode } from "./node.ts";
import {
  buildTestBatch,
  type TestClient,
  type TestNode,
  testNodeConfig,
  testNodeHost,
  withTestNode,
} from "./test-node.ts";

async function produceError(client: TestClient, topic: string): Promise<number | undefined> {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: buildTestBatch("x") }] }];
  const response = await client.call(produceRequest, produceResponse, 9, { acks: -1, topicData });
  return response.responses[0]?.partitionResponses[0]?.errorCode;
}

test("a failed fsync of the metadata log stops the node and logs the reason", () =>
  withTestNode(
    async ({ simulation, node, connect }) => {
      await connect();
      simulation.files(testNodeHost).failNext("sync", { under: "/data/__cluster_metadata-0" });
      const fault = await node.stopped;
      assert.ok(fault !== undefined);
    },
    { expectFault: true },
  ));

test("a broker keeps its leaderships while the metadata disk stalls for longer than the broker session", () =>
  withTestNode(async ({ simulation, node, connect, createTopic, lines }) => {
    await createTopic("orders");
    const { clock } = simulation.world(testNodeHost);
    const pass = (ms: number) => sleep(clock, ms);
    const seen = () => {
      const image = node.inspect()?.image;
      return [image?.cluster.broker(1), image?.topics.topic("orders")?.partitions.get(0)];
    };
    const before = seen();
    const { conditions } = simulation.files(testNodeHost);
    conditions.slowMs = { min: 30_000, max: 30_000 };
    conditions.slowProbability = 1;
    // In this time a record is written, since there is one every half second.
    await pass(600);
    conditions.slowProbability = 0;
    await pass(40_000);
    assert.ok(lines.some((line) => line.startsWith("A heartbeat timed out")));
    assert.deepStrictEqual(seen(), before);
    assert.strictEqual(await produceError(await connect(), "orders"), errorCode.NONE);
  }));

test("when the only log directory fails, clients get KAFKA_STORAGE_ERROR and the node stops", () =>
  withTestNode(
    async ({ simulation, node, connect, createTopic }) => {
      await createTopic("orders");
      const client = await connect();
      assert.strictEqual(await produceError(client, "orders"), errorCode.NONE);
      simulation.files(testNodeHost).failNext("write", { under: "/data/orders-0" });
      assert.strictEqual(await produceError(client, "orders"), errorCode.KAFKA_STORAGE_ERROR);
      assert.ok((await node.stopped) !== undefined);
    },
    { expectFault: true },
  ));

test("a second node cannot use the directory of a running node, and the running node is unaffected", () =>
  withTestNode(async ({ simulation, connect }) => {
    const listeners = testNodeConfig.listeners.map((listener) => ({ ...listener, port: 0 }));
    const twin = await createNode(simulation.world(testNodeHost), { ...testNodeConfig, listeners });
    await assert.rejects(twin.start(), /locked/);
    assert.ok((await twin.stopped) !== undefined);
    const client = await connect();
    const { brokers } = await client.call(metadataRequest, metadataResponse, 12, { topics: [] });
    assert.strictEqual(brokers.length, 1);
  }));

/** Returns how a start on the node's directory ends if `interfere` interferes after `afterMs`. */
async function meddledStart({ simulation, pool }: TestNode, afterMs: number, interfere: (node: KafkaNode) => void) {
  const world = simulation.world(testNodeHost);
  const node = await createNode(world, testNodeConfig, { pool });
  const starting = node.start().then(
    () => "started",
    (error: unknown) => String(error),
  );
  await sleep(world.clock, afterMs);
  interfere(node);
  const outcome = await starting;
  return { outcome, node };
}

/** Makes the disk slow, so that a start takes some seconds. */
function slowStarts({ simulation }: TestNode): void {
  const { conditions } = simulation.files(testNodeHost);
  conditions.slowProbability = 1;
  conditions.slowMs = { min: 50, max: 50 };
}

const startMoments = Array.from({ length: 60 }, (_, index) => index * 50 + 10);

test("stopping a node at any point of its startup aborts the startup, and the next start succeeds", () =>
  withTestNode(async (whole) => {
    await whole.node.stop();
    slowStarts(whole);
    const outcomes = new Set<string>();
    for (const afterMs of startMoments) {
      const { outcome, node } = await meddledStart(whole, afterMs, (starting) => void starting.stop());
      assert.strictEqual(await node.stopped, undefined);
      await node.stop();
      assert.strictEqual(whole.pool.outstanding, 0);
      outcomes.add(outcome);
    }
    assert.deepStrictEqual([...outcomes], ["Error: The node was stopped during its startup", "started"]);
  }));

test("a metadata log failure at any point of a node's startup fails the startup with the reason", () =>
  withTestNode(async (whole) => {
    await whole.node.stop();
    slowStarts(whole);
    let failed = 0;
    for (const afterMs of startMoments) {
      const fault = { hits: 0, remove() {} };
      const fail = () => {
        Object.assign(
          fault,
          whole.simulation.files(testNodeHost).failNext("sync", { under: "/data/__cluster_metadata-0" }),
        );
      };
      const { outcome, node } = await meddledStart(whole, afterMs, fail);
      if (outcome !== "started") failed++;
      if (outcome === "started") await node.stop();
      else assert.ok((await node.stopped) !== undefined);
      assert.strictEqual(whole.pool.outstanding, 0);
    }
    assert.ok(failed > 0);
  }));

test("an invalid configuration, an unformatted directory and another node's directory fail the start with a reason", () =>
  withTestNode(async ({ simulation }) => {
    const world = simulation.world(testNodeHost);
    const refused = (changes: object, reason: RegExp) =>
      assert.rejects(createNode(world, { ...testNodeConfig, ...changes }), reason);
    const listeners = testNodeConfig.listeners.slice(0, 1);
    await refused({ listeners }, /no listener from controller.listener.names/);
    await refused({ roles: ["controller"], listeners }, /no listener from controller.listener.names/);
    const voter = { nodeId: 1, host: testNodeHost, port: 9093 };
    await refused({ quorumVoters: [voter, voter] }, /never elect a leader: node 1 is specified twice/);
    await refused({ quorumVoters: [voter, { ...voter, nodeId: 2 }] }, /nodes 1 and 2 have the same address node:9093/);
    await refused({ quorumVoters: [voter, { nodeId: 2, host: "b", port: 0 }] }, /port 0 of node 2/);
    await refused({ metadataLogDirectory: "/elsewhere" }, /must be formatted/);
    await refused({ nodeId: 7, quorumVoters: [] }, /formatted for node 1/);
  }));
