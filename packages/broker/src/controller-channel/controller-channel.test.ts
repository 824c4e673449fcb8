/** The channel to a controller on another node: what is sent, on whose behalf, and what happens without a leader. */
import assert from "node:assert";
import { test } from "node:test";
import type { Simulation } from "@samsa/env/simulated";
import type { ForwardedClient } from "@samsa/metadata";
import { hostAddressFromBytes } from "@samsa/metadata/acls";
import { type Encodable, encodeRequestFrame, errorCode } from "@samsa/protocol";
import { brokerHeartbeatRequest } from "@samsa/protocol/messages/broker-heartbeat-request";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { type EnvelopeRequest, envelopeRequest } from "@samsa/protocol/messages/envelope-request";
import { envelopeResponse } from "@samsa/protocol/messages/envelope-response";
import type { AclRequester } from "../authorization/authorizer.ts";
import type { Endpoint } from "../configuration/node-config.ts";
import { testNodeHost, withTestNode } from "../node/test-node.ts";
import { ControllerChannel, type ControllerChannelOptions } from "./controller-channel.ts";
import { decodePrincipal, encodeClientAddress, encodePrincipal } from "./forwarded-client.ts";
import { localQuorumAdministration } from "./quorum-administration.ts";

const leader: Endpoint = { host: testNodeHost, port: 9093 };
const alice: ForwardedClient = { principal: { type: "User", name: "alice" }, remoteAddress: "10.1.2.3" };

/** The channel of a broker whose own controller is never active. */
function channelOf(simulation: Simulation, options: Partial<ControllerChannelOptions>): ControllerChannel {
  return new ControllerChannel(simulation.world("other"), {
    nodeId: 2,
    controller: { isActive: false } as ControllerChannelOptions["controller"],
    quorum: localQuorumAdministration(() => assert.fail("its replica is not asked")),
    leaderEndpoint: () => leader,
    knows: async () => {},
    requestTimeoutMs: 5000,
    heartbeatTimeoutMs: 2000,
    ...options,
  });
}

function creationOf(name: string, timeoutMs = 0) {
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  return { topics: [topic], timeoutMs, validateOnly: false };
}

test("a request is forwarded to the controller with its client's principal, and completes when the broker has the new metadata", async () => {
  const requesters: AclRequester[] = [];
  const authorizer = {
    allows(requester: AclRequester) {
      requesters.push(requester);
      return true;
    },
  };
  await withTestNode(
    async ({ simulation, node }) => {
      const known: number[] = [];
      const channel = channelOf(simulation, { knows: async (endOffset) => void known.push(endOffset) });
      const { topics } = await channel.controller.createTopics(creationOf("orders"), { apiVersion: 7, client: alice });
      assert.strictEqual(topics[0]?.errorCode, errorCode.NONE);
      const image = node.inspect()?.image;
      assert.strictEqual(image?.topics.topic("orders")?.id, topics[0]?.topicId);
      assert.deepStrictEqual(known, [(image?.provenance.lastContainedOffset ?? 0) + 1]);
      const isAlice = ({ principal, remoteAddress }: AclRequester) =>
        principal.name === "alice" && remoteAddress === alice.remoteAddress;
      assert(requesters.some(isAlice));
      await channel.close();
    },
    { authorizer },
  );
});

test("a broker's own request to the controller is sent without an envelope", () =>
  withTestNode(async ({ simulation }) => {
    const channel = channelOf(simulation, {});
    const heartbeat = { brokerId: 2, brokerEpoch: 1, currentMetadataOffset: 1, wantFence: false, wantShutDown: false };
    const response = await channel.controller.brokerHeartbeat(
      { ...heartbeat, offlineLogDirs: [], cordonedLogDirs: null },
      { apiVersion: 2 },
    );
    assert.strictEqual(response.errorCode, errorCode.STALE_BROKER_EPOCH);
    await channel.close();
  }));

test("without an active controller, a broker's request waits for an election until the request times out", () =>
  withTestNode(async ({ simulation }) => {
    const { clock } = simulation.world("other");
    let known: Endpoint | undefined;
    const channel = channelOf(simulation, { leaderEndpoint: () => known });
    const startedMs = clock.monotonicMs();
    const refused = await channel.controller.createTopics(creationOf("a", 700), { apiVersion: 7, client: alice });
    assert.strictEqual(refused.topics[0]?.errorCode, errorCode.REQUEST_TIMED_OUT);
    const tookMs = clock.monotonicMs() - startedMs;
    assert(tookMs >= 700 && tookMs < 900, `${tookMs}`);
    clock.setTimer(1000, () => {
      known = leader;
      channel.leaderChanged();
    });
    const created = await channel.controller.createTopics(creationOf("a"), { apiVersion: 7, client: alice });
    assert.strictEqual(created.topics[0]?.errorCode, errorCode.NONE);
    await channel.close();
  }));

