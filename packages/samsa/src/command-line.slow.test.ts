/** The command line as a process: its output on stdout and stderr, and its exit codes. */
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";

const main = join(import.meta.dirname, "main.ts");

interface Outcome {
  readonly code: number | null;
  readonly output: string;
  readonly stderr: string;
}

function samsa(...args: string[]): Outcome {
  return samsaIn({}, ...args);
}

/** Runs the command with these variables over the environment, independent of the npm script that runs the tests. */
function samsaIn(environment: Record<string, string>, ...args: string[]): Outcome {
  const env = { ...process.env, npm_lifecycle_event: "test", ...environment };
  const result = spawnSync(process.execPath, [main, ...args], { encoding: "utf8", env });
  return { code: result.status, output: result.stdout, stderr: result.stderr };
}

test("samsa storage generates a cluster id, formats and describes directories, and rejects invalid input", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-command-line-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const config = join(directory, "server.properties");
  writeFileSync(
    config,
    [
      "process.roles=broker,controller",
      "node.id=4",
      "controller.quorum.bootstrap.servers=127.0.0.1:9093",
      "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
      "controller.listener.names=CONTROLLER",
      `log.dirs=${directory}/data`,
    ].join("\n"),
  );
  const id = samsa("storage", "random-uuid");
  assert.match(id.output, /^[\w][\w-]{21}\n$/);
  const before = samsa("storage", "info", "-c", config);
  assert.deepEqual([before.code, before.output], [1, `Found problem:\n  ${directory}/data does not exist\n`]);
  const unformatted = samsa("start", config);
  assert.equal(unformatted.code, 1);
  assert(unformatted.stderr.includes(`${main} storage format --config ${config} --cluster-id`));
  const byNpm = samsaIn(
    { npm_package_name: "samsa", npm_lifecycle_event: "start", INIT_CWD: directory },
    "start",
    "server.properties",
  );
  assert.equal(
    byNpm.stderr.trimEnd().split("\n").at(-1),
    `  npx samsa storage format --config ${config} --cluster-id "$(npx samsa storage random-uuid)" --standalone`,
  );
  const undecided = samsa("storage", "format", "-c", config, "-t", id.output.trim());
  assert.match(undecided.stderr, /you must specify one of the following: --standalone/);
  assert.equal(undecided.code, 1);
  const formatted = samsa("storage", "format", "-c", config, "-t", id.output.trim(), "--standalone");
  assert.equal(formatted.code, 0, formatted.stderr);
  assert(existsSync(join(directory, "data/bootstrap.checkpoint")));
  const after = samsa("storage", "info", "-c", config);
  assert.equal(after.code, 0);
  assert.match(
    after.output,
    new RegExp(`\\n\\nFound metadata: {cluster.id=${id.output.trim()}, directory.id=.{22}, node.id=4, version=1}\\n$`),
  );
});

test("--version prints Samsa's version, except in samsa schemas, where the option selects a schema version", () => {
  assert.match(samsa("topics", "--version").output, /^\d+\.\d+\.\d+\n$/);
  assert.deepEqual(samsa("schemas", "show", "--version", "1"), {
    ...{ code: 1, output: "" },
    stderr: "Missing argument. Usage: samsa schemas show SUBJECT\n",
  });
});

test("samsa start with invalid settings prints a one-line error without a stack trace and exits with code 1", () => {
  const bad = samsa("start", "--override", "num.partitions=0");
  assert.deepEqual(
    [bad.code, bad.stderr],
    [1, "Invalid value 0 for configuration num.partitions: Value must be at least 1\n"],
  );
  const unbuilt = samsa("start", "--override", "authorizer.class.name=x");
  assert.match(unbuilt.stderr, /^authorizer\.class\.name=x is not supported: Java plug-in classes cannot be loaded/);
  assert.equal(samsa("start", "/nowhere/server.properties").code, 1);
  assert.equal(samsa("nonsense").code, 1);
});

test("samsa start warns about unauthenticated access before it opens a non-loopback listener", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-open-"));
  context.after(() => rmSync(directory, { recursive: true }));
  // A file is in the place of the directory, so the node fails before it listens.
  writeFileSync(join(directory, "a-file"), "");
  const start = (host: string) => {
    const listeners = `listeners=PLAINTEXT://${host}:9092,CONTROLLER://127.0.0.1:9093`;
    return samsa("start", "--override", listeners, "--override", `log.dirs=${directory}`).output;
  };
  assert.match(start(""), /WARN.*Other machines can reach PLAINTEXT \(port 9092\) without authentication/);
  assert.doesNotMatch(start("127.0.0.1"), /WARN/);
});

