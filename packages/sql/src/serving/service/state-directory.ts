/** Gives each server of a service its own state directory, also if several start in one folder. */
import type { FileLock, FileSystem } from "@samsa/env";

const serversMax = 1000;

export interface LockedStateDirectory {
  readonly path: string;
  /** Undefined if the directory is not writable. A server without persistent queries needs no disk. */
  readonly lock: FileLock | undefined;
}

/** Locks the directory, or else the first free one of `server-2`, `server-3` … within it. */
export async function lockStateDirectory(
  files: FileSystem,
  directory: string,
  serviceId: string,
): Promise<LockedStateDirectory> {
  for (let number = 1; number <= serversMax; number++) {
    const path = number === 1 ? directory : `${directory}/server-${number}`;
    try {
      await files.makeDirectory(path);
      const lock = await files.lock(`${path}/${encodeURIComponent(serviceId)}.lock`);
      if (lock !== undefined) return { path, lock };
    } catch {
      // A query that needs the directory reports the cause.
      return { path, lock: undefined };
    }
  }
  throw new Error(`${serversMax} servers use ${directory}. Give this one another stateDirectory.`);
}
