/**
 * Tests the package `samsa` in a project that has installed it with npm, from a file of `npm run pack` and from a git
 * repository: the command, the library in a program and in the usual test runners, and its types with strict settings.
 */
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { npmProducers, npmReaders } from "../clients/npm-clients.ts";
import { runtimePath } from "../install.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { checkFirstUse } from "./first-use.ts";
import {
  countingOutput,
  countingProgram,
  installMsMax,
  newExternalDirectory,
  packSamsa,
  sqlProgram,
  sqlProgramOutput,
} from "./packed-package.ts";
import { installScenario, librarySteps, otherRuntimes, runScenario } from "./platform-scenario.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");
const folder = newExternalDirectory();
const compiler = join(root, "node_modules/typescript/bin/tsc");
/** npm 12 refuses git dependencies by default. Older versions ignore this setting. */
const env = { npm_config_allow_git: "root", npm_config_audit: "false", npm_config_fund: "false" };
const ports = "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";

/** On Linux, where the package has LMDB for all four kinds of machines. */
const installedBytesMax = 30_000_000;

const embedding = `
import { startNode } from "samsa";
const node = await startNode({ topics: { orders: 3 } });
console.log("serves at", node.bootstrapServers, "in", node.directory);
`;

const runnerTest = `
test("a node in a test", async () => {
  const node = await startNode({ topics: { orders: 3 } });
  // The error for a port in use comes from Node itself. In some test runners it is not an instance of the test's own
  // Error class.
  await expect(startNode({ port: node.port })).rejects.toThrow("the port is in use");
  await node.stop();
});

test("its servers, with fake timers", async () => {
  timers.useFakeTimers();
  const node = await startNode({ registry: true, connect: true, sql: true, tables: true, web: true, console: true });
  timers.useRealTimers();
  for (const name of ["registry", "connect", "sql", "tables", "web", "console"]) {
    const response = await fetch(new URL("/healthz", node[name + "Address"].replace("ws:", "http:")));
    expect(await response.text()).toBe("ok\\n");
  }
  const { get } = process.getBuiltinModule("node:http");
  for (const name of ["registry", "connect", "sql", "tables", "console"]) {
    const options = { headers: { host: "other.example" }, agent: false };
    const response = await new Promise((resolve) => get(node[name + "Address"] + "/", options, resolve));
    expect([name, response.resume().statusCode]).toEqual([name, 403]);
  }
  const body = JSON.stringify({ schema: '"int"' });
  const registered = await fetch(node.registryAddress + "/subjects/a/versions", { method: "POST", body });
  expect(registered.status).toBe(200);
  timers.useFakeTimers();
  await node.stop();
  timers.useRealTimers();
}, 120_000);
`;

/** Parts that are loaded late work without `import()`, and results are objects of the test's own realm. */
const jestRealm = `
test("SQL in a test", async () => {
  const node = await startNode();
  const db = await require("samsa/sql").openSql({ brokers: node.bootstrapServers, dialect: "ksqldb" });
  await db.run\`CREATE STREAM notes (id VARCHAR KEY, tags ARRAY<INT>) WITH (KAFKA_TOPIC = 'notes', PARTITIONS = 1, VALUE_FORMAT = 'JSON')\`;
  await db.insert("notes", [{ id: "a", tags: [1] }]);
  expect((await db.one\`SELECT tags FROM notes\`).TAGS).toStrictEqual([1]);
  await db[Symbol.asyncDispose]();
  await node.stop();
}, 60000);
`;

const crashing = `
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { Kafka } from "samsa/client";
for (const entry of ["", "/client", "/streams", "/sql", "/connect", "/registry"])
  assert.deepEqual({ ...(await import("samsa" + entry)) }, { ...createRequire(import.meta.url)("samsa" + entry) });
new Kafka({ brokers: 5 });
`;

const typed = `
import { type RunningNode, StartError, startNode } from "samsa";
await using node: RunningNode = await startNode({ port: 0, topics: { orders: 3 }, properties: { "num.partitions": "3" } });
const port: number = node.port;
// @ts-expect-error a port is a number
await startNode({ port: "9092" });
console.log(port, StartError);
`;

/** An object of a client's class, from one entry point, is passed to another entry point. */
const typedStreams = `
import { Kafka } from "samsa/client";
import { Builder, CommandSender, text } from "samsa/streams";
const accounts = new Builder().decider("accounts", {
  initial: () => 0,
  decide: (command: string, count): string[] => [command + count],
  evolve: (count, _event) => count + 1,
}, { id: text, command: text, event: text, state: text as never });
new CommandSender(new Kafka({ brokers: "127.0.0.1:1" }), accounts);
`;

