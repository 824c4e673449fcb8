/** `samsa start --diskless` as users meet it: moving in and out, the servers, a deployment, and what is refused. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { run } from "../processes.ts";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { DisklessHosts } from "./diskless-hosts.ts";

async function samsa(hosts: DisklessHosts, args: readonly string[], exitCode = 0): Promise<string> {
  const { stdout, stderr } = await run(...samsaCommand(args), { cwd: hosts.folder, exitCodes: [exitCode] });
  return stdout.toString() + stderr;
}

/** The committed records with their offsets, and the offsets of the group. */
async function contentOf(bootstrap: string): Promise<unknown> {
  await using kafka = new Kafka({ brokers: bootstrap, timeoutMs: 120_000, logger: silentLogger });
  const records: unknown[] = [];
  for await (const { offset, timestamp, value } of kafka.consumer({
    topics: "orders",
    from: "earliest",
    value: text,
  })) {
    records.push([offset, timestamp, value]);
    if (value === "last") break;
  }
  return { records, offsets: (await kafka.admin().groups.offsets("billing")).map(({ offset }) => offset) };
}

test("Apache Kafka serves the same records and offsets from a directory restored from a diskless node's object store", async () => {
  await using hosts = await DisklessHosts.create();
  const settings = { "log.dirs": join(hosts.folder, "ordinary"), "offsets.topic.num.partitions": "2" };
  const ordinary = await hosts.start({ settings }, []);
  await using kafka = new Kafka({ brokers: ordinary.bootstrap, logger: silentLogger });
  await kafka.producer().send("orders", { value: "before the upload" });
  assert.equal(await ordinary.daemon.end("SIGTERM"), 0);
  const uploaded = await hosts.start({ settings });
  const producer = kafka.producer({ transactionalId: "payer" });
  await producer.transaction((each) => each.send("orders", { value: "committed" }));
  const aborted = producer.transaction(async (each) => {
    await each.send("orders", { value: "aborted" });
    throw new Error("abort");
  });
  await assert.rejects(aborted, /abort/);
  await kafka.producer().send("orders", { value: "last" });
  await kafka.admin().groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 2 }]);
  const expected = await contentOf(uploaded.bootstrap);
  assert.match(JSON.stringify(expected), /before the upload.*committed.*last.*"offsets":\[2\]/);

  const setup = await setUpNode({ quorum: "standalone", formatBy: "samsa" });
  try {
    const restore = (directory: string, code = 0) =>
      samsa(hosts, ["remote-storage", "restore", hosts.store, directory], code);
    assert.match(await restore(setup.logDirectory, 1), /is not empty. Nothing was deleted/);
    const restored = join(hosts.folder, "restored");
    assert.match(await restore(restored), /Restored \d+ files/);
    await kafka.producer().send("orders", { value: "the restore has fenced nobody" });
    await uploaded.daemon.end("SIGKILL");
    assert.match(await samsa(hosts, hosts.argsOf({ settings }), 1), /is the cache of a diskless node/);
    const beside = [...hosts.argsOf({ settings: { "log.dirs": restored } }), ...hosts.disklessArgs];
    assert.match(await samsa(hosts, beside, 1), /is not a cache, and .* already has a journal. Nothing was deleted/);
    const apache = await startBroker("apache-kafka", setup, { "log.dirs": restored });
    assert.deepEqual(await contentOf(setup.bootstrap).finally(() => apache.kill()), expected);
  } finally {
    removeSetup(setup);
  }
});

