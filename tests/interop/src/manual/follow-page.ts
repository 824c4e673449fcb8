/**
 * Follows the steps of one page in the current directory, and prints their output. It must run in its own network and
 * process namespaces: pages use the default ports, and the servers end with this process.
 */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { forwardToSources } from "../../../../packages/samsa/tools/forward-to-sources.mjs";
import { buildLiveForPages } from "../../../../packages/samsa/tools/live-for-pages.mjs";
import { BinlogServer } from "../connect/binlog-server.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { MongodbServer } from "../connect/mongodb/mongodb-server.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { paths } from "../install.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { manualRoot } from "./manual-root.ts";
import { hasLines, type Step, stepsOf } from "./steps.ts";

const root = join(import.meta.dirname, "../../../..");
/** A node is started by the last line of a block. */
const startLine = /^(?:\w+=\S+ )*npx samsa start.*$/m;
const env: Record<string, string> = {
  PATH: [join(process.cwd(), "bin"), dirname(process.execPath), dirname(paths.tablesPython), process.env.PATH].join(
    ":",
  ),
  NODE_COMPILE_CACHE: join(paths.cache, "compiled-sources"),
};
let node: Daemon | undefined;

/** The real npx would add a second to each command. */
async function installSamsa(): Promise<void> {
  mkdirSync("bin");
  // The clone's own dist/ has no build for pages.
  const installed = join(process.cwd(), "node_modules/samsa");
  forwardToSources(join(installed, "dist"));
  await buildLiveForPages(join(installed, "dist/page"));
  for (const name of readdirSync(root)) if (name !== "dist") symlinkSync(join(root, name), join(installed, name));
  symlinkSync(join(paths.nodeDrivers, "node_modules/pg"), "node_modules/pg");
  symlinkSync(join(root, "node_modules/zod"), "node_modules/zod");
  const samsa = `exec node "${root}/packages/samsa/src/main.ts" "$@"`;
  writeFileSync("bin/npx", `#!/bin/sh -e\ntest "$1" = samsa\nshift\n${samsa}\n`, { mode: 0o755 });
  writeFileSync("exports", "");
}

/** Starts the databases that the steps use, and returns the page with their addresses. */
async function withDatabases(page: string): Promise<string> {
  const uses = (text: string): boolean => stepsOf(page).some(({ code }) => code.includes(text));
  if (uses("postgres://")) {
    const { port } = await PostgresServer.start();
    Object.assign(env, { PGHOST: "127.0.0.1", PGPORT: String(port), PGUSER: "postgres" });
    return page.replaceAll(":5432", `:${port}`);
  }
  if (uses("mysql://")) {
    const { port } = await BinlogServer.start({}, "8.4");
    Object.assign(env, { MYSQL_HOST: "127.0.0.1", MYSQL_TCP_PORT: String(port) });
    return page.replaceAll(":3306", `:${port}`);
  }
  if (uses("mongodb://")) {
    const server = await MongodbServer.start();
    await server.client.db("app").collection("users").insertOne({ name: "Ada" });
    return page.replaceAll(/mongodb:\/\/localhost\/(\w+)/g, (_, database) => server.url(database));
  }
  return page;
}

/** A node replaces the previous one, unless it joins it or has another port. */
async function start(line: string): Promise<string> {
  if (node !== undefined && !/--join|--port/.test(line)) assert.equal(await node.end("SIGINT"), 0, node.output());
  node = startDaemon("bash", ["--norc", "-c", `. ./exports; exec env ${line}`], { env });
  await node.printed(line.includes("--brokers") ? /All nodes are ready/ : /Samsa is ready/);
  return node.output();
}

async function execute(code: string): Promise<string> {
  const script = [". ./exports", "exec 2>&1", code.replace(startLine, ""), "{ export -p; declare -f; } > exports"].join(
    "\n",
  );
  // With a socket as its input, bash can read the user's .bashrc, which may change PATH.
  const { stdout } = await run("bash", ["--norc", "-eo", "pipefail", "-c", script], { env, timeoutMs: 90_000 });
  const line = startLine.exec(code)?.[0];
  return `${stdout}${line === undefined ? "" : await start(line)}`;
}

async function check({ code, output }: Step): Promise<void> {
  const printed = await execute(code);
  assert(hasLines(printed, output), `${code}\nprinted:\n${printed}\nbut the page shows:\n${output}`);
  console.log(`$ ${code}\n${printed}`);
}

// With this variable, a `node --test` of a page would not run its tests.
delete process.env.NODE_TEST_CONTEXT;
await run("ip", ["link", "set", "lo", "up"]);
await installSamsa();
const steps = stepsOf(await withDatabases(readFileSync(join(manualRoot, process.argv[2] ?? ""), "utf8")));
if (!steps.some(({ code }) => startLine.test(code))) await start("npx samsa start");
for (const step of steps) {
  if (step.file !== undefined) {
    mkdirSync(dirname(step.file), { recursive: true });
    writeFileSync(step.file, `${step.code}\n`);
  } else if (step.kind === "poll") await eventuallyEquals(() => check(step).catch(String), undefined);
  else await check(step);
}
process.exit(0);
