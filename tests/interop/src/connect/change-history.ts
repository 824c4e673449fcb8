/**
 * Checks what a topic says about the rows of a table: each change once, in order. The count in each row tells whether one
 * is missing or was written twice.
 */
interface Row {
  readonly id: number;
  readonly changes: number;
}

interface Envelope {
  readonly before: Row | null;
  readonly after: Row | null;
  readonly op: "r" | "c" | "u" | "d";
}

interface Known {
  readonly changes: number;
  /** The row was read, so earlier changes may be part of it. */
  readonly isRead: boolean;
}

interface Deletion {
  readonly id: number;
  readonly offset: number;
}

export class ChangeHistory {
  readonly #rows = new Map<number, Known>();
  readonly #seen = new Set<number>();
  readonly #faults: string[] = [];
  /** Of rows that were not there. They may have been there before the table was read. */
  readonly #deletions: Deletion[] = [];
  #lastReadOffset = -1;

  add(value: Buffer | null, offset: number): void {
    if (value === null) return;
    const { before, after, op } = JSON.parse(value.toString()) as Envelope;
    const id = (after ?? before)?.id ?? -1;
    const known = this.#rows.get(id);
    if (op === "d") {
      if (known === undefined && this.#seen.has(id)) this.#report(offset, `row ${id} is deleted twice`);
      else if (known === undefined) this.#deletions.push({ id, offset });
      this.#seen.add(id);
      this.#rows.delete(id);
      return;
    }
    const changes = after?.changes ?? -1;
    if (op === "c" && known !== undefined && !known.isRead) this.#report(offset, `row ${id} is created twice`);
    if (op === "u" && known !== undefined && changes !== known.changes + 1 && !known.isRead) {
      this.#report(offset, `row ${id} goes from ${known.changes} to ${changes}`);
    }
    this.#rows.set(id, { changes, isRead: op === "r" });
    this.#seen.add(id);
    if (op === "r") this.#lastReadOffset = offset;
  }

  faults(): string[] {
    const late = this.#deletions.filter(({ offset }) => offset > this.#lastReadOffset);
    return [...this.#faults, ...late.map(({ id, offset }) => `${offset}: row ${id} is deleted, and was never there`)];
  }

  /** How often the row was changed; undefined if it is not there. */
  changesOf(id: number): number | undefined {
    return this.#rows.get(id)?.changes;
  }

  /** The rows that are left. */
  rows(): string[] {
    return Array.from(this.#rows, ([id, { changes }]) => `${id} ${changes}`).sort();
  }

  #report(offset: number, text: string): void {
    if (this.#faults.length < 20) this.#faults.push(`${offset}: ${text}`);
  }
}
