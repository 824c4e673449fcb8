/**
 * Whether a change that is logged as a statement concerns a table that is read. Tools such as pt-heartbeat log statements
 * for their own tables, and other applications may share the server.
 */
import { BoundedMap } from "@samsa/env";
import type { TableName } from "../binlog/statements.ts";
import { fullTableName, hasTriggerPrivilege, mayWriteOtherTables, readStoredFunctionNames } from "../catalog.ts";
import type { MysqlSourceRun } from "./source-run.ts";

/**
 * `possible`: the statement joins the table with others, or has a view, trigger or function, so it may not change it.
 * `unknown`: the user may not see the table's triggers.
 */
export type StatementTableEffect =
  | { readonly type: "none" }
  | { readonly type: "certain" | "possible" | "unknown"; readonly table: TableName };

const cachedMax = 10_000;

export class StatementWriteDetector {
  readonly #reading: MysqlSourceRun;
  /** The effects of views and triggers, by the names of tables that are not read. */
  readonly #indirectEffects = new BoundedMap<string, StatementTableEffect["type"]>(cachedMax);
  #functions: ReadonlySet<string> | undefined;

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
  }

  /** To be called after DDL. */
  clear(): void {
    this.#indirectEffects.clear();
    this.#functions = undefined;
  }

  /** `names` can include aliases, columns and temporary tables. */
  async effectOf(names: readonly TableName[], calls: ReadonlySet<string> = new Set()): Promise<StatementTableEffect> {
    const { isRead, tables, database } = this.#reading;
    const others = names.filter((name) => !isRead(name));
    for (const table of names.filter((name) => isRead(name))) {
      if (!tables.has(fullTableName(table)) && !(await this.#mayExist(table))) continue;
      for (const other of others) if (await this.#mayExist(other)) return { type: "possible", table };
      return { type: "certain", table };
    }
    this.#functions ??= await readStoredFunctionNames(database);
    const callsFunction = [...calls].some((name) => this.#functions?.has(name));
    if (names[0] !== undefined && callsFunction) return { type: "possible", table: names[0] };
    for (const table of others) {
      const type = this.#indirectEffects.get(fullTableName(table)) ?? (await this.#indirectEffectOf(table));
      this.#indirectEffects.set(fullTableName(table), type);
      if (type !== "none") return { type, table };
    }
    return { type: "none" };
  }

  async #mayExist(name: TableName): Promise<boolean> {
    return (await this.#reading.database.access(name)) !== "missing";
  }

  async #indirectEffectOf(table: TableName): Promise<StatementTableEffect["type"]> {
    const { database } = this.#reading;
    if (await mayWriteOtherTables(database, table)) return "possible";
    return (await hasTriggerPrivilege(database, table)) || !(await this.#mayExist(table)) ? "none" : "unknown";
  }
}
