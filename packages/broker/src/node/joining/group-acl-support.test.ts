/** `samsa.oauthbearer.groups.claim` and nodes that would ignore the ACLs of groups exclude each other. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { supportedFeatures } from "@samsa/metadata";
import { groupsClaimKey } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import { brokerRegistrationRequest } from "@samsa/protocol/messages/broker-registration-request";
import { brokerRegistrationResponse } from "@samsa/protocol/messages/broker-registration-response";
import { controllerRegistrationRequest } from "@samsa/protocol/messages/controller-registration-request";
import { controllerRegistrationResponse } from "@samsa/protocol/messages/controller-registration-response";
import { simulatedControllerPort } from "../../simulated/index.ts";
import { brokerAndControllerRoles, TestCluster } from "../test-cluster.ts";

/** The registration of a node that does not announce support for group ACLs, such as a node of Apache Kafka. */
const old = { incarnationId: "incarnationofbroker09A", features: [...supportedFeatures] };

async function registerOld(cluster: TestCluster, role: "broker" | "controller"): Promise<number> {
  const client = await cluster.client(1, simulatedControllerPort);
  const broker = { ...old, brokerId: 9, clusterId: cluster.clusterId, logDirs: ["directoryofbroker0009A"] };
  const response = await (role === "broker"
    ? client.call(brokerRegistrationRequest, brokerRegistrationResponse, 4, broker)
    : client.call(controllerRegistrationRequest, controllerRegistrationResponse, 0, { ...old, controllerId: 9 }));
  return response.errorCode;
}

test("a node with the groups claim does not start beside an older broker, but beside a removed controller", async () => {
  const settings: Record<string, string> = {};
  const cluster = new TestCluster({ 1: brokerAndControllerRoles }, 1, settings);
  await cluster.settle(async () => {
    await cluster.start();
    assert.equal(await registerOld(cluster, "controller"), errorCode.NONE);
    settings[groupsClaimKey] = "groups";
    await cluster.join(2);
    await cluster.stop(2);
    delete settings[groupsClaimKey];
    await cluster.start([2]);
    assert.equal(await registerOld(cluster, "broker"), errorCode.NONE);
    settings[groupsClaimKey] = "groups";
    await assert.rejects(cluster.join(3), /groups\.claim is refused, because node 9 runs Apache Kafka/);
  });
});

test("an older node cannot register while a broker has the groups claim", async () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles }, 1, { [groupsClaimKey]: "groups" });
  await cluster.settle(async () => {
    await cluster.start();
    for (const role of ["broker", "controller"] as const)
      assert.equal(await registerOld(cluster, role), errorCode.UNSUPPORTED_VERSION);
  });
});
