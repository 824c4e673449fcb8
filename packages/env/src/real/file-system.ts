/** The real file system: `node:fs`, with every error as `FileSystemError`. */
import fs from "node:fs";
import { dirname, resolve } from "node:path";
import type { CreationOptions, File, FileLock, FileStatus, FileSystem, ReplaceFileOptions } from "../file-system.ts";
import { isWindows } from "../platform/processes.ts";
import { retryWhileInUse, retryWhileInUseNow } from "../platform/sharing-violations.ts";
import { readSystemErrorCode } from "../platform/system-error.ts";
import { callKindOf, type ThreadShares } from "../thread-shares.ts";
import { directoryModeAt, fileModeAt, fileModeAtNow } from "./creation-mode.ts";
import { RealFile } from "./file.ts";
import { fileSystemError } from "./file-system-error.ts";
import { lockFile } from "./lock.ts";

type Mode = "read" | "write" | "create" | "append";

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_TRUNC } = fs.constants;
const flags: Record<Mode, number> = {
  read: O_RDONLY,
  write: O_RDWR | O_CREAT,
  create: O_RDWR | O_CREAT | O_EXCL,
  append: O_RDWR | O_CREAT | O_APPEND,
};

/** Without `syncs` it is for data that does not outlive the process. A sync flushes the whole drive on macOS. */
export const createRealFileSystem = (shares: ThreadShares, syncs = true): FileSystem => ({
  renamesOnlyClosedDirectories: isWindows,
  skipsSyncs: !syncs,

  open: (path, mode, options) =>
    attempt(shares, "open", path, async () => {
      const permissions = mode === "read" ? undefined : await fileModeAt(path, options);
      const descriptor = await new Promise<number>((resolve, reject) =>
        fs.open(path, flags[mode], permissions, (error, opened) => (error === null ? resolve(opened) : reject(error))),
      );
      return new RealFile(path, descriptor, mode === "append", syncs, shares.of(path));
    }),

  openNow(path: string, mode: Mode, options?: CreationOptions): File {
    try {
      const permissions = mode === "read" ? undefined : fileModeAtNow(path, options);
      return new RealFile(path, fs.openSync(path, flags[mode], permissions), mode === "append", syncs, shares.of(path));
    } catch (cause) {
      throw fileSystemError("open", path, cause);
    }
  },

  status: (path) =>
    attempt(shares, "status", path, async () => {
      try {
        return statusOf(await fs.promises.stat(path, { bigint: true }));
      } catch (cause) {
        if (readSystemErrorCode(cause) === "ENOENT") return undefined;
        throw cause;
      }
    }),

  statusNow(path: string): FileStatus | undefined {
    const status = attemptNow("status", path, () => fs.statSync(path, { bigint: true, throwIfNoEntry: false }));
    return status === undefined ? undefined : statusOf(status);
  },

  list: (path) => attempt(shares, "list", path, async () => (await fs.promises.readdir(path)).sort()),

  listNow: (path) => attemptNow("list", path, () => fs.readdirSync(path).sort()),

  listDirectories: (path) => attempt(shares, "list", path, () => directoriesIn(path)),

  realPath: (path) => attempt(shares, "status", path, () => fs.promises.realpath(path)),

  watchDirectory(path, listener) {
    try {
      const watcher = fs.watch(path, { persistent: false }, (event, name) => {
        // On Linux, a change of the directory itself has the text after the last slash as its name.
        if (name !== null && name !== "") listener(name, event === "rename");
      });
      watcher.on("error", () => watcher.close());
      return () => watcher.close();
    } catch {
      // The directory cannot be read, or the platform has no free watches.
      return () => {};
    }
  },

  makeDirectory: (path, options) => attempt(shares, "makeDirectory", path, () => makeDirectories(path, options)),

  rename: (from, to) => attempt(shares, "rename", from, () => retryWhileInUse(() => fs.promises.rename(from, to))),

  renameNow: (from, to) => attemptNow("rename", from, () => retryWhileInUseNow(() => fs.renameSync(from, to))),

  renameToNew: (from, to) =>
    attempt(shares, "rename", from, async () => {
      await fs.promises.link(from, to);
      await retryWhileInUse(() => fs.promises.unlink(from));
    }),

  remove: (path) => attempt(shares, "remove", path, () => retryWhileInUse(() => fs.promises.unlink(path))),

  removeNow: (path) => attemptNow("remove", path, () => retryWhileInUseNow(() => fs.unlinkSync(path))),

  removeTree: (path) =>
    attempt(shares, "removeTree", path, async () => {
      // Node would remove all entries at the same time. What fails here is reported below.
      if ((await fs.promises.lstat(path).catch(() => undefined))?.isDirectory())
        await removeFilesInTurn(path).catch(() => {});
      await retryWhileInUse(() => fs.promises.rm(path, { recursive: true, force: true }));
    }),

  readWhole: (path) => attempt(shares, "read", path, () => fs.promises.readFile(path)),

  readWholeNow: (path) => attemptNow("read", path, () => fs.readFileSync(path)),

  async replace(path: string, content: Buffer | string, options: ReplaceFileOptions = {}): Promise<void> {
    const temporary = `${path}.tmp`;
    await attempt(shares, "replace", path, async () => {
      if (options.quickly === true && syncs) await writeQuickly(temporary, content);
      else await fs.promises.writeFile(temporary, content, { mode: await fileModeAt(path), flush: syncs });
      // Never synchronous: replacing the old file frees its blocks, which took up to 41 ms on a volume mounted with
      // `discard`.
      await retryWhileInUse(() => fs.promises.rename(temporary, path));
    });
    if (options.nameLater !== true) await this.syncDirectory(dirname(path));
  },

  async syncDirectory(path: string): Promise<void> {
    // Windows cannot open directories, and makes file names durable by itself.
    if (isWindows || !syncs) return;
    // The directory has just been changed, so it is cached, and opening it does not wait for the disk.
    await attempt(shares, "syncDirectory", path, async () => {
      const descriptor = fs.openSync(path, O_RDONLY);
      try {
        await synced(fs.fsync, descriptor);
      } finally {
        fs.closeSync(descriptor);
      }
    });
  },

  async cacheIdentity(path) {
    const bootId = await fs.promises.readFile("/proc/sys/kernel/random/boot_id", "utf8").catch(() => undefined);
    if (bootId === undefined) return undefined;
    const status = await attempt(shares, "status", path, () => fs.promises.stat(path, { bigint: true }));
    // The inode number of a removed file is soon reused, so it is only unique with the creation time.
    if (status.birthtimeNs === 0n) return undefined;
    return `${bootId.trim()}:${status.dev}:${status.ino}:${status.birthtimeNs}`;
  },

  space: (path) =>
    attempt(shares, "space", path, async () => {
      const volume = await fs.promises.statfs(path);
      return { totalBytes: volume.blocks * volume.bsize, usableBytes: volume.bavail * volume.bsize };
    }),

  lock: (path): Promise<FileLock | undefined> => attempt(shares, "lock", path, () => lockFile(path)),
});

