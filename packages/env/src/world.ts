/**
 * The outside world as one value: its interfaces and the logger. Everything below `samsa` receives it as a
 * parameter.
 */
import type { Clock } from "./clock.ts";
import type { DirectoryJournal } from "./directory-journal.ts";
import type { FileSystem } from "./file-system.ts";
import type { Http } from "./http.ts";
import type { Logger } from "./logger.ts";
import type { Network } from "./network.ts";
import type { Random } from "./random.ts";
import type { ThreadPool } from "./thread-pool.ts";

export interface World {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: FileSystem;
  readonly network: Network;
  readonly http: Http;
  readonly threads: ThreadPool;
  readonly logger: Logger;
  /** The factor for the default sizes of buffers and caches. It is below 1 for a node and its servers in a small container. */
  readonly memoryScale?: number | undefined;
  /** Only on a diskless node. */
  readonly journal?: DirectoryJournal;
  /**
   * The start value of counters that wrap around after 2^31 - 1; 0 if undefined. In a simulated world it is shortly
   * before that.
   */
  readonly countsFrom?: number;
}
