/** `samsa apply` with a real node: the plan, its effects, and invalid files. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";
import { parseClusterSpecFile } from "./cluster-file.ts";

let node: RunningNode;
const directory = mkdtempSync(join(tmpdir(), "samsa-apply-"));
const path = join(directory, "cluster.yaml");

before(async () => {
  const properties = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  };
  node = await startNode({ topics: { unlisted: 2 }, properties });
});

after(async () => {
  await node?.stop();
  rmSync(directory, { recursive: true });
});

async function samsa(...args: string[]) {
  const result = await callCommand({ brokers: node.bootstrapServers }, args);
  return { ...result, output: result.output.toString(), stderr: result.stderr.replaceAll(path, "FILE") };
}

function apply(content: string | Buffer, ...args: string[]) {
  writeFileSync(path, content);
  return samsa("apply", path, ...args);
}

const exported = async () => (await samsa("apply", "--export")).output;
const matches = { code: 0, output: "The cluster matches the file.\n", stderr: "" };
const shop = `topics:
  007:
    partitions: 2
    replication-factor: 1
    configs:
      cleanup.policy: compact,delete
      max.compaction.lag.ms: 9223372036854775806
      retention.ms: -1
      samsa.table.columns: "absent"
  unlisted:
    partitions: 2
acls:
  - principal: User:müller
    topic: "*"
    operations: [DESCRIBE, READ]
  - principal: User:no
    group: shop-
    prefixed: true
    operations: [ALL]
    permission: DENY
    host: 10.0.0.1
quotas:
  - user: "<default>"
    producer_byte_rate: 5
  - user: <default>
    client-id: shop
    request_percentage: 12.5
`;

test("samsa apply changes the cluster only with --yes, and --export then prints the same file", async () => {
  const empty = await exported();
  assert.deepEqual(await apply(empty), matches);
  const unconfirmed = await apply(shop);
  assert.deepEqual([unconfirmed.code, unconfirmed.stderr], [1, "Nothing was changed. --yes applies the plan."]);
  assert.match(unconfirmed.output, /^\+ topic 007\n {4}partitions: 2\n/);
  assert.equal((await apply(shop, "--dry-run", "--yes")).code, 0);
  assert.equal(await exported(), empty);
  assert.equal(JSON.parse((await apply(shop, "--yes", "--json")).output).appliedCount, 6);
  assert.equal(await exported(), shop);
  assert.match((await samsa("apply", path, "--export")).stderr, /FILE already exists/);
  await samsa("apply", `${path}.new`, "--export");
  assert.equal(readFileSync(`${path}.new`, "utf8"), shop);
});

test("samsa apply reads files with a BOM, CRLF or UTF-16 alike, and refuses Latin-1 with the line number", async () => {
  const windows = `\ufeff${shop.replaceAll("\n", "\r\n")}`;
  for (const content of [windows, Buffer.from(windows, "utf16le"), Buffer.from(windows, "utf16le").swap16()])
    assert.deepEqual(await apply(content), matches);
  assert.match((await apply(Buffer.from(shop, "latin1"))).stderr, /^FILE:13: The text is not valid UTF-8/);
});

test("samsa apply reports all errors of a file with line numbers, including the cluster's errors, and changes nothing", async () => {
  const invalid = `topics:
  valid:
  unlisted:
    partitions: 1
  wide:
    replication-factor: 3
  typo:
    partitons: 3
    configs:
      retention.mss: 1
      retention.ms: 7d
acls:
  - principal: mia
    topic: a
    operations: [REED]
quotas:
  - ip: 10.0.0.1
    producer_byte_rate: 1
`;
  const { code, stderr } = await apply(invalid, "--yes");
  assert.equal(code, 1);
  assert.deepEqual(stderr.match(/(?<=^FILE:)\d+/gm)?.map(Number), [3, 5, 8, 10, 11, 13, 15, 17], stderr);
  assert.match(stderr, /FILE:8: Unknown key partitons; did you mean partitions\?/);
  assert.equal(await exported(), shop);
});

test("samsa apply reports syntax errors, duplicate keys, contradictions and empty files with a line number", () => {
  const lines = (text: string) => parseClusterSpecFile(text).errors.map(({ line }) => line);
  const acl = "  - { principal: User:a, topic: a, operations: READ";
  assert.deepEqual(lines("topics:\n  a:\n  a: absent\n"), [3]);
  assert.deepEqual(lines("topics:\n\ta:\n"), [2]);
  assert.deepEqual(lines("topics:\n---\nacls:\n"), [2]);
  assert.deepEqual(lines(`acls:\n${acl} }\n${acl}, absent: true }\n`), [3]);
  assert.deepEqual(lines("topics:\n  a:\n    configs:\n      cleanup.policy:\n"), [4]);
  assert.deepEqual(lines(""), [1]);
  assert.deepEqual(lines("topics:\n  a: &same { partitions: 2 }\n  b: *same\n"), []);
});

test("samsa apply deletes only resources that are marked as absent, and warns that a shorter retention deletes records", async () => {
  const shorter = await apply("topics:\n  007:\n    configs:\n      retention.ms: absent\n", "--yes");
  assert.match(
    shorter.output,
    /retention.ms: -1 -> absent\n {4}LOSS: records beyond retention.ms=604800000 are deleted/,
  );
  assert.equal(await exported(), shop.replace("      retention.ms: -1\n", ""));
  const absent = `topics:
  007: absent
acls:
  - { principal: User:müller, topic: "*", operations: read, absent: true }
quotas:
  - { user: <default>, client-id: shop, absent: true }
`;
  assert.match((await apply(absent, "--yes")).output, /^- topic 007\n {4}LOSS: all its records\n.*Changes applied: 3/s);
  const rest = shop
    .replace(/ {2}007:.*?(?= {2}unlisted)/s, "")
    .replace(", READ", "")
    .replace(/ {2}- user: <default>.*/s, "");
  assert.equal(await exported(), rest);
  assert.deepEqual(await apply(absent), matches);
});

test("apply and topics alter add partitions to a compacted topic only with --move-keys", async () => {
  await samsa("topics", "create", "members", "--config", "cleanup.policy=compact");
  const file = "topics:\n  members:\n    partitions: 2\n";
  assert.match(
    (await apply(file, "--yes")).stderr,
    /^FILE:2: Topic members is compacted.*--move-keys.*\nNothing was changed/,
  );
  assert.match((await apply(file, "--yes", "--move-keys")).output, /partitions: 1 -> 2[\s\S]*Changes applied: 1/);
  const alter = ["topics", "alter", "members", "--partitions", "3"];
  assert.match((await samsa(...alter)).stderr, /members is compacted[\s\S]*--move-keys/);
  assert.equal((await samsa(...alter, "--move-keys")).output, "Topic members has 3 partitions.\n");
});
