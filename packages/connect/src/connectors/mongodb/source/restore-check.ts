/**
 * Notices a server that was restored from a backup. It accepts a position without an event even if it has never reached it.
 *
 * So the offset also has the time of the last change event, which a server without that change lacks.
 */
import type { SourceOffset } from "../../../connector/index.ts";
import type { OplogTime } from "./position.ts";
import { isChangeStreamHistoryLost, type MongoReplicaSet } from "./replica-set.ts";

export class BackupRestoreDetector {
  readonly #server: MongoReplicaSet;
  #event: { readonly db: string; readonly time: OplogTime } | undefined;

  constructor(server: MongoReplicaSet, offset: SourceOffset | undefined) {
    const { event_db: db, event_sec: t, event_ord: i } = offset ?? {};
    this.#server = server;
    if (typeof db === "string" && typeof t === "number" && typeof i === "number") this.#event = { db, time: { t, i } };
  }

  /** The fields to add to the offset. */
  get offset(): SourceOffset {
    const event = this.#event;
    return event ? { event_db: event.db, event_sec: event.time.t, event_ord: event.time.i } : {};
  }

  addEvent(db: string, time: OplogTime): void {
    this.#event = { db, time };
  }

  /** The user may lack the privilege for a database that is no longer captured. */
  async isEventMissing(isCaptured: (database: string) => boolean): Promise<boolean> {
    if (this.#event === undefined || !isCaptured(this.#event.db)) return false;
    try {
      return !(await this.#server.hasEventAt(this.#event.db, this.#event.time));
    } catch (error) {
      // The oplog begins after the event. If it still has the position, the backup was not older than the event.
      if (isChangeStreamHistoryLost(error)) return false;
      throw error;
    }
  }
}
