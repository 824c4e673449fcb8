/**
 * Whether a change that is logged as a statement concerns a table that is read. Tools such as pt-heartbeat log statements
 * for their own tables, and other applications may share the server.
 */
import { BoundedMap } from "@samsa/env";
import type { SourceBatch } from "../../../connector/index.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import type { LoggedWrite, TableName } from "../binlog/statements.ts";
import {
  fullTableName,
  hasGlobalPrivilege,
  hasTriggerPrivilege,
  mayWriteOtherTables,
  readLoggedCascadeTargets,
  readStoredFunctionNames,
} from "../catalog.ts";
import type { MysqlSourceRun } from "./source-run.ts";

/**
 * `possible`: the statement joins the table with others, or has a view, trigger, function or cascade, so it may not change it.
 * `unknown`: without the privilege, the user may not see the table's triggers, or stored functions.
 */
export type StatementTableEffect =
  | { readonly type: "none" }
  | { readonly type: "certain" | "possible"; readonly table: TableName }
  | { readonly type: "unknown"; readonly table: TableName; readonly privilege: string };

const cachedMax = 10_000;

export class StatementWriteDetector {
  readonly #reading: MysqlSourceRun;
  /** The effects of views and triggers, by the names of tables that are not read. */
  readonly #indirectEffects = new BoundedMap<string, StatementTableEffect>(cachedMax);
  /** The server's time at which the catalog has shown no effect of a table's statements. */
  readonly #checkedMs = new BoundedMap<string, number>(cachedMax);
  readonly #storedChecks: SnapshottedTables<number>;
  #hasNewChecks = false;
  #functions: { readonly names: ReadonlySet<string>; readonly isComplete: boolean } | undefined;

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
    this.#storedChecks = new SnapshottedTables(reading.context, reading.shapeSettings.prefix, "checked statements");
    for (const [name, checkedMs] of this.#storedChecks.tables ?? []) this.#checkedMs.set(name, checkedMs);
  }

  /** Returns the batch to yield before the position is past a statement, because the DDL can follow after a restart. */
  store(statementMs: number): SourceBatch[] {
    if (!this.#hasNewChecks) return [];
    // A check before this statement has also preceded all later DDL.
    for (const [name, checkedMs] of this.#checkedMs) if (checkedMs < statementMs) this.#checkedMs.delete(name);
    this.#hasNewChecks = false;
    return this.#storedChecks.store(new Map(this.#checkedMs));
  }

  /** To be called after DDL. */
  clear(): void {
    this.#indirectEffects.clear();
    this.#functions = undefined;
  }

  /**
   * The catalog is ahead of the binlog. Returns the tables whose skipped statements were checked after the time of a
   * DDL statement, and so without what that has removed.
   */
  tablesCheckedSince(timestampMs: number): string[] {
    return [...this.#checkedMs].flatMap(([name, checkedMs]) => (checkedMs >= timestampMs ? name : []));
  }

  /** The names can include aliases, columns and temporary tables. */
  async effectOf({ tables: names, calls = new Set(), isTemporary }: LoggedWrite): Promise<StatementTableEffect> {
    const { isRead, tables, database } = this.#reading;
    if (isTemporary && calls.size === 0) return { type: "none" };
    const others = names.filter((name) => isTemporary || !isRead(name));
    for (const table of names.filter((name) => !others.includes(name))) {
      if (!tables.has(fullTableName(table)) && !(await this.#mayExist(table))) continue;
      for (const other of others) if (await this.#mayExist(other)) return { type: "possible", table };
      return { type: "certain", table };
    }
    this.#functions ??= {
      names: await readStoredFunctionNames(database),
      isComplete: hasGlobalPrivilege(await database.grants(), "SELECT"),
    };
    const { names: functions, isComplete } = this.#functions;
    const callsFunction = [...calls].some((name) => functions.has(name));
    if (names[0] !== undefined && callsFunction) return { type: "possible", table: names[0] };
    // The server's own tables cannot have triggers. Amazon RDS logs its heartbeats there as statements.
    for (const table of others.filter((name) => name.database !== "mysql")) {
      if (!isComplete && calls.size > 0) return { type: "unknown", table, privilege: "SELECT ON *.*" };
      const effect = this.#indirectEffects.get(fullTableName(table)) ?? (await this.#indirectEffectOf(table));
      this.#indirectEffects.set(fullTableName(table), effect);
      if (effect.type !== "none") return effect;
    }
    return { type: "none" };
  }

  async #mayExist(name: TableName): Promise<boolean> {
    return (await this.#reading.database.access(name)) !== "missing";
  }

  async #indirectEffectOf(table: TableName): Promise<StatementTableEffect> {
    const { database, isRead } = this.#reading;
    if ((await mayWriteOtherTables(database, table)) || (await readLoggedCascadeTargets(database, table)).some(isRead))
      return { type: "possible", table };
    if (!(await hasTriggerPrivilege(database, table)) && (await this.#mayExist(table)))
      return { type: "unknown", table, privilege: `TRIGGER ON ${fullTableName(table)}` };
    const [now] = await database.query("SELECT UNIX_TIMESTAMP() AS seconds");
    this.#checkedMs.set(fullTableName(table), Number(now?.seconds) * 1000);
    this.#hasNewChecks = true;
    return { type: "none" };
  }
}
