/**
 * Embedded SQL: runs a server of a SQL service in this process.
 *
 * ```ts
 * await using db = await openSql({ brokers: "127.0.0.1:9092" });
 * for await (const row of db.query<{ city: string }>`SELECT city FROM orders WHERE cents > ${100} EMIT CHANGES`) …
 * ```
 */

import { KafkaError } from "@samsa/client";
import { checkCall, refuseRemovedOptions } from "@samsa/client/internals";
import { printTextLiteral } from "../../common/parser/names.ts";
import { functions } from "../../generated/calls.ts";
import { waitTimeoutOf } from "../../language/settings/settings.ts";
import { type Parameter, parseSqlTemplate } from "../../language/statements/template.ts";
import type { DrizzleQuery, DrizzleRow } from "../../live-client/clients.ts";
import type { LiveQuery } from "../../live-client/live-query.ts";
import { realTimers } from "../../live-client/protocol.ts";
import { SharedQueries } from "../../live-client/shared-queries.ts";
import { createSqlQuery } from "../../live-client/sql-query.ts";
import type { BuiltQuery, SqlFragment } from "../../live-client/sql-text.ts";
import type { AppliedChange } from "../service/apply/changes.ts";
import type { Session } from "../service/engine.ts";
import type { Entity } from "../service/entities.ts";
import { openSqlService } from "../service/open-service.ts";
import type { SqlOptions } from "../service/options.ts";
import type { SqlService } from "../service/sql-service.ts";
import { sentRowsMax } from "../service/statements/inserter.ts";
import { rowToObject } from "./rows.ts";

/** The options that `with` sets for the calls of a `Sql`. */
export interface CallOptions {
  /** Aborts queries: iterating over their rows throws then. */
  readonly signal?: AbortSignal;
  /** The time zone of `live`, and of statements in the dialect `postgresql`, such as `Europe/Oslo`. UTC by default. */
  readonly timeZone?: string | undefined;
  /** It has no effect, because values are always exact. There is none by default. */
  readonly values?: "exact" | undefined;
  /** Properties for these calls only: `{ "auto.offset.reset": "earliest" }`. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Returns integers beyond 2^53 as bigints. By default they are errors. */
  readonly bigints?: boolean;
}

/** A change of a query's result. */
export interface ResultChange<Row> {
  /** The new row. A deleted one has its key, and null in the other columns; all columns if the result has no key. */
  readonly row: Row;
  /** Whether the row has left the result. */
  readonly isDeletion: boolean;
}

/** The options of `apply`. */
export interface ApplyOptions {
  /** Only checks the statements, and returns the changes. False by default. */
  readonly dryRun?: boolean;
  /** Also drops the views, indexes, streams, tables and types that the text lacks. False by default. */
  readonly drop?: boolean;
  /** Gets each warning, and what is waited for. By default these are not reported. */
  readonly onNotice?: (message: string) => void;
}

/** The options of `print`. */
export interface PrintOptions {
  /** `latest` by default, which prints only new records. */
  readonly from?: "earliest" | "latest";
  /** The number of records to print. By default there is no limit. */
  readonly limit?: number;
}

/**
 * Runs the SQL engine in this program, without a server. Resolves when the streams, tables and queries of the service
 * are loaded.
 * @example
 * await using sql = await openSql({ brokers: "127.0.0.1:9092" });
 * console.log(await sql.one`SELECT cents FROM totals WHERE customer = ${order.customer};`);
 */
export async function openSql(options: SqlOptions): Promise<Sql> {
  refuseRemovedOptions("openSql", options, {
    askServer: "use forwardQuery",
    askConnect: "use sendToConnect",
    compatibility: 'see "Upgrading from 0.12" in CHANGELOG.md',
  });
  checkCall(functions.openSql, [options]);
  const service = await openSqlService({ ...options, dialect: options.dialect ?? "postgresql" });
  const [other] = options.dialect === undefined ? service.ksqldbSources : [];
  if (other !== undefined) {
    await service[Symbol.asyncDispose]();
    throw new KafkaError(
      "BAD_OPTION",
      `openSql needs the option dialect, because ${other} was created in ksqlDB's dialect, whose rows have names in upper case. Pass dialect: "ksqldb" for that, or dialect: "postgresql".`,
    );
  }
  service.reportProblems("program");
  return new Sql(service, {});
}

