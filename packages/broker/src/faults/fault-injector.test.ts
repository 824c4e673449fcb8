/** The effects of injected faults on single requests. authorization.test.ts injects an error into each API. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { errorByCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildTestBatch, type TestNode, withTestNode } from "../node/test-node.ts";
import { FaultInjector } from "./fault-injector.ts";
import type { FaultRule } from "./fault-rule.ts";

function withFaults(body: (node: TestNode, faults: FaultInjector) => Promise<void>): Promise<void> {
  const faults = new FaultInjector();
  return withTestNode(
    async (node) => {
      for (const topic of ["a", "b", "c"]) await node.createTopic(topic);
      await body(node, faults);
    },
    { faults },
  );
}

/** Opens a connection. The function resolves to the offset or the error for each topic. */
async function producerOf({ connect, node }: TestNode, version = 13) {
  const client = await connect();
  return async (...topics: string[]): Promise<(string | number)[]> => {
    const topicData = topics.map((name) => ({
      ...(version < 13 ? { name } : { topicId: node.inspect()?.image.topics.topic(name)?.id ?? "" }),
      partitionData: [{ index: 0, records: buildTestBatch("a") }],
    }));
    const { responses } = await client.call(produceRequest, produceResponse, version, {
      acks: -1,
      timeoutMs: 1000,
      topicData,
    });
    return responses
      .flatMap(({ partitionResponses }) => partitionResponses)
      .map(({ errorCode, baseOffset }) => (errorCode === 0 ? Number(baseOffset) : errorByCode(errorCode).name));
  };
}

for (const version of [12, 13])
  test(`rules for two topics both apply to one Produce ${version}, and only its other topic is appended`, () =>
    withFaults(async (node, faults) => {
      const produce = await producerOf(node, version);
      const first = faults.inject({ api: "PRODUCE", topic: "a", error: "NOT_ENOUGH_REPLICAS", times: 1 });
      const second = faults.inject({ api: "PRODUCE", topic: "b", error: "MESSAGE_TOO_LARGE", times: 1 });
      assert.deepEqual(await produce("c"), [0]);
      assert.deepEqual(await produce("a", "b", "c"), ["NOT_ENOUGH_REPLICAS", "MESSAGE_TOO_LARGE", 1]);
      assert.deepEqual(await produce("a", "b"), [0, 0]);
      assert.deepEqual([first.count, second.count], [1, 1]);
    }));

test("the oldest rule that matches a request's API and client wins", () =>
  withFaults(async (node, faults) => {
    const produce = await producerOf(node);
    faults.inject({ clientId: "another", disconnect: "before" });
    faults.inject({ api: "FETCH", hang: true });
    faults.inject({ api: "PRODUCE", error: "NOT_ENOUGH_REPLICAS", times: 1 });
    faults.inject({ api: "PRODUCE", error: "MESSAGE_TOO_LARGE" });
    assert.deepEqual([await produce("a"), await produce("a")], [["NOT_ENOUGH_REPLICAS"], ["MESSAGE_TOO_LARGE"]]);
  }));

test("a hanging Produce is executed when its fault is cleared, and the next one does not overtake it", () =>
  withFaults(async (node, faults) => {
    const produce = await producerOf(node);
    const fault = faults.inject({ hang: true, times: 1 });
    const both = Promise.all([produce("a"), produce("a")]);
    await fault.triggered;
    await sleep(node.simulation.world("test").clock, 1000);
    assert.deepEqual(await (await producerOf(node))("a"), [0]);
    fault.clear();
    assert.deepEqual(await both, [[1], [2]]);
  }));

for (const [disconnect, stored] of [
  ["before", 0],
  ["after", 1],
] as const)
  test(`a disconnect ${disconnect} a Produce sends no response and stores ${stored} records`, () =>
    withFaults(async (node, faults) => {
      faults.inject({ disconnect, times: 1 });
      await assert.rejects((await producerOf(node))("a"));
      assert.deepEqual(await (await producerOf(node))("a"), [stored]);
    }));

test("an outage closes idle connections at once", () =>
  withFaults(async (node, faults) => {
    const produce = await producerOf(node);
    await produce("a");
    faults.inject({ disconnect: "before" }).clear();
    await assert.rejects(produce("a"));
  }));

test("an invalid rule is refused with the name of its mistake", () => {
  const mistakes: [object, RegExp][] = [
    [{ api: "PRODUCE" }, /exactly one of/],
    [{ hang: true, disconnect: "after" }, /exactly one of/],
    [{ api: "Produce", hang: true }, /api cannot be "Produce"/],
    [{ api: "FETCH", error: "BROKEN" }, /error cannot be "BROKEN"/],
    [{ error: "NOT_COORDINATOR" }, /needs an api/],
    [{ hang: true, topic: "a" }, /topic can only/],
    [{ hang: true, times: 0 }, /times cannot be 0/],
    [{ hang: true, count: 1 }, /count is unknown/],
  ];
  for (const [rule, message] of mistakes) assert.throws(() => new FaultInjector().inject(rule as FaultRule), message);
});
