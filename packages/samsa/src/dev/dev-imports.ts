/** Keeps the SQL server's tables equal to the database's, by repeating the import after each change of their definitions. */

import { type Description, descriptionFile } from "@samsa/commands/deploy";
import type { SourcesEntity } from "@samsa/commands/sql-service";
import {
  defaultSpelling,
  getJsonField,
  postgresqlSession,
  type SqlRestClient,
  throwIfQueryStreamError,
} from "@samsa/commands/sql-service";
import { messageOf } from "@samsa/env";
import { importStatementsOf } from "./dev-declarations.ts";
import type { DevDescription } from "./dev-description.ts";
import type { DevOutput } from "./dev-output.ts";
import type { DevSource } from "./dev-source.ts";
import { nameInQueries, quotedNameInQueries, selectFirstRows } from "./first-query.ts";
import { type DatabaseTable, describeChanges } from "./table-changes.ts";

/** A reset runs all migrations again. Live queries would fail on the states in between. */
const quiet = { msMin: 1500, waitMsMax: 10_000 };
/** For a source without a version of its catalog, and after a failed import. */
const pollMs = 3000;
const examplesMax = 10;

export class DevImports {
  /** As of the last import; undefined before the first one. */
  tables: readonly DatabaseTable[] | undefined;
  /** Whether the last import has failed. */
  hasFailed = false;
  readonly #source: DevSource;
  readonly #sql: SqlRestClient;
  readonly #output: DevOutput;
  readonly #signal: AbortSignal;
  readonly #description: DevDescription;
  /** The statements of the last import. */
  #statements: string | undefined;
  /** The names of the SQL server's tables, by their topics. A description can rename tables, or leave them out. */
  #names: ReadonlyMap<string | undefined, string> = new Map();
  #version: string | undefined;
  /** When the tables are compared next, and the latest time for that. Undefined until the version changes. */
  #due: { readonly atMs: number; readonly latestMs: number } | undefined = { atMs: 0, latestMs: 0 };
  #warnings: readonly string[] = [];
  /** What `imported` was after the last import of any tables. Others of their names can be the user's own. */
  #copied: readonly DatabaseTable[] = [];

  constructor(
    source: DevSource,
    sql: SqlRestClient,
    output: DevOutput,
    { signal, description }: { readonly signal: AbortSignal; readonly description: DevDescription },
  ) {
    this.#description = description;
    this.#source = source;
    this.#sql = sql;
    this.#output = output;
    this.#signal = signal;
  }

  /** The tables that queries can read. */
  get imported(): readonly DatabaseTable[] {
    const isRefused = (table: string): boolean =>
      this.#warnings.some((each) => each.startsWith(`${table} is not imported`));
    return (this.tables ?? []).flatMap((each) => {
      const name = this.#names.get(each.topic);
      if (name === undefined || each.key.length === 0 || each.unread || isRefused(each.table)) return [];
      const isUsual = nameInQueries(each, this.#source.hasSchemas).join(".").toLowerCase() === name.toLowerCase();
      return isUsual ? each : { ...each, importedAs: name };
    });
  }

  /** Lets the next update compare the tables at once, as after a change of the description. */
  compareSoon(): void {
    this.#due = { atMs: 0, latestMs: 0 };
  }

  /** Imports the tables if they have changed. `version`: that of the catalog. Returns false if an import may be pending. */
  async update(version: string | undefined): Promise<boolean> {
    const nowMs = performance.now();
    if (version !== this.#version) {
      const latestMs = this.#due?.latestMs ?? nowMs + quiet.waitMsMax;
      this.#due = { atMs: Math.min(nowMs + quiet.msMin, latestMs), latestMs };
      this.#version = version;
    }
    if (this.#due === undefined || nowMs < this.#due.atMs) return this.#due === undefined;
    this.#due = { atMs: nowMs + pollMs, latestMs: nowMs + pollMs };
    const tables = await this.#source.describeTables();
    const statements = importStatementsOf(this.#description.current, this.#source.name);
    const isChanged = statements !== this.#statements || JSON.stringify(tables) !== JSON.stringify(this.tables);
    this.hasFailed = isChanged && !(await this.#import(tables, statements));
    if (this.hasFailed) return false;
    if (version !== undefined) this.#due = undefined;
    return true;
  }

  /** Returns false if it has failed. */
  async #import(tables: readonly DatabaseTable[], statement: string): Promise<boolean> {
    const { hasSchemas } = this.#source;
    const withOwnAdvice = (text: string): string =>
      text.replace(rowSecurityAdvice, (advice) =>
        this.#description.state === "saved" ? `${advice}, in ${descriptionFile}` : "start with --ignore-row-security",
      );
    await this.#dropSecured(tables);
    try {
      const entities =
        tables.length === 0 || statement === ""
          ? []
          : await this.#sql.execute(statement, postgresqlSession, this.#signal);
      this.#warnings = entities.flatMap(warningsOf).map(withOwnAdvice);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#output.setWarnings("failed import", [
        `The import has failed, and is repeated. ${withOwnAdvice(messageOf(error))}`,
      ]);
      return false;
    }
    const before = this.tables ?? tables;
    const [listed] = await this.#sql.execute("SHOW TABLES;", postgresqlSession, this.#signal);
    this.#names = new Map((listed as SourcesEntity).tables?.map(({ topic, name }) => [topic, defaultSpelling(name)]));
    this.tables = tables;
    this.#statements = statement;
    await this.#dropGone(tables);
    const nameOf = (table: DatabaseTable): string => nameInQueries(table, hasSchemas).join(".");
    const changes = describeChanges(before, tables, nameOf);
    if (changes !== "") this.#output.print("changed", `${changes}.`);
    this.#output.setWarnings("failed import", []);
    this.#output.setWarnings(
      "import",
      this.#warnings.filter((text) => !repeatsChange.test(text)).map((text) => text.replace(streamAdvice, "")),
    );
    return true;
  }

