/**
 * Enforces a PRIMARY KEY with a `citext` column, which must be unique in lower case. Records keep their keys as they
 * were written, so a new key `ANN` is looked up in all spellings that the table has, such as `ann` and `Ann`. Rows from
 * before this check can still share a key. To *fold* a key is to put it in lower case, and its *id* is its bytes as
 * Latin-1 text.
 */

import type { Row } from "../../common/values/sql-value.ts";
import type { RecordHeader } from "../../engine/records/row-reader.ts";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { Mutex } from "../../engine/topics/mutex.ts";
import { offsetsBetween } from "../../engine/topics/offsets-between.ts";
import { lower } from "../../language/postgresql/expressions/texts.ts";
import { isCitext } from "../../language/postgresql/expressions/types.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import { encodeKey } from "./insert-values.ts";
import { rowNameOf } from "./row-locks.ts";
import { fetchStableEnds, keyDecoderOf, keyIdentifier, readBetween, type TableReadOptions } from "./table-records.ts";

/** Only a table with its own topic enforces its key. */
export function hasCaselessKey(source: DataSource): boolean {
  const hasCitext = source.columns.some(({ role, type }) => role === "key" && isCitext(type));
  return hasCitext && source.ownsTopic === true && !hasIrreproducibleKeyBytes(source);
}

/** Returns a function that folds the values of a key, so that equal keys have the same result. */
export function keyFolderOf(source: DataSource): (key: Row) => Row {
  if (!hasCaselessKey(source)) return (key) => key;
  const isCaseless = columnsWithRole(source, "key").map(({ type }) => isCitext(type));
  return (key) => key.map((value, at) => (isCaseless[at] && typeof value === "string" ? lower(value) : value));
}

/** Returns a function that folds the id of a key. An id that cannot be decoded stays as it is. */
export function idFolderOf(source: DataSource): (id: string) => string {
  if (!hasCaselessKey(source)) return (id) => id;
  const [read, fold] = [keyDecoderOf(source), keyFolderOf(source)];
  return (id) => {
    try {
      return idOfKey(fold(read(id)), source);
    } catch {
      return id;
    }
  };
}

/** Returns a function that names the lock on a record's row. All spellings of a key have the same lock. */
export function lockNamerOf(source: DataSource): (key: Uint8Array, headers?: readonly RecordHeader[]) => string {
  const [idOf, fold] = [keyIdentifier(source), idFolderOf(source)];
  return (key, headers) => rowNameOf(source, fold(idOf(key, headers)));
}

export const idOfKey = (key: Row, source: DataSource): string =>
  Buffer.from(encodeKey(key, source) ?? []).toString("latin1");

/**
 * The committed keys that are not in lower case. The first use reads the topic, and later uses read only its new end.
 */
export class KeySpellings {
  readonly #source: DataSource;
  readonly #memory: MemoryAccount;
  readonly #mutex = new Mutex();
  /** The ids of the spellings, by their folded id. */
  readonly #ids: LatestByKey<readonly string[]>;
  #ends: readonly number[] = [];

  constructor(source: DataSource, memory: MemoryAccount) {
    this.#source = source;
    this.#memory = memory;
    this.#ids = new LatestByKey(source.name, memory, (ids) => ids.join().length);
  }

  async find(folded: Iterable<string>, options: TableReadOptions): Promise<string[]> {
    const { ends } = await fetchStableEnds(this.#source.topic, options);
    return this.#mutex.run(async () => {
      await this.#readTo(ends, options);
      return [...folded].flatMap((id) => this.#ids.items.get(id) ?? []);
    });
  }

  close(): void {
    this.#ids.items.clear();
    this.#ends = [];
    this.#memory.close();
  }

  async #readTo(ends: readonly number[], { kafka, signal }: TableReadOptions): Promise<void> {
    const source = this.#source;
    const [idOf, fold] = [keyIdentifier(source), idFolderOf(source)];
    if (offsetsBetween(this.#ends, ends) === 0) return;
    for await (const records of readBetween(source.topic, this.#ends, ends, { kafka, signal, isDurable: true }))
      for (const { key, value, headers } of records) {
        const id = key === null ? "" : idOf(key, headers?.headers);
        const folded = fold(id);
        if (folded === id) continue;
        const ids = [...(this.#ids.items.get(folded) ?? []).filter((each) => each !== id), ...(value ? [id] : [])];
        this.#ids.set(folded, ids.length > 0 ? ids : null);
      }
    signal.throwIfAborted();
    this.#ends = ends.map((end, partition) => Math.max(this.#ends[partition] ?? 0, end));
  }
}