const compilerOptions = {
  strict: true,
  module: "nodenext",
  target: "es2022",
  types: [],
  skipLibCheck: false,
  noEmit: true,
};

/** Copies the files of the working tree, committed or not. */
async function copyRepository(repository: string): Promise<void> {
  const { stdout } = await run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
  for (const path of stdout.toString().split("\0")) {
    if (path === "" || !existsSync(join(root, path))) continue;
    mkdirSync(dirname(join(repository, path)), { recursive: true });
    cpSync(join(root, path), join(repository, path));
  }
  const git = (...args: string[]) => run("git", args, { cwd: repository });
  await git("init", "--quiet");
  await git("add", "--all");
  await git("-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--quiet", "--message=test");
}

/** Creates an empty project and installs the package in it. */
async function install(name: string, packages: string[], variables: Record<string, string> = env): Promise<string> {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  await run("npm", ["install", ...packages], { cwd: project, env: variables, timeoutMs: installMsMax });
  return project;
}

async function serves(bootstrap: string, topic: string): Promise<void> {
  const [producer] = npmProducers;
  const [reader] = npmReaders;
  assert(producer !== undefined && reader !== undefined);
  const records = producer.records(1, 100);
  const where = { bootstrap, topic, partition: 0, directory: folder };
  await producer.produce(where, "gzip", records);
  await reader.check(
    where,
    records.map((record, offset) => ({ ...record, offset })),
  );
}

function found(daemon: Daemon, pattern: RegExp): string {
  const match = pattern.exec(daemon.output())?.[1];
  assert(match !== undefined, daemon.output());
  return match;
}

/** Checks the page, its script, one request to the cluster, and the manual. */
async function pageServes(address: string): Promise<void> {
  const page = await (await fetch(address)).text();
  const script = /src="([^"]+\.js)"/.exec(page)?.[1] ?? assert.fail(page);
  assert.equal((await fetch(new URL(script, address))).status, 200);
  const headers = { "content-type": "application/json", origin: address };
  const response = await fetch(`${address}/api/listTopics`, { method: "POST", headers, body: "{}" });
  assert.deepEqual(await response.json(), { result: [] });
  assert.match(await (await fetch(`${address}/manual/start/tutorial.html`)).text(), /<h1 id="tutorial">/);
}

async function commandServes(project: string): Promise<void> {
  const page = ["--override", "samsa.console.port=0"];
  const node = startDaemon("npx", ["samsa", "start", "--override", ports, ...page], { cwd: project, env });
  await node.printed(/Samsa is ready/);
  await pageServes(found(node, /console=(\S+)/));
  await serves(found(node, /PLAINTEXT=(\S+)/), "by-command");
  await node.end("SIGTERM");
  assert.match(node.output(), /Node 1 stopped/);
  assert(existsSync(join(project, "data", "meta.properties")));
}

async function programServes(project: string): Promise<void> {
  writeFileSync(join(project, "embedding.mjs"), embedding);
  const program = startDaemon(process.execPath, ["embedding.mjs"], { cwd: project });
  await program.printed(/ in \S+\n/);
  await serves(found(program, /serves at (\S+)/), "orders");
  const directory = found(program, / in (\S+)\n/);
  assert(existsSync(directory));
  await program.end("SIGKILL");
  while (existsSync(directory)) await new Promise((resolve) => setImmediate(resolve));
}

