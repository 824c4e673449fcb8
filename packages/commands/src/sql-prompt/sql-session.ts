/**
 * A session with a SQL server: runs statements and shows their results. The values of SET and DEFINE are kept here,
 * because servers do not keep them between requests. Only a transaction has a session there.
 */

import { isUtf8 } from "node:buffer";
import { accessSync, constants } from "node:fs";
import { withLineFeeds } from "@samsa/env";
import type { Dialect } from "@samsa/sql/dialects";
import { RepeatedNotices } from "@samsa/sql/repeated-notices";
import { endsWholeTransaction, needsTransaction } from "@samsa/sql/session-control";
import { dialectNameOf, dialectSetting, sessionDialectOf } from "@samsa/sql/settings";
import { parseStatements } from "@samsa/sql/statements";
import { substituteVariables } from "@samsa/sql/variables";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { isUserFacingError, StartError } from "../calling/start-error.ts";
import { parseBackslashCommand, psqlHelp, relationsStatements, showRelations } from "./backslash-commands.ts";
import { parseCopyCommand, runCopyCommand } from "./copy-command.ts";
import { formatKsqlEntityOrJson } from "./results/entity.ts";
import { showQueryRows } from "./results/rows.ts";
import type { SqlPromptScreen } from "./screen.ts";
import { readFileAsUtf8, ScriptReader } from "./script-reader.ts";
import { ServerSession } from "./server-session.ts";
import { getJsonField, type SqlRestClient, type SqlSessionState } from "./sql-service.ts";
import { type EnteredSqlStatement, refuseReplacedCharacters, SqlStatementSplitter } from "./statement-reader.ts";

/** The maximum depth of scripts that run scripts, which stops a script that runs itself. */
const scriptDepthMax = 20;
const closeTimeoutMs = 5000;

/** Statements that the session handles itself. */
const ownStatement = /^(?:SET|UNSET|RESET|DEFINE|UNDEFINE|RUN|SPOOL)\b/i;

/** Statements that need a session at the server. */
const controlStatement =
  /^(?:BEGIN|START|COMMIT|END|ROLLBACK|ABORT|DISCARD|SET\s+(?:TRANSACTION|SESSION\s+CHARACTERISTICS))\b/i;
const plainRead = /^(?:SELECT|SHOW|DESCRIBE|PRINT)\b/i;
/** Such a read follows a topic, which has only commits. */
const topicRead = /^PRINT\b|\bEMIT\s+CHANGES\b/i;

