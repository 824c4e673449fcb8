export { type DisklessDirectory, openDisklessDirectory } from "./diskless-directory.ts";
export { restoreDirectory } from "./restore-directory.ts";