/** Runs statements and queries, which are written as tagged templates. `openSql()` creates it. */
export class Sql implements AsyncDisposable {
  readonly #service: SqlService;
  readonly #options: CallOptions;
  readonly #live: SharedQueries;

  /** @internal */
  constructor(
    service: SqlService,
    options: CallOptions,
    live: SharedQueries = new SharedQueries(service.live, realTimers),
  ) {
    this.#live = live;
    this.#service = service;
    this.#options = options;
  }

  /** Returns the same service with these options for its calls. */
  with(options: CallOptions): Sql {
    const properties = { ...this.#options.properties, ...options.properties };
    return new Sql(this.#service, { ...this.#options, ...options, properties }, this.#live);
  }

  /** Runs statements, and returns the result of each. Rejects with an SqlError if one is invalid. */
  async run(pieces: TemplateStringsArray, ...values: Parameter[]): Promise<readonly Entity[]> {
    const session = this.#session();
    return this.#service.executeWritten(
      parseSqlTemplate(pieces, values, this.#service.resolveDialect(session)),
      session,
    );
  }

  /**
   * Makes the service equal to a text of CREATE statements in PostgreSQL's dialect, and waits for the views. Returns
   * the changes, so a second call returns none.
   */
  async apply(text: string, { dryRun = false, drop = false, onNotice }: ApplyOptions = {}): Promise<AppliedChange[]> {
    const { signal = new AbortController().signal } = this.#options;
    const changes: AppliedChange[] = [];
    for await (const event of this.#service.apply(text, this.#session(), { dryRun, drop, signal }))
      if ("change" in event) changes.push(event.change);
      else onNotice?.("warning" in event ? event.warning : event.progress);
    return changes;
  }

  /**
   * Iterates over the rows of a query. With EMIT CHANGES it continues until the loop is left. Follow a table or a view
   * with `changes`, because a deletion looks like a row here.
   */
  async *query<Row = Record<string, unknown>>(
    pieces: TemplateStringsArray,
    ...values: Parameter[]
  ): AsyncGenerator<Row, void, undefined> {
    for await (const { row } of this.changes<Row>(pieces, ...values)) yield row;
  }

  /**
   * Iterates over the changes of a query with EMIT CHANGES. A row replaces the one with its key. If the result has no
   * key, an update is a deletion and then an insertion.
   */
  async *changes<Row = Record<string, unknown>>(
    pieces: TemplateStringsArray,
    ...values: Parameter[]
  ): AsyncGenerator<ResultChange<Row>, void, undefined> {
    const ending = new AbortController();
    const { signal = ending.signal, bigints = false } = this.#options;
    const until = AbortSignal.any([signal, ending.signal]);
    try {
      const session = this.#session();
      const parsed = parseSqlTemplate(pieces, values, this.#service.resolveDialect(session));
      const result = await this.#service.runQuery(parsed, session, until);
      if (result.type === "lines")
        throw new TypeError("PRINT returns lines instead of rows, so it cannot be run as a query. Use db.print.");
      for await (const { columns, isDeletion = false } of result.rows)
        yield { row: rowToObject<Row>(result, columns, bigints), isDeletion };
      signal.throwIfAborted();
    } finally {
      ending.abort();
    }
  }

  /** Returns a SELECT of Drizzle that stays current, with the type of its rows. */
  live<Result>(query: DrizzleQuery<Result>): LiveQuery<DrizzleRow<Result>>;
  /** Returns a SELECT that stays current, with the dialect and the values of `samsa/live`. Only the option `timeZone` applies. */
  live<Row = Record<string, unknown>>(
    query: TemplateStringsArray | BuiltQuery<Row>,
    ...values: (Parameter | SqlFragment)[]
  ): LiveQuery<Row>;
  live(query: unknown, ...values: unknown[]): LiveQuery<unknown> {
    return createSqlQuery(this.#live, query, values, this.#options.timeZone);
  }

  /** Returns all rows of a pull query. */
  async all<Row = Record<string, unknown>>(pieces: TemplateStringsArray, ...values: Parameter[]): Promise<Row[]> {
    const rows: Row[] = [];
    for await (const row of this.query<Row>(pieces, ...values)) rows.push(row);
    return rows;
  }

  /** Returns the first row; undefined if there is none. */
  async one<Row = Record<string, unknown>>(
    pieces: TemplateStringsArray,
    ...values: Parameter[]
  ): Promise<Row | undefined> {
    for await (const row of this.query<Row>(pieces, ...values)) return row;
    return undefined;
  }

  /**
   * Resolves when a view or a sink has everything that was committed before the call, in a database or in a topic. The
   * error of a timeout names the step that is behind. `timeoutMs` is by default `samsa.wait.timeout.ms`, or 30 seconds.
   * `onNotice` gets each reason why the result may still differ from its source. By default these are not reported.
   */
  async wait(
    name: string,
    { timeoutMs, onNotice }: { readonly timeoutMs?: number; readonly onNotice?: (message: string) => void } = {},
  ): Promise<void> {
    const { signal } = this.#options;
    const options = { timeoutMs: timeoutMs ?? waitTimeoutOf(this.#session().properties), signal };
    for (const warning of await this.#service.wait(name, options)) onNotice?.(warning);
  }

  /** Iterates over the records of a topic as lines of text. Their format is detected, and named in the first lines. */
  async *print(topic: string, { from, limit }: PrintOptions = {}): AsyncGenerator<string, void, undefined> {
    const { signal = new AbortController().signal } = this.#options;
    const start = from === "earliest" ? " FROM BEGINNING" : "";
    const statement = `PRINT ${printTextLiteral(topic)}${start}${limit === undefined ? "" : ` LIMIT ${limit}`}`;
    const result = await this.#service.query(statement, this.#session(), { signal });
    if (result.type === "lines") yield* result.lines;
    signal.throwIfAborted();
  }

  /**
   * Inserts rows into a stream or table, as objects with its column names. Resolves with the number of rows when all
   * are stored. If a row of an array is refused, none is written. Any other iterable is written as it yields, so it
   * can be larger than the memory, and an error keeps the valid rows.
   */
  async insert(
    target: string,
    rows: Iterable<Readonly<Record<string, unknown>>> | AsyncIterable<Readonly<Record<string, unknown>>>,
  ): Promise<number> {
    const inserter = await this.#service.inserter(target);
    if (Array.isArray(rows)) {
      const { length } = rows;
      await inserter.insertAll(rows);
      return length;
    }
    const waiting = new Set<Promise<void>>();
    let failure: { readonly error: unknown } | undefined;
    let count = 0;
    for await (const row of rows) {
      if (failure !== undefined) break;
      const insertion = inserter.insert(row).then(
        () => void waiting.delete(insertion),
        (error: unknown) => {
          failure ??= { error };
        },
      );
      waiting.add(insertion);
      count++;
      if (waiting.size >= sentRowsMax) await Promise.race(waiting);
    }
    await Promise.all(waiting);
    if (failure !== undefined) throw failure.error;
    return count;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#live.close();
    return this.#service[Symbol.asyncDispose]();
  }

  /** Stops the queries on this server. Other servers continue them, and this one does when it is opened again. */
  close(): Promise<void> {
    return this[Symbol.asyncDispose]();
  }

  #session(): Session {
    const { properties, timeZone } = this.#options;
    return {
      properties: new Map(Object.entries({ ...properties, ...(timeZone && { timezone: timeZone }) })),
      variables: new Map(),
    };
  }
}
