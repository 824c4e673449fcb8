/** Restores, for the command that restores a whole machine. */
export { type CatchUpOptions, catchUp } from "./catch-up.ts";
export type { BackupManifest, ScramCredential } from "./manifest.ts";
export { type OpenBackup, openBackup } from "./open-backup.ts";
