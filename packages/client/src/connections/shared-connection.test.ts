/** What calls on one connection do to each other when one of them is slow, is throttled, or comes as a login expires. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import type { BrokerConnection } from "./broker-connection.ts";
import type { ConnectionSettings } from "./connection-settings.ts";
import { ConnectionPool } from "./connections.ts";
import { createSaslAuthenticator } from "./sasl/authenticator.ts";

const api = { request: listOffsetsRequest, response: listOffsetsResponse };
const sessionMs = 2000;

interface ProducerFixture {
  readonly broker: ScriptedBroker;
  readonly connect: () => Promise<BrokerConnection>;
  readonly sleep: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}

/** The broker takes `delayMs(number)` to respond to a call, and throttles the client for `throttleMs(number)`. */
function play(
  { delayMs = () => 0, throttleMs = () => 0 }: Partial<Record<"delayMs" | "throttleMs", (number: number) => number>>,
  producerFixture: (producerFixture: ProducerFixture) => Promise<void>,
  settings: Partial<ConnectionSettings> = {},
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("client");
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(ms, resolve));
  const broker = new ScriptedBroker(simulation.world("broker"))
    .on(saslHandshakeRequest, saslHandshakeResponse, () => ({ mechanisms: ["PLAIN"] }))
    .on(saslAuthenticateRequest, saslAuthenticateResponse, () => ({ sessionLifetimeMs: sessionMs }))
    .on(listOffsetsRequest, listOffsetsResponse, async ({ replicaId }) => {
      if (delayMs(replicaId) > 0) await sleep(delayMs(replicaId));
      return { throttleTimeMs: throttleMs(replicaId) };
    });
  const connections = new ConnectionPool(simulation.world("client"), {
    clientId: "client",
    connectTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    tls: undefined,
    authenticate: undefined,
    ...settings,
  });
  const connect = () => connections.to({ host: "broker", port: 9092 });
  const playing = async (): Promise<void> => {
    await broker.listen();
    await producerFixture({ broker, connect, sleep, nowMs: () => simulation.nowMs });
    await connections.close();
  };
  return simulation.settle(playing(), { eventsMax: 100_000 });
}

const send = (connection: BrokerConnection, replicaId: number, options: { readonly timeoutMs?: number } = {}) =>
  connection.call(api, () => ({ replicaId }), options);

function requestsOf(broker: ScriptedBroker): (string | number)[] {
  return broker.received.map(({ api: name, request }) =>
    name === "ListOffsets" ? (request as { readonly replicaId: number }).replicaId : name,
  );
}

test("an expiring SASL session is reauthenticated on the same connection, and requests keep their order", () =>
  play(
    { delayMs: () => 10 },
    async ({ broker, connect, sleep }) => {
      const responses: Promise<unknown>[] = [];
      for (let number = 0; number < 1000; number++) {
        responses.push(send(await connect(), number));
        await sleep(11);
      }
      await Promise.all(responses);
      const requested = requestsOf(broker);
      const calls = requested.filter((each) => typeof each === "number");
      assert.deepEqual(calls, [...calls.keys()]);
      assert.equal(broker.count("ApiVersions"), 1, "one connection was enough");
      assert(broker.count("SaslHandshake") > 5);
      for (const [index, name] of requested.entries())
        if (name === "SaslHandshake")
          assert.equal(requested[index + 1], "SaslAuthenticate", "nothing comes between them");
    },
    { authenticate: createSaslAuthenticator({ mechanism: "PLAIN", username: "shop", password: "secret" }) },
  ));

test("a failed reauthentication closes the connection, and the next request logs in again", () => {
  let isRefused = false;
  const plain = createSaslAuthenticator({ mechanism: "PLAIN", username: "shop", password: "secret" });
  const authenticate = async (connection: BrokerConnection): Promise<number> => {
    const validMs = await plain(connection);
    assert(!isRefused, "the broker has changed its mind");
    return validMs;
  };
  return play(
    {},
    async ({ broker, connect, sleep }) => {
      const first = await connect();
      await send(first, 1);
      await sleep(sessionMs);
      isRefused = true;
      await assert.rejects(send(first, 2), { code: "CONNECTION_FAILED", retriable: true });
      isRefused = false;
      await send(await connect(), 3);
      assert.deepEqual(
        requestsOf(broker).filter((each) => typeof each === "number"),
        [1, 3],
      );
    },
    { authenticate },
  );
});

test("the client sends nothing while the broker throttles it, and no request times out", () => {
  const throttledMs = 5000;
  return play(
    { throttleMs: (number) => (number === 1 ? throttledMs : 0) },
    async ({ broker, connect, sleep, nowMs }) => {
      const connection = await connect();
      // The second request is sent before the client knows that it is throttled. The broker reads it after the throttle
      // time.
      const early = [1, 2].map((number) => send(connection, number));
      await early[0];
      const startedMs = nowMs();
      const late = [3, 4].map((number) => send(connection, number));
      await sleep(throttledMs - 1);
      assert.deepEqual(requestsOf(broker), ["ApiVersions", 1]);
      await Promise.all([...early, ...late]);
      assert(nowMs() - startedMs < throttledMs + 100);
      assert.deepEqual(requestsOf(broker), ["ApiVersions", 1, 2, 3, 4]);
    },
  );
});

test("a request with a short timeout fails without affecting other requests on its connection", () =>
  play({ delayMs: (number) => (number === 1 ? 500 : 0) }, async ({ broker, connect }) => {
    const connection = await connect();
    const slow = send(connection, 1);
    await assert.rejects(send(connection, 2, { timeoutMs: 100 }), { code: "TIMED_OUT" });
    await send(await connect(), 3);
    await slow;
    assert.deepEqual(requestsOf(broker), ["ApiVersions", 1, "ApiVersions", 3, 2]);
  }));
