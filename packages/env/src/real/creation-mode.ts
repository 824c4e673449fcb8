/** The permissions of new files and directories. They follow from those of their folder, and the umask narrows them. */
import fs from "node:fs";
import { dirname } from "node:path";
import type { CreationOptions } from "../file-system.ts";

const setGroupId = 0o2000;
const sticky = 0o1000;
const groupReads = 0o040;
const groupWrites = 0o020;
const othersRead = 0o004;
const notExecutable = 0o666;

export async function directoryModeAt(path: string, options?: CreationOptions): Promise<number> {
  // The creation reports a folder that is missing.
  const folder = await fs.promises.stat(dirname(path)).catch(() => undefined);
  return modeIn(folder?.mode ?? 0, options);
}

export async function fileModeAt(path: string, options?: CreationOptions): Promise<number> {
  return (await directoryModeAt(path, options)) & notExecutable;
}

export function fileModeAtNow(path: string, options?: CreationOptions): number {
  return modeIn(fs.statSync(dirname(path), { throwIfNoEntry: false })?.mode ?? 0, options) & notExecutable;
}

/** Kubernetes' fsGroup sets the setgid bit, and images for arbitrary user ids let the group write. */
function modeIn(folderMode: number, options: CreationOptions | undefined): number {
  const has = (bit: number): boolean => (folderMode & bit) !== 0;
  if (options?.isForOtherPrograms && has(othersRead)) return 0o777;
  // The group's bits of /tmp and of the usual 0755 were not chosen for a group.
  const isForGroup = has(groupReads) && (has(setGroupId) || !has(othersRead) || (has(groupWrites) && !has(sticky)));
  return isForGroup ? 0o770 : 0o700;
}
