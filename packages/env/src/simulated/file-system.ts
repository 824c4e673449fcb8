/** The file system of one simulated host, for one run of its process. */
import {
  type CreationOptions,
  completed,
  type File,
  type FileLock,
  type FileStatus,
  type FileSystem,
  FileSystemError,
  type ReplaceFileOptions,
} from "../file-system.ts";
import { callKindOf } from "../thread-shares.ts";
import type { SimulatedClock } from "./clock.ts";
import type { SimulatedDisk } from "./disk.ts";
import type { SimulatedDiskHead } from "./disk-head.ts";
import { DirectoryInode, type FileInode } from "./disk-node.ts";
import { SimulatedFile } from "./file.ts";
import { classifyFileFault, type DiskConditions, type FileFaults, type FileOperation } from "./file-faults.ts";
import type { PoolThreads } from "./pool-threads.ts";
import { sparsePageSizeBytes } from "./sparse-bytes.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";

type Mode = "read" | "write" | "create" | "append";

/** A write in the thread pool that has not taken effect yet. */
export interface PendingWrite {
  readonly node: FileInode;
  readonly bytes: Buffer;
  readonly position: number;
}

/** The files of a host, which survive its processes. */
export interface SimulatedHostStorage {
  readonly disk: SimulatedDisk;
  readonly head: SimulatedDiskHead;
  readonly faults: FileFaults;
  readonly conditions: DiskConditions;
  readonly pendingWrites: Set<PendingWrite>;
}

export class SimulatedFileSystem implements FileSystem {
  readonly timeline: SimulationTimeline;
  readonly process: HostProcess;
  readonly files: SimulatedHostStorage;
  readonly threads: PoolThreads;
  readonly #clock: SimulatedClock;

  constructor(
    timeline: SimulationTimeline,
    process: HostProcess,
    files: SimulatedHostStorage,
    clock: SimulatedClock,
    threads: PoolThreads,
  ) {
    this.threads = threads;
    this.timeline = timeline;
    this.process = process;
    this.files = files;
    this.#clock = clock;
  }

  get #disk(): SimulatedDisk {
    return this.files.disk;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  open(path: string, mode: Mode): Promise<File> {
    return this.call("open", path, () => this.#open(path, mode));
  }

  openNow(path: string, mode: Mode): File {
    this.now("open", path);
    return this.#open(path, mode);
  }

  #open(path: string, mode: Mode): File {
    const isNew = this.#disk.find(path) === undefined;
    const node = this.#disk.openFile(path, mode);
    if (isNew) node.modifiedMs = this.nowMs();
    return new SimulatedFile(this, node, path, mode !== "read");
  }

  status(path: string): Promise<FileStatus | undefined> {
    return this.call("status", path, () => this.#status(path));
  }

  statusNow(path: string): FileStatus | undefined {
    this.now("status", path);
    return this.#status(path);
  }

  #status(path: string): FileStatus | undefined {
    const node = this.#disk.find(path);
    if (node === undefined) return undefined;
    const isDirectory = node instanceof DirectoryInode;
    return { size: isDirectory ? sparsePageSizeBytes : node.current.size, isDirectory, modifiedMs: node.modifiedMs };
  }

