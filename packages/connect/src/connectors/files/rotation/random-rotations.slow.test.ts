/**
 * Random histories of a log. Every line arrives once if the log is renamed and kept, or read before each rotation.
 * `SAMSA_SEEDS=5000` runs that many seeds, `SAMSA_SEED=7` one.
 */

import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { Folder } from "../../../testing/source-folder.ts";

type Choose = <const T>(...choices: T[]) => T;

function randomSetup(pick: Choose) {
  const [stem, extension] = pick<[string, string]>(
    ["app", ".log"],
    ["app", ".log"],
    ["web-1", ".log"],
    ["app", ".csv"],
    ["app", ".jsonl"],
    ["syslog", ""],
  );
  const name = stem + extension;
  // With "next", the writer begins a file of another name, as winston and pino-roll do.
  const method = pick("create", "create", "nocreate", "nocreate", "copytruncate", "next");
  const scheme = pick(`${name}.#`, `${stem}.#${extension}`, `${name}-202601#`, `${stem}-2026-01-#${extension}`);
  const cleanup = pick("keep", "keep", "compress", "compress", "delaycompress", "olddir");
  const patterns = method === "next" ? [scheme.replace("#", "*")] : [name, `${name}*`, `*${extension}`];
  const setting = pick(...patterns);
  const tasks = setting === name ? 1 : pick(1, 1, 3);
  const compression = {
    suffix: setting.endsWith("*") ? ".gz" : pick(".gz", ".gz", ".xz"),
    keepsTime: pick(true, false),
  };
  return {
    name,
    method,
    scheme,
    cleanup,
    setting,
    tasks,
    compression,
    isUpgraded: pick(false, false, false, true),
    pace: pick("attentive", "running", "stops", "kills"),
  };
}

class History {
  readonly steps: string[] = [];
  readonly written: string[] = [];
  readonly #folder: Folder;
  readonly #setup: ReturnType<typeof randomSetup>;
  readonly #pick: Choose;
  #rotations = 0;

  constructor(folder: Folder, setup: ReturnType<typeof randomSetup>, pick: Choose) {
    this.#folder = folder;
    this.#setup = setup;
    this.#pick = pick;
  }

