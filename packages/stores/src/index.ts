export { FolderStore } from "./folder-store.ts";
export { parseStoreLocation, type StoreLocation } from "./locate-store.ts";
export type { EnvironmentVariables, S3Settings } from "./s3-location.ts";
export type { OutagePolicy } from "./s3-requests.ts";
