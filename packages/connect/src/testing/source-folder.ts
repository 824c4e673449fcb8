/** A temporary folder for tests of the file source. */
// biome-ignore-all lint/style/noRestrictedImports: tests change real files, as other programs do
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { createRealWorld, type FileSystem, silentLogger } from "@samsa/env";
import { mergeProblems, type Problem } from "@samsa/health/problems";
import type { SourceOffset, SourcePartition, TaskSettings } from "../connector/index.ts";
import { isGlobPattern } from "../connectors/files/file-glob.ts";
import { RotatingFileReaders } from "../connectors/files/rotation/file-readers.ts";
import { splitIntoTasks } from "../connectors/task-split.ts";

const world = createRealWorld({ logger: silentLogger });

interface FileTimes {
  readonly createdMs: number;
  readonly modifiedMs: number;
}

/** A folder with a source, which polls when the test says so. */
export class Folder implements AsyncDisposable {
  readonly values: unknown[] = [];
  readonly offsets = new Map<unknown, SourceOffset>();
  readonly #path = fs.mkdtempSync(join(tmpdir(), "samsa-rotations-"));
  readonly #files: FileSystem;
  readonly #setting: string;
  readonly #lastLine: string;
  readonly #parts: readonly TaskSettings[];
  readonly #current = new Map<TaskSettings, readonly Problem[]>();
  readonly #raised: Problem[] = [];
  /** By inode. The real times depend on the machine's speed, and on the resolution of its file system. */
  readonly #times = new Map<string | undefined, FileTimes>();
  #tasks: RotatingFileReaders[] = [];
  #nowMs = 0;
  #modifiedMs = 1_800_000_000_001;

  constructor(setting: string, { lastLine = "auto", tasks = 1 } = {}) {
    this.#files = {
      ...world.files,
      status: async (path) => {
        const status = await world.files.status(path);
        return status && { ...status, ...this.#times.get(status.inode) };
      },
    };
    this.#setting = setting;
    this.#lastLine = lastLine;
    this.#parts = splitIntoTasks(tasks);
  }

  get problem(): string {
    return mergeProblems([...this.#current.values(), this.#raised].flat())
      .flatMap(({ details }) => details)
      .join("\n");
  }

  pathOf(name: string): string {
    return resolve(this.#path, name);
  }

  /** Each write has a later time, as it has outside of tests. */
  write(name: string, content: string | Buffer, flag: "a" | "w" | "r+" = "a"): void {
    const before = this.#timesOf(name);
    fs.writeFileSync(this.pathOf(name), content, { flag });
    this.#modifiedMs += 2;
    this.#times.set(this.#inodeOf(name), { createdMs: this.#modifiedMs, ...before, modifiedMs: this.#modifiedMs });
  }

  rename(from: string, to: string): void {
    if (this.has(from)) fs.renameSync(this.pathOf(from), this.pathOf(to));
  }

  replace(name: string, content: string | Buffer): void {
    this.write("temporary", content);
    this.rename("temporary", name);
  }

  has(name: string): boolean {
    return fs.existsSync(this.pathOf(name));
  }

  /** logrotate keeps the file's time, and logging libraries do not. Other formats than gzip are only imitated. */
  compress(name: string, { suffix = ".gz", keepsTime = true, keepsFile = false } = {}): void {
    const times = this.#timesOf(name);
    if (times === undefined) return;
    const bytes = gzipSync(this.read(name));
    this.write(name + suffix, suffix === ".gz" ? bytes : Buffer.concat([Buffer.alloc(12), bytes]), "w");
    if (keepsTime) this.#times.set(this.#inodeOf(name + suffix), { ...times, createdMs: this.#modifiedMs });
    if (!keepsFile) fs.rmSync(this.pathOf(name));
  }

  read(name: string): Buffer {
    return fs.readFileSync(this.pathOf(name));
  }

  /** `batchesMax`: the task is killed when it has stored so many. */
  async poll({ afterMs = 500, batchesMax = Number.POSITIVE_INFINITY } = {}): Promise<void> {
    this.#nowMs += afterMs;
    if (this.#tasks.length === 0) this.#tasks = this.#parts.map((task) => this.#start(task));
    let batches = 0;
    for (const task of this.#tasks) {
      for await (const { partition, offset, records } of task.available()) {
        if (batches++ === batchesMax) return this.stop();
        this.offsets.set(partition?.filename, JSON.parse(JSON.stringify(offset)));
        this.values.push(...records.map(({ value, refused }) => refused ?? value.value));
      }
    }
  }

  /** Lets the time of day pass without a poll. */
  fallBehind(): void {
    this.#modifiedMs += 60_000;
  }

  /** Polls before and after a long pause of the writer. */
  async pause(): Promise<void> {
    await this.poll();
    await this.poll({ afterMs: 60_000 });
  }

  async stop(): Promise<void> {
    for (const task of this.#tasks.splice(0)) await task.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    fs.rmSync(this.#path, { recursive: true });
  }

  #inodeOf(name: string): string | undefined {
    return world.files.statusNow(this.pathOf(name))?.inode;
  }

  #timesOf(name: string): FileTimes | undefined {
    return this.#times.get(this.#inodeOf(name));
  }

  #start(task: TaskSettings): RotatingFileReaders {
    const options = { format: "auto", key: "", encoding: "auto", delimiter: "auto", hasHeader: true, recordsMax: 2 };
    return new RotatingFileReaders(
      this.#setting,
      { ...options, lastLine: this.#lastLine, isOneOfSeveral: isGlobPattern(this.#setting) },
      {
        ...world,
        task,
        files: this.#files,
        clock: { ...world.clock, monotonicMs: () => this.#nowMs, nowMs: () => this.#modifiedMs },
        signal: new AbortController().signal,
        allowedPath: async (name: string) => {
          const path = this.pathOf(name);
          if (dirname(path) === dirname(this.pathOf(this.#setting))) return path;
          throw new Error(`${name} is outside the source's folder.`);
        },
        offsetOf: ({ filename }: SourcePartition) => this.offsets.get(filename),
        problems: {
          raise: (problem) => this.#raised.push(problem),
          setCurrent: (problems) => this.#current.set(task, problems),
        },
        offsets: Array.from(this.offsets, ([filename, offset]) => ({ partition: { filename }, offset })),
      },
    );
  }
}
