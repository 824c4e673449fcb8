/**
 * The commands that connect to a cluster, with a real node: their output for users and for scripts, their effects, and
 * their errors.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createBufferPool, createRealWorld, silentLogger } from "@samsa/env";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { connectFrameClient } from "@samsa/transport";
import { type RunningNode, startNode } from "samsa";
import { type CallCommandOptions, callCommand } from "./testing/call-command.ts";

let node: RunningNode;
const directory = mkdtempSync(join(tmpdir(), "samsa-commands-"));

before(async () => {
  node = await startNode({ topics: { orders: 2 } });
});

after(async () => {
  await node?.stop();
  rmSync(directory, { recursive: true });
});

const call = (options: Partial<CallCommandOptions>, args: readonly string[]) =>
  callCommand({ brokers: node.bootstrapServers, ...options }, args);

async function samsa(...args: string[]) {
  const ended = await call({}, args);
  return { ...ended, output: ended.output.toString() };
}

/** Returns the printed output, which must be one JSON value and nothing else. */
async function json<Value>(...args: string[]): Promise<Value> {
  const { code, output, stderr } = await samsa(...args, "--json");
  assert.deepEqual([code, stderr], [0, ""]);
  return JSON.parse(output) as Value;
}

test("in samsa topics, the options of kafka-topics.sh and the short syntax have the same effect", async () => {
  const byFlags = await samsa(
    "topics",
    "--create",
    "--topic",
    "paid",
    "--partitions",
    "3",
    "--config",
    "retention.ms=5000000000",
  );
  assert.deepEqual(byFlags, { code: 0, output: "Created topic paid.\n", stderr: "" });
  assert.equal((await samsa("topics", "create", "paid")).code, 1);
  assert.equal((await samsa("topics", "create", "paid", "--if-not-exists")).code, 0);
  const described = await samsa("topics", "describe", "paid");
  assert.deepEqual(described, await samsa("topics", "--describe", "--topic", "paid"));
  const [title = "", ...lines] = described.output.split("\n");
  assert.match(title, /^Topic paid {2}id \S+ {2}retention\.ms=5000000000$/);
  assert.equal(lines[0], "PARTITION  LEADER  REPLICAS  ISR  OFFLINE");
  assert.equal(lines[3], "        2       1         1    1  -");
  await samsa("topics", "alter", "paid", "--partitions", "4");
  const topics = await json<{ name: string; partitions: number }[]>("topics");
  assert.deepEqual(
    topics.map(({ name, partitions }) => [name, partitions]),
    [
      ["orders", 2],
      ["paid", 4],
    ],
  );
  assert.equal((await samsa("topics", "--list")).output, "orders\npaid\n");
  assert.equal((await samsa("topics", "delete", "pa.*")).output, "Deleted topic paid.\n");
});

test("an invalid value of a setting that topics do not list by default is not called an unknown setting", async () => {
  const { stderr } = await samsa("configs", "alter", "topic", "orders", "samsa.election.wait.for.all.replicas=yes");
  assert.match(stderr, /Invalid value yes/);
});

test("an action refuses an argument that it does not take", async () => {
  for (const command of ["groups", "transactions"]) {
    const { code, output, stderr } = await samsa(command, "list", "surplus");
    assert.deepEqual([code, output], [1, ""]);
    assert.match(stderr, /too many arguments/);
  }
});

test("a misspelled command-line argument gets a one-line error with a suggestion", async () => {
  for (const [args, sentence] of [
    [["topics", "descrbe", "orders"], 'Unknown action "samsa topics descrbe"; did you mean describe?'],
    [["topics", "describe", "ordres"], "Topic ordres does not exist; did you mean orders?"],
    [["consume", "ordres"], "Topic ordres does not exist; did you mean orders?"],
    [["configs", "describe", "topc", "orders"], "Unknown type topc; did you mean topic?"],
    [
      ["configs", "alter", "topic", "orders", "retention.mss=1"],
      "Unknown setting retention.mss; did you mean retention.ms?",
    ],
    [
      ["features", "upgrade", "transation.version=2"],
      "Unknown feature transation.version; did you mean transaction.version?",
    ],
    [["features", "upgrade"], "Missing feature. Usage: samsa features upgrade NAME=LEVEL, or --release-version."],
    [["reassign", "lst"], 'Unknown action "samsa reassign lst"; did you mean list?'],
    [["reassign", "--topics", "orders", "--brokers", "1,2"], "Broker 2 is not online; the online brokers are: 1."],
  ] as const) {
    assert.deepEqual(await samsa(...args), { code: 1, output: "", stderr: sentence });
  }
});

