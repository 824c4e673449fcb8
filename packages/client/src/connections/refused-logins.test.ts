/** A refused first login is an error for good. After a login that worked, another try may succeed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { ConnectionPool } from "./connections.ts";
import { createSaslAuthenticator } from "./sasl/authenticator.ts";

const sasl = { mechanism: "PLAIN", username: "shop", password: "secret" } as const;

async function startBroker(simulation: Simulation, host: string, isRefused: () => boolean): Promise<ScriptedBroker> {
  const broker = new ScriptedBroker(simulation.world(host))
    .on(saslHandshakeRequest, saslHandshakeResponse, () => ({ mechanisms: ["PLAIN"] }))
    .on(saslAuthenticateRequest, saslAuthenticateResponse, () => ({
      errorCode: isRefused() ? errorCode.SASL_AUTHENTICATION_FAILED : errorCode.NONE,
    }));
  return simulation.settle(broker.listen(), { eventsMax: 100 });
}

test("the client retries a failed authentication only if an earlier login has succeeded", async () => {
  const simulation = createSimulation({ seed: 1 });
  let refusals = 1;
  const broker = await startBroker(simulation, "broker", () => refusals-- > 0);
  const connections = new ConnectionPool(simulation.world("client"), {
    clientId: "client",
    connectTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    tls: undefined,
    authenticate: createSaslAuthenticator(sasl),
  });
  const address = { host: "broker", port: 9092 };
  const connect = () => simulation.settle(connections.to(address), { eventsMax: 10_000 });
  const refused = (retriable: boolean) => ({ code: "SASL_AUTHENTICATION_FAILED", retriable });
  await assert.rejects(connect, refused(false));
  const connection = await connect();
  broker.cutConnections();
  await simulation.run({ eventsMax: 1000, until: () => connection.isOver });
  refusals = 1;
  await assert.rejects(connect, refused(true));
  await connect();
});

test("a login that one broker rejects does not affect other brokers, and a login that all brokers reject fails at once", async () => {
  const simulation = createSimulation({ seed: 1 });
  let isTwoRefusing = true;
  await startBroker(simulation, "one", () => true);
  await startBroker(simulation, "two", () => isTwoRefusing);
  const connect = () => {
    const kafka = new Kafka({ brokers: "one,two", sasl, world: simulation.world("client") });
    return simulation.settle(kafka.connect(), { eventsMax: 10_000 });
  };
  await assert.rejects(connect, { code: "SASL_AUTHENTICATION_FAILED", retriable: false });
  assert(simulation.nowMs < 1000, "at once");
  isTwoRefusing = false;
  await connect();
});

test("the client calls the application's SASL credentials function for each login", async () => {
  const simulation = createSimulation({ seed: 1 });
  const sent: string[] = [];
  const broker = new ScriptedBroker(simulation.world("broker"))
    .on(saslHandshakeRequest, saslHandshakeResponse, () => ({ mechanisms: ["PLAIN"] }))
    .on(saslAuthenticateRequest, saslAuthenticateResponse, ({ authBytes }) => {
      sent.push(authBytes.toString());
      return {};
    });
  await simulation.settle(broker.listen(), { eventsMax: 100 });
  let token = 0;
  const credentials = async () => ({ username: `token ${++token}`, password: "secret" });
  const kafka = new Kafka({
    brokers: "broker",
    sasl: { mechanism: "PLAIN", credentials },
    world: simulation.world("page"),
  });
  await simulation.settle(kafka.connect(), { eventsMax: 10_000 });
  broker.cutConnections();
  await simulation.run({ eventsMax: 1000, until: () => kafka.statistics().connections === 0 });
  await simulation.settle(kafka.connect(), { eventsMax: 10_000 });
  assert.deepEqual(sent, ["\0token 1\0secret", "\0token 2\0secret"]);
  const missing = { mechanism: "PLAIN", credentials: () => ({ user: "a" }) as never } as const;
  const other = new Kafka({ brokers: "broker", sasl: missing, world: simulation.world("page") });
  await assert.rejects(simulation.settle(other.connect(), { eventsMax: 10_000 }), /must return { username, password }/);
});

test("the client does not send an OAUTHBEARER token that is not a string", async () => {
  const simulation = createSimulation({ seed: 1 });
  await startBroker(simulation, "broker", () => false);
  for (const token of [{ value: "a.b.c" }, undefined, 5]) {
    const login = { mechanism: "OAUTHBEARER", token: () => token as never } as const;
    const kafka = new Kafka({ brokers: "broker", sasl: login, world: simulation.world("client") });
    await assert.rejects(simulation.settle(kafka.connect(), { eventsMax: 10_000 }), /`token` must return a string/);
  }
});
