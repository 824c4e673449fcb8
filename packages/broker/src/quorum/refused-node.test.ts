/** A node that its controllers refuse logs that once, and not for each request. */
import assert from "node:assert";
import { test } from "node:test";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";
import { createNode } from "../node/node.ts";
import { testNodeConfig, testNodeHost, withTestNode } from "../node/test-node.ts";
import { formatSimulatedNode, simulatedControllerPort, simulatedNodeConfig } from "../simulated/index.ts";
import { connectToQuorum } from "./quorum-connections.ts";

test("a node logs its rejection by a controller only once", () =>
  withTestNode(
    async ({ simulation }) => {
      const warnings: string[] = [];
      const logger: Logger = {
        debug() {},
        info() {},
        warn: (line) => void warnings.push(line),
        error() {},
        child: () => logger,
      };
      const world = { ...simulation.world("other"), logger };
      const voters = [{ nodeId: 1, host: testNodeHost, port: simulatedControllerPort }];
      const config = simulatedNodeConfig({ nodeId: 2, host: "other", voters, roles: ["broker"] });
      await formatSimulatedNode(world, config, { clusterId: "testclustertestcluster" });
      const node = await createNode(world, config);
      const started = node.start().catch(() => {});
      await sleep(world.clock, 5000);
      await node.stop();
      await started;
      const refusals = warnings.filter((line) => line.includes("CLUSTER_AUTHORIZATION_FAILED"));
      assert.deepStrictEqual(refusals, [...new Set(refusals)]);
      assert(refusals.length > 0);
    },
    { authorizer: { allows: (_requester, operation) => operation !== "CLUSTER_ACTION" } },
  ));

test("a node with a wrong password logs the authentication failure at once, and only once", async () => {
  const [name, module] = ["listener.name.controller.plain.sasl.jaas.config", "PlainLoginModule required user_a=right;"];
  const properties = new Map([
    ...testNodeConfig.properties,
    ["listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"],
    ["sasl.enabled.mechanisms", "PLAIN"],
    ["sasl.mechanism.controller.protocol", "PLAIN"],
    [name, `org.apache.kafka.common.security.plain.${module}`],
  ]);
  const listeners = testNodeConfig.listeners.map((listener) =>
    listener.name === "CONTROLLER" ? ({ ...listener, securityProtocol: "SASL_PLAINTEXT" } as const) : listener,
  );
  await withTestNode(
    async ({ simulation }) => {
      const warnings: string[] = [];
      const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) };
      const login = { mechanism: "PLAIN", username: "a", password: "wrong" } as const;
      const quorum = connectToQuorum({ ...simulation.world("other"), logger }, testNodeConfig, { login });
      const api = { request: describeClusterRequest, response: describeClusterResponse };
      const to = { host: testNodeHost, port: simulatedControllerPort };
      for (let tries = 0; tries < 3; tries++) await assert.rejects(quorum.call(to, "fetches", api, {}));
      await quorum.close();
      assert.strictEqual(warnings.length, 1);
      assert.match(warnings[0] ?? "", /^Cannot connect to the controller at node:9093: .*Authentication failed/);
    },
    { config: { listeners, properties } },
  );
});
