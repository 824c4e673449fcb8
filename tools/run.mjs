// Starts a TypeScript file of this repository, after installing the locked packages if they are missing or stale.
// It is plain JavaScript, so that an older Node can print which version is needed.
//   node tools/run.mjs FILE.ts [ARGS…]      run the file
//   node tools/run.mjs --bin NAME [ARGS…]   run a binary of node_modules, or `node`
// Invariant: what is installed is what package-lock.json specifies; the stamp file holds the hash of the lock that was
// installed; one process at a time installs.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const [first = "", ...rest] = process.argv.slice(2);
const isWindows = process.platform === "win32";
/** @type {NodeJS.Signals[]} */
const endingSignals = ["SIGINT", "SIGTERM", "SIGHUP"];
const dist = join(root, "dist");
const stampFile = join(root, "node_modules", ".samsa-installed");
/**
 * Contains the id of the installing process, which is npm's as soon as it runs. Not in node_modules, which npm removes.
 */
const turnFile = join(root, ".samsa-installing");

async function installIfStale() {
  const lockHash = createHash("sha256")
    .update(readFileSync(join(root, "package-lock.json")))
    .digest("hex");
  const isInstalled = () => existsSync(stampFile) && readFileSync(stampFile, "utf8") === lockHash;
  if (isInstalled()) return;
  waitForTurn();
  const failure = isInstalled() ? undefined : await install();
  if (failure === "") {
    // The build may be as old as the packages were.
    rmSync(dist, { recursive: true, force: true });
    // Creates a new file, because copies of a clone by hard links share the old one.
    rmSync(stampFile, { force: true });
    writeFileSync(stampFile, lockHash);
  }
  rmSync(turnFile, { force: true });
  if (failure === undefined || failure === "") return;
  if (failure === "interrupted")
    console.error("samsa: the installation was interrupted; the next start begins it anew");
  else console.error(`samsa: npm ci failed (${failure}); run it by hand to see why`);
  process.exit(1);
}

/**
 * Resolves with the error, or with "". After a signal npm continues for a while and removes what it has installed, so
 * this process waits for it; if this one is killed, the next one waits.
 */
function install() {
  console.error("samsa: installing packages (npm ci --ignore-scripts) …");
  // NODE_ENV=production and npm's settings could omit the dependencies for checks and bundling.
  const everything = ["--include=dev", "--include=optional", "--include=peer"];
  const command = ["npm", "ci", ...everything, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
  const [program = "", ...args] = isWindows ? [command.join(" ")] : command;
  const child = spawn(program, args, { cwd: root, stdio: ["ignore", 2, 2], shell: isWindows });
  if (child.pid !== undefined) writeFileSync(turnFile, String(child.pid));
  let isInterrupted = false;
  /** @param {NodeJS.Signals} signal */
  const pass = (signal) => {
    isInterrupted = true;
    child.kill(signal);
  };
  for (const signal of endingSignals) process.on(signal, pass);
  return new Promise((resolve) => {
    child.once("error", ({ message }) => resolve(message));
    child.once("exit", (code, signal) => {
      for (const each of endingSignals) process.off(each, pass);
      if (isInterrupted) resolve("interrupted");
      else resolve(code === 0 ? "" : (signal ?? `exit ${code}`));
    });
  });
}

/** Two concurrent installations would remove each other's files. */
function waitForTurn() {
  let isLogged = false;
  while (!takesTurn()) {
    if (!isLogged)
      console.error(`samsa: waiting for another process that installs packages (its id is in ${turnFile}) …`);
    isLogged = true;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  }
}

/** @param {unknown} error */
function codeOf(error) {
  return /** @type {NodeJS.ErrnoException} */ (error).code;
}

function takesTurn() {
  try {
    writeFileSync(turnFile, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
  }
  // The installing process was killed.
  if (!isTakenByAnother()) rmSync(turnFile, { force: true });
  return false;
}

/** Also true if the id is not written yet, or the file is just being removed. */
function isTakenByAnother() {
  try {
    const id = readFileSync(turnFile, "utf8");
    if (id !== "") process.kill(Number(id), 0);
    return true;
  } catch (error) {
    return codeOf(error) !== "ESRCH";
  }
}

function nodeArguments() {
  if (first !== "--bin") return [join(root, first), ...rest];
  const [name = "", ...others] = rest;
  return name === "node" ? others : [scriptOf(name), ...others];
}

/** On Windows the files in node_modules/.bin are shell scripts. @param {string} name */
function scriptOf(name) {
  if (!isWindows) return join(root, "node_modules", ".bin", name);
  const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8"));
  const folder = Object.keys(packages).find((path) => packages[path].bin?.[name] !== undefined);
  if (folder === undefined) throw new Error(`no installed package has the command ${name}`);
  return join(root, folder, packages[folder].bin[name]);
}

/** `process.ppid` never changes on Windows. @param {number} parent */
function hasParentExited(parent) {
  try {
    process.kill(parent, 0);
  } catch (error) {
    if (codeOf(error) === "ESRCH") return true;
  }
  return process.ppid !== parent;
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Samsa requires Node 26 or newer; this is Node ${process.versions.node}.`);
  process.exit(1);
}
await installIfStale();
if (!existsSync(dist)) {
  const { forwardToSources } = await import("../packages/samsa/tools/forward-to-sources.mjs");
  forwardToSources(dist);
}
const argumentsForNode = nodeArguments();
const node = process.execPath;
const isSamsa = first === "packages/samsa/src/main.ts";
// With a compile cache Samsa starts from its sources in half the time, and so does each test file.
const compiled = { NODE_COMPILE_CACHE: join(root, "node_modules", ".cache", "samsa") };
// Set here, because a copy of the environment spells the name `Path` on Windows.
process.env.PATH = `${dirname(node)}${delimiter}${process.env.PATH}`;
const env = { ...compiled, ...process.env, NODE_OPTIONS: process.env.NODE_OPTIONS ?? "" };
if (isSamsa && rest[0] === "start" && !existsSync(join(root, "packages/console/built"))) {
  // If this fails, the console's first request builds it and reports the error.
  const preparing = spawn(node, [join(root, "packages/samsa/tools/prepare-console.ts")], { stdio: "ignore", env });
  preparing.on("error", () => {});
  process.on("exit", () => preparing.kill());
}
const child = spawn(node, argumentsForNode, {
  // The channel lets a node notice the end of this process, even if it is killed.
  stdio: isSamsa ? ["inherit", "inherit", "inherit", "ipc"] : "inherit",
  env,
});
// On Windows a signal would kill the child at once, and the console sends it Ctrl-C anyway.
for (const signal of endingSignals) process.on(signal, () => isWindows || child.kill(signal));
// A killed process forwards no signal: if npm, or the shell that it uses, is gone, this process ends as well.
const parent = process.ppid;
const watch = setInterval(() => {
  if (!hasParentExited(parent)) return;
  clearInterval(watch);
  if (isWindows && rest[0] === "start" && child.connected) child.disconnect();
  else child.kill("SIGTERM");
}, 250);
watch.unref();
child.on("exit", (code, signal) => process.exit(signal ? 1 : (code ?? 1)));
