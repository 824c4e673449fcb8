/** Decides when the files of a table are merged, its snapshots expire, and the files that nobody needs are deleted. */
import type { Clock, Logger, Random } from "@samsa/env";
import { withRollbackRecorded } from "../table/rollbacks.ts";
import type { TableMetadataStore } from "../table/table-versions.ts";
import type { TaskLimiter } from "../topics/task-limiter.ts";
import { planSnapshotExpiration } from "./expire-snapshots.ts";
import { type MergeFilesOptions, mergeDataFiles } from "./merge-files.ts";
import { removeOrphanFiles } from "./remove-orphans.ts";

export interface TableMaintenanceOptions extends Pick<MergeFilesOptions, "exclusively"> {
  /** The name of the table. */
  readonly name: string;
  readonly versions: TableMetadataStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Shared by all tables of the node. */
  readonly mergeSlots: TaskLimiter;
}

/** A busy table is tidied up after so many snapshots, a quiet one so long after its last. */
const tidying = { snapshots: 16, quietMs: 10_000 };
/** Files that nobody needs are deleted once a day, or after so many versions of the metadata. */
const cleaning = { intervalMs: 86_400_000, versions: 2000 };

export class TableMaintenance {
  readonly #options: TableMaintenanceOptions;
  /** The newest snapshot, and when it was seen first. */
  #newest = { sequenceNumber: 0, seenMs: 0 };
  /** The sequence number at the last run. */
  #tidied = 0;
  #cleaned = { atMs: Number.NEGATIVE_INFINITY, version: 0 };

  constructor(options: TableMaintenanceOptions) {
    this.#options = options;
  }

  /**
   * Sends no request if nothing is due. What fails is not repeated before it is due again. Rejects with
   * `ObjectStoreError`, `LakeError`, or the error of a file that cannot be read.
   */
  async runIfDue(): Promise<void> {
    const { versions, clock } = this.#options;
    const { last } = versions;
    if (last === undefined) return;
    const nowMs = clock.monotonicMs();
    const sequenceNumber = last.metadata["last-sequence-number"];
    if (sequenceNumber !== this.#newest.sequenceNumber) this.#newest = { sequenceNumber, seenMs: nowMs };
    // The numbers of a rebuilt table begin again.
    const snapshots = Math.abs(sequenceNumber - this.#tidied);
    if (snapshots >= (nowMs - this.#newest.seenMs >= tidying.quietMs ? 1 : tidying.snapshots)) {
      this.#tidied = sequenceNumber;
      // Also if merging fails, because each commit writes the list of all snapshots.
      await this.#merge().finally(() => this.#expire());
    }
    if (nowMs - this.#cleaned.atMs >= cleaning.intervalMs || last.number >= this.#cleaned.version + cleaning.versions) {
      this.#cleaned = { atMs: nowMs, version: last.number };
      await this.#clean();
    }
  }

  async #merge(): Promise<void> {
    const { name, versions, logger, mergeSlots } = this.#options;
    const merged = await mergeSlots.run(this, () =>
      mergeDataFiles({ ...this.#options, warehouse: versions.warehouse }),
    );
    if (merged > 0) logger.debug(`Merged files of the table ${name}`, { files: merged });
  }

  #expire(): Promise<void> {
    const { versions, clock, exclusively } = this.#options;
    return exclusively(async () => {
      const version = await versions.load();
      if (version === undefined) return;
      const expired = await planSnapshotExpiration(versions.warehouse, version.metadata, clock.nowMs());
      const updates = withRollbackRecorded(version.metadata, expired);
      if (updates.length > 0) await versions.commit(version, { updates, nowMs: clock.nowMs() });
    });
  }

  async #clean(): Promise<void> {
    const { name, versions, clock, logger, mergeSlots } = this.#options;
    const removed = await mergeSlots.run(this, () => removeOrphanFiles(versions.warehouse, versions, clock.nowMs()));
    if (removed > 0) logger.info(`Deleted old files of the table ${name}`, { files: removed });
  }
}
