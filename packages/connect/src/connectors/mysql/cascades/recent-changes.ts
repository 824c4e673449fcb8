/** The rows of a child table that have changed in the last seconds, which a read view can lack. */
import { estimateValueBytes } from "../../../connector/values/value-bytes.ts";
import type { ChangedRow } from "../binlog/binlog-events.ts";
import type { MysqlDatabase } from "../database.ts";
import type { Row } from "../records/change-records.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { ChildTable, ForeignKey } from "./foreign-keys.ts";
import { literalOf, matchKeysOf } from "./literals.ts";

const entryBytes = 300;

interface Entry {
  /** Null if it is deleted. */
  readonly row: Row | null;
  readonly readMs: number;
  readonly bytes: number;
  /** For each foreign key, once the entry is indexed. */
  readonly matchKeys: string[];
}

export class RecentChanges {
  bytes = 0;
  /** Without a primary key, all old and new rows are kept, and only show that something has changed. */
  readonly hasKey: boolean;
  readonly #key: readonly MysqlColumn[];
  readonly #foreignKeys: readonly ForeignKey[];
  /** By the primary keys, the oldest first. */
  readonly #entries = new Map<string, Entry>();
  /** For each foreign key. Most entries expire before a parent changes, so they are only indexed then. */
  readonly #indexes: readonly Map<string, Set<Entry>>[];
  readonly #unindexed = new Set<Entry>();
  #keylessRows = 0;

  constructor(table: ChildTable, foreignKeys: readonly ForeignKey[]) {
    this.#key = table.columns.filter(({ keyPosition }) => keyPosition >= 0);
    this.hasKey = this.#key.length > 0;
    this.#foreignKeys = foreignKeys;
    this.#indexes = foreignKeys.map(() => new Map());
  }

  add({ before, after }: ChangedRow, readMs: number): void {
    if (before !== null) this.#set(before, this.hasKey ? null : before, readMs);
    if (after !== null) this.#set(after, after, readMs);
  }

  /** Whether the row with this primary key has changed. */
  has(row: Row): boolean {
    return this.hasKey && this.#entries.has(this.#keyOf(row));
  }

  /** Returns the changed rows whose columns of the foreign key equal the literals. */
  async find(server: Pick<MysqlDatabase, "query">, key: ForeignKey, literals: readonly string[]): Promise<Row[]> {
    await this.#index(server);
    const index = this.#indexes[this.#foreignKeys.indexOf(key)];
    if (index === undefined || index.size === 0) return [];
    const [matchKey = ""] = await matchKeysOf(server, key.columns, [literals]);
    return [...(index.get(matchKey) ?? [])].flatMap(({ row }) => (row === null ? [] : [row]));
  }

  forget(beforeMs = Number.POSITIVE_INFINITY): void {
    for (const [key, { readMs }] of this.#entries) {
      if (readMs >= beforeMs) return;
      this.#delete(key);
    }
  }

  #keyOf(row: Row): string {
    return this.#key.map((column) => literalOf(column, row[column.name])).join();
  }

  #set(identified: Row, row: Row | null, readMs: number): void {
    const key = this.hasKey ? this.#keyOf(identified) : String(this.#keylessRows++);
    const entry: Entry = { row, readMs, bytes: entryBytes + estimateValueBytes(row), matchKeys: [] };
    this.#delete(key);
    this.#entries.set(key, entry);
    this.bytes += entry.bytes;
    if (row !== null) this.#unindexed.add(entry);
  }

  #delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#unindexed.delete(entry);
    this.bytes -= entry.bytes;
    for (const [at, matchKey] of entry.matchKeys.entries()) {
      const matching = this.#indexes[at]?.get(matchKey);
      matching?.delete(entry);
      if (matching?.size === 0) this.#indexes[at]?.delete(matchKey);
    }
  }

  async #index(server: Pick<MysqlDatabase, "query">): Promise<void> {
    const entries = [...this.#unindexed];
    const matchKeys: string[][] = [];
    for (const { columns } of this.#foreignKeys) {
      const lists = entries.map(({ row }) => columns.map((column) => literalOf(column, row?.[column.name])));
      matchKeys.push(await matchKeysOf(server, columns, lists));
    }
    this.#unindexed.clear();
    for (const [at, index] of this.#indexes.entries())
      for (const [number, entry] of entries.entries()) {
        const matchKey = matchKeys[at]?.[number] ?? "";
        entry.matchKeys.push(matchKey);
        index.set(matchKey, (index.get(matchKey) ?? new Set()).add(entry));
      }
  }
}
