/**
 * Compares Samsa's commands with Apache Kafka's tools on one cluster: with the same arguments they have the same
 * effects and output.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { run } from "../processes.ts";
import {
  brokerUnderTest,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { normalizeToolOutput, runTools } from "./tool-transcript.ts";

const kafkaScript = join(import.meta.dirname, "../../../../packages/samsa/container/opt/kafka/bin/kafka-tool");

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode();
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

async function samsa(call: string, input = ""): Promise<string> {
  const [name = "", ...args] = call.split(" ");
  const [command, all] = samsaCommand([name, "--bootstrap-server", setup.bootstrap, ...args]);
  const { stdout } = await run(command, all, { input });
  return stdout.toString();
}

async function json<Value>(call: string): Promise<Value> {
  return JSON.parse(await samsa(`${call} --json`)) as Value;
}

/** All calls must succeed. */
async function kafka(...calls: string[]): Promise<string[]> {
  const outputs = await runTools(calls, setup);
  return outputs.map((output, index) => {
    assert(output.endsWith("exit 0\n"), `${calls[index]}\n${output}`);
    return output.slice(0, -"exit 0\n".length);
  });
}

const lines = (text: string) => text.trim().split("\n");

test("samsa topics and kafka-topics create equal topics and describe them identically", async () => {
  const settings = "--partitions 2 --config retention.ms=7200000 --config cleanup.policy=compact,delete";
  await samsa(`topics --create --topic ours ${settings}`);
  const [, described = "", listed] = await kafka(
    `kafka-topics --create --topic theirs ${settings}`,
    "kafka-topics --describe",
    "kafka-topics --list",
  );
  const linesOf = (topic: string) =>
    lines(described)
      .filter((line) => line.includes(`Topic: ${topic} `))
      .map((line) => line.replaceAll(topic, "").replace(/TopicId: \S+/, ""))
      .sort();
  assert.equal(linesOf("ours").length, 3);
  assert.deepEqual(linesOf("ours"), linesOf("theirs"));
  assert.equal(await samsa("topics --list"), listed);
  const [theirs] = await json<{ configs: unknown }[]>("topics --describe --topic theirs");
  assert.deepEqual(theirs?.configs, { "cleanup.policy": "compact,delete", "retention.ms": "7200000" });
});

test("Samsa's and Kafka's console consumers print what the other's console producer wrote", async () => {
  const input = "h:1\tk1\tone\nh:2,i:3\tk2\ttwo\n";
  const parse = "--reader-property parse.key=true --reader-property parse.headers=true";
  await samsa(`produce --topic ours ${parse}`, input);
  const options = `--bootstrap-server ${setup.bootstrap} --topic theirs ${parse}`.split(" ");
  await kafkaTool("org.apache.kafka.tools.ConsoleProducer", options, { input });
  const keys = ["print.key", "print.headers", "print.partition", "print.offset"];
  const print = keys.map((key) => `--formatter-property ${key}=true`).join(" ");
  const read = `--from-beginning --max-messages 2 ${print}`;
  const ours = await samsa(`consume --topic theirs ${read}`);
  assert.equal(lines(ours).length, 2);
  // Both producers choose the same partitions for the keys.
  const [theirs = ""] = await kafka(`kafka-console-consumer --topic ours ${read}`);
  assert.deepEqual(
    lines(theirs)
      .filter((line) => line.startsWith("Partition:"))
      .sort(),
    lines(normalizeToolOutput(ours)).sort(),
  );
});

test("Samsa's and Kafka's commands report the same offsets, settings and sizes", async () => {
  await samsa(
    "configs --alter --topic ours --add-config cleanup.policy=[compact],segment.ms=5000 --delete-config retention.ms",
  );
  const [offsets = "", configs = "", directories = ""] = await kafka(
    "kafka-get-offsets --time latest",
    "kafka-configs --describe --topic ours",
    "kafka-log-dirs --describe --topic-list ours",
  );
  const latest = await json<{ topic: string; partition: number; offset: number }[]>("offsets --time latest");
  const specs = latest.map(({ topic, partition, offset }) => `${topic}:${partition}:${offset}`);
  assert.deepEqual(lines(offsets).sort(), specs.sort());
  const own = await json<{ name: string; value: string }[]>("configs --describe --topic ours");
  const theirs = [...configs.matchAll(/^(\S+=\S+) sensitive=/gm)].map(([, setting]) => setting);
  assert.deepEqual(theirs.sort(), own.map(({ name, value }) => `${name}=${value}`).sort());
  const replicas = await json<{ partition: number; sizeInBytes: number }[]>("log-dirs --describe --topic-list ours");
  assert.equal(replicas.length, 2);
  for (const { partition, sizeInBytes } of replicas)
    assert(directories.includes(`"partition":"ours-${partition}","size":${sizeInBytes},`), directories);
});