test("a request to an unreachable controller is retried at the next leader as soon as that leader is known", () =>
  withTestNode(async ({ simulation }) => {
    const { clock } = simulation.world("other");
    let known: Endpoint = { host: "gone", port: 9093 };
    simulation.world("gone");
    simulation.network.partition("other", "gone");
    const channel = channelOf(simulation, { leaderEndpoint: () => known });
    const given = await channel.controller.createTopics(creationOf("a", 500), { apiVersion: 7, client: alice });
    assert.strictEqual(given.topics[0]?.errorCode, errorCode.REQUEST_TIMED_OUT);
    const startedMs = clock.monotonicMs();
    assert(startedMs < 1000, `${startedMs}`);
    const creation = channel.controller.createTopics(creationOf("a"), { apiVersion: 7, client: alice });
    clock.setTimer(1000, () => {
      known = leader;
      channel.leaderChanged();
    });
    assert.strictEqual((await creation).topics[0]?.errorCode, errorCode.NONE);
    assert(clock.monotonicMs() - startedMs < 2000);
    await channel.close();
  }));

test("requests on a closed controller channel fail at once", () =>
  withTestNode(async ({ simulation }) => {
    const channel = channelOf(simulation, { leaderEndpoint: () => undefined });
    const waiting = channel.controller.createTopics(creationOf("a"), { apiVersion: 7 });
    await channel.close();
    assert.strictEqual((await waiting).topics[0]?.errorCode, errorCode.NOT_CONTROLLER);
  }));

test("an undecodable Envelope fails only the request that it forwards", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect("controller");
    const requestData = Buffer.concat(encodeRequestFrame(createTopicsRequest, 7, 0, null, creationOf("a"))).subarray(4);
    const heartbeat = Buffer.concat(encodeRequestFrame(brokerHeartbeatRequest, 2, 0, null, {})).subarray(4);
    const unknownVersion = Buffer.from(requestData);
    unknownVersion.writeInt16BE(99, 2);
    const good = {
      requestData,
      requestPrincipal: encodePrincipal(alice.principal),
      clientHostAddress: Buffer.alloc(4),
    };
    const errorOf = async (changes: Encodable<EnvelopeRequest>) =>
      (await client.call(envelopeRequest, envelopeResponse, 0, { ...good, ...changes })).errorCode;
    assert.strictEqual(await errorOf({}), errorCode.NONE);
    const { PRINCIPAL_DESERIALIZATION_FAILURE, INVALID_REQUEST, UNSUPPORTED_VERSION } = errorCode;
    assert.strictEqual(await errorOf({ requestPrincipal: null }), PRINCIPAL_DESERIALIZATION_FAILURE);
    assert.strictEqual(await errorOf({ requestPrincipal: Buffer.alloc(9, 7) }), PRINCIPAL_DESERIALIZATION_FAILURE);
    assert.strictEqual(await errorOf({ clientHostAddress: Buffer.alloc(3) }), INVALID_REQUEST);
    assert.strictEqual(await errorOf({ requestData: heartbeat }), INVALID_REQUEST);
    assert.strictEqual(await errorOf({ requestData: unknownVersion }), UNSUPPORTED_VERSION);
    assert.strictEqual(await errorOf({ requestData: Buffer.alloc(3) }), UNSUPPORTED_VERSION);
    assert.strictEqual(await errorOf({ requestData: requestData.subarray(0, 15) }), UNSUPPORTED_VERSION);
    client.frames.close();
  }));

test("a client's principal and address are unchanged after forwarding in an Envelope request", () => {
  assert.deepStrictEqual(decodePrincipal(encodePrincipal(alice.principal)), alice.principal);
  const shown: Readonly<Record<string, string>> = {
    "192.168.0.7": "192.168.0.7",
    "::1": "0:0:0:0:0:0:0:1",
    "::ffff:10.0.0.1": "10.0.0.1",
    "no address": "0.0.0.0",
  };
  for (const [address, expected] of Object.entries(shown))
    assert.strictEqual(hostAddressFromBytes(encodeClientAddress(address)), expected);
});

for (const count of [1, 2, 200])
  test(`the controller authorizes a forwarded request with all groups of a user who has ${count}`, async () => {
    const groups = new Set(Array.from({ length: count }, (_, index) => `Group:${index}`));
    const seen: AclRequester["principal"][] = [];
    const authorizer = { allows: ({ principal }: AclRequester) => seen.push(principal) > 0 };
    await withTestNode(
      async ({ simulation }) => {
        const channel = channelOf(simulation, {});
        const client = { ...alice, principal: { ...alice.principal, groups } };
        await channel.controller.createTopics(creationOf("orders"), { apiVersion: 7, client });
        assert.deepStrictEqual(seen.find(({ name }) => name === "alice")?.groups, groups);
        await channel.close();
      },
      { authorizer },
    );
  });
