/**
 * `samsa health` with real processes: the faults of servers, certificates and backups, which the simulation lacks, and
 * a cluster whose controller is Apache Kafka. Printed commands run in a shell, as they are.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { callCommand } from "../../../../packages/commands/src/testing/call-command.ts";
import { makeCertificate } from "../../../../packages/samsa/src/security/make-certificate.ts";
import { run, startDaemon } from "../processes.ts";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";

interface Finding {
  readonly code: string;
  readonly cause: string;
  readonly command: string | null;
}

const waitMsMax = 120_000;

class Operator {
  readonly #connection: readonly string[];
  readonly #cwd: string;

  constructor(connection: readonly string[], cwd = tmpdir()) {
    this.#connection = connection;
    this.#cwd = cwd;
  }

  async samsa(args: readonly string[], exitCodes = [0]): Promise<string> {
    const { stdout } = await run(...samsaCommand([...args, ...this.#connection]), { cwd: this.#cwd, exitCodes });
    return stdout.toString();
  }

  /** Waits until health reports exactly these codes; it polls in this process, which is cheaper. Returns the first finding. */
  async finds(...codes: string[]): Promise<Finding> {
    const endMs = Date.now() + waitMsMax;
    const findingsIn = (output: string) => (JSON.parse(output) as { findings: [Finding, ...Finding[]] }).findings;
    for (;;) {
      const { output, stderr } = await callCommand({}, ["health", "--json", ...this.#connection]);
      assert(output.length > 0, stderr);
      if (
        findingsIn(String(output))
          .map(({ code }) => code)
          .join() === codes.join()
      )
        break;
      assert(Date.now() < endMs, `expected [${codes}]: ${output}`);
      await pause(1000);
    }
    return findingsIn(await this.samsa(["health", "--json"], [codes.length === 0 ? 0 : 1]))[0];
  }

  async follow({ command }: Finding): Promise<string> {
    const { stdout } = await run("sh", ["-c", command ?? assert.fail("the finding has no command")], {
      cwd: this.#cwd,
    });
    return stdout.toString();
  }
}

/** `start` runs a node in the directory until the test ends. */
function workDirectory(t: TestContext) {
  const cwd = mkdtempSync(join(tmpdir(), "samsa-health-"));
  let stop = async (): Promise<unknown> => undefined;
  t.after(async () => {
    await stop();
    rmSync(cwd, { recursive: true, force: true });
  });
  async function start(args: readonly string[]): Promise<void> {
    const daemon = startDaemon(...samsaCommand(["start", ...args, "--override", "samsa.console.port=-1"]), { cwd });
    stop = () => daemon.end("SIGTERM");
    await daemon.printed(/Samsa is ready/, waitMsMax);
  }
  return { cwd, start };
}

test("samsa health finds no problem on a development node, and reports failed connectors, queries and tables until they are repaired", async (t) => {
  const { cwd, start } = workDirectory(t);
  const [port, controllerPort] = await freePorts(2);
  mkdirSync(join(cwd, "files"));
  const settings = [
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    `controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`,
    ...["log.dirs=data", "samsa.connect.port=0", "samsa.sql.port=0", "samsa.tables.port=0"],
    "auto.create.topics.enable=false",
  ];
  await start([
    "--connect",
    "--files",
    "files",
    "--sql",
    "--tables",
    "lake",
    ...settings.flatMap((each) => ["--override", each]),
  ]);
  const operator = new Operator(["--bootstrap-server", `127.0.0.1:${port}`], cwd);
  await using kafka = new Kafka({ brokers: `127.0.0.1:${port}`, logger: silentLogger });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin.topics.create([{ name: "orders" }, { name: "clicks" }]);
  await operator.finds();

  await t.test(
    "samsa health reports a connector that has failed on a record, until the connector is repaired",
    async () => {
      await operator.samsa([
        "connect",
        "add",
        "copy",
        "file-sink",
        "file=copy.jsonl",
        "topics=orders",
        "value.converter=json",
      ]);
      await producer.send("orders", { value: "{no JSON" });
      const finding = await operator.finds("connector-failed");
      assert.match(finding.cause, /^The connector copy has failed: .*orders/);
      await admin.records.delete([{ topic: "orders", partition: 0, offset: 1 }]);
      await operator.follow(finding);
      // The repair has deleted a record that the sink never stored.
      await operator.follow(await operator.finds("records-missed"));
      await operator.finds();
    },
  );

  await t.test("samsa health reports a query whose topic was deleted, until the topic exists again", async () => {
    const statements = `CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
      CREATE STREAM pages AS SELECT page FROM clicks;`;
    await operator.samsa(["sql", "--dialect", "ksqldb", "--execute", statements]);
    await admin.topics.delete(["clicks"]);
    const finding = await operator.finds("query-failed");
    assert.match(await operator.follow(finding), /ERROR/);
    await admin.topics.create([{ name: "clicks" }]);
    await operator.follow(await operator.finds("log-replaced"));
    await operator.finds();
  });

  await t.test("samsa health reports a table whose folder is missing, until the folder is back", async () => {
    await operator.samsa(["topics", "create", "paid", "--table"]);
    renameSync(join(cwd, "lake"), join(cwd, "away"));
    writeFileSync(join(cwd, "lake"), "");
    await producer.send("paid", { value: '{"cents":1230}' });
    assert.match((await operator.finds("table-lagging")).cause, /^The table paid /);
    rmSync(join(cwd, "lake"));
    renameSync(join(cwd, "away"), join(cwd, "lake"));
    await operator.finds();
  });

  await t.test("samsa health reports a backup that is three days old, until a new backup is taken", async () => {
    const set = { "samsa.backup.last.timestamp": String(Date.now() - 3 * 86_400_000) };
    await admin.configs.alter([{ type: "broker", name: "", set }]);
    const finding = await operator.finds("backup-old");
    assert.equal(finding.cause, "The last backup is 3 d old.");
    await operator.follow({ ...finding, command: finding.command?.replace("LOCATION", "backup") ?? null });
    await operator.finds();
  });
});

test("samsa health prints a command that renews an expiring certificate, and tells a user about missing permissions", async (t) => {
  const { cwd, start } = workDirectory(t);
  // The node also listens on the next two ports.
  const ports = await freePorts(6);
  const port = ports.find((each) => ports.includes(each + 1) && ports.includes(each + 2));
  await run(...samsaCommand(["security", "init", "--port", String(port)]), { cwd });
  const file = (name: string) => join(cwd, "secure", name);
  const issuer = { cert: readFileSync(file("ca.pem"), "utf8"), key: readFileSync(file("ca.key"), "utf8") };
  const { key, cert } = await makeCertificate({ name: "node", days: 5, hosts: ["localhost", "127.0.0.1"], issuer });
  writeFileSync(file("node.pem"), key + cert);
  await start([file("server.properties")]);
  const connection = (name: string) => ["--bootstrap-server", `127.0.0.1:${port}`, "--command-config", file(name)];
  const operator = new Operator(connection("client.properties"), cwd);
  const finding = await operator.finds("certificate-expiring");
  assert.match(finding.cause, / on node 1 expires in 5 d\.$/);
  await run(...samsaCommand(["security", "certificate", "guest"]), { cwd });
  const output = await new Operator(connection("guest.properties"), cwd).samsa(["health"], [1]);
  assert.match(output, /^WARNING check-failed\n {2}Could not check the quorum/);
  assert.doesNotMatch(output, /certificate-expiring/);
  await operator.follow(finding);
  await operator.finds();
});

test("samsa health works in a cluster with an Apache Kafka controller, also while that controller is down", async (t) => {
  const founder = await setUpNode({ formatBy: "apache-kafka" });
  const [port] = await freePorts(1);
  const listeners = `PLAINTEXT://127.0.0.1:${port}`;
  const joining = await setUpNode({
    properties: {
      ...{ "process.roles": "broker", "node.id": "2", listeners, "advertised.listeners": listeners },
      "controller.quorum.voters": `1@${founder.controller}`,
    },
  });
  const controller = await startBroker("apache-kafka", founder);
  t.after(() => controller.kill());
  let broker = await startBroker("samsa", joining);
  t.after(async () => {
    await broker.kill();
    for (const setup of [founder, joining]) removeSetup(setup);
  });
  const operator = new Operator(["--bootstrap-server", `${founder.bootstrap},127.0.0.1:${port}`]);
  await operator.finds();
  await operator.samsa(["topics", "create", "orders", "--replica-assignment", "1"]);
  const single = await operator.finds("single-replicas");
  await operator.follow({ ...single, command: `${single.command} --yes` });
  await operator.samsa(["configs", "alter", "broker", "1", "log.retention.ms=60000"]);
  await operator.follow(await operator.finds("settings-differ"));
  await operator.finds();
  assert.equal(await operator.samsa(["health", "--without", "2"]), "Node 2 may stop.\n");
  await broker.stop();
  assert.match((await operator.finds("node-down")).cause, /^Node 2 .* is down/);
  assert.match(
    await operator.samsa(["health", "--without", "1"], [1]),
    /orders would have no leader. Not in sync: node 2/,
  );
  broker = await startBroker("samsa", joining);
  assert.match(await operator.samsa(["health", "--without", "1", "--wait"]), /^Node 1 may stop, with these effects/);
  await controller.kill();
  await operator.finds("no-quorum", "node-down");
});

test("while a node waits for its quorum, /healthz returns 200, and /readyz and the console return 503", async (t) => {
  const [port, controllerPort, absentPort, consolePort] = await freePorts(4);
  const setup = await setUpNode({
    properties: {
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      "controller.quorum.voters": `1@127.0.0.1:${controllerPort},2@127.0.0.1:${absentPort}`,
      "samsa.console.port": String(consolePort),
    },
  });
  const daemon = startDaemon(...samsaCommand(["start", setup.configFile]));
  t.after(async () => {
    await daemon.end("SIGKILL");
    removeSetup(setup);
  });
  await daemon.printed(/Waiting for an active controller/, waitMsMax);
  const statusOf = async (path: string) => (await fetch(`http://127.0.0.1:${consolePort}${path}`)).status;
  assert.deepEqual(
    await Promise.all(["/healthz", "/readyz", "/readyz?caught-up", "/"].map(statusOf)),
    [200, 503, 503, 503],
  );
  assert.equal(await daemon.end("SIGTERM"), 0);
});