  /** A query of a dropped or renamed table then fails, as in the database. Its copy would keep the last rows. */
  async #dropGone(tables: readonly DatabaseTable[]): Promise<void> {
    // An empty database is in the middle of a reset.
    if (tables.length === 0) return;
    const earlier = this.#copied;
    this.#copied = this.imported;
    for (const gone of earlier) {
      if (tables.every(({ table }) => table !== gone.table)) await this.#drop(gone);
    }
  }

  /** A migration can enable the row-level security of a table that is already imported. */
  async #dropSecured(tables: readonly DatabaseTable[]): Promise<void> {
    const secured = this.#copied.filter(
      (earlier) =>
        !earlier.row_security &&
        !ignoresRowSecurity(this.#description.current, earlier) &&
        tables.some((each) => each.table === earlier.table && each.row_security),
    );
    this.#copied = this.#copied.filter((each) => !secured.includes(each));
    for (const table of secured) await this.#drop(table);
  }

  async #drop(table: DatabaseTable): Promise<void> {
    const name = quotedNameInQueries(table, this.#source.hasSchemas);
    await this.#sql.execute(`DROP TABLE IF EXISTS ${name};`, postgresqlSession, this.#signal).catch((error) => {
      this.#signal.throwIfAborted();
      this.#output.print("warning", `The copy of ${name} keeps its last rows. ${messageOf(error)}`);
    });
  }

  /** Returns a SELECT of the first of these tables that has rows, or else of the first that can be read. It waits for their copies. */
  async findExample(candidates: readonly DatabaseTable[]): Promise<string | undefined> {
    const selects = candidates.slice(0, examplesMax).map((table) => selectFirstRows(table, this.#source.hasSchemas));
    let ofEmptyTable: string | undefined;
    for (const select of selects) {
      const hasRows = await this.#hasRows(select).catch(() => this.#signal.throwIfAborted());
      if (hasRows === true) return select;
      if (hasRows === false) ofEmptyTable ??= select;
    }
    return ofEmptyTable;
  }

  async #hasRows(select: string): Promise<boolean> {
    const messages: unknown[] = [];
    for await (const batch of this.#sql.query(`${select};`, postgresqlSession, this.#signal)) messages.push(...batch);
    for (const message of messages) throwIfQueryStreamError(message);
    return messages.some((message) => getJsonField(message, "row") !== undefined);
  }
}

/** The line with the changes says that. Records of an earlier type are replaced by the snapshot after a migration. */
const repeatsChange = /no longer reads the table|is no longer in the database|is dropped too|of the newest \d+ records/;

/** A page has no use for the changes of a table without a key. */
const streamAdvice = /, or read its changes with CREATE STREAM.*(?=\.$)/;

const rowSecurityAdvice = /import it with OPTIONS \(ignore_row_security .*? for all tables/;

function ignoresRowSecurity({ imports }: Description, { table }: DatabaseTable): boolean {
  const entries = imports.flatMap(({ withoutPolicies }) => withoutPolicies?.value.value.toLowerCase().split(",") ?? []);
  const names = ["true", table, table.slice(table.indexOf(".") + 1)].map((name) => name.toLowerCase());
  return entries.some((entry) => names.includes(entry.trim()));
}

function warningsOf(entity: unknown): string[] {
  const warnings = getJsonField(entity, "warnings");
  return Array.isArray(warnings) ? warnings.map((warning) => String(getJsonField(warning, "message"))) : [];
}