test("with --log-format json, a start error is also logged as the last JSON line", () => {
  const bad = samsa("start", "--log-format", "json", "--override", "num.partitions=0");
  const { time, ...line } = JSON.parse(bad.output) as Record<string, string>;
  const message = "Invalid value 0 for configuration num.partitions: Value must be at least 1";
  assert.deepEqual(line, { level: "error", logger: "samsa", message });
  assert.match(time ?? "", /^\d{4}-/);
  assert.equal(bad.stderr, `${message}\n`);
});

test("--help lists the options, and a usage error points to --help", () => {
  const start = samsa("start", "--help").output;
  assert(!start.includes("default: []") && start.includes("--override <key=value>"));
  const format = samsa("storage", "format", "--help").output;
  assert(!format.includes("default: []") && format.includes("--add-scram"));
  for (const accepted of ["4.3 (default) or 4.4", "the same on each"])
    assert(format.replaceAll(/\s+/g, " ").includes(accepted), accepted);
  assert.match(samsa("start", "--nonsense").stderr, /unknown option.*\n\(add --help after the command/);
});

test("samsa start reports unavailable ports and directories with a hint", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-taken-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close());
  const address = server.address();
  assert(address !== null && typeof address === "object");
  const start = (listeners: string, logDirectory: string) =>
    samsa("start", "--override", `listeners=${listeners}`, "--override", `log.dirs=${logDirectory}`).stderr;
  assert.equal(
    start(`PLAINTEXT://127.0.0.1:${address.port},CONTROLLER://127.0.0.1:0`, join(directory, "a")),
    `Listener PLAINTEXT cannot listen on 127.0.0.1:${address.port}: the port is in use (another Kafka or Samsa?). ` +
      "Change it with --port or, in a configuration file, with listeners=; if advertised.listeners is set, change it too, or clients connect to the other cluster\n",
  );
  assert.match(
    start("PLAINTEXT://nohost.invalid:0,CONTROLLER://127.0.0.1:0", join(directory, "b")),
    /^Listener PLAINTEXT: unknown host nohost\.invalid \(E\w+\)\n$/,
  );
  writeFileSync(join(directory, "file"), "");
  assert.equal(
    start("PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0", join(directory, "file/c")),
    `The log directory ${directory}/file/c cannot be read (ENOTDIR): part of the path is a file\n`,
  );
});

test("samsa start logs when the node is ready, stops cleanly on SIGTERM, and restarts on its data", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-start-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const settings = [
    "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
    "advertised.listeners=PLAINTEXT://told:7",
  ];
  const overrides = settings.flatMap((setting) => ["--override", setting]);
  for (const expectFormat of [true, false]) {
    const node = spawn(process.execPath, [main, "start", "--log-format", "json", ...overrides], { cwd: directory });
    context.after(() => node.kill("SIGKILL"));
    const lines: { level: string; message: string; PLAINTEXT?: string; CONTROLLER?: string }[] = [];
    for await (const line of createInterface(node.stdout)) {
      lines.push(JSON.parse(line) as (typeof lines)[number]);
      if (lines.at(-1)?.message !== "Samsa is ready") continue;
      const { stdout: name } = spawnSync("ps", ["-o", "args=", "-p", String(node.pid)], { encoding: "utf8" });
      assert.equal(name.trim(), `samsa node 1 ${realpathSync(directory)}/data`);
      node.kill("SIGTERM");
    }
    if (node.exitCode === null) await once(node, "exit");
    assert.equal(node.exitCode, 0);
    const ready = lines.find(({ message }) => message === "Samsa is ready");
    assert.equal(ready?.PLAINTEXT, "told:7", "what clients are told");
    assert.match(ready.CONTROLLER ?? "", /^127\.0\.0\.1:\d+$/);
    assert.equal(
      lines.some(({ message }) => message.startsWith("Formatted the empty data directory")),
      expectFormat,
    );
    assert(lines.some(({ message }) => message.includes(`data in ${realpathSync(directory)}/data;`)));
    assert(
      lines.some(({ message }) =>
        message.includes("New topics, including internal ones, have one replica until other nodes join"),
      ),
    );
    assert.deepEqual(
      lines.filter(({ level }) => level === "warn" || level === "error"),
      [],
    );
    assert(existsSync(join(directory, "data/.kafka_cleanshutdown")));
  }
});