const writeAfterWith = /^WITH\b.*\)\s*(?:INSERT|UPDATE|DELETE)\s/is;
/** A dump has these calls. Each is a statement that the server does not take as a query. */
const setConfigCall = /^SELECT pg_catalog\.set_config\('(\w+)', ('[^']*'), false\);?$/;
const setvalCall = /^SELECT\s+(?:pg_catalog\.)?setval\s*\(/i;
/** Matches a pull query with a WHERE clause, and the name of its source. */
const lookUp = /\bFROM\s+(`[^`]+`|"[^"]+"|\w+)(?:\s+(?:AS\s+)?\w+)?\s+WHERE\b/i;

/** Returns the data that follows a COPY in its script. */
type DataReader = () => AsyncIterable<Uint8Array>;

interface CopyOptions {
  readonly signal: AbortSignal;
  readonly openInput: (name: "stdin" | "pstdin") => AsyncIterable<Uint8Array>;
  readonly isInScript: boolean;
}

export class SqlSession {
  readonly #service: SqlRestClient;
  readonly #screen: SqlPromptScreen;
  readonly #properties = new Map<string, string>();
  readonly #variables = new Map<string, string>();
  /** The sources of earlier look-ups, as they were written. */
  readonly #lookedUp = new Set<string>();
  #commandSequenceNumber = -1;
  #scriptDepth = 0;
  /** Set while a transaction is open. */
  #kept: ServerSession | undefined;
  #hasOnlyReadsLeft: true | undefined;
  readonly #notices = new RepeatedNotices();
  /** For the data of COPY. Undefined while it is used for statements. */
  standardInput: AsyncIterable<Uint8Array> | undefined;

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

  get dialect(): Dialect {
    return sessionDialectOf(this.#properties);
  }

  newSplitter(): SqlStatementSplitter {
    return new SqlStatementSplitter(() => this.dialect);
  }

  get state(): SqlSessionState {
    const [properties, variables] = [this.#properties, this.#variables];
    return { properties, variables, commandSequenceNumber: this.#commandSequenceNumber };
  }

  get #stateInTransaction(): SqlSessionState {
    return { ...this.state, samsaSession: this.#kept?.id, hasOnlyReadsLeft: this.#hasOnlyReadsLeft };
  }

  /** Rolls an open transaction back. If the server does not respond, it does so by itself later. */
  async close(): Promise<void> {
    if (this.#kept === undefined) return;
    await this.#controlSilently("ROLLBACK", AbortSignal.timeout(closeTimeoutMs)).catch(() => {});
    this.#screen.writeMessage("The open transaction was rolled back.");
  }

  /** Resolves when the statement is complete or the signal is aborted. Rejects if the statement fails. */
  async run(statement: EnteredSqlStatement, signal: AbortSignal, readData?: DataReader): Promise<void> {
    const { text, margin, skippedLines = 0 } = statement;
    let linesBefore = skippedLines;
    const openInput = (name: "stdin" | "pstdin"): AsyncIterable<Uint8Array> => {
      const input = name === "stdin" && readData ? readData() : this.standardInput;
      if (input === undefined)
        throw new StartError("The input is not available for data here. Use \\copy with a file.");
      return input;
    };
    this.#screen.note(`sql> ${text}\n`);
    this.#kept?.stopRenewing();
    try {
      if (this.dialect.hasUtilityStatements && controlStatement.test(text))
        await this.#runControl(margin + text, signal);
      else if (this.dialect.hasUtilityStatements && /^\\?copy\b/i.test(text)) {
        linesBefore = 0;
        await this.#copy(statement, { signal, openInput, isInScript: readData !== undefined });
      } else if (this.dialect.hasUtilityStatements && setConfigCall.test(text))
        await this.#runOwn(margin + text.replace(setConfigCall, "SET $1 = $2"), signal);
      else if (this.dialect.hasUtilityStatements && setvalCall.test(text)) await this.#execute(margin + text, signal);
      else if (this.dialect.hasPsqlCommands && text.startsWith("\\")) await this.#runBackslashCommand(text, signal);
      else if (ownStatement.test(text)) await this.#runOwn(margin + text, signal);
      else if (this.dialect.hasRowWrites && writeAfterWith.test(text.replaceAll(/'[^']*'|--.*/g, "")))
        await this.#execute(margin + text, signal);
      else if (/^(?:(?:SELECT|WITH|VALUES)\b|\()/i.test(text)) await this.#select(margin + text, signal);
      else if (/^PRINT\b/i.test(text)) await this.#print(margin + text, signal);
      else await this.#execute(margin + text, signal);
    } catch (error) {
      if (!signal.aborted) throw withLinesBefore(error, linesBefore);
    } finally {
      this.#kept?.renew();
    }
  }

  /** Stops at the first statement that fails. The error contains its position. */
  async runFile(path: string, signal: AbortSignal): Promise<void> {
    if (this.#scriptDepth === scriptDepthMax)
      throw new StartError(`${path} was not run: scripts are nested more than ${scriptDepthMax} deep.`);
    const resolved = resolveFromCallerDirectory(path);
    accessSync(resolved, constants.R_OK);
    this.#scriptDepth++;
    try {
      await this.runScript(readFileAsUtf8(resolved), signal, "file");
    } catch (error) {
      throw isUserFacingError(error) ? new StartError(`${path}: ${error.message}`) : error;
    } finally {
      this.#scriptDepth--;
    }
  }

  /** Runs each statement as soon as it is complete. */
  async runScript(input: AsyncIterable<Uint8Array>, signal: AbortSignal, kind: "file" | "input"): Promise<void> {
    const [script, splitter] = [new ScriptReader(input), this.newSplitter()];
    let isValid = true;
    const runAll = async (statements: Iterable<EnteredSqlStatement>): Promise<void> => {
      for (const entered of statements) {
        if (signal.aborted || this.hasQuit) return;
        const statement = { ...entered, skippedLines: script.dataLines };
        if (!isValid) refuseReplacedCharacters(statement);
        await this.run(statement, signal, () => script.copyData(kind === "file"));
      }
    };
    try {
      while (!signal.aborted && !this.hasQuit) {
        const lines = await script.nextLines();
        if (lines === undefined) return await runAll(splitter.end());
        isValid &&= isUtf8(lines);
        const text =
          kind === "file" && !this.dialect.hasPsqlCommands
            ? withLineFeeds(String(lines))
            : this.#withOwnLineEnds(String(lines));
        await runAll(splitter.add(text.endsWith("\n") ? text : `${text}\n`));
      }
    } finally {
      // After a failure, an upload can still wait for more input.
      script.close().catch(() => {});
    }
  }

  /** As in psql, the statements outside BEGIN … COMMIT are a transaction too. After an error, `close` rolls it back. */
  async runText(text: string, signal: AbortSignal): Promise<void> {
    // A SET can change how the rest is split, so this is only a forecast.
    const all = Array.from(this.newSplitter().split(this.#withOwnLineEnds(text)), (each) => each.text);
    const lastChange = all.findLastIndex((each) => !plainRead.test(each));
    let implicit: ServerSession | undefined;
    let count = 0;
    for (const statement of this.newSplitter().split(this.#withOwnLineEnds(text))) {
      if (signal.aborted || this.hasQuit) return;
      if (++count < all.length && this.#kept === undefined && this.#needsTransaction(statement.text)) {
        await this.#controlSilently("BEGIN ISOLATION LEVEL READ COMMITTED", signal);
        implicit = this.#kept;
      }
      // The user's own statement takes the transaction over.
      if (/^(?:BEGIN|START)\b/i.test(statement.text)) implicit = undefined;
      if (implicit !== undefined && implicit === this.#kept && count > lastChange) this.#hasOnlyReadsLeft = true;
      if (this.#hasOnlyReadsLeft && this.#kept && topicRead.test(statement.text))
        await this.#controlSilently("COMMIT", signal);
      await this.run(statement, signal);
    }
    this.#hasOnlyReadsLeft = undefined;
    if (implicit !== undefined && implicit === this.#kept && !signal.aborted)
      await this.#controlSilently("COMMIT", signal);
  }

  /** A statement that cannot be parsed here fails by itself, or is a command of the prompt such as `\\copy`. */
  #needsTransaction(text: string): boolean {
    if (!this.dialect.hasUtilityStatements) return false;
    try {
      return this.#parse(text).some(needsTransaction);
    } catch {
      return true;
    }
  }

  #substitute(text: string): string {
    const variables = new Map(Array.from(this.#variables, ([name, value]) => [name.toUpperCase(), value]));
    return substituteVariables(text, variables, { dialect: dialectNameOf(this.#properties) });
  }

  #parse(text: string): ReturnType<typeof parseStatements> {
    return parseStatements(this.#substitute(text), { dialect: dialectNameOf(this.#properties) });
  }

  #runControl(text: string, signal: AbortSignal): Promise<void> {
    return this.#control(text, signal, () => this.#execute(text, signal));
  }

  #controlSilently(text: string, signal: AbortSignal): Promise<void> {
    return this.#control(text, signal, async () => {
      for (const entity of await this.#service.execute(text, this.#stateInTransaction, signal)) this.#follow(entity);
    });
  }

  /** A lost transaction ends here only with COMMIT or ROLLBACK, so that its further statements do not run without it. */
  async #control(text: string, signal: AbortSignal, execute: () => Promise<void>): Promise<void> {
    const mayEnd = this.#parse(text).some(endsWholeTransaction) || this.#kept === undefined;
    this.#kept ??= await ServerSession.open(this.#service, this.state, signal);
    const kept = this.#kept;
    kept.stopRenewing();
    try {
      await execute();
    } finally {
      const checked = mayEnd ? await this.#service.checkSession(kept.id).catch(() => undefined) : undefined;
      if (checked?.isInTransaction === false) this.#leaveTransaction(checked.properties);
    }
  }

  /** The server has undone SET LOCAL, and after a rollback each SET. */
  #leaveTransaction(properties: ReadonlyMap<string, string> | undefined): void {
    this.#kept = undefined;
    if (properties === undefined) return;
    this.#properties.clear();
    for (const [name, value] of properties) this.#properties.set(name, value);
  }

  /** As in psql, a literal keeps its CR LF. */
  #withOwnLineEnds(text: string): string {
    return this.dialect.hasPsqlCommands ? text : text.replaceAll("\r\n", "\n");
  }

  /** Sets the value of `${name}`, which is case-insensitive; undefined removes it. */
  define(name: string, value: string | undefined): void {
    for (const known of this.#variables.keys())
      if (known.toUpperCase() === name.toUpperCase()) this.#variables.delete(known);
    if (value !== undefined) this.#variables.set(name, value);
  }

  /** An error names a line of the data, so the message also says where that is. */
  async #copy(
    { text, margin, skippedLines = 0 }: EnteredSqlStatement,
    { isInScript, ...options }: CopyOptions,
  ): Promise<void> {
    const command = parseCopyCommand(this.#substitute(text));
    try {
      await runCopyCommand(command, {
        ...options,
        service: this.#service,
        state: this.#stateInTransaction,
        screen: this.#screen,
      });
    } catch (error) {
      if (!isInScript || !isUserFacingError(error)) throw error;
      throw new StartError(`COPY in line ${skippedLines + margin.split("\n").length} failed. ${error.message}`);
    }
  }

  async #runBackslashCommand(line: string, signal: AbortSignal): Promise<void> {
    const command = parseBackslashCommand(line);
    if (command.type === "quit") this.hasQuit = true;
    else if (command.type === "help") this.#screen.write(psqlHelp);
    else if (command.type === "file") await this.runFile(command.path, signal);
    else if (command.type === "statement") await this.#execute(command.text, signal);
    else if (command.type === "list")
      showRelations(
        command,
        await this.#service.execute(relationsStatements, this.#stateInTransaction, signal),
        this.#screen,
      );
  }

  async #runOwn(written: string, signal: AbortSignal): Promise<void> {
    const text = this.#substitute(written);
    const [statement] = parseStatements(text, { dialect: dialectNameOf(this.#properties) });
    // The server has the settings of a transaction, and returns them at its end.
    if ((statement?.type === "set" || statement?.type === "unset") && (this.#kept || statement.scope === "local"))
      return this.#execute(written, signal);
    switch (statement?.type) {
      case "session control":
        if (statement.command === "RESET ALL")
          for (const name of this.#properties.keys()) if (name !== dialectSetting) this.#properties.delete(name);
        return this.#execute(written, signal);
      case "set": {
        const [name, value] = [statement.name.value, statement.value.value];
        if (!this.dialect.hasUtilityStatements) await this.#service.checkProperty(name, signal);
        // A server ignores an invalid value that comes with a statement, such as a dialect that it lacks.
        if (this.dialect.hasUtilityStatements || (name === dialectSetting && /^p/i.test(value)))
          await this.#service.execute(written, this.#stateInTransaction, signal);
        this.#properties.set(name, value);
        return this.#screen.remark(`${name} is ${value} for the following statements.`);
      }
      case "unset": {
        const name = statement.name.value;
        if (!this.#properties.delete(name) && !this.dialect.hasUtilityStatements)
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
    const count = await showQueryRows(
      this.#screen,
      this.#service.query(text, this.#stateInTransaction, signal),
      isPush,
    );
    this.#screen.remark(count === 1 ? "1 row" : `${count} rows`);
    if (!isPush && this.dialect.hasKsqldbSelect && this.#screen.isWatched) await this.#hintOnLookUp(text, signal);
  }

  /**
   * Suggests a faster table after a look-up in a table that no query maintains, once for each table: only tables
   * created by queries are materialized.
   */
  async #hintOnLookUp(text: string, signal: AbortSignal): Promise<void> {
    const name = lookUp.exec(text)?.[1];
    if (name === undefined || this.#lookedUp.has(name)) return;
    this.#lookedUp.add(name);
    const described = await this.#service
      .execute(`DESCRIBE ${name};`, this.#stateInTransaction, signal)
      .catch(() => []);
    const source = getJsonField(described[0], "sourceDescription");
    const queries = getJsonField(source, "writeQueries");
    if (getJsonField(source, "type") !== "TABLE" || !Array.isArray(queries) || queries.length > 0) return;
    this.#screen.remark(
      `No query writes the table ${name}, so each lookup reads its whole topic. CREATE TABLE … AS SELECT * FROM ${name}; creates a table with a store for fast lookups.`,
    );
  }

  async #print(text: string, signal: AbortSignal): Promise<void> {
    for await (const line of this.#service.print(text, this.#stateInTransaction, signal)) {
      this.#screen.write(this.#screen.isJson ? `${JSON.stringify(line)}\n` : `${line}\n`);
      await this.#screen.waitForDrain();
    }
  }

  async #execute(text: string, signal: AbortSignal): Promise<void> {
    const entities = await this.#service.execute(text, this.#stateInTransaction, signal).catch((error: unknown) => {
      if (signal.aborted) this.#screen.remark("The server may still execute it.");
      throw error;
    });
    for (const entity of entities) {
      const formatted = formatKsqlEntityOrJson(entity, this.#screen.width, this.dialect);
      this.#screen.write(this.#screen.isJson ? `${JSON.stringify(entity)}\n` : formatted);
      this.#follow(entity);
    }
  }

  /** Keeps the number of its statement, and shows its warnings. */
  #follow(entity: unknown): void {
    const sequenceNumber = getJsonField(entity, "commandSequenceNumber");
    if (typeof sequenceNumber === "number")
      this.#commandSequenceNumber = Math.max(this.#commandSequenceNumber, sequenceNumber);
    const warnings = getJsonField(entity, "warnings");
    if (Array.isArray(warnings))
      for (const message of warnings.map((warning) => String(getJsonField(warning, "message"))))
        if (!this.#notices.shouldSkip(message, this.#properties)) this.#screen.writeMessage(`Warning: ${message}`);
  }
}

/** The server has not seen the data of COPY before a statement, so its line is too low. */
function withLinesBefore(error: unknown, lines: number): unknown {
  if (lines === 0 || !isUserFacingError(error)) return error;
  return new StartError(error.message.replace(/^Line (\d+)/, (_, line) => `Line ${Number(line) + lines}`));
}
