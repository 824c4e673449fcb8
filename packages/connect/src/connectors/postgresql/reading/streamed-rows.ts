/** The rows that a table has according to the changes since its TRUNCATE. A change of another row proves an unsent one. */
import type { PgoutputChange, PgoutputTuple } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";

/** What an entry of a map takes besides its content. */
const entryBytes = 48;

export class StreamedRows {
  /** A table without a key can have equal rows. */
  readonly #counts = new Map<string, number>();
  #bytes = 0;
  /** Whether a change had an old row that the stream has not written, or that was beyond the limit. */
  hasUnknown = false;

  note({ identity }: PostgresTableMapping, change: PgoutputChange, bytesMax: number): void {
    if (this.hasUnknown || (change.type === "insert" && this.#bytes >= bytesMax)) return;
    const textOf = (tuple: PgoutputTuple): string =>
      JSON.stringify(identity.length === 0 ? tuple : identity.map((index) => tuple[index]));
    if (change.type === "insert") this.#add(textOf(change.after), 1);
    else if (change.type === "delete") this.#add(textOf(change.before), -1);
    else {
      const { after, before = after } = change;
      this.#add(textOf(before), -1);
      const row = after.map((value, index) => (value === undefined ? before[index] : value));
      if (this.#bytes < bytesMax) this.#add(textOf(row), 1);
    }
  }

  #add(text: string, rows: 1 | -1): void {
    const count = (this.#counts.get(text) ?? 0) + rows;
    this.#bytes += rows * (entryBytes + text.length);
    if (count < 0) this.hasUnknown = true;
    else if (count === 0) this.#counts.delete(text);
    else this.#counts.set(text, count);
  }
}