test("a command with an unreachable bootstrap server fails at once with a one-line error", async () => {
  const { code, stderr } = await call({ brokers: "127.0.0.1:1" }, ["topics"]);
  assert.deepEqual([code, stderr], [1, "connection refused by 127.0.0.1:1"]);
});

test("missing arguments are reported before the command connects to the cluster", async () => {
  for (const args of [
    ["topics", "create"],
    ["groups", "delete"],
    ["share-groups", "delete"],
    ["acls", "add"],
    ["consume"],
  ]) {
    const { code, stderr } = await call({ brokers: "127.0.0.1:1" }, args);
    assert.equal(code, 1);
    assert.match(stderr, /^(Missing|Specify) /, args.join(" "));
  }
});

test("samsa configs alters, describes and deletes settings", async () => {
  await samsa(
    "configs",
    "--alter",
    "--entity-type",
    "topics",
    "--entity-name",
    "orders",
    "--add-config",
    "cleanup.policy=[compact,delete]",
  );
  const own = await json<{ name: string; value: string }[]>("configs", "describe", "topic", "orders");
  assert.deepEqual(
    own.map(({ name, value }) => [name, value]),
    [["cleanup.policy", "compact,delete"]],
  );
  await samsa("configs", "alter", "topic", "orders", "--delete-config", "cleanup.policy");
  assert.equal((await samsa("configs", "--describe", "--topic", "orders")).output, "");
  const broker = await json<{ name: string }[]>("configs", "--describe", "--broker", "1", "--all");
  assert(broker.some(({ name }) => name === "log.dirs"));
  await samsa("configs", "alter", "client", "shop", "consumer_byte_rate=1000");
  const limits = async () =>
    (await json<{ name: string; value: number }[]>("configs", "--describe", "--client", "shop")).map(
      ({ name, value }) => [name, value],
    );
  assert.deepEqual(await limits(), [["consumer_byte_rate", 1000]]);
  await samsa("configs", "alter", "client", "shop", "--delete-config", "consumer_byte_rate");
  assert.deepEqual(await limits(), []);
});

test("lines sent with samsa produce are printed unchanged by samsa consume, with keys and headers", async () => {
  const input = "trace:7,trace:6,2:b,1:a\tk1\tone\r\ntrace:8\tk2\ttwo";
  const properties = ["--property", "parse.key=true", "--reader-property", "parse.headers=true"];
  await samsa("topics", "create", "lines", "--partitions", "1");
  assert.equal((await call({ input }, ["produce", "lines", ...properties])).stderr, "");
  const raw = Buffer.from([0x1b, 0x5b, 0x33, 0x31, 0x6d, 0xff]);
  await call({ input: raw }, ["produce", "lines", "--compression-codec", "zstd"]);
  const read = ["consume", "lines", "--from-beginning", "--max-messages", "3"];
  const printed = ["print.key", "print.headers", "print.offset"].flatMap((key) => ["--property", `${key}=true`]);
  const { output, stderr } = await call({}, [...read, ...printed]);
  const lines = "Offset:0\ttrace:7,trace:6,2:b,1:a\tk1\tone\nOffset:1\ttrace:8\tk2\ttwo\nOffset:2\tNO_HEADERS\tnull\t";
  assert.deepEqual(output, Buffer.concat([Buffer.from(lines), raw, Buffer.from("\n")]));
  assert.equal(stderr, "Processed a total of 3 messages");
  const shown = await call({ isOutputTty: true }, [
    "consume",
    "lines",
    "--partition",
    "0",
    "--offset",
    "2",
    "--max-messages",
    "1",
  ]);
  assert.equal(shown.output.toString(), "\\u001b[31m\\xff\n");
  const records = (await samsa(...read, "--json")).output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as { value: unknown });
  assert.deepEqual(
    records.map(({ value }) => value),
    ["one", "two", { base64: raw.toString("base64") }],
  );
  const withLongTimeout = await samsa(...read, "--timeout-ms", String(2 ** 32));
  assert.equal(withLongTimeout.output.trim().split("\n").length, 3);
  const none = await samsa("consume", "lines", "--timeout-ms", "50");
  assert.deepEqual([none.code, none.output], [0, ""]);
});

