/**
 * A session with a SQL server: runs statements and shows their results. The values of SET and DEFINE are kept here,
 * because servers do not keep them between requests.
 */
import { readFileSync } from "node:fs";
import { decodeTextLeniently } from "@samsa/env";
import { dialectOf, dialectSetting } from "@samsa/sql/settings";
import { parseStatements } from "@samsa/sql/statements";
import { substituteVariables } from "@samsa/sql/variables";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { isUserFacingError, StartError } from "../calling/start-error.ts";
import { parseBackslashCommand, psqlHelp, relationsStatements, showRelations } from "./backslash-commands.ts";
import { formatKsqlEntityOrJson } from "./results/entity.ts";
import { showQueryRows } from "./results/rows.ts";
import type { SqlPromptScreen } from "./screen.ts";
import { getJsonField, type SqlRestClient, type SqlSessionState } from "./sql-service.ts";
import { type EnteredSqlStatement, refuseReplacedCharacters, SqlStatementSplitter } from "./statement-reader.ts";

/** The maximum depth of scripts that run scripts, which stops a script that runs itself. */
const scriptDepthMax = 20;

/** Statements that the session handles itself. */
const ownStatement = /^(?:SET|UNSET|RESET|DEFINE|UNDEFINE|RUN|SPOOL)\b/i;

