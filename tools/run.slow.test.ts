/**
 * Starting in a new clone (`run.mjs`): the first process installs the packages, others wait for that, and an
 * interrupted installation blocks nobody. npm is replaced by a program of this test.
 */
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { type TestContext, test } from "node:test";

/** Records its start, waits for permission to continue, and fails if another one is running. */
const npm = `#!${process.execPath}
const { appendFileSync, existsSync, mkdirSync, rmdirSync } = require("node:fs");
mkdirSync("at-it");
// Like npm, it cleans up before it exits, which takes a while.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => {});
appendFileSync("installs", "one ");
appendFileSync("arguments", process.argv.slice(2).join(" "));
while (!existsSync("go")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
mkdirSync("node_modules", { recursive: true });
rmdirSync("at-it");
`;

class Clone {
  readonly directory = mkdtempSync(join(tmpdir(), "samsa-clone-"));
  readonly #starts: Start[] = [];

  constructor(context: TestContext) {
    context.after(async () => {
      this.write("go", "");
      for (const start of this.#starts) await start.end();
      rmSync(this.directory, { recursive: true, force: true });
    });
    mkdirSync(join(this.directory, "tools"));
    mkdirSync(join(this.directory, "bin"));
    const root = join(import.meta.dirname, "..");
    for (const name of [
      "tools/run.mjs",
      ...["forward-to-sources", "library"].map((name) => `packages/samsa/tools/${name}.mjs`),
    ])
      cpSync(join(root, name), join(this.directory, name));
    this.write("package-lock.json", "{}");
    this.write("hello.mjs", 'console.log("hello");');
    writeFileSync(join(this.directory, "bin/npm"), npm, { mode: 0o755 });
  }

  write(name: string, content: string): void {
    writeFileSync(join(this.directory, name), content);
  }

  read(name: string): string {
    return readFileSync(join(this.directory, name), "utf8");
  }

  start(): Start {
    const start = new Start(this.directory);
    this.#starts.push(start);
    return start;
  }

  async has(name: string, start: Start): Promise<void> {
    while (!existsSync(join(this.directory, name))) {
      assert(start.runs, start.errors);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

class Start {
  output = "";
  errors = "";
  readonly #process: ChildProcess;
  readonly #ended: Promise<number | null>;

  constructor(directory: string) {
    const path = `${join(directory, "bin")}${delimiter}${process.env.PATH}`;
    const child = spawn(process.execPath, [join(directory, "tools/run.mjs"), "hello.mjs"], {
      env: { ...process.env, PATH: path },
    });
    child.stdout.on("data", (chunk) => {
      this.output += chunk;
    });
    child.stderr.on("data", (chunk) => {
      this.errors += chunk;
    });
    this.#process = child;
    this.#ended = new Promise((resolve) => child.once("close", resolve));
  }

  get runs(): boolean {
    return this.#process.exitCode === null;
  }

  async printed(words: string): Promise<void> {
    while (this.runs && !this.errors.includes(words)) await new Promise((resolve) => setImmediate(resolve));
    if (!this.runs) await this.#ended;
    assert(this.errors.includes(words), this.errors);
  }

  kill(signal: NodeJS.Signals): void {
    this.#process.kill(signal);
  }

  /** Its npm has ended, too, because it has the same outputs. */
  async end(): Promise<void> {
    this.#process.kill("SIGKILL");
    await this.#ended;
  }

  async greets(): Promise<void> {
    assert.equal(await this.#ended, 0, this.errors);
    assert.equal(this.output, "hello\n");
  }
}

test("of two concurrent npm commands in a fresh clone, one installs the dependencies and the other waits", async (context) => {
  const clone = new Clone(context);
  const first = clone.start();
  await clone.has("installs", first);
  const second = clone.start();
  await second.printed("waiting for another process");
  clone.write("go", "");
  await first.greets();
  await second.greets();
  assert.equal(clone.read("installs"), "one ");
  await clone.start().greets();
  assert.equal(clone.read("installs"), "one ", "what is installed stays");
  // The options override NODE_ENV and npm's settings, which would otherwise leave an incomplete installation.
  assert.match(clone.read("arguments"), /^ci --include=dev --include=optional /);
});

test("an npm command does not wait for another command that was killed while it installed the dependencies", async (context) => {
  const clone = new Clone(context);
  clone.write(".samsa-installing", String(spawnSync(process.execPath, ["--version"]).pid));
  clone.write("go", "");
  await clone.start().greets();
  assert(!existsSync(join(clone.directory, ".samsa-installing")));
});

for (const signal of ["SIGTERM", "SIGKILL"] as const)
  test(`after ${signal} during the installation of dependencies, the next command waits until npm has exited, and installs again`, async (context) => {
    const clone = new Clone(context);
    const first = clone.start();
    await clone.has("installs", first);
    first.kill(signal);
    const second = clone.start();
    await second.printed("waiting for another process");
    clone.write("go", "");
    await second.greets();
    assert.equal(clone.read("installs"), "one one ");
  });

test("a failed installation of dependencies is reported, and the next command retries the installation", async (context) => {
  const clone = new Clone(context);
  mkdirSync(join(clone.directory, "at-it"));
  const failing = clone.start();
  await failing.printed("npm ci failed (exit 1)");
  await assert.rejects(failing.greets());
  rmSync(join(clone.directory, "at-it"), { recursive: true });
  clone.write("go", "");
  await clone.start().greets();
});