  list(path: string): Promise<string[]> {
    return this.call("list", path, () => this.#list(path));
  }

  listNow(path: string): string[] {
    this.now("list", path);
    return this.#list(path);
  }

  #list(path: string): string[] {
    return [...this.#disk.directory("list", path).current.keys()].sort();
  }

  listDirectories(path: string): Promise<string[]> {
    return this.call("list", path, () =>
      this.#list(path).filter((name) => this.#disk.find(`${path}/${name}`) instanceof DirectoryInode),
    );
  }

  makeDirectory(path: string, options?: CreationOptions): Promise<void> {
    return this.call("makeDirectory", path, () => this.#disk.makeDirectory(path, options));
  }

  rename(from: string, to: string): Promise<void> {
    return this.call("rename", from, () => this.#disk.rename(from, to));
  }

  renameNow(from: string, to: string): void {
    this.now("rename", from);
    this.#disk.rename(from, to);
  }

  renameToNew(from: string, to: string): Promise<void> {
    return this.call("rename", from, () => {
      if (this.#disk.find(to) !== undefined)
        throw new FileSystemError({ code: "EEXIST", operation: "rename", path: from });
      this.#disk.rename(from, to);
    });
  }

  remove(path: string): Promise<void> {
    return this.call("remove", path, () => this.#disk.remove(path));
  }

  removeNow(path: string): void {
    this.now("remove", path);
    this.#disk.remove(path);
  }

  removeTree(path: string): Promise<void> {
    return this.call("removeTree", path, () => this.#disk.removeTree(path));
  }

  readWhole(path: string): Promise<Buffer> {
    return this.call("read", path, () => this.#readWhole(path));
  }

  readWholeNow(path: string): Buffer {
    this.now("read", path);
    return this.#readWhole(path);
  }

  #readWhole(path: string): Buffer {
    const { current } = this.#disk.file("read", path);
    const content = Buffer.alloc(current.size);
    current.read(content, 0);
    this.process.counter.countBytes("fileBytesRead", content.length);
    this.process.counter.countBuffer(content.length);
    return content;
  }

  async replace(path: string, content: Buffer | string, options: ReplaceFileOptions = {}): Promise<void> {
    const temporary = `${path}.tmp`;
    const bytes = Buffer.from(content);
    if (options.quickly === true) await this.#writeQuickly(temporary, bytes);
    else await this.#writeSlowly(temporary, bytes);
    await this.rename(temporary, path);
    if (options.nameLater !== true) await this.syncDirectory(`${path}/..`);
  }

  async #writeQuickly(path: string, bytes: Buffer): Promise<void> {
    const file = this.openNow(path, "write");
    try {
      file.truncateNow(0);
      file.writeNow([bytes], 0);
      await completed((done) => file.sync(done));
    } finally {
      file.closeNow();
    }
  }

  async #writeSlowly(path: string, bytes: Buffer): Promise<void> {
    const file = await this.open(path, "write");
    try {
      await file.truncate(0);
      await completed((done) => file.write([bytes], 0, done));
      await completed((done) => file.sync(done));
    } finally {
      await file.close();
    }
  }

  syncDirectory(path: string): Promise<void> {
    return this.call("syncDirectory", path, () =>
      this.#disk.syncDirectory(this.#disk.directory("syncDirectory", path)),
    );
  }

  cacheIdentity(path: string): Promise<string | undefined> {
    return this.call("status", path, () => this.#disk.cacheIdentity(this.#disk.file("status", path)));
  }

  space(path: string): Promise<{ totalBytes: number; usableBytes: number }> {
    return this.call("space", path, () => ({
      totalBytes: this.#disk.capacityBytes,
      usableBytes: this.#disk.freePages * sparsePageSizeBytes,
    }));
  }

  lock(path: string): Promise<FileLock | undefined> {
    return this.call("lock", path, () => {
      const node = this.#disk.openFile(path, "write");
      const { locks } = this.#disk;
      if (locks.has(node)) return undefined;
      const holder = this.process;
      locks.set(node, holder);
      return {
        async release() {
          if (locks.get(node) === holder) locks.delete(node);
        },
      };
    });
  }

  /**
   * An operation in the thread pool: `effect` runs after the disk's latency, unless the operation must fail. A process
   * that has ended meanwhile is not called back.
   */
  call<T>(operation: FileOperation, path: string, effect: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        try {
          this.now(operation, path);
          resolve(effect());
        } catch (error) {
          reject(error);
        }
      };
      this.threads.submitCall(path, callKindOf(operation), {
        kind: operation,
        drawDurationUs: () => this.drawLatencyUs(operation, path),
        finish,
      });
    });
  }

  /** Records a synchronous operation in the trace, and throws if it must fail. */
  now(operation: FileOperation, path: string): void {
    const code = this.drawFault(operation, path);
    if (code !== undefined) throw new FileSystemError({ code, operation, path });
  }

  drawFault(operation: FileOperation, path: string): string | undefined {
    if (!this.process.alive) return "EIO";
    const { timeline, files } = this;
    const { costs } = this.process.counter;
    costs.fileCalls++;
    if (operation === "sync" || operation === "syncDirectory") costs.fileSyncs++;
    timeline.trace.text(operation);
    timeline.trace.text(path);
    const isThere = files.disk.find(path) !== undefined;
    const code = files.faults.draw({ operation, path, isThere }, timeline.prng);
    if (code !== undefined) timeline.count(classifyFileFault(operation, code));
    return code;
  }

  drawLatencyUs(operation: FileOperation, path: string): number {
    const { prng } = this.timeline;
    const { latencyUs, slowMs, slowProbability } = this.files.conditions;
    const drawnUs = prng.within(latencyUs) + this.files.faults.delayMs(operation, path) * 1000;
    if (!prng.chance(slowProbability)) return drawnUs;
    this.timeline.count("file-slow");
    return drawnUs + prng.within(slowMs) * 1000;
  }
}
