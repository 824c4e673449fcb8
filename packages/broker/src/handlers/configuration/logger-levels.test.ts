/**
 * Log levels as a client sets and reads them, on a node whose logger supports levels and on one whose logger does not.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type LoggerLevel, rootLoggerName, silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import { withTestNode } from "../../node/test-node.ts";
import type { ClientConnection, ListenerRole } from "../client-connection.ts";
import type { NodeServices } from "../node-services.ts";
import { alterLoggerLevels, describeLoggerLevels } from "./logger-levels.ts";

const brokerLogger = 8;
const [set, remove, append] = [0, 1, 2];

function nodeWithLevels() {
  const own = new Map<string, LoggerLevel>();
  const levels = {
    names: [rootLoggerName, "Controller"],
    levelOf: (name: string) => own.get(name) ?? own.get(rootLoggerName) ?? "INFO",
    set: (name: string, level: LoggerLevel | undefined) =>
      void (level === undefined ? own.delete(name) : own.set(name, level)),
  };
  const services = { config: { nodeId: 1 }, world: { logger: { ...silentLogger, levels } } } as unknown as NodeServices;
  const alter = (
    name: string,
    configOperation: number,
    value: string | null,
    node = "1",
    validateOnly = false,
    client: Pick<ClientConnection, "role" | "allows"> = { role: "broker", allows: () => true },
  ) => {
    const resource = { resourceType: brokerLogger, resourceName: node, configs: [{ name, configOperation, value }] };
    return alterLoggerLevels({ resources: [resource], validateOnly }, client as ClientConnection, services).results[0]
      ?.errorCode;
  };
  return { alter, levels: () => new Map(describeLoggerLevels(services).map(({ name, value }) => [name, value])) };
}

test("a broker logger's level can be set and deleted at run time", () => {
  const { alter, levels } = nodeWithLevels();
  assert.equal(alter("Controller", set, "DEBUG"), errorCode.NONE);
  assert.deepEqual(
    [...levels()],
    [
      ["root", "INFO"],
      ["Controller", "DEBUG"],
    ],
  );
  assert.equal(alter("Controller", remove, null), errorCode.NONE);
  assert.equal(levels().get("Controller"), "INFO");
});

test("logger levels require CLUSTER_ACTION on a controller listener and ALTER_CONFIGS on a broker listener", () => {
  const { alter } = nodeWithLevels();
  const codeFor = (role: ListenerRole, permission: string) =>
    alter("Controller", set, "DEBUG", "1", true, { role, allows: (operation) => operation === permission });
  const [yes, no] = [errorCode.NONE, errorCode.CLUSTER_AUTHORIZATION_FAILED];
  for (const [permission, atBroker, atController] of [
    ["ALTER_CONFIGS", yes, no],
    ["CLUSTER_ACTION", no, yes],
  ] as const)
    assert.deepEqual([codeFor("broker", permission), codeFor("controller", permission)], [atBroker, atController]);
});

test("invalid changes of logger levels get Kafka's error codes and change nothing", () => {
  const { alter, levels } = nodeWithLevels();
  assert.equal(alter("Nobody", set, "DEBUG"), errorCode.INVALID_CONFIG);
  assert.equal(alter("Controller", set, "LOUD"), errorCode.INVALID_CONFIG);
  assert.equal(alter("Controller", append, "DEBUG"), errorCode.INVALID_REQUEST);
  assert.equal(alter(rootLoggerName, remove, null), errorCode.INVALID_REQUEST);
  assert.equal(alter("Controller", set, "DEBUG", "2"), errorCode.INVALID_REQUEST);
  assert.equal(alter("Controller", set, "DEBUG", "one"), errorCode.INVALID_REQUEST);
  assert.equal(alter("Controller", set, "DEBUG", "1", true), errorCode.NONE);
  assert.deepEqual([...levels().values()], ["INFO", "INFO"]);
});

test("DescribeConfigs lists no loggers if the node's logger has no adjustable levels", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const resources = ["1", "2", ""].map((resourceName) => ({ resourceType: brokerLogger, resourceName }));
    const { results } = await client.call(describeConfigsRequest, describeConfigsResponse, 4, { resources });
    assert.deepEqual(
      results.map((result) => [result.errorCode, result.configs.length]),
      [
        [0, 0],
        [errorCode.INVALID_REQUEST, 0],
        [errorCode.INVALID_REQUEST, 0],
      ],
    );
    client.frames.close();
  }));
