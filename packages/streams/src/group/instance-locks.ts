/**
 * Each instance locks a file in the state directory that is named by its application and its process id. A file that
 * can be locked thus belongs to a dead instance. Errors are ignored, because an application without stores needs no
 * writable disk.
 */
import type { FileSystem } from "@samsa/env";

const suffix = ".running";

export interface InstanceLockPlace {
  readonly stateDirectory: string;
  readonly applicationId: string;
}

export interface InstanceLock {
  /** The file stays unless the instance has left its group. */
  release(hasLeft: boolean): Promise<void>;
}

/** Returns undefined if the instance is running, or if the directory is not writable. */
export async function lockInstance(
  files: FileSystem,
  { stateDirectory, applicationId }: InstanceLockPlace,
  processId: string,
): Promise<InstanceLock | undefined> {
  const path = `${stateDirectory}/${applicationId}@${processId}${suffix}`;
  const lock = await files
    .makeDirectory(stateDirectory)
    .then(() => files.lock(path))
    .catch(() => undefined);
  if (lock === undefined) return undefined;
  return {
    async release(hasLeft) {
      await lock.release();
      // Another instance may have removed the file.
      if (hasLeft) await files.remove(path).catch(() => {});
    },
  };
}

/** Returns the process ids of the running and the dead instances. */
export async function listInstances(
  files: FileSystem,
  { stateDirectory, applicationId }: InstanceLockPlace,
): Promise<string[]> {
  const names = await files.list(stateDirectory).catch((): string[] => []);
  const prefix = `${applicationId}@`;
  return names
    .filter((name) => name.startsWith(prefix) && name.endsWith(suffix))
    .map((name) => name.slice(prefix.length, -suffix.length));
}
