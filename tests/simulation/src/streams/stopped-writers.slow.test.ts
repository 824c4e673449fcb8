/** Final results over the topic of an application that stops, returns, or is replaced under another id. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Deadline } from "@samsa/client/internals";
import { checkHealth, readClusterState } from "@samsa/health";
import { Builder, json, text, tumbling } from "@samsa/streams";
import { fetchApplicationStatus } from "@samsa/streams/admin";
import { TableServers } from "../views/table-servers.ts";
import { StreamsNode } from "./streams-node.ts";

const minuteMs = 60_000;
const topics = { sales: 2, mixed: 1, results: 1 };

function copying(): Builder {
  const builder = new Builder({ key: text, value: json() });
  builder.stream("sales").to("mixed");
  return builder;
}

function counting(): Builder {
  const builder = new Builder({ key: text, value: json() });
  const minutes = tumbling({ sizeMs: minuteMs, graceMs: 0 });
  builder
    .stream("mixed")
    .groupByKey()
    .window(minutes, { emit: "close" })
    .count()
    .toStream()
    .to("results", { value: json() });
  return builder;
}

/** Returns a function that sends one sale in each of the given minutes of the last hour. */
function salesOf(node: StreamsNode): (...minutes: number[]) => Promise<void> {
  const startMs = minuteMs * (Math.floor(node.nowMs / minuteMs) - 60);
  const producer = node.kafka.producer({ key: text, value: json() });
  return async (...minutes) => {
    for (const ms of minutes.map((minute) => startMs + minute * minuteMs))
      await producer.send("sales", { key: "c", value: { ms }, timestamp: ms });
  };
}

async function runUntilCaughtUp(node: StreamsNode, host: string, applicationId: string): Promise<void> {
  const application = await node.run(host, copying, { applicationId });
  await node.kafka.admin().groups.caughtUp(applicationId);
  await application.close();
}

/** What `samsa health` and `samsa streams describe` tell the user to run. */
async function reportedCommands({ kafka }: StreamsNode): Promise<unknown[]> {
  const findings = checkHealth(await readClusterState(kafka)).filter(({ code }) => code === "writer-stopped");
  const { notes } = await fetchApplicationStatus(kafka, "app", new Deadline(kafka.cluster.world.clock, minuteMs));
  return [...findings.map(({ command }) => command), ...notes.map((note) => note.split("run: ")[1])];
}

const deletions = ["samsa groups delete old", "samsa groups delete old"];

test("a stopped writer holds final results back only with a backlog, and is reported until it returns", () =>
  StreamsNode.with(topics, async (node) => {
    const send = salesOf(node);
    await send(0, 1);
    await runUntilCaughtUp(node, "first", "old");
    const reader = await node.run("reader", counting);
    await node.sleep(minuteMs);
    assert.deepEqual([await node.values("results"), await reportedCommands(node)], [["1"], []]);
    await send(1, 2);
    await runUntilCaughtUp(node, "second", "old");
    await send(1, 3);
    await node.sleep(20_000);
    assert.deepEqual(await reportedCommands(node), [], "a restart is not reported");
    await node.sleep(30_000);
    assert.deepEqual([await node.values("results"), await reportedCommands(node)], [["1"], deletions]);
    assert.equal(reader.problem, undefined);
    await runUntilCaughtUp(node, "third", "old");
    await node.sleep(20_000);
    assert.deepEqual([await node.values("results"), await reportedCommands(node)], [["1", "3", "1"], []]);
  }));

test("a replaced writer is reported by applications and views, until its group is deleted", () =>
  StreamsNode.with(topics, async (node) => {
    const send = salesOf(node);
    await send(0);
    await runUntilCaughtUp(node, "first", "old");
    await send(1, 2);
    await node.run("second", copying, { applicationId: "new" });
    await node.run("reader", counting);
    const servers = new TableServers(node, "memory");
    await servers.start("sql");
    await servers.run(`CREATE STREAM mixed (ms bigint, WATERMARK FOR ms AS ms) WITH (KAFKA_TOPIC = 'mixed', FORMAT = 'JSON');
      CREATE MATERIALIZED VIEW closed AS
        SELECT window_start, count(*) AS n FROM TUMBLE(mixed, ms, INTERVAL '1' MINUTE) GROUP BY 1 EMIT FINAL;`);
    const ofView = async (): Promise<string> => JSON.stringify(await servers.on("sql").problems.list());
    // The wait for a running writer would have timed out just before.
    await node.sleep(5 * minuteMs + 20_000);
    assert.deepEqual([await node.values("results"), await reportedCommands(node)], [[], deletions]);
    assert.match(await ofView(), /samsa groups delete old/);
    await node.kafka.admin().groups.delete(["old"]);
    await node.sleep(20_000);
    assert.deepEqual([await node.values("results"), await reportedCommands(node)], [["2", "1"], []]);
    assert.equal(await servers.read("SELECT sum(n) FROM closed"), "3");
    assert.doesNotMatch(await ofView(), /samsa groups delete/);
    await servers.stop("sql");
  }));