test("samsa groups shows the lag in records and in time, and resets offsets", async () => {
  await samsa("topics", "create", "bills", "--partitions", "1");
  await call({ input: "a\nb\nc\nd\n" }, ["produce", "bills"]);
  await samsa("consume", "bills", "--group", "billing", "--from-beginning", "--max-messages", "1");
  const [group] = await json<{ groupId: string; lag: number; waitingMs: number }[]>("groups");
  assert.deepEqual([group?.groupId, group?.lag], ["billing", 3]);
  assert(group !== undefined && group.waitingMs > 0);
  const [titles, line] = (await samsa("groups", "describe", "billing")).output
    .split("\n")
    .map((each) => each.split(/ +/));
  assert.deepEqual(titles?.slice(0, 7), [
    "GROUP",
    "TOPIC",
    "PARTITION",
    "CURRENT-OFFSET",
    "LOG-END-OFFSET",
    "LAG",
    "WAITING",
  ]);
  assert.deepEqual(line?.slice(0, 6), ["billing", "bills", "0", "1", "4", "3"]);
  const reset = ["groups", "reset-offsets", "billing", "--topic", "bills"];
  const dry = await samsa(...reset, "--to-latest");
  assert.match(dry.output, /billing {2}bills {10}0 {11}4\n$/);
  assert.equal(dry.stderr, "Dry run: nothing was changed. --execute applies the change.");
  for (const [how, offset] of [
    [["--shift-by", "1"], 2],
    [["--to-offset", "3"], 3],
    [["--by-duration", "PT1H"], 0],
    [["--to-datetime", "2100-01-01T00:00:00.000"], 4],
    [["--to-earliest"], 0],
  ] as const) {
    await samsa(...reset, ...how, "--execute");
    const [now] = await json<{ offset: number }[]>("groups", "describe", "billing");
    assert.equal(now?.offset, offset, how.join(" "));
  }
  assert.equal((await samsa("groups", "delete", "billing")).output, "Deleted group billing.\n");
  assert.equal((await samsa("groups", "list")).output, "");
});

test("with many groups, samsa groups shows those with the largest lag in its table, and all groups in output for scripts", async () => {
  await samsa("topics", "create", "crowded", "--partitions", "2");
  await call({ input: "a\n".repeat(30) }, ["produce", "crowded"]);
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  const { groups, records } = kafka.admin();
  const partitions = [0, 1].map((partition) => ({ topic: "crowded", partition }));
  const ends = (await records.offsets(partitions, "latest")).map((end) => ({ ...end, offset: end.offset ?? 0 }));
  const written = ends.findIndex(({ offset }) => offset === 30);
  const names = Array.from({ length: 25 }, (_, index) => `crowd-${String(index).padStart(2, "0")}`);
  // Topics later in the alphabet have more lag.
  for (const [index, name] of names.entries())
    await groups.alterOffsets(name, [{ topic: "crowded", partition: written, offset: 30 - index }]);
  const tableLines = (await call({ isOutputTty: true }, ["groups"])).output.toString().trimEnd().split("\n");
  assert.deepEqual(
    tableLines.slice(1, -1).map((line) => line.split(/ +/)[0]),
    names.toReversed().slice(0, 20),
  );
  assert.match(tableLines.at(-1) ?? "", /^25 groups, 24 of them with a total lag of 300 records/);
  const all = (await call({ isOutputTty: true }, ["groups", "--all-groups"])).output.toString();
  assert.equal(all.trimEnd().split("\n").length, 26);
  const scripts = await json<{ groupId: string; lag: number; waitingMs: number }[]>("groups");
  assert.deepEqual(
    scripts.map(({ groupId, lag }) => [groupId, lag]),
    names.map((name, index) => [name, index]),
  );
  assert(scripts.every(({ lag, waitingMs }) => lag > 0 === waitingMs > 0));
  assert.equal((await samsa("groups")).output.trimEnd().split("\n")[1]?.split(/ +/)[0], names[0]);
  await groups.delete(names);
  await kafka.close();
});

