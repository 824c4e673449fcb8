/**
 * Installs the package with each of the usual package managers and their default settings, as in a new project and in
 * CI. They are the real programs from npm's registry.
 */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { run } from "../processes.ts";
import { countingOutput, countingProgram, installMsMax, newExternalDirectory, packSamsa } from "./packed-package.ts";

const folder = newExternalDirectory();
let file = "";
before(async () => {
  file = await packSamsa(folder);
});

interface PackageManager {
  readonly name: string;
  /** The package manager's own npm package, with its version. */
  readonly program: string;
  readonly add: (file: string) => readonly string[];
  /** The command for CI, which installs from the lock file that `add` has written. */
  readonly again: readonly string[];
  /** The command that runs Node with the installed packages. */
  readonly node: readonly string[];
}

const managers: readonly PackageManager[] = [
  {
    name: "npm",
    program: "npm@11.21.3",
    add: (path) => ["install", path],
    again: ["ci"],
    node: ["exec", "--", "node"],
  },
  {
    name: "pnpm",
    program: "pnpm@12.31.0",
    add: (path) => ["add", path],
    again: ["install", "--frozen-lockfile"],
    node: ["exec", "node"],
  },
  {
    name: "yarn, classic",
    program: "yarn@1.22.22",
    add: (path) => ["add", `file:${path}`],
    // `--frozen-lockfile` refuses packages that are files.
    again: ["install"],
    node: ["node"],
  },
  {
    name: "yarn, with Plug'n'Play",
    program: "@yarnpkg/cli-dist@4.19.0",
    add: (path) => ["add", `samsa@file:${path}`],
    again: ["install", "--immutable"],
    node: ["node"],
  },
];

for (const { name, program, add, again, node } of managers) {
  test(`the package installs and runs with ${name}`, async () => {
    const project = join(folder, name.replaceAll(/\W+/g, "-"));
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), '{ "name": "application", "private": true }');
    writeFileSync(join(project, "counting.mjs"), countingProgram);
    // An empty lock file prevents Yarn from looking for a project in the parent directories.
    writeFileSync(join(project, "yarn.lock"), "");
    const [binary] = program.includes("yarn") ? ["yarn"] : [name];
    const manage = (args: readonly string[]) =>
      run("npx", ["--yes", `--package=${program}`, binary ?? name, ...args], {
        cwd: project,
        env: { YARN_ENABLE_TELEMETRY: "0" },
        timeoutMs: installMsMax,
      });
    await manage(add(file));
    await manage(again);
    const { stdout } = await manage([...node, "counting.mjs"]);
    assert(stdout.toString().includes(countingOutput), stdout.toString());
  });
}
