/** The tables that a source reads: those of its lists, without the excluded ones that were renamed. */
import type { Problem } from "@samsa/health/problems";
import type { SourceBatch } from "../../connector/index.ts";
import type { OffsetReader } from "../../connector/rows/comparable.ts";
import { RenamedTables } from "../debezium/exclusions/renamed-tables.ts";
import type { TableName } from "./binlog/statements.ts";
import { type CatalogTable, fullTableName, readCatalogTables, readColumnsOfTables } from "./catalog.ts";
import type { MysqlDatabase } from "./database.ts";
import { capturedTableFilter, type MysqlSettings } from "./settings.ts";

const withSchema = ({ database, table }: TableName) => ({ schema: database, table });

export class ReadTables {
  /** As of the last list. */
  problems: readonly Problem[] = [];
  readonly #isListed: (table: TableName) => boolean;
  readonly #isVisible: (table: TableName) => boolean;
  readonly #renamed: RenamedTables;

  constructor(config: MysqlSettings, prefix: string, offsetOf: OffsetReader) {
    this.#isListed = capturedTableFilter(config);
    this.#isVisible = capturedTableFilter({ ...config, "database.exclude.list": [], "table.exclude.list": [] });
    const lists = { ...config, "schema.exclude.list": config["database.exclude.list"] };
    this.#renamed = new RenamedTables(lists, prefix, offsetOf);
  }

  readonly has = (table: TableName): boolean => this.#isListed(table) && !this.#renamed.isExcluded(withSchema(table));

  /** `binlog`: whether the source will read the statements since its last list. */
  async list(database: MysqlDatabase, binlog: "complete" | "lost" = "complete"): Promise<readonly CatalogTable[]> {
    const catalog = await readCatalogTables(database);
    const all = catalog.filter(this.#isVisible);
    const columns = await readColumnsOfTables(
      database,
      all.filter((table) => this.#renamed.needsId(withSchema(table))),
    );
    const idOf = (table: TableName): string => (columns.get(fullTableName(table)) ?? []).map(({ name }) => name).join();
    const identified = all.map((table) => ({ ...withSchema(table), id: idOf(table) }));
    if (binlog === "lost")
      this.#renamed.suspectNewTables(identified, (name) => catalog.some((table) => fullTableName(table) === name));
    this.problems = this.#renamed.note(identified, "past");
    return all.filter(this.has);
  }

  /** Call it before the first change of a table that is not listed yet. */
  async findRenames(database: MysqlDatabase): Promise<void> {
    if (this.#renamed.hasLists) await this.list(database);
  }

  /** Takes a statement's rename of a table. Returns whether it has excluded the new name. */
  noteRename(source: TableName, target: TableName): boolean {
    return this.#renamed.noteRename(withSchema(source), withSchema(target));
  }

  store(): SourceBatch[] {
    return this.#renamed.store();
  }
}
