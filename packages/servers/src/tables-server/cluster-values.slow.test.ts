/** A node without a registry decodes the records of tables with the registry that its cluster reports. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readSchemaPrefix } from "@samsa/registry/values";
import { startNode } from "samsa";
import { clusterRegistryValueReader, configuredRegistryOptions } from "./cluster-values.ts";

const world = createRealWorld({ logger: silentLogger });
/** The Avro integer 7 with schema 1. */
const reference = readSchemaPrefix(Buffer.from([0, 0, 0, 0, 1, 14]), undefined);

test("the Iceberg table writer decodes records with the cluster's schema registry, using the node's login", async (context) => {
  await using node = await startNode({ registry: true, users: { anna: "secret" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const registered = await world.http.request({
    method: "POST",
    url: new URL("/subjects/orders-value/versions", node.registryAddress),
    headers: { "content-type": "application/json", authorization: `Basic ${btoa("anna:secret")}` },
    body: JSON.stringify({ schema: '"int"' }),
    responseBytesMax: 10_000,
  });
  assert.equal(registered.status, 200);
  const withoutLogin = clusterRegistryValueReader(kafka, { brokers: node.bootstrapServers }, world);
  await assert.rejects(async () => withoutLogin.load(reference), /waits .* requires a password/);
  // In a mixed cluster, the first response can be from a broker of Apache Kafka, which reports no servers.
  const send = kafka.cluster.send.bind(kafka.cluster);
  context.mock.method(kafka.cluster, "send", async (...args: Parameters<typeof send>) => {
    const response = (await send(...args)) as object;
    return args[0] === "any" ? { ...response, ofBroker: undefined } : response;
  });
  const values = clusterRegistryValueReader(kafka, node.clientOptions, world);
  await values.load(reference);
  assert.partialDeepStrictEqual([values.hasRegistry, values.decode(reference)], [true, { plain: 7 }]);
});

test("samsa.tables.registry overrides the node's own schema registry, and the node's token is sent only to its own registry", () => {
  const url = "http://127.0.0.1:8081";
  const own = { url, publicUrl: "http://node-1:8081", token: "secret", tls: () => undefined, isListening: () => true };
  assert.deepEqual(configuredRegistryOptions("http://other:8081", own), { url: "http://other:8081" });
  for (const setting of [
    undefined,
    "http://node-1:8081/",
    "http://localhost:8081",
    "localhost:8081",
    "other:8081,node-1",
  ])
    assert.deepEqual(configuredRegistryOptions(setting, own), { url, token: "secret" });
  assert.equal(configuredRegistryOptions(undefined, undefined), undefined);
  const inContext = configuredRegistryOptions("http://localhost:8081/contexts/.team/", own);
  assert.deepEqual(inContext, { url: `${url}/contexts/.team`, token: "secret" }, "the context is kept");
  const list = "http://localhost:8081/contexts/.team,http://other:8081/contexts/.team";
  assert.deepEqual(
    configuredRegistryOptions(list, own),
    inContext,
    "another registry of a list does not get the token",
  );
});

test("without a schema registry in the cluster, a record with a schema id is left undecoded instead of blocking the table", async () => {
  await using node = await startNode();
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const values = clusterRegistryValueReader(kafka, node.clientOptions, world);
  await values.load(reference);
  assert.deepEqual([values.hasRegistry, values.decode(reference)], [false, undefined]);
});