/** Removes the column with the time since the oldest unread record, which Kafka's tool does not have. */
function withoutWaiting(table: string): string {
  const rows = lines(table).map((line) => line.trim().split(/ {2,}/));
  const column = rows[0]?.indexOf("WAITING") ?? -1;
  return rows.map((row) => row.filter((_, index) => index !== column).join(" ")).join("\n");
}

test("Samsa's and Kafka's commands describe groups and reset their offsets identically", async () => {
  await samsa("consume --topic ours --group billing --from-beginning --max-messages 1");
  const views = ["--offsets", "--offsets --verbose", "--state", "--state --verbose"];
  const goals = ["--to-earliest", "--to-latest", "--to-current", "--to-offset 1", "--shift-by -1"];
  const calls = [
    ...views.map((view) => `--describe --group billing ${view}`),
    ...goals.map((goal) => `--reset-offsets --group billing --topic ours --dry-run ${goal}`),
  ];
  const outputs = await kafka(...calls.map((call) => `kafka-consumer-groups ${call}`));
  for (const [index, call] of calls.entries()) {
    const ours = normalizeToolOutput(
      withoutWaiting(await samsa(`groups ${call}`)).replaceAll(setup.bootstrap, "BROKER"),
    );
    const table = lines(outputs[index] ?? "").filter((line) => /^(GROUP|billing) /.test(line));
    assert.deepEqual(lines(ours).sort(), table.sort(), call);
  }
  await samsa("groups --reset-offsets --group billing --topic ours --to-latest --execute");
  const [moved = ""] = await kafka("kafka-consumer-groups --describe --group billing");
  for (const line of lines(moved).filter((each) => each.startsWith("billing "))) assert.match(line, / 0 - - -$/);
});

/** Calls the command by the name of Kafka's script, as in the container image. */
async function underKafkasName(call: string): Promise<string> {
  const [name = "", ...args] = call.split(" ");
  const folder = mkdtempSync(join(tmpdir(), "samsa-kafka-names-"));
  try {
    symlinkSync(kafkaScript, join(folder, `${name}.sh`));
    const [command, all] = samsaCommand([]);
    writeFileSync(join(folder, "samsa"), `#!/bin/sh\nexec '${[command, ...all].join("' '")}' "$@"\n`, { mode: 0o755 });
    const env = { PATH: `${folder}:${process.env.PATH}` };
    const { stdout } = await run(join(folder, `${name}.sh`), ["--bootstrap-server", setup.bootstrap, ...args], { env });
    return normalizeToolOutput(stdout.toString().replaceAll(setup.bootstrap, "BROKER"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("Samsa's commands print the same as Kafka's scripts when called by their names", async () => {
  await samsa("topics create printed --partitions 2 --config retention.ms=7200000");
  await samsa("produce printed", "a\nb\nc\n");
  await samsa("consume printed --group printing --from-beginning --max-messages 3");
  const calls = [
    "kafka-topics --list",
    "kafka-topics --describe --topic printed",
    "kafka-get-offsets --topic printed",
    "kafka-get-offsets --topic printed --time -2",
    "kafka-log-dirs --describe --topic-list printed",
    "kafka-consumer-groups --list",
    "kafka-consumer-groups --describe --group printing",
    "kafka-consumer-groups --describe --group printing --members",
    "kafka-consumer-groups --describe --group printing --state",
    "kafka-consumer-groups --reset-offsets --to-earliest --group printing --topic printed --dry-run",
    "kafka-configs --describe --entity-type topics --entity-name printed",
    "kafka-configs --alter --entity-type topics --entity-name printed --add-config retention.ms=7200000",
    "kafka-metadata-quorum describe --replication",
    "kafka-features describe",
    "kafka-transactions list",
  ];
  const theirs = await kafka(...calls);
  // Removes what changes by itself (the end of the metadata log) and newer feature levels, which the tools name
  // differently.
  const still = (text: string) =>
    text
      .replaceAll(/Epoch: \d+/g, "")
      .replaceAll(/UNKNOWN \d+|4\.4-IV\d/g, "<newest>")
      .replaceAll(/ Elr:( N\/A)? LastKnownElr:( N\/A)?/g, "")
      .replaceAll(/(?<=^1 \S{22}) \d+ 0 <time> <time>/gm, "");
  for (const [index, call] of calls.entries()) {
    // Kafka's tool lists groups in the order of their hashes.
    const lines = (text: string) => (call === "kafka-consumer-groups --list" ? text.split("\n").sort() : text);
    assert.deepEqual(lines(still(await underKafkasName(call))), lines(still(theirs[index] ?? "")), call);
  }
});
