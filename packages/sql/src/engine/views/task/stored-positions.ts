/** Stores a task's bookkeeping, such as its phase and its input offsets. A commit writes only the changed entries. */

import type { Row } from "../../../common/values/sql-value.ts";
import { decodeRowBytes } from "../../../storage/formats/read-row.ts";
import { encodeRowBytes } from "../../../storage/formats/write-row.ts";
import { keyBytes, type PageStorage } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";

export class StoredPositions {
  readonly #storage: PageStorage;
  /** A task does not outlive a failed commit, so these rows always equal the stored rows. */
  readonly #rows = new Map<string, Row>();

  constructor(storage: PageStorage) {
    this.#storage = storage;
  }

  get(name: string): Row | undefined {
    const stored = this.#storage.rows.get(keyBytes(name));
    return stored && decodeRowBytes(stored.value);
  }

  /** For entries that come and go, which are not cached in memory. Undefined deletes the entry. */
  write(name: string, row: Row | undefined, timestamp: number): void {
    const [key, value] = [keyBytes(name), row === undefined ? null : (encodeRowBytes(row) as Buffer)];
    this.#storage.writeChange(key, value, timestamp);
    this.#storage.rows.set(key, value && { value, timestamp });
  }

  set(name: string, row: Row, timestamp: number): void {
    if (isIdentical(this.#rows.get(name) ?? null, row)) return;
    this.write(name, row, timestamp);
    this.#rows.set(name, row);
  }
}
