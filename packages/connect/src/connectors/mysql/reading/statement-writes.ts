/**
 * Whether a change that is logged as a statement concerns a table that is read. Tools such as pt-heartbeat log statements
 * for their own tables, and other applications may share the server.
 */
import { BoundedMap } from "@samsa/env";
import type { TableName } from "../binlog/statements.ts";
import { fullTableName, mayWriteOtherTables } from "../catalog.ts";
import type { MysqlSourceRun } from "./source-run.ts";

/** `possible`: the statement joins the table with others, or has a view or trigger, so it may not change it. */
export type StatementEffect =
  | { readonly type: "none" }
  | { readonly type: "certain" | "possible"; readonly table: TableName };

const cachedMax = 10_000;

export class StatementWriteDetector {
  readonly #reading: MysqlSourceRun;
  /** Whether a table that is not read is a view or has triggers, by its name. */
  readonly #isIndirect = new BoundedMap<string, boolean>(cachedMax);

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
  }

  /** To be called after DDL. */
  clear(): void {
    this.#isIndirect.clear();
  }

  /** `names` can include aliases, columns and temporary tables. */
  async effectOf(names: readonly TableName[]): Promise<StatementEffect> {
    const { isRead, tables } = this.#reading;
    const others = names.filter((name) => !isRead(name));
    for (const table of names.filter((name) => isRead(name))) {
      if (!tables.has(fullTableName(table)) && !(await this.#mayExist(table))) continue;
      for (const other of others) if (await this.#mayExist(other)) return { type: "possible", table };
      return { type: "certain", table };
    }
    for (const table of others) if (await this.#writesElsewhere(table)) return { type: "possible", table };
    return { type: "none" };
  }

  async #mayExist(name: TableName): Promise<boolean> {
    return (await this.#reading.database.access(name)) !== "missing";
  }

  async #writesElsewhere(table: TableName): Promise<boolean> {
    const name = fullTableName(table);
    const isIndirect = this.#isIndirect.get(name) ?? (await mayWriteOtherTables(this.#reading.database, table));
    this.#isIndirect.set(name, isIndirect);
    return isIndirect;
  }
}