test("samsa groups remove-member removes a member by its id", async () => {
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  await samsa("topics", "create", "removals", "--partitions", "1");
  await call({ input: "a\n" }, ["produce", "removals"]);
  const consumer = kafka.consumer({ group: "leavers", topics: "removals", from: "earliest", autoCommit: false });
  for await (const _ of consumer) break;
  const [member] = await json<{ memberId: string }[]>("groups", "describe", "leavers", "--members");
  const removed = await samsa("groups", "remove-member", "leavers", "--member", member?.memberId ?? "");
  assert.equal(removed.output, `Removed member ${member?.memberId}.\n`);
  assert.match((await samsa("groups", "remove-member", "leavers")).stderr, /Missing --member/);
  await kafka.close();
  await samsa("groups", "delete", "leavers");
});

/** A member of a Kafka Streams group, with raw requests. */
async function joinStreamsGroup(groupId: string, memberId: string, topic: string): Promise<void> {
  const sizes = { pool: createBufferPool({ bytesMax: 0 }), frameBytesMax: 1_000_000, inFlightMax: 1 };
  const world = createRealWorld({ logger: silentLogger });
  const client = await connectFrameClient(world, { host: "127.0.0.1", port: node.port, clientId: "totals", ...sizes });
  const api = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse };
  const subtopologies = [{ subtopologyId: "0", sourceTopics: [topic] }];
  const { message, frame } = await client.call(api, 0, {
    ...{ groupId, memberId, memberEpoch: 0, rebalanceTimeoutMs: 60_000, processId: "process" },
    ...{ topology: { epoch: 0, subtopologies }, activeTasks: [], standbyTasks: [], warmupTasks: [] },
  });
  assert.equal(message.errorCode, 0);
  frame.release();
  client.close();
}

test("describing a streams group shows its threads, their tasks and the lag", async () => {
  await samsa("topics", "create", "paid", "--partitions", "2");
  await call({ input: "a\nb\n" }, ["produce", "paid"]);
  const { stderr } = await samsa("configs", "alter", "group", "totals", "streams.initial.rebalance.delay.ms=0");
  assert.equal(stderr, "");
  await samsa("groups", "reset-offsets", "totals", "--topic", "paid", "--to-earliest", "--execute");
  await joinStreamsGroup("totals", "thread", "paid");
  const [group] = await json<{ type: string; state: string; lag: number }[]>("groups");
  assert.deepEqual([group?.type, group?.state, group?.lag], ["streams", "Stable", 2]);
  const positions = await json<{ partition: number; memberId: string }[]>("groups", "describe", "totals");
  assert.deepEqual(
    positions.map(({ partition, memberId }) => [partition, memberId]),
    [
      [0, "thread"],
      [1, "thread"],
    ],
  );
  const { output } = await samsa("groups", "describe", "totals", "--members");
  const [titles, thread] = output.split("\n").map((line) => line.trim().split(/ +/));
  assert.deepEqual(titles?.slice(-3), ["#PARTITIONS", "ACTIVE-TASKS", "STANDBY-TASKS"]);
  assert.deepEqual(thread?.slice(-3), ["2", "0:0,1", "-"]);
});

test("samsa offsets lists offsets, and samsa delete-records takes its offsets from arguments or a JSON file", async () => {
  await samsa("topics", "create", "old", "--partitions", "1");
  await call({ input: "a\nb\nc\nd\n" }, ["produce", "old"]);
  assert.equal(
    (await samsa("delete-records", "old:0:1")).output,
    "TOPIC  PARTITION  LOW-WATERMARK\nold            0              1\n",
  );
  const file = join(directory, "offsets.json");
  writeFileSync(file, '{"partitions": [{"topic": "old", "partition": 0, "offset": 2}], "version": 1}');
  await samsa("delete-records", "--offset-json-file", file);
  assert.deepEqual(await json("offsets", "old"), [{ topic: "old", partition: 0, earliest: 2, latest: 4, records: 2 }]);
  assert.deepEqual(await json("offsets", "--topic", "old", "--time", "-2"), [
    { topic: "old", partition: 0, offset: 2 },
  ]);
  const half = await samsa("delete-records", "old:0:3", "none:0:1");
  assert.deepEqual([half.code, half.stderr], [1, "topic none does not exist"]);
  assert.match(half.output, / 3\n$/);
});

