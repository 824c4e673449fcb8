/** One scenario on each runtime, on Windows' Node under wine, on ARM under qemu, and with the single executable. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { threadsNeeded } from "@samsa/env/thread-shares";
import { paths, runtimePath } from "../install.ts";
import { run, startDaemon } from "../processes.ts";
import { installMsMax, newExternalDirectory } from "./packed-package.ts";
import {
  allSteps,
  installScenario,
  librarySteps,
  otherRuntimes,
  runScenario,
  runWithFiles,
} from "./platform-scenario.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = newExternalDirectory();
const command = "node_modules/samsa/bin/samsa.js";
const wine = [join(paths.wine, "bin/wine"), runtimePath("node-windows")];
const settings = [
  "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
  "samsa.console.port=-1",
  "samsa.tables.port=-1",
];
const startArguments = [command, "start", ...settings.flatMap((setting) => ["--override", setting])];
let project = "";

before(async () => {
  await run("npm", ["run", "pack", "--", "--executable", folder], { cwd: root, timeoutMs: installMsMax });
  project = await installScenario(folder);
});

const runtimes = { Node: [process.execPath], ...otherRuntimes };
for (const [name, runtime] of Object.entries(runtimes))
  test(`the scenario passes on ${name}`, () => runScenario(project, runtime, allSteps));

test("the scenario passes on Windows' Node under wine, where LMDB cannot open a database", async () =>
  runScenario(await installScenario(folder, "--os=win32"), ["WITHOUT_LMDB=1", ...wine], allSteps));

test("the libraries pass the scenario on ARM under qemu, which cannot start child processes", async () => {
  const qemu = ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu", runtimePath("node-arm")];
  await runScenario(await installScenario(folder, "--cpu=arm64"), qemu, librarySteps);
});

test("the executable runs every server and a cluster without Node on the PATH", () => {
  const variables = ["PATH=", `XDG_CACHE_HOME=${join(folder, "cache")}`, `SAMSA_EXECUTABLE=${join(folder, "samsa")}`];
  return runScenario(project, [...variables, process.execPath], ["command", "cluster"]);
});

test("nodes on each runtime keep each other out of a directory, until one is killed", async () => {
  for (const runtime of Object.values(runtimes)) {
    const holder = startDaemon("env", [...runtime, ...startArguments], { cwd: project });
    await holder.printed(/Samsa is ready/);
    const { stderr } = await run(process.execPath, startArguments, { cwd: project, exitCodes: [1] });
    assert.match(stderr, /is locked|in use/);
    await holder.end("SIGKILL");
  }
});

test("a node's thread pool has the chosen size", async () => {
  const node = startDaemon(process.execPath, startArguments, { cwd: project });
  await node.printed(/Samsa is ready/);
  const threads = readdirSync(`/proc/${node.process.pid}/task`).length;
  await node.end("SIGKILL");
  assert(threads > threadsNeeded(1), `${threads} threads`);
});

test("the launcher of a clone runs a package's command on Windows", async () => {
  const clone = join(folder, "a clone");
  for (const name of ["dist", "node_modules"]) mkdirSync(join(clone, name), { recursive: true });
  cpSync(join(root, "tools/run.mjs"), join(clone, "tools/run.mjs"));
  const lock = JSON.stringify({ packages: { dist: { bin: { hello: "hello.js" } } } });
  writeFileSync(join(clone, "package-lock.json"), lock);
  const hash = createHash("sha256").update(lock).digest("hex");
  writeFileSync(join(clone, "node_modules/.samsa-installed"), hash);
  writeFileSync(join(clone, "dist/hello.js"), "console.log(process.platform)");
  // On a machine without fonts, wine first prints a warning of its own.
  assert.match(await runWithFiles(clone, [...wine, "tools/run.mjs", "--bin", "hello"]), /(?:^|\n)win32\n$/);
});