async function removeFilesInTurn(path: string): Promise<void> {
  for (const entry of await fs.promises.readdir(path, { withFileTypes: true })) {
    const inner = `${path}/${entry.name}`;
    if (entry.isDirectory()) await removeFilesInTurn(inner).then(() => fs.promises.rmdir(inner));
    else await fs.promises.unlink(inner);
  }
}

function statusOf(status: fs.BigIntStats): FileStatus {
  return {
    size: Number(status.size),
    isDirectory: status.isDirectory(),
    isSpecial: !status.isDirectory() && !status.isFile(),
    modifiedMs: Number(status.mtimeMs),
    inode: status.ino === 0n ? undefined : String(status.ino),
    createdMs: status.birthtimeMs === 0n ? undefined : Number(status.birthtimeMs),
  };
}

async function directoriesIn(path: string): Promise<string[]> {
  const names: string[] = [];
  for (const entry of await fs.promises.readdir(path, { withFileTypes: true })) {
    const isDirectory = entry.isSymbolicLink()
      ? (await fs.promises.stat(`${path}/${entry.name}`).catch(() => undefined))?.isDirectory()
      : entry.isDirectory();
    if (isDirectory === true) names.push(entry.name);
  }
  return names.sort();
}

/** Writes synchronously, then syncs in the thread pool. */
async function writeQuickly(path: string, content: Buffer | string): Promise<void> {
  const descriptor = fs.openSync(path, O_RDWR | O_CREAT | O_TRUNC, fileModeAtNow(path));
  try {
    fs.writeFileSync(descriptor, content);
    await synced(fs.fdatasync, descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

function synced(sync: typeof fs.fsync, descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => sync(descriptor, (error) => (error ? reject(error) : resolve())));
}

/**
 * Node's recursive mkdir never returns on file systems that do not allow creating directories but report ENOENT
 * (/proc).
 */
async function makeDirectories(path: string, options: CreationOptions | undefined): Promise<void> {
  const missing: string[] = [];
  if (options?.withoutParents === true) missing.push(resolve(path));
  else
    for (let next = resolve(path); !(await makeOneDirectory(next, options)); next = dirname(next)) missing.push(next);
  for (const next of missing.reverse()) {
    if (!(await makeOneDirectory(next, options))) throw Object.assign(new Error(`mkdir ${next}`), { code: "ENOENT" });
  }
}

/** Returns false if the parent does not exist. Does nothing if the directory exists. */
async function makeOneDirectory(path: string, options: CreationOptions | undefined): Promise<boolean> {
  try {
    await fs.promises.mkdir(path, await directoryModeAt(path, options));
    return true;
  } catch (error) {
    // For an existing directory, the error depends on the platform: EEXIST, EISDIR, EPERM, EROFS.
    const status = await fs.promises.stat(path).catch(() => undefined);
    if (status?.isDirectory() === true) return true;
    if (readSystemErrorCode(error) !== "ENOENT" || dirname(path) === path) throw error;
    return false;
  }
}

/** `call` must use one thread at a time. */
async function attempt<T>(shares: ThreadShares, operation: string, path: string, call: () => Promise<T>): Promise<T> {
  try {
    return await shares.of(path)[callKindOf(operation)].run(call);
  } catch (cause) {
    throw fileSystemError(operation, path, cause);
  }
}

function attemptNow<T>(operation: string, path: string, call: () => T): T {
  try {
    return call();
  } catch (cause) {
    throw fileSystemError(operation, path, cause);
  }
}
