/**
 * Log directories that fail one by one: the controller is informed at once, their partitions have no leader here, and
 * without any directory the node stops.
 */
import assert from "node:assert";
import { test } from "node:test";
import { FileSystemError, sleep } from "@samsa/env";
import { noLeader } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { createNode } from "../../node/node.ts";
import {
  buildTestBatch,
  type TestClient,
  type TestNode,
  testNodeConfig,
  testNodeHost,
  withTestNode,
} from "../../node/test-node.ts";

/** The first one has the metadata. */
const twoDirectories = { logDirectories: ["/data", "/other"] };
/** The metadata is in `/data`. */
const metadataElsewhere = { logDirectories: ["/a", "/b"] };

async function createTwoTopics({ createTopic }: TestNode): Promise<void> {
  for (const name of ["t", "u"]) await createTopic(name);
}

/** The topic of the two that has its log in the directory. */
async function topicIn({ simulation }: TestNode, directory: string): Promise<string> {
  const names = await simulation.world(testNodeHost).files.list(directory);
  return ["t", "u"].find((topic) => names.includes(`${topic}-0`)) ?? assert.fail(`a topic lies in ${directory}`);
}

async function produceError(client: TestClient, topic: string): Promise<number | undefined> {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: buildTestBatch("x") }] }];
  const response = await client.call(produceRequest, produceResponse, 9, { acks: -1, timeoutMs: 1000, topicData });
  return response.responses[0]?.partitionResponses[0]?.errorCode;
}

function imageOf({ node }: TestNode) {
  return node.inspect()?.image ?? assert.fail("the node runs");
}

function leaderOf(running: TestNode, topic: string): number | undefined {
  return imageOf(running).topics.topic(topic)?.partitions.get(0)?.leader;
}

/** The ids of the directories that are online according to the controller. */
function registeredDirectories(running: TestNode): readonly string[] | undefined {
  return imageOf(running).cluster.broker(1)?.logDirs;
}

async function until({ simulation }: TestNode, condition: () => boolean): Promise<void> {
  const { clock } = simulation.world("client");
  for (let round = 0; round < 200; round++) {
    if (condition()) return;
    await sleep(clock, 5);
  }
  assert.fail("it did not come to pass");
}

test("a failed log directory is reported at once, and only its partitions lose their leader", () => {
  // The next heartbeat would be sent after the test.
  const brokerLifecycle = { ...testNodeConfig.brokerLifecycle, heartbeatIntervalMs: 60_000, sessionTimeoutMs: 600_000 };
  return withTestNode(
    async (running) => {
      await createTwoTopics(running);
      const [kept, lost] = [await topicIn(running, "/data"), await topicIn(running, "/other")];
      const both = registeredDirectories(running);
      assert.strictEqual(both?.length, 2);
      running.simulation.files(testNodeHost).failNext("write", { under: `/other/${lost}-0` });
      const client = await running.connect();
      assert.strictEqual(await produceError(client, lost), errorCode.KAFKA_STORAGE_ERROR);
      await until(running, () => leaderOf(running, lost) === noLeader);
      assert.deepStrictEqual(registeredDirectories(running), both?.slice(0, 1));
      assert.strictEqual(leaderOf(running, kept), 1);
      assert.strictEqual(await produceError(client, kept), errorCode.NONE);
    },
    { config: { ...twoDirectories, brokerLifecycle } },
  );
});

test("a broker that starts with an unreadable log directory registers its other directories and leads their partitions", () =>
  withTestNode(
    async (running) => {
      await createTwoTopics(running);
      const [kept, lost] = [await topicIn(running, "/data"), await topicIn(running, "/other")];
      const both = registeredDirectories(running);
      await running.restart(() => {
        running.simulation.files(testNodeHost).fail({ operations: ["list"], under: "/other" });
        return Promise.resolve();
      });
      assert.ok(running.lines.some((line) => line.includes("Log directory /other failed and is offline")));
      assert.deepStrictEqual(registeredDirectories(running), both?.slice(0, 1));
      assert.deepStrictEqual([leaderOf(running, kept), leaderOf(running, lost)], [1, noLeader]);
      assert.strictEqual(await produceError(await running.connect(), kept), errorCode.NONE);
    },
    { config: twoDirectories },
  ));

/** An unmounted disk leaves its mount point, or nothing if the log directory is below that. */
async function unmount({ simulation }: TestNode, leftover: "an empty folder" | "nothing"): Promise<void> {
  const { files } = simulation.world(testNodeHost);
  await files.rename("/other", "/unmounted");
  if (leftover === "an empty folder") await files.makeDirectory("/other");
}

async function assertOtherIsOffline(running: TestNode, leftover: "an empty folder" | "nothing"): Promise<void> {
  await until(running, () => registeredDirectories(running)?.length === 1);
  const { files } = running.simulation.world(testNodeHost);
  assert.deepStrictEqual(await files.list("/other").catch(() => "nothing"), leftover === "nothing" ? leftover : []);
}

for (const leftover of ["an empty folder", "nothing"] as const) {
  test(`a log directory is offline and is not created again if its disk leaves ${leftover} before the start`, () =>
    withTestNode(
      async (running) => {
        await createTwoTopics(running);
        const lost = await topicIn(running, "/other");
        await running.restart(() => unmount(running, leftover));
        await assertOtherIsOffline(running, leftover);
        assert.strictEqual(leaderOf(running, lost), noLeader);
      },
      { config: twoDirectories },
    ));

  test(`a new partition takes a log directory offline whose disk has left ${leftover}`, () =>
    withTestNode(
      async (running) => {
        await unmount(running, leftover);
        await createTwoTopics(running);
        await assertOtherIsOffline(running, leftover);
      },
      { config: twoDirectories },
    ));
}

test("an idle log directory whose disk was unmounted goes offline at its next checkpoint", () =>
  withTestNode(
    async (running) => {
      await unmount(running, "an empty folder");
      await sleep(running.simulation.world("client").clock, 5000);
      await until(running, () => registeredDirectories(running)?.length === 1);
    },
    { config: twoDirectories },
  ));

test("a node stops when its last log directory fails, also with a separate metadata directory", () =>
  withTestNode(
    async (running) => {
      await createTwoTopics(running);
      const client = await running.connect();
      for (const directory of ["/a", "/b"]) {
        const topic = await topicIn(running, directory);
        running.simulation.files(testNodeHost).failNext("write", { under: `${directory}/${topic}-0` });
        assert.strictEqual(await produceError(client, topic), errorCode.KAFKA_STORAGE_ERROR);
      }
      const fault = await running.node.stopped;
      assert.ok(fault instanceof FileSystemError && fault.path.startsWith("/b/"), String(fault));
    },
    { config: metadataElsewhere, expectFault: true },
  ));

test("a node without a readable log directory does not start, also with a separate metadata directory", () =>
  withTestNode(
    async ({ simulation, node: first, pool }) => {
      await first.stop();
      for (const under of ["/a", "/b"]) simulation.files(testNodeHost).fail({ operations: ["list"], under });
      const node = await createNode(
        simulation.world(testNodeHost),
        { ...testNodeConfig, ...metadataElsewhere },
        { pool },
      );
      await assert.rejects(node.start(), FileSystemError);
      assert.ok((await node.stopped) instanceof FileSystemError);
    },
    { config: metadataElsewhere },
  ));
