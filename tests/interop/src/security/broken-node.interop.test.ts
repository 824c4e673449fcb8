/**
 * One of three nodes has an expired certificate or a wrong password. The others continue, the logs name the cause, and
 * retries do not flood them.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { longTimeoutSettings, RunningCluster } from "../cluster/running-cluster.ts";
import { SecuredNodes } from "./secured-nodes.ts";

const ids = [1, 2, 3];
const broken = 3;
const timeoutMs = 60_000;
/** How long the other nodes retry during the test. */
const observedMs = 15_000;
const pauseMs = 100;
/** The maximum number of warnings and errors that one node may log in this time. */
const linesMax = 60;

test("a node with an expired certificate and a node with a wrong password do not block the cluster", async (context) => {
  const nodes = await SecuredNodes.create(ids);
  const cluster = await RunningCluster.start({
    nodes: ids.length,
    kind: "samsa",
    formatArgs: nodes.formatArgs,
    properties: longTimeoutSettings,
    propertiesOf: (id) => nodes.settings(id, ["PLAINTEXT", "CONTROLLER"]),
  });
  try {
    const brokers = cluster.bootstrap.split(",").slice(0, 2).join();
    await using kafka = new Kafka({ brokers, timeoutMs, ...nodes.clientOptions(nodes.admin) });
    // The broken node is a follower, never the leader.
    await kafka.admin().topics.create([{ name: "orders", assignments: [[1, 2, 3]] }]);
    const othersGoOn = async () => {
      const errors = () =>
        ids.map((id) =>
          cluster
            .output(id)
            .split("\n")
            .filter((line) => / (WARN|ERROR) /.test(line)),
        );
      const before = errors().map((lines) => lines.length);
      for (const endMs = performance.now() + observedMs; performance.now() < endMs; await pause(pauseMs))
        await kafka.producer().send("orders", { value: "1" });
      const added = errors().map((lines, at) => lines.slice(before[at]));
      context.diagnostic(`lines meanwhile: ${added.map((lines) => lines.length).join(", ")}`);
      for (const lines of added) assert(lines.length < linesMax, lines.join("\n"));
    };
    const assertLogged = (id: number, pattern: RegExp) => assert.match(cluster.output(id), pattern);

    await cluster.stop(broken);
    await nodes.renew(broken, -1);
    await cluster.start(broken, "samsa");
    await othersGoOn();
    assertLogged(broken, /The certificate of .* expired on /);

    await cluster.kill(broken);
    await nodes.renew(broken);
    cluster.configure(broken, (settings) => {
      const key = "listener.name.plaintext.scram-sha-512.sasl.jaas.config";
      return { [key]: String(settings.get(key)).replace(nodes.node.password, "a-wrong-one") };
    });
    await cluster.start(broken, "samsa");
    await othersGoOn();
    assertLogged(broken, /[Aa]uthentication failed/);
    assertLogged(1, /Login from 127.0.0.1 failed on listener PLAINTEXT/);
  } finally {
    await cluster.close();
    nodes.remove();
  }
});
