/**
 * Finds keys that two rows may have had at once, which a deferrable primary key permits within a transaction.
 *
 * When one of them leaves such a key, the deletion's record removes the other row from the copies, too. That can only
 * happen to a key that a row has taken in the same transaction.
 */
import type { PgoutputChange, PgoutputTuple } from "../pgoutput.ts";
import { isKeyChanged } from "../records/change-records.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";

/** In a larger transaction, every key counts as shared. */
const keysBytesMax = 32 * 1024 * 1024;
/** What an entry of a set takes besides its content. */
const entryBytes = 48;

export class DeferredKeyConflicts {
  #transactionId: number | undefined;
  readonly #taken = new Set<string>();
  #bytes = 0;

  /** Needs all changes in their order. Returns the old row if another row may still have its key. */
  note(shape: PostgresTableMapping, change: PgoutputChange, transactionId: number): PgoutputTuple | undefined {
    if (!shape.isKeyDeferrable || (change.type === "update" && !isKeyChanged(shape, change))) return undefined;
    if (transactionId !== this.#transactionId) {
      this.#transactionId = transactionId;
      this.#taken.clear();
      this.#bytes = 0;
    }
    const isFull = this.#bytes >= keysBytesMax;
    const before = change.type === "insert" ? undefined : change.before;
    const isShared = before !== undefined && (isFull || this.#taken.has(keyText(shape, before)));
    if (change.type !== "delete" && !isFull) {
      const key = keyText(shape, change.after);
      this.#taken.add(key);
      this.#bytes += entryBytes + key.length;
    }
    return isShared ? before : undefined;
  }
}

const keyText = ({ tableId, columns }: PostgresTableMapping, tuple: PgoutputTuple): string =>
  JSON.stringify([tableId, ...tuple.filter((_, index) => columns[index]?.isKey)]);