  async run(): Promise<void> {
    const folder = this.#folder;
    fs.mkdirSync(folder.pathOf("old"));
    this.#write();
    await folder.poll();
    if (this.#setup.isUpgraded) {
      await folder.stop();
      for (const [name, { position = 0, tail = "" }] of folder.offsets) folder.offsets.set(name, { position, tail });
    }
    for (let left = this.#pick(1, 2, 3, 4); left > 0; left--) {
      for (let lines = this.#pick(0, 1, 1, 3); lines > 0; lines--) this.#write();
      if (this.#setup.pace === "attentive") await this.#act("poll");
      await this.#sometimes();
      if (folder.has(this.#current)) await this.#rotate();
      await this.#sometimes();
    }
    if (this.#setup.isUpgraded || this.#pick(true, false)) this.#write();
    for (const step of ["idle", "stop", "poll"] as const) await this.#act(step);
  }

  get #current(): string {
    return this.#setup.method === "next" ? this.#rotatedName(0) : this.#setup.name;
  }

  get #shifts(): boolean {
    return this.#setup.method !== "next" && this.#setup.scheme.includes(".#");
  }

  /** The latest rotated file has the age 1. */
  #rotatedName(age: number): string {
    const { scheme } = this.#setup;
    const number = String(this.#shifts ? age : 8 + this.#rotations - age);
    return scheme.replace("#", scheme.includes(".#") ? number : number.padStart(2, "0"));
  }

  #write(): void {
    const line = `line${this.written.length}`;
    const name = this.#current;
    const isEmpty = !this.#folder.has(name) || this.#folder.read(name).length === 0;
    this.#folder.write(name, name.includes(".csv") ? `${isEmpty ? "id,n\n" : ""}${line},1\n` : `{"id":"${line}"}\n`);
    this.written.push(line);
    this.steps.push(line);
  }

  async #rotate(): Promise<void> {
    const folder = this.#folder;
    const { name, method, cleanup, compression } = this.#setup;
    this.#rotations++;
    this.steps.push("rotate");
    if (cleanup === "delaycompress") folder.compress(this.#rotatedName(this.#shifts ? 1 : 2), compression);
    for (let age = this.#shifts ? this.#rotations : 0; age > 0; age--)
      for (const suffix of ["", compression.suffix])
        folder.rename(this.#rotatedName(age) + suffix, this.#rotatedName(age + 1) + suffix);
    const rotated = cleanup === "olddir" ? `old/${this.#rotations}` : this.#rotatedName(1);
    if (method === "copytruncate") folder.write(rotated, folder.read(name));
    else folder.rename(method === "next" ? this.#rotatedName(1) : name, rotated);
    if (this.#pick(true, false, false)) await this.#sometimes();
    if (method !== "nocreate") folder.write(this.#current, "", "w");
    this.steps.push("rotated");
    if (cleanup !== "compress") return;
    folder.compress(rotated, { ...compression, keepsFile: true });
    if (this.#pick(true, false, false)) await this.#sometimes();
    fs.rmSync(folder.pathOf(rotated));
    this.steps.push("compressed");
  }

  async #sometimes(): Promise<void> {
    const { pace } = this.#setup;
    const step = this.#pick("poll", "poll", "idle", "stop", "stop", "kill", "kill", "none", "none");
    if (step === "none" || (step === "kill" && pace !== "kills") || (step === "stop" && pace === "running")) return;
    await this.#act(step);
  }

  async #act(step: "poll" | "idle" | "stop" | "kill"): Promise<void> {
    const batchesMax = step === "kill" ? this.#pick(0, 1, 2, 3) : Number.POSITIVE_INFINITY;
    this.steps.push(step === "kill" ? `kill${batchesMax}` : step);
    await (step === "stop" ? this.#folder.stop() : this.#folder.poll({ batchesMax }));
    if (step !== "idle") return;
    this.#folder.fallBehind();
    for (const _ of [1, 2]) await this.#folder.poll({ afterMs: 300_000 });
  }
}

const linesIn = (value: unknown): string[] => JSON.stringify(value).match(/line\d+/g) ?? [];

async function checkHistory(seed: number): Promise<void> {
  const { random } = createSimulation({ seed }).world("rotations");
  const pick: Choose = (...choices) => choices[random.integer(choices.length)] ?? assert.fail("There is no choice.");
  const setup = randomSetup(pick);
  const { name, method, cleanup, setting, tasks, compression, isUpgraded, pace } = setup;
  await using folder = new Folder(setting, { tasks });
  const history = new History(folder, setup, pick);
  await history.run();
  const read = linesIn(folder.values);
  const report = folder.problem.replaceAll(/No file matches .*? on the worker\.\n?/g, "");
  const story = `SAMSA_SEED=${seed} ${JSON.stringify(setup)}: ${history.steps.join(" ")} => ${read} ${report}`;
  const isRefused = folder.values.some((value) => typeof value === "string" && value.includes("is compressed"));
  const missing = history.written.filter((line) => !read.includes(line));
  const isDoubled = new Set(read).size < read.length;
  const isFollowed = pace === "attentive" || (cleanup === "keep" && method !== "copytruncate" && !isUpgraded);
  if (report === "") {
    assert(!isDoubled || method === "copytruncate", `Doubled: ${story}`);
    assert(isRefused || !isFollowed || missing.length === 0, `Lost: ${story}`);
    // The CSV files of a drop folder are read in the order of their names.
    const isDropFolder = method === "next" && name.endsWith(".csv");
    if (tasks === 1 && !isDropFolder && !isDoubled && missing.length === 0)
      assert.equal(read.join(), history.written.join(), `Order: ${story}`);
    return;
  }
  const isVerifiable =
    cleanup === "keep" || (cleanup !== "olddir" && (compression.suffix === ".gz" || pace === "running"));
  const changesTask = tasks > 1 && setting.startsWith("*") && !setup.scheme.startsWith(name);
  if (isVerifiable && !changesTask && method !== "copytruncate" && !isUpgraded && !isRefused && pace !== "kills")
    assert(missing.length > 0 || isDoubled, `False: ${story}`);
}

/** Histories that few seeds produce. */
const rareSeeds = [168, 232, 342, 390, 441, 489, 1539, 2826, 2918, 3816, 7286, 10835];
test("the file source reads each line of a randomly rotated log once and in order, and reports only true losses", async () => {
  const seeds = [...(isOneSeed ? [] : rareSeeds), ...seedsOf(100)];
  for (const seed of seeds) await checkHistory(seed);
});