test("ACLs, schemas, connectors, SQL and tables survive the kill of a diskless node with all local files deleted", async () => {
  await using hosts = await DisklessHosts.create();
  const names = ["registry", "connect", "sql", "tables"];
  const ports = await freePorts(names.length);
  const [registry, connect, sql] = ports.map((port) => `http://127.0.0.1:${port}`);
  const inbox = join(hosts.folder, "inbox");
  mkdirSync(inbox);
  writeFileSync(join(inbox, "orders.csv"), "id,city\n1,Oslo\n2,Oslo\n");
  const settings = {
    ...Object.fromEntries(names.map((name, index) => [`samsa.${name}.port`, String(ports[index])])),
    "samsa.diskless.interval.ms": "20",
    "samsa.tables.commit.interval.ms": "200",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  };
  const start = () => hosts.start({ settings, args: ["--files", inbox] });
  const first = await start();
  const command = (line: string, ...rest: string[]) =>
    samsa(hosts, [...line.split(" "), ...rest, "--bootstrap-server", first.bootstrap]);
  const request = async (url: string, body?: unknown): Promise<string> => {
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    return (await fetch(url, body === undefined ? {} : post)).text();
  };
  const eventually = async (read: () => Promise<string>, pattern: RegExp): Promise<void> => {
    for (const endMs = Date.now() + 120_000; !pattern.test(await read()); await sleep(500))
      if (Date.now() > endMs) assert.match(await read(), pattern);
  };
  const count = () => request(`${sql}/query`, { ksql: "SELECT n FROM cities WHERE city = 'Oslo';" });
  const tables = () => command("tables --json");
  await command("topics create orders --table");
  await command("acls add --allow-principal User:anna --operation read --topic orders");
  assert.match(await request(`${registry}/subjects/prices-value/versions`, { schema: '"string"' }), /"id":1/);
  await command("connect add orders-in file-source file=orders.csv topic=orders");
  const ksql = `CREATE STREAM orders (city VARCHAR) WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON');
    CREATE TABLE cities AS SELECT city, COUNT(*) AS n FROM orders GROUP BY city;`;
  assert.match(
    await request(`${sql}/ksql`, { ksql, streamsProperties: { "auto.offset.reset": "earliest" } }),
    /SUCCESS/,
  );
  await eventually(count, /"columns":\[2\]/);
  await eventually(tables, /"rows":2/);

  await hosts.kill(first);
  writeFileSync(join(inbox, "orders.csv"), "3,Oslo\n", { flag: "a" });
  const second = await start();
  assert.match(await command("acls list"), /User:anna/);
  assert.match(await request(`${registry}/schemas/ids/1`), /string/);
  assert.match(await request(`${connect}/connectors`), /orders-in/);
  await eventually(count, /"columns":\[3\]/);
  await eventually(tables, /"rows":3/);
  assert(existsSync(join(hosts.store, "tables", "orders")) && !existsSync(join(second.directory, "tables")));
  assert.equal(await second.daemon.end("SIGTERM"), 0);
});

test("a diskless node that fails its startup checks fences no running node, and a replaced node stays alive but not ready", async () => {
  await using hosts = await DisklessHosts.create();
  const old = await hosts.start();
  const refused = async (host: 0 | 1, settings: Record<string, string>, pattern: RegExp, ...args: string[]) =>
    assert.match(await samsa(hosts, [...hosts.argsOf({ host, settings, args }), ...hosts.disklessArgs], 1), pattern);
  mkdirSync(join(hosts.folder, "project"));
  writeFileSync(join(hosts.folder, "project", ".env"), "");
  await refused(0, {}, /the port is in use/);
  await refused(1, { "node.id": "2" }, /Invalid node.id/);
  await refused(1, { "log.dirs": "a,b" }, /has one log directory/);
  await refused(1, {}, /--diskless cannot be combined with --brokers/, "--brokers", "3");
  await refused(1, {}, /--diskless cannot be combined with --join/, "--join", old.bootstrap);
  const elsewhere = ["--remote-storage", join(hosts.folder, "empty"), "--diskless"];
  const project = hosts.argsOf({ host: 1, settings: { "log.dirs": "project" }, args: elsewhere });
  assert.match(await samsa(hosts, project, 1), /is not empty \(\.env\) and has no meta.properties/);
  assert(readdirSync(join(hosts.folder, "project")).includes(".env"));
  assert.match(await samsa(hosts, ["start", "--diskless"], 1), /--diskless requires a store/);
  const joining = ["start", "--join", old.bootstrap, "--override", "log.dirs=joining"];
  assert.match(await samsa(hosts, joining, 1), /is diskless, and accepts no other nodes/);
  const status = await samsa(hosts, ["remote-storage", "--bootstrap-server", old.bootstrap]);
  assert.match(status, /accepts records[\s\S]*Requests a day: .* PUT[\s\S]*A start downloads: /);

  await hosts.start({ host: 1 });
  await old.daemon.printed(/Another node has taken over[\s\S]*This node is fenced/);
  const probe = (path: string) => fetch(old.healthUrl + path).then(({ status }) => status, String);
  while ((await probe("/healthz")) !== 200) await sleep(20);
  assert.equal(await probe("/readyz"), 503);
  await assert.rejects(new Kafka({ brokers: old.bootstrap, timeoutMs: 500, logger: silentLogger }).connect());
  assert.equal(await old.daemon.end("SIGTERM"), 0);
});