/** Starts a node on free ports; resolves when its output has contained the text that many times. */
function startNode(
  directory: string,
  ...options: string[]
): { readonly node: ChildProcessWithoutNullStreams; waitForLine(text: string): Promise<void> } {
  const freePorts = ["--override", "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"];
  const node = spawn(process.execPath, [main, "start", ...freePorts, ...options], { cwd: directory });
  const waitForLine = async (text: string): Promise<void> => {
    for await (const line of createInterface(node.stdout)) if (line.includes(text)) return;
    assert.fail(`the node ended without saying ${text}`);
  };
  return { node, waitForLine };
}

test("samsa start stops cleanly on SIGTERM and SIGHUP after stdout and stderr are closed", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-unread-"));
  context.after(() => rmSync(directory, { recursive: true }));
  for (const signal of ["SIGTERM", "SIGHUP"] as const) {
    const { node, waitForLine } = startNode(directory);
    context.after(() => node.kill("SIGKILL"));
    await waitForLine("Samsa is ready");
    node.stdout.destroy();
    node.stderr.destroy();
    node.kill(signal);
    await once(node, "exit");
    assert.deepEqual([node.exitCode, node.signalCode], [0, null]);
    assert(existsSync(join(directory, "data/.kafka_cleanshutdown")));
  }
});

test("samsa start exits without an error on a signal before the node is ready", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-early-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const { node, waitForLine } = startNode(directory, "--log-level", "debug");
  context.after(() => node.kill("SIGKILL"));
  let stderr = "";
  node.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  await waitForLine("Raft role candidate");
  node.kill("SIGTERM");
  node.stdout.resume();
  await once(node, "exit");
  assert.deepEqual([stderr, node.exitCode, node.signalCode], ["", 0, null]);
});

/** Runs a command from the clone's root; resolves when the last process that writes to its output has ended. */
async function endWhenReady(directory: string, [command = "", ...args]: readonly string[], signal: NodeJS.Signals) {
  const settings = ["listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0", `log.dirs=${directory}`];
  const overrides = settings.flatMap((setting) => ["--override", setting]);
  const root = join(import.meta.dirname, "../../..");
  const started = spawn(command, [...args, ...overrides], { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
  const isStopped = () => existsSync(join(directory, ".kafka_cleanshutdown"));
  const ended = once(started, "exit").then(isStopped);
  for await (const line of createInterface(started.stdout)) if (line.includes("Samsa is ready")) started.kill(signal);
  return { isStoppedAtItsEnd: await ended, isStopped: isStopped() };
}

test("npm start exits only after the node has stopped, as a container's first process must", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-npm-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const { isStoppedAtItsEnd } = await endWhenReady(directory, ["npm", "start", "--"], "SIGTERM");
  assert(isStoppedAtItsEnd);
});

test("a node exits when its parent process is killed", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-killed-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const runner = [process.execPath, "tools/run.mjs", "packages/samsa/src/main.ts", "start"];
  for (const command of [["npm", "start", "--"], runner])
    assert((await endWhenReady(directory, command, "SIGKILL")).isStopped);
});

if (process.platform === "linux") {
  test("samsa start grows the file descriptor table in advance and leaves no extra descriptors open", async (context) => {
    const directory = mkdtempSync(join(tmpdir(), "samsa-table-"));
    context.after(() => rmSync(directory, { recursive: true }));
    const freePorts = ["--override", "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"];
    const node = spawn(process.execPath, [main, "start", ...freePorts], { cwd: directory, stdio: "ignore" });
    context.after(() => node.kill("SIGKILL"));
    // A node that has just started uses thirty of the 256 descriptors that a process begins with.
    for (
      let [size, open] = [0, 0];
      size < 1024 || open > 100;
      await new Promise((resolve) => setTimeout(resolve, 20))
    ) {
      assert.equal(node.exitCode, null);
      size = Number(/^FDSize:\s+(\d+)/m.exec(readFileSync(`/proc/${node.pid}/status`, "utf8"))?.[1]);
      open = readdirSync(`/proc/${node.pid}/fd`).length;
    }
    node.kill("SIGTERM");
    await once(node, "exit");
    assert.equal(node.exitCode, 0);
  });
}
