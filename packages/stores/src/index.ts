export { FolderStore } from "./folder-store.ts";
export { locateStore, type StoreLocation } from "./locate-store.ts";
export type { Environment, S3Settings } from "./s3-location.ts";
