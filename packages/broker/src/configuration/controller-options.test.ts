/** The addresses at which other controllers connect. */
import assert from "node:assert";
import { test } from "node:test";
import { simulatedNodeConfig } from "../simulated/simulated-node-config.ts";
import { controllerEndpoints } from "./controller-options.ts";

test("a controller advertises its address from controller.quorum.voters, not its host name", () => {
  const voters = [
    { nodeId: 1, host: "controller-1.example", port: 9093 },
    { nodeId: 2, host: "controller-2.example", port: 9093 },
  ];
  const config = simulatedNodeConfig({ nodeId: 2, host: "pod-2", voters });
  const advertised = [
    { name: "PLAINTEXT", host: "pod-2", port: 9092 },
    { name: "CONTROLLER", host: "pod-2", port: 9093 },
  ];
  assert.deepEqual(controllerEndpoints(config, advertised), [
    { name: "CONTROLLER", host: "controller-2.example", port: 9093 },
  ]);
  const dynamic = simulatedNodeConfig({ nodeId: 2, host: "pod-2", voters: [] });
  assert.deepEqual(controllerEndpoints(dynamic, advertised), [{ name: "CONTROLLER", host: "pod-2", port: 9093 }]);
});
