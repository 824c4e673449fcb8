/** What a user sees of the streams and schemas of another team. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { stateVisibleToUser } from "./visible-state.ts";

const describeBit = 1 << 8;
const streamOver = (topic: string, principal = "User:bob") => [topic, { topic, author: { principal } }] as const;

/** Ann may describe the topics that start with `a.`. Only `a.live` exists. */
async function stateOfAnn(topics: readonly string[]) {
  const sources = new Map(topics.map((topic) => streamOver(topic)));
  const registry = {
    has: async () => true,
    latest: async () => "schema",
    versions: async () => ["schema"],
    subjectsOf: async (id: number) => [id === 1 ? "a.live-value" : "b.pay-value"],
  };
  const described = ["a.live", "a.deleted"].map((name) => ({
    name,
    errorCode: name === "a.live" ? errorCode.NONE : errorCode.UNKNOWN_TOPIC_OR_PARTITION,
    topicAuthorizedOperations: describeBit,
  }));
  const send = async (
    _target: unknown,
    _api: unknown,
    message: (version: number) => { topics: { name: string }[] },
  ) => ({
    topics: message(12).topics.map(
      ({ name }) =>
        described.find((each) => each.name === name) ?? { name, errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED },
    ),
  });
  const persist = (_what: unknown, _deadline: unknown, attempt: () => unknown) => attempt();
  const kafka = {
    cluster: { world: { clock: { nowMs: () => 0, monotonicMs: () => 0 } }, persist, send },
    admin: () => ({ topics: { list: async () => [{ name: "a.live" }] } }),
  };
  const all = {
    catalogue: { sources, queries: new Map() },
    queries: new Map(),
    tables: { copies: new Map() },
    applyOptions: () => ({ formats: { registry } }),
  };
  return { sources, state: await stateVisibleToUser(all as never, { principal: "User:ann", kafka } as never) };
}

test("a stream over a deleted topic is visible only to users who may describe the topic", async () => {
  const { state } = await stateOfAnn(["a.live", "a.deleted", "b.deleted"]);
  assert.deepEqual([...state.catalogue.sources.keys()], ["a.live", "a.deleted"]);
});

test("a stream that another team creates during a request is hidden, and the user's own is visible", async () => {
  const { state, sources } = await stateOfAnn([]);
  sources.set(...streamOver("b.new")).set(...streamOver("a.new", "User:ann"));
  assert.deepEqual([...state.catalogue.sources.keys()], ["a.new"]);
});

test("the subjects and schema ids of another team can be neither read nor confirmed", async () => {
  const { registry } = (await stateOfAnn([])).state.applyOptions(new Map()).formats;
  assert(registry !== undefined);
  const refusal = /User:ann has no permission to DESCRIBE the topic b.pay/;
  await assert.rejects(registry.has("b.pay-value", undefined), refusal);
  await assert.rejects(registry.has("b.pay-value", 1), refusal);
  await assert.rejects(registry.latest("b.pay-value"), refusal);
  await assert.rejects(registry.versions("b.pay-value"), refusal);
  assert.deepEqual([await registry.has(undefined, 1), await registry.has(undefined, 2)], [true, false]);
  assert.equal(await registry.has("a.deleted-value", undefined), true);
  assert.equal(await registry.latest("a.live-value"), "schema");
});
