/**
 * A value that a request cannot carry is the caller's error: the caller gets an error, and the connection stays open.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { ConnectionPool } from "./connections.ts";

const api = { request: listOffsetsRequest, response: listOffsetsResponse };
const messageOf = (timestamp: unknown) => () => ({
  topics: [{ name: "orders", partitions: [{ timestamp: timestamp as number }] }],
});

test("a request that cannot be encoded fails with the field's name, and does not affect other requests", async () => {
  const simulation = createSimulation({ seed: 1 });
  const broker = new ScriptedBroker(simulation.world("broker")).on(
    listOffsetsRequest,
    listOffsetsResponse,
    ({ topics }) => ({ throttleTimeMs: Number(topics[0]?.partitions[0]?.timestamp) }),
  );
  await simulation.settle(broker.listen(), { eventsMax: 100 });
  const connections = new ConnectionPool(simulation.world("client"), {
    clientId: "client",
    connectTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    tls: undefined,
    authenticate: undefined,
  });
  const pending = async () => {
    const connection = await connections.to({ host: "broker", port: 9092 });
    const before = connection.call(api, messageOf(1));
    const refused = [1.5, "soon", Number.NaN].map((timestamp) =>
      assert.rejects(connection.call(api, messageOf(timestamp)), {
        code: "BAD_OPTION",
        message: /ListOffsetsRequest\.topics\[0\]\.partitions\[0\]\.timestamp/,
      }),
    );
    await assert.rejects(connection.send(api, messageOf(1.5)), { code: "BAD_OPTION" });
    const after = connection.call(api, messageOf(2));
    await Promise.all(refused);
    return (await Promise.all([before, after])).map(({ throttleTimeMs }) => throttleTimeMs);
  };
  assert.deepEqual(await simulation.settle(pending(), { eventsMax: 10_000 }), [1, 2]);
});