/** Bundling can break a library that a connector loads. Nothing listens at the connectors' port. */
async function connectorsConnect(project: string): Promise<void> {
  const [port = 0, closed = 0] = await freePorts(2);
  const settings = [ports, `samsa.connect.port=${port}`, "log.dirs=connect"].flatMap((each) => ["--override", each]);
  const custom = join(project, "node_modules", "samsa-transform-same");
  mkdirSync(custom);
  writeFileSync(join(custom, "index.js"), 'module.exports = require("samsa/connect").transform((record) => record);');
  writeFileSync(join(custom, "package.json"), "{}");
  const flags = ["--connect", "--connectors", "samsa-transform-same"];
  const node = startDaemon("npx", ["samsa", "start", ...flags, ...settings], { cwd: project, env });
  await node.printed(/Connect worker is ready/);
  const plugins = await fetch(`http://127.0.0.1:${port}/connector-plugins?connectorsOnly=false`);
  assert.match(await plugins.text(), /"class":"same","type":"transformation"/);
  const urls = {
    redis: "redis",
    postgresql: "postgres",
    "postgresql-sink": "postgres",
    mariadb: "mariadb",
    mysql: "mysql",
    mongodb: "mongodb",
  };
  for (const [connector, protocol] of Object.entries(urls)) {
    const config = {
      "connector.class": connector,
      url: `${protocol}://127.0.0.1:${closed}${protocol === "postgres" ? "/shop" : ""}`,
      ...(["postgresql", "mariadb", "mysql", "mongodb"].includes(connector) ? {} : { topics: "lines" }),
    };
    const headers = { "content-type": "application/json" };
    const where = `http://127.0.0.1:${port}/connectors/${connector}`;
    const response = await fetch(`${where}/config`, { method: "PUT", headers, body: JSON.stringify(config) });
    let body = await response.text();
    while (response.ok && !body.includes("trace")) body = await (await fetch(`${where}/status`)).text();
    assert.match(body, connector === "mongodb" ? /npm install mongodb/ : /ECONNREFUSED/, connector);
  }
  await node.end("SIGTERM");
}

test("npm start takes the load of librdkafka and franz-go, and runs the README's view", () =>
  checkFirstUse(root, "npm", ["start", "--"]));