const writeAfterWith = /^WITH\b.*\)\s*(?:INSERT|UPDATE|DELETE)\s/is;
/** Matches a pull query with a WHERE clause, and the name of its source. */
const lookUp = /\bFROM\s+(`[^`]+`|"[^"]+"|\w+)(?:\s+(?:AS\s+)?\w+)?\s+WHERE\b/i;

export class SqlSession {
  readonly #service: SqlRestClient;
  readonly #screen: SqlPromptScreen;
  readonly #properties = new Map<string, string>();
  readonly #variables = new Map<string, string>();
  /** The sources of earlier look-ups, as they were written. */
  readonly #lookedUp = new Set<string>();
  #commandSequenceNumber = -1;
  #scriptDepth = 0;

  readonly #defaultDialect: string | undefined;
  /** After `\q`, no further statement runs. */
  hasQuit = false;

  /** Without a dialect, the session has that of the server. */
  constructor(service: SqlRestClient, screen: SqlPromptScreen, dialect?: string) {
    this.#defaultDialect = dialect;
    if (dialect !== undefined) this.#properties.set(dialectSetting, dialect);
    this.#service = service;
    this.#screen = screen;
  }

  get isPostgresql(): boolean {
    return dialectOf(this.#properties) === "postgresql";
  }

  newSplitter(): SqlStatementSplitter {
    return new SqlStatementSplitter(() => this.isPostgresql);
  }

  get state(): SqlSessionState {
    const [properties, variables] = [this.#properties, this.#variables];
    return { properties, variables, commandSequenceNumber: this.#commandSequenceNumber };
  }

  /** Resolves when the statement is complete or the signal is aborted. Rejects if the statement fails. */
  async run({ text, margin }: EnteredSqlStatement, signal: AbortSignal): Promise<void> {
    this.#screen.note(`sql> ${text}\n`);
    try {
      if (this.isPostgresql && text.startsWith("\\")) await this.#runBackslashCommand(text, signal);
      else if (ownStatement.test(text)) await this.#runOwn(margin + text, signal);
      else if (this.isPostgresql && writeAfterWith.test(text.replaceAll(/'[^']*'|--.*/g, "")))
        await this.#execute(margin + text, signal);
      else if (/^(?:(?:SELECT|WITH|VALUES)\b|\()/i.test(text)) await this.#select(margin + text, signal);
      else if (/^PRINT\b/i.test(text)) await this.#print(margin + text, signal);
      else await this.#execute(margin + text, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Stops at the first statement that fails. The error contains its position. */
  async runFile(path: string, signal: AbortSignal): Promise<void> {
    if (this.#scriptDepth === scriptDepthMax)
      throw new StartError(`${path} was not run: scripts are nested more than ${scriptDepthMax} deep.`);
    const { text, isValid } = decodeTextLeniently(readFileSync(resolveFromCallerDirectory(path)));
    this.#scriptDepth++;
    try {
      await this.runText(text, signal, isValid);
    } catch (error) {
      throw isUserFacingError(error) ? new StartError(`${path}: ${error.message}`) : error;
    } finally {
      this.#scriptDepth--;
    }
  }

  /** `isValid`: whether the text was decoded without replacing bytes. */
  async runText(text: string, signal: AbortSignal, isValid = true): Promise<void> {
    for (const statement of this.newSplitter().split(text.replaceAll("\r\n", "\n"))) {
      if (signal.aborted || this.hasQuit) return;
      if (!isValid) refuseReplacedCharacters(statement);
      await this.run(statement, signal);
    }
  }

  /** Sets the value of `${name}`, which is case-insensitive; undefined removes it. */
  define(name: string, value: string | undefined): void {
    for (const known of this.#variables.keys())
      if (known.toUpperCase() === name.toUpperCase()) this.#variables.delete(known);
    if (value !== undefined) this.#variables.set(name, value);
  }

  async #runBackslashCommand(line: string, signal: AbortSignal): Promise<void> {
    const command = parseBackslashCommand(line);
    if (command.type === "quit") this.hasQuit = true;
    else if (command.type === "help") this.#screen.write(psqlHelp);
    else if (command.type === "file") await this.runFile(command.path, signal);
    else if (command.type === "statement") await this.#execute(command.text, signal);
    else showRelations(command, await this.#service.execute(relationsStatements, this.state, signal), this.#screen);
  }

  async #runOwn(written: string, signal: AbortSignal): Promise<void> {
    const variables = new Map(Array.from(this.#variables, ([name, value]) => [name.toUpperCase(), value]));
    const dialect = dialectOf(this.#properties);
    const text = substituteVariables(written, variables, { dialect });
    const [statement] = parseStatements(text, { dialect });
    switch (statement?.type) {
      case "session control":
        if (statement.command === "RESET ALL")
          for (const name of this.#properties.keys()) if (name !== dialectSetting) this.#properties.delete(name);
        return this.#execute(written, signal);
      case "set": {
        const [name, value] = [statement.name.value, statement.value.value];
        if (!this.isPostgresql) await this.#service.checkProperty(name, signal);
        // A server ignores an invalid value that comes with a statement, such as a dialect that it lacks.
        if (this.isPostgresql || (name === dialectSetting && /^p/i.test(value)))
          await this.#service.execute(written, this.state, signal);
        this.#properties.set(name, value);
        return this.#screen.remark(`${name} is ${value} for the following statements.`);
      }
      case "unset": {
        const name = statement.name.value;
        if (!this.#properties.delete(name) && !this.isPostgresql)
          throw new StartError(`${name} is not set in this session.`);
        if (name === dialectSetting && this.#defaultDialect !== undefined)
          return void this.#properties.set(name, this.#defaultDialect);
        return this.#screen.remark(`${name} has the server's default again.`);
      }
      case "define":
      case "undefine": {
        const { at } = statement.name;
        const name = text.slice(at.start, at.end).replaceAll(/["`]/g, "");
        return this.define(name, statement.type === "define" ? statement.value.value : undefined);
      }
      case "run script":
        return this.runFile(statement.path.value, signal);
      case "spool": {
        const path = statement.path === "OFF" ? undefined : resolveFromCallerDirectory(statement.path.value);
        this.#screen.spoolTo(path);
        return this.#screen.remark(
          path === undefined ? "Output is no longer copied to a file." : `Output is also written to ${path}.`,
        );
      }
    }
  }

  async #select(text: string, signal: AbortSignal): Promise<void> {
    const isPush = /\bEMIT\b/i.test(text);
    const count = await showQueryRows(this.#screen, this.#service.query(text, this.state, signal), isPush);
    this.#screen.remark(count === 1 ? "1 row" : `${count} rows`);
    if (!isPush && !this.isPostgresql && this.#screen.isWatched) await this.#hintOnLookUp(text, signal);
  }

  /**
   * Suggests a faster table after a look-up in a table that no query maintains, once for each table: only tables
   * created by queries are materialized.
   */
  async #hintOnLookUp(text: string, signal: AbortSignal): Promise<void> {
    const name = lookUp.exec(text)?.[1];
    if (name === undefined || this.#lookedUp.has(name)) return;
    this.#lookedUp.add(name);
    const described = await this.#service.execute(`DESCRIBE ${name};`, this.state, signal).catch(() => []);
    const source = getJsonField(described[0], "sourceDescription");
    const queries = getJsonField(source, "writeQueries");
    if (getJsonField(source, "type") !== "TABLE" || !Array.isArray(queries) || queries.length > 0) return;
    this.#screen.remark(
      `No query writes the table ${name}, so each lookup reads its whole topic. CREATE TABLE … AS SELECT * FROM ${name}; creates a table with a store for fast lookups.`,
    );
  }

  async #print(text: string, signal: AbortSignal): Promise<void> {
    for await (const line of this.#service.print(text, this.state, signal)) {
      this.#screen.write(this.#screen.isJson ? `${JSON.stringify(line)}\n` : `${line}\n`);
      await this.#screen.waitForDrain();
    }
  }

  async #execute(text: string, signal: AbortSignal): Promise<void> {
    const entities = await this.#service.execute(text, this.state, signal).catch((error: unknown) => {
      if (signal.aborted) this.#screen.remark("The server may still execute it.");
      throw error;
    });
    for (const entity of entities) {
      const sequenceNumber = getJsonField(entity, "commandSequenceNumber");
      if (typeof sequenceNumber === "number")
        this.#commandSequenceNumber = Math.max(this.#commandSequenceNumber, sequenceNumber);
      this.#show(entity);
    }
  }

  #show(entity: unknown): void {
    const text = formatKsqlEntityOrJson(entity, this.#screen.width, this.isPostgresql);
    this.#screen.write(this.#screen.isJson ? `${JSON.stringify(entity)}\n` : text);
    const warnings = getJsonField(entity, "warnings");
    if (Array.isArray(warnings))
      for (const warning of warnings) this.#screen.writeMessage(`Warning: ${String(getJsonField(warning, "message"))}`);
  }
}
