export { type DisklessDirectory, openDisklessDirectory } from "./diskless-directory.ts";
export { restoreDirectoryFromJournal } from "./restore-directory.ts";
