/** Keeps the SQL server's tables equal to the database's, by repeating the import after each change of their definitions. */

import {
  getJsonField,
  postgresqlSession,
  type SqlRestClient,
  throwIfQueryStreamError,
} from "@samsa/commands/sql-service";
import { messageOf } from "@samsa/env";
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
  readonly #source: DevSource;
  readonly #sql: SqlRestClient;
  readonly #output: DevOutput;
  readonly #signal: AbortSignal;
  readonly #ignoresRowSecurity: boolean;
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
    { signal, ignoresRowSecurity }: { readonly signal: AbortSignal; readonly ignoresRowSecurity: boolean },
  ) {
    this.#ignoresRowSecurity = ignoresRowSecurity;
    this.#source = source;
    this.#sql = sql;
    this.#output = output;
    this.#signal = signal;
  }

  /** The tables that queries can read. */
  get imported(): readonly DatabaseTable[] {
    const isRefused = (table: string): boolean =>
      this.#warnings.some((each) => each.startsWith(`${table} is not imported`));
    return (this.tables ?? []).filter(({ table, key, unread }) => key.length > 0 && !unread && !isRefused(table));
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
    if (JSON.stringify(tables) !== JSON.stringify(this.tables) && !(await this.#import(tables))) return false;
    if (version !== undefined) this.#due = undefined;
    return true;
  }

  /** Returns false if it has failed. */
  async #import(tables: readonly DatabaseTable[]): Promise<boolean> {
    const { name, hasSchemas } = this.#source;
    const options = `keep_schemas 'true'${this.#ignoresRowSecurity ? ", ignore_row_security 'true'" : ""}`;
    const statement = `IMPORT FOREIGN SCHEMA ALL FROM SERVER ${name}${hasSchemas ? ` OPTIONS (${options})` : ""};`;
    await this.#dropSecured(tables);
    try {
      const entities = tables.length === 0 ? [] : await this.#sql.execute(statement, postgresqlSession, this.#signal);
      this.#warnings = entities.flatMap(warningsOf).map(withOwnAdvice);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#output.setWarnings("failed import", [
        `The import has failed, and is repeated. ${withOwnAdvice(messageOf(error))}`,
      ]);
      return false;
    }
    const before = this.tables ?? tables;
    this.tables = tables;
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
    if (this.#ignoresRowSecurity) return;
    const secured = this.#copied.filter(
      (earlier) => !earlier.row_security && tables.some((each) => each.table === earlier.table && each.row_security),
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

const withOwnAdvice = (text: string): string =>
  text.replace(/import it with OPTIONS \(ignore_row_security .*? for all tables/, "start with --ignore-row-security");

function warningsOf(entity: unknown): string[] {
  const warnings = getJsonField(entity, "warnings");
  return Array.isArray(warnings) ? warnings.map((warning) => String(getJsonField(warning, "message"))) : [];
}
