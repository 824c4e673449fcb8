/**
 * A node that starts with an id in use, or with the controllers of another cluster, is refused with the reason. The
 * cluster is not affected.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { Simulation } from "@samsa/env/simulated";
import type { NodeConfig } from "../../configuration/node-config.ts";
import { NodeStartError } from "../../configuration/node-start-error.ts";
import { testNodeConfig, testNodeHost, withTestNode } from "../test-node.ts";
import { checkBrokerIdNotInUse, checkControllerIdentity } from "./identity-check.ts";

const controller = { host: testNodeHost, port: 9093 };
const clusterId = "testclustertestcluster";

async function refusal(work: Promise<void>): Promise<string | undefined> {
  try {
    await work;
    return undefined;
  } catch (error) {
    assert(error instanceof NodeStartError, String(error));
    return error.message;
  }
}

function started(simulation: Simulation, changes: Partial<NodeConfig>, ofCluster = clusterId) {
  const listeners = testNodeConfig.listeners.map((listener) => ({ ...listener, host: "other" }));
  const config = { ...testNodeConfig, listeners, quorumVoters: [], ...changes };
  return refusal(checkControllerIdentity(simulation.world("other"), { config, clusterId: ofCluster }));
}

test("a node with another cluster id, or with the id of a running controller, is rejected before it starts", () =>
  withTestNode(async ({ simulation }) => {
    const quorumBootstrapServers = [controller];
    assert.strictEqual(await started(simulation, { nodeId: 2, quorumBootstrapServers }), undefined);
    assert.strictEqual(
      await started(simulation, { nodeId: 2, quorumBootstrapServers }, "otherclusterothercluster"),
      `The controller at node:9093 belongs to the cluster ${clusterId}, but this node's directories belong to the cluster otherclusterothercluster`,
    );
    const inUse = `node.id=1 is already used by a running node of this cluster at node:9093; choose another id`;
    assert.strictEqual(await started(simulation, { nodeId: 1, quorumBootstrapServers }), inUse);
    const quorumVoters = [
      { nodeId: 1, ...controller },
      { nodeId: 2, host: "nobody", port: 9093 },
    ];
    assert.strictEqual(await started(simulation, { nodeId: 1, quorumVoters }), inUse);
    assert.strictEqual(await started(simulation, { nodeId: 2, quorumVoters }), undefined);
  }));

test("the startup check of the cluster id passes if the node is not authorized to query the controllers", () =>
  withTestNode(
    async ({ simulation }) =>
      assert.strictEqual(await started(simulation, { nodeId: 2, quorumBootstrapServers: [controller] }), undefined),
    { authorizer: { allows: () => false } },
  ));

test("a broker is rejected while a broker with the same id responds at another address", () =>
  withTestNode(async ({ simulation, node }) => {
    const image = node.inspect()?.image;
    assert(image !== undefined);
    const world = simulation.world("other");
    const own = { host: testNodeHost, port: 9092 };
    const message = await refusal(checkBrokerIdNotInUse(world, testNodeConfig, image, [{ host: "other", port: 9092 }]));
    assert.match(String(message), /node.id=1 is already used by a running node .* at node:9092/);
    assert.strictEqual(await refusal(checkBrokerIdNotInUse(world, testNodeConfig, image, [own])), undefined);
    assert.strictEqual(
      await refusal(checkBrokerIdNotInUse(world, { ...testNodeConfig, nodeId: 2 }, image, [])),
      undefined,
    );
    await node.stop();
    assert.strictEqual(await refusal(checkBrokerIdNotInUse(world, testNodeConfig, image, [])), undefined);
  }));