test("samsa's commands describe transactions, log directories, the cluster and its features", async () => {
  assert.equal((await samsa("transactions", "find-hanging")).code, 0);
  assert.match(
    (await samsa("transactions", "abort", "--topic", "orders", "--partition", "0", "--start-offset", "5")).stderr,
    /^No open transaction starts at offset 5/,
  );
  assert.match((await samsa("log-dirs")).output, /^BROKER {2}DIRECTORY +REPLICAS +SIZE +FREE +VOLUME {2}CORDONED\n/);
  const replicas = await json<{ topic: string }[]>("log-dirs", "--describe", "--topic-list", "orders");
  assert.deepEqual(
    replicas.map(({ topic }) => topic),
    ["orders", "orders"],
  );
  const file = join(directory, "client.properties");
  writeFileSync(file, "client.id=tests\n");
  for (const name of ["--config", "--command-config"])
    assert.match((await samsa("cluster", "cluster-id", name, file)).output, /^Cluster ID: \S{22}\n$/);
  writeFileSync(file, "security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI\n");
  assert.match((await samsa("cluster", "--command-config", file)).stderr, /^sasl\.mechanism=GSSAPI is not supported;/);
  assert.match((await samsa("features")).output, /^metadata\.version +7 +33 +30$/m);
});

test("samsa reassign with a reassignment JSON file moves a replica to another log directory of its broker", async () => {
  const directories = ["a", "b"].map((name) => join(directory, name));
  await using two = await startNode({ topics: { orders: 1 }, properties: { "log.dirs": directories.join() } });
  const of = async (...args: string[]) => (await call({ brokers: two.bootstrapServers }, args)).output.toString();
  const directoryOf = async () => {
    const [replica] = JSON.parse(await of("log-dirs", "describe", "orders", "--json")) as { path: string }[];
    return replica?.path;
  };
  const before = await directoryOf();
  const other = directories.find((path) => path !== before) ?? "";
  const file = join(directory, "places.json");
  const move = async (path: string, ...more: string[]): Promise<string> => {
    const partitions = [{ topic: "orders", partition: 0, replicas: [1], log_dirs: [path] }];
    writeFileSync(file, JSON.stringify({ version: 1, partitions }));
    return of("reassign", "execute", "--reassignment-json-file", file, ...more);
  };
  const verify = async () =>
    call({ brokers: two.bootstrapServers }, ["reassign", "verify", "--reassignment-json-file", file]);
  const result = await move(other);
  while (!(await verify()).output.toString().endsWith("done\n"));
  assert.equal(await directoryOf(), other);

  const [, , wayBack = ""] = result.split("\n");
  writeFileSync(file, wayBack);
  await of("reassign", "execute", "--reassignment-json-file", file);
  while (!(await verify()).output.toString().endsWith("done\n"));
  assert.equal(await directoryOf(), before);

  const moveRate = async () => {
    const { output } = await call({ brokers: two.bootstrapServers }, ["configs", "describe", "broker", "1", "--json"]);
    const settings = JSON.parse(output.toString()) as { name: string; value: string }[];
    return settings.find(({ name }) => name === "replica.alter.log.dirs.io.max.bytes.per.second")?.value;
  };
  await move("/no/such", "--replica-alter-log-dirs-throttle", "1000000");
  assert.equal(await moveRate(), "1000000");
  const { output, stderr } = await verify();
  assert.match(output.toString(), / elsewhere\n$/);
  assert.equal(stderr, "orders-0 on broker 1 is not being moved to /no/such.\nRemoved the throttles.");
  assert.equal(await moveRate(), undefined);
});

test("samsa api-versions lists the brokers' supported APIs in the format of kafka-broker-api-versions.sh", async () => {
  const { output } = await samsa("api-versions");
  const lines = output.split("\n");
  assert.equal(lines[0], `${node.bootstrapServers} (id: 1 rack: null isFenced: false) -> (`);
  assert.equal(lines[1], "\tProduce(0): 0 to 13 [usable: 13],");
  assert(lines.includes("\tListPartitionReassignments(46): 0 [usable: 0],"));
  assert.deepEqual(lines.slice(-2), [")", ""]);
});

