/**
 * The interface to the journal of a diskless node. Its log directory is a cache: a change counts only when the journal
 * has it in an object store. The journal keeps the order of all changes.
 */

/** The file that marks a log directory as a cache. */
export const disklessCacheMarkerFile = ".samsa_diskless_cache";

export interface JournalStatus {
  readonly location: string;
  /** Why appends are refused; null if they are accepted. */
  readonly problem: string | null;
  /** The number of the newest object. */
  readonly lastObject: number;
  /** The objects after the checkpoint. A start downloads them and the packs. */
  readonly journalObjects: number;
  readonly journalBytes: number;
  readonly packBytes: number;
  /** The changes that are not in the store yet. */
  readonly backlogBytes: number;
  readonly directoryBytes: number;
  /** PUT and LIST requests in the last `countedMs`, including those of tiered storage. */
  readonly writeRequests: number;
  readonly readRequests: number;
  readonly countedMs: number;
}

export interface DirectoryJournal {
  /**
   * Calls `done` when all earlier changes are in the store, or with an error if the journal has ended. Never calls back
   * synchronously.
   */
  whenStored(done: (error: Error | undefined) => void): void;
  /** Why appends must be refused now; undefined if they are accepted. */
  readonly problem: string | undefined;
  /** No further change will be stored, usually because another node has taken over. */
  readonly hasEnded: boolean;
  /** Resolves with the reason. */
  readonly ended: Promise<Error>;
  status(): JournalStatus;
}
