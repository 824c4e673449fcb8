/**
 * Log directories that have changed since the last stop: the same expectations hold for Samsa and Apache Kafka. If one
 * of two has lost its meta.properties, its disk may not be mounted; if the metadata log is elsewhere, log.dirs may have
 * another order: neither broker starts with empty logs. An unreadable directory is marked offline. A recorded broker
 * setting that is invalid, which only the controller's listener accepts, does not prevent a start.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { describeLogDirsRequest } from "@samsa/protocol/messages/describe-log-dirs-request";
import { describeLogDirsResponse } from "@samsa/protocol/messages/describe-log-dirs-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { startDaemon } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { brokerCommand, brokerUnderTest, type NodeSetup, removeSetup, setUpNode, startBroker } from "../targets.ts";

let setup: NodeSetup;
const root = mkdtempSync(join(tmpdir(), "samsa-interop-"));
const first = join(root, "first");
const second = join(root, "second");
const metaProperties = join(second, "meta.properties");
const aside = join(root, "meta.properties");

before(async () => {
  setup = await setUpNode({ quorum: "standalone", properties: { "log.dirs": `${first},${second}` } });
  const broker = await startBroker(brokerUnderTest, setup);
  await createTopics(setup.bootstrap, [{ name: "orders", partitions: 4 }]);
  await broker.stop();
});

after(() => {
  if (setup !== undefined) removeSetup(setup);
  rmSync(root, { recursive: true, force: true });
});

async function refusedStart(overrides: Record<string, string> = {}): Promise<string> {
  const [command, args] = brokerCommand(brokerUnderTest, setup, overrides);
  const daemon = startDaemon(command, args, { cwd: setup.directory });
  assert.notEqual(await daemon.ended(), 0, daemon.output().slice(-3000));
  return daemon.output();
}

test("a node does not start, and writes nothing, if one of two log directories lacks meta.properties", async () => {
  renameSync(metaProperties, aside);
  const names = readdirSync(second).sort();
  assert.match(await refusedStart(), /No `?meta\.properties`? found in .*\/second/);
  assert.deepEqual(readdirSync(second).sort(), names);
  renameSync(aside, metaProperties);
});

test("a node does not start if reordered log directories would give it an empty metadata log", async () => {
  assert.match(
    await refusedStart({ "log.dirs": `${second},${first}` }),
    /Found unexpected metadata location in data directory .*\/first\/__cluster_metadata-0/,
  );
});

/** The error code of each directory, by its name. */
async function directoryErrors(): Promise<Record<string, number>> {
  const connection = await openRawConnection(setup.bootstrap);
  const body = await connection.request(describeLogDirsRequest, 4, { topics: null });
  connection.close();
  const { results } = decodeMessage(describeLogDirsResponse, 4, body);
  return Object.fromEntries(results.map((result) => [result.logDir.slice(root.length + 1), result.errorCode]));
}

test("an invalid dynamic broker setting neither stops the node nor prevents its restart", async () => {
  let broker = await startBroker(brokerUnderTest, setup);
  const connection = await openRawConnection(setup.controller);
  const configs = [{ name: "max.connections.per.ip.overrides", configOperation: 0, value: "foo" }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  const body = await connection.request(incrementalAlterConfigsRequest, 1, { resources, validateOnly: false });
  connection.close();
  const { responses } = decodeMessage(incrementalAlterConfigsResponse, 1, body);
  assert.deepEqual(
    responses.map((response) => response.errorCode),
    [errorCode.NONE],
  );
  await createTopics(setup.bootstrap, [{ name: "behind-it" }]);
  await broker.stop();
  broker = await startBroker(brokerUnderTest, setup);
  await createTopics(setup.bootstrap, [{ name: "after-it" }]);
  await broker.stop();
});

test("a node starts without a log directory that it cannot read", async () => {
  renameSync(metaProperties, aside);
  mkdirSync(metaProperties);
  const broker = await startBroker(brokerUnderTest, setup);
  const errors = await directoryErrors();
  await createTopics(setup.bootstrap, [{ name: "more", partitions: 2 }]);
  await broker.stop();
  assert.deepEqual(errors, { first: errorCode.NONE, second: errorCode.KAFKA_STORAGE_ERROR });
  rmSync(metaProperties, { recursive: true });
  renameSync(aside, metaProperties);
  // Apache Kafka may have created the missing partitions again in the first directory, and then refuses to start with
  // both copies.
  if (brokerUnderTest !== "samsa") return;
  const whole = await startBroker(brokerUnderTest, setup);
  const healed = await directoryErrors();
  await whole.stop();
  assert.deepEqual(healed, { first: errorCode.NONE, second: errorCode.NONE });
});