test("invoked as kafka-*.sh, commands print the columns and separators of Kafka's tools", async () => {
  await samsa("topics", "create", "counted", "--partitions", "2");
  await call({ input: "a\nb\nc\n" }, ["produce", "counted"]);
  const printed = async (...args: string[]) => (await call({ isForKafkaScripts: true }, args)).output.toString();
  const ends = (await printed("offsets", "--topic", "counted")).trim().split("\n");
  assert.deepEqual(
    ends.map((line) => line.replace(/\d+$/, "N")),
    ["counted:0:N", "counted:1:N"],
  );
  assert.equal(
    ends.reduce((sum, line) => sum + Number(line.split(":")[2]), 0),
    3,
  );
  const described = await printed("topics", "--describe", "--topic", "counted");
  assert.match(described, /^Topic: counted\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: /);
  assert.equal(described.match(/^\tTopic: counted\tPartition: \d\tLeader: 1\t/gm)?.length, 2);
  const directories = await printed("log-dirs", "--describe", "--topic-list", "counted");
  const { brokers } = JSON.parse(directories.split("\n")[2] ?? "");
  assert.deepEqual(brokers[0].logDirs[0].partitions.map(({ partition }: { partition: string }) => partition).sort(), [
    "counted-0",
    "counted-1",
  ]);
});

test("samsa configs fails when it is asked to delete an unknown setting", async () => {
  await samsa("topics", "create", "kept", "--config", "retention.ms=7200000");
  const misspelt = await samsa("configs", "alter", "--topic", "kept", "--delete-config", "retention.m");
  assert.deepEqual(misspelt, {
    code: 1,
    output: "",
    stderr: "Unknown setting retention.m; did you mean retention.ms?",
  });
  assert.match((await samsa("configs", "describe", "topic", "kept")).output, /retention\.ms +7200000/);
  const quota = await samsa("configs", "alter", "client", "shop", "--delete-config", "producer_bytes_rate");
  assert.equal(quota.stderr, "Unknown setting producer_bytes_rate; did you mean producer_byte_rate?");
  const taken = await samsa("configs", "alter", "--topic", "kept", "--delete-config", "retention.ms");
  assert.deepEqual(taken, { code: 0, output: "Updated the configuration of topic kept.\n", stderr: "" });
});

test("samsa groups describe prints a group without partitions, such as a Kafka Connect group", async () => {
  const client = await connectFrameClient(createRealWorld({ logger: silentLogger }), {
    host: "127.0.0.1",
    port: node.port,
    pool: createBufferPool({ bytesMax: 1_048_576 }),
    frameBytesMax: 1_048_576,
    inFlightMax: 1,
  });
  const api = { request: joinGroupRequest, response: joinGroupResponse };
  const protocols = [{ name: "compatible", metadata: Buffer.alloc(0) }];
  const request = { groupId: "connect-cluster", sessionTimeoutMs: 10_000, protocolType: "connect", protocols };
  (await client.call(api, 0, request)).frame.release();
  const { code, output, stderr } = await samsa("groups", "describe", "connect-cluster");
  assert.deepEqual([code, output], [0, ""]);
  assert.match(
    stderr,
    /^Group connect-cluster \(\w+, 1 member\) has no committed offsets and no assigned partitions\./,
  );
  client.close();
});

test("samsa groups validates a subscription regex by the broker's rules", async () => {
  const [valid, invalid] = [
    await samsa("groups", "--validate-regex", "a.*"),
    await samsa("groups", "--validate-regex", "a("),
  ];
  assert.deepEqual(valid, { code: 0, output: "The regular expression `a.*` is valid.\n", stderr: "" });
  assert.equal(invalid.code, 1);
  assert.match(invalid.stderr, /^The regular expression `a\(` is invalid: /);
});

test("--replica-assignment adds its topic to the placed ones, if the balancer is enabled", async () => {
  const place = (topic: string) => samsa("topics", "create", topic, "--replica-assignment", "1,1");
  const key = "samsa.balancer.placed.topics";
  assert.equal((await place("unbalanced")).stderr, "");
  await samsa("configs", "alter", "--broker-defaults", "samsa.balancer.enable=true", `${key}=own`);
  assert.match((await place("placed")).stderr, /^Added placed to samsa.balancer.placed.topics/);
  await samsa("topics", "create", "movable");
  assert.match((await samsa("configs", "describe", "--broker-defaults")).output, /own,placed\s/);
});