test("the package works when it is installed from the tarball of npm run pack", async (context) => {
  const file = await packSamsa(folder);
  await context.test("the installed package takes at most 30 MB with its dependencies", async () => {
    const { stdout } = await run("du", ["-sb", "node_modules"], { cwd: await install("alone", [file]) });
    const bytes = Number.parseInt(stdout.toString(), 10);
    context.diagnostic(`${bytes} bytes`);
    assert(bytes <= installedBytesMax, `${bytes} bytes`);
  });
  const project = await install("of-file", [file, "jest@30.5.2", "vitest@5.1.2"], env);
  await context.test("the packed file takes less than 10 MB, and has each file that its README links to", () => {
    assert(statSync(file).size < 10_000_000, `${statSync(file).size} bytes`);
    const installed = join(project, "node_modules/samsa");
    const links = readFileSync(join(installed, "README.md"), "utf8").match(/(?<=\]\()[\w./-]+(?=[#)])/g) ?? [];
    assert(links.length > 10);
    for (const path of [...links, "examples/orders/service.ts"]) assert(existsSync(join(installed, path)), path);
  });
  await context.test("the packed README begins with the package, and llms.txt lists pages that it has", () => {
    const read = (path: string): string => readFileSync(join(project, "node_modules/samsa", path), "utf8");
    assert.equal(/```sh\n(\w+ \w+)/.exec(read("README.md"))?.[1], "npm install");
    const pages = read("llms.txt").match(/(?<=\]\()[^)]+/g) ?? [];
    assert(pages.length > 100);
    for (const path of pages) assert.match(read(path), /^# /, path);
  });
  await context.test("the CycloneDX file lists each library whose licence is bundled", () => {
    const read = (name: string) => readFileSync(join(project, "node_modules/samsa/dist", name), "utf8");
    const { components } = JSON.parse(read("sbom.cdx.json")) as { components: { purl: string }[] };
    const licensed = (read("LICENCES") + read("page/LICENCES")).matchAll(/^([@a-z]\S*) (\d+\.\d+\.\d\S*), /gm);
    assert(components.length > 100);
    assert.deepEqual(
      new Set(components.map(({ purl }) => decodeURIComponent(purl))),
      new Set(Array.from(licensed, ([, name, version]) => `pkg:npm/${name}@${version}`)),
    );
  });
  assert(!existsSync(join(project, "node_modules", "samsa", "node_modules")), "one copy of everything");
  assert(!existsSync(join(project, "node_modules", ".bin", "node")), "the project's own Node stays");
  await context.test("the samsa command of the installed package works", () => commandServes(project));
  await context.test(
    "the installed package takes the load of librdkafka and franz-go, and runs the README's view",
    () => checkFirstUse(project, "npx", ["samsa", "start"]),
  );
  const scenario = await installScenario(folder);
  await context.test("the libraries and all servers pass the platform scenario", () =>
    runScenario(scenario, [process.execPath], [...librarySteps, "command"]),
  );
  await context.test(
    "the command, the libraries and a clone refuse Node 24 with the version that they need",
    async () => {
      const imports = ["samsa", "samsa/client", "samsa/streams", "kafkajs"].map((name) => ["-e", `require("${name}")`]);
      for (const args of [["node_modules/samsa/bin/samsa.js"], [join(root, "tools/run.mjs")], ...imports]) {
        const { stderr } = await run(runtimePath("node-24"), args, { cwd: scenario, exitCodes: [1] });
        assert.match(stderr, /^(Error: )?Samsa requires Node 26 or newer; this is Node 24/m);
      }
    },
  );
  for (const [name, runtime] of Object.entries(otherRuntimes))
    await context.test(`the libraries pass the platform scenario on ${name}`, () =>
      runScenario(scenario, runtime, librarySteps),
    );
  await context.test("the connectors of the installed package work", () => connectorsConnect(project));
  await context.test("a program starts an embedded node, and leaves nothing behind when the program is killed", () =>
    programServes(project),
  );
  await context.test("a program runs streams from the installed package", async () => {
    writeFileSync(join(project, "counting.mjs"), countingProgram);
    const { stdout } = await run(process.execPath, ["counting.mjs"], { cwd: project });
    assert.equal(stdout.toString(), countingOutput);
  });
  await context.test("a program runs SQL from the installed package", async () => {
    writeFileSync(join(project, "asking.mjs"), sqlProgram);
    const { stdout } = await run(process.execPath, ["asking.mjs"], { cwd: project });
    assert.equal(stdout.toString(), sqlProgramOutput);
  });
  await context.test(
    "require and import give the same exports of the installed package, and stack traces show function names",
    async () => {
      writeFileSync(join(project, "crashing.mjs"), crashing);
      const { stderr } = await run(process.execPath, ["crashing.mjs"], { cwd: project, exitCodes: [1] });
      assert.match(stderr, /at checkOption .*\n +at checkOptions .*\n +at resolveKafkaSettings .*\n +at new Kafka /);
      assert.match(stderr, /^ +throw new KafkaError\("BAD_OPTION", /m);
      assert.match(stderr, /^KafkaError: .*\n +at checkOption \(.*chunks.client-/m);
      assert(stderr.length < 3000, stderr);
    },
  );
  await context.test("the installed package works in Jest", async () => {
    writeFileSync(
      join(project, "jest.test.js"),
      `const { startNode } = require("samsa"); const timers = jest;${runnerTest}${jestRealm}`,
    );
    await run("npx", ["jest", "jest.test.js"], { cwd: project });
  });
  await context.test("the installed package works in Vitest", async () => {
    const imports = 'import { expect, test, vi as timers } from "vitest"; import { startNode } from "samsa";';
    writeFileSync(join(project, "vitest.test.mjs"), imports + runnerTest);
    await run("npx", ["vitest", "run", "vitest.test.mjs"], { cwd: project });
  });
  await context.test("the package's types resolve in ES modules and in CommonJS", async () => {
    writeFileSync(join(project, "typed.mts"), typed);
    writeFileSync(join(project, "typed.cts"), 'import samsa = require("samsa");\nvoid samsa.startNode();\n');
    writeFileSync(
      join(project, "tsconfig.json"),
      JSON.stringify({ compilerOptions, files: ["typed.mts", "typed.cts"] }),
    );
    await run(process.execPath, [compiler, "-p", project]);
  });
  await context.test("a streams program type-checks against the installed package and @types/node", async () => {
    writeFileSync(join(project, "streams.mts"), typedStreams);
    const options = { ...compilerOptions, typeRoots: [join(root, "node_modules/@types")] };
    const file = join(project, "tsconfig.streams.json");
    writeFileSync(file, JSON.stringify({ compilerOptions: options, files: ["streams.mts"] }));
    await run(process.execPath, [compiler, "-p", file]);
  });
});

// npm builds the package again for this, which takes two minutes.
if (process.env.SAMSA_INSTALL_FROM_GIT !== undefined)
  test("the package works when it is installed from a git repository", async (context) => {
    await copyRepository(join(folder, "repository"));
    const project = await install("of-git", [`git+file://${join(folder, "repository")}`]);
    const { dependencies } = JSON.parse(readFileSync(join(project, "package.json"), "utf8"));
    assert.deepEqual(Object.keys(dependencies), ["samsa"]);
    await context.test("the samsa command works when installed from git", () => commandServes(project));
    await context.test("a program starts a node with the package installed from git", () => programServes(project));
  });
