/**
 * Opens the sessions of sources, sinks and verifications.
 *
 * Invariant: each statement runs in a transaction that begins with our settings. Startup parameters and SET would not do,
 * because proxies drop or refuse the former, a pooler changes the server's session between transactions, and the library
 * reconnects without notice.
 */
import type { Clock } from "@samsa/env";
import type { ISql, Options, Sql } from "postgres";
import { rejectIfSilent, type SilenceProbe } from "../../silent-connection.ts";
import { type PostgresAddress, postgresConnectionOptions } from "./address.ts";
import { applicationSettingsQuery } from "./application-settings.ts";
import { createPostgresSilenceProbe } from "./silence-probe.ts";
import { type Parameter, type Queries, quoteLiteral, type Statement, sendStatements } from "./statements.ts";
import { PostgresTransaction, type TransactionOptions } from "./transaction.ts";

export type SessionSettings = Readonly<Record<string, string>>;

/** Records have the texts of ranges and composite types as they are, so these must have one form. */
const textForms: SessionSettings = {
  TimeZone: "UTC",
  DateStyle: "ISO, YMD",
  IntervalStyle: "iso_8601",
  bytea_output: "hex",
  lc_monetary: "C",
  extra_float_digits: "1",
};
const sampleQuery = `SELECT concat_ws(' | ', timestamptz '2026-07-01 12:00Z', interval '1 day', decode('00', 'hex'),
  1.5::pg_catalog.money, 0.1::float8 + 0.2::float8) AS sample`;
const expectedSample = String.raw`2026-07-01 12:00:00+00 | P1D | \x00 | $1.50 | 0.30000000000000004`;

/** Snapshots and the creation of a slot take as long as they need, whatever the role's timeouts are. */
export const withoutTimeouts: SessionSettings = {
  statement_timeout: "0",
  lock_timeout: "0",
  idle_in_transaction_session_timeout: "0",
  transaction_timeout: "0",
};

/** Skips the settings that the server's version lacks, and returns no rows. */
function settingsStatement(own: SessionSettings, scope: "transaction" | "session"): Statement {
  // Queries of the catalog have high estimates, and compiling them would take much longer than running them.
  const rows = Object.entries({ ...textForms, jit: "off", ...own }).map((pair) => `(${pair.map(quoteLiteral)})`);
  return {
    text: `SELECT FROM (VALUES ${rows}) AS wanted (name, value) WHERE CASE WHEN current_setting(name, true) IS NOT NULL
             THEN set_config(name, value, ${scope === "transaction"}) IS NULL END`,
  };
}

function requireTextForms([row]: readonly { readonly sample?: string }[] = []): void {
  if (row?.sample === expectedSample) return;
  throw new Error(
    `The session ignores the settings ${Object.keys(textForms).join(", ")}, so values could change. It writes "${row?.sample}" instead of "${expectedSample}". Connect to PostgreSQL without the proxy.`,
  );
}

/** For a replication connection, which has no transactions and takes only simple queries. */
export async function configureDirectSession(connection: ISql, settings: SessionSettings): Promise<void> {
  await connection.unsafe(settingsStatement(settings, "session").text);
  requireTextForms(await connection.unsafe<{ sample: string }[]>(sampleQuery));
}

/** It connects at its first query. */
export async function createPool(address: PostgresAddress, applicationName: string, own: Options = {}): Promise<Sql> {
  const { default: postgres } = await import("postgres");
  const options = postgresConnectionOptions(address, applicationName);
  return postgres({ ...options, max: 1, ...own, connection: { ...options.connection, ...own.connection } });
}

export interface SessionOptions {
  /** With it, requests fail if the connection goes silent. */
  readonly clock?: Clock | undefined;
  readonly connectionsMax?: number;
  readonly settings?: SessionSettings;
  /** Whether `moneyScale` is that of the application's role. */
  readonly isOfSource?: boolean;
}

export class PostgresSession implements Queries, AsyncDisposable {
  readonly #sql: Sql;
  readonly #probe: SilenceProbe | undefined;
  readonly #settings: SessionSettings;
  readonly #queries: Queries;
  #moneyScale = 2;

  private constructor(sql: Sql, probe: SilenceProbe | undefined, settings: SessionSettings) {
    this.#sql = sql;
    this.#probe = probe;
    this.#settings = settings;
    this.#queries = this.#queriesOn(sql);
  }

  /** Rejects unless values come in the forms that we rely on. */
  static async open(
    address: PostgresAddress,
    applicationName: string,
    { clock, connectionsMax = 1, settings = {}, isOfSource = false }: SessionOptions,
  ): Promise<PostgresSession> {
    const sql = await createPool(address, applicationName, { max: connectionsMax });
    const probe = clock && createPostgresSilenceProbe(sql, () => createPool(address, applicationName), clock);
    await using stack = new AsyncDisposableStack();
    const session = stack.use(new PostgresSession(sql, probe, settings));
    const statements = [
      ...(isOfSource ? [{ text: applicationSettingsQuery(["lc_monetary"]) }] : []),
      { text: "SELECT scale(0::pg_catalog.money::numeric)" },
      settingsStatement(settings, "transaction"),
      { text: sampleQuery },
    ];
    const [money, , sample] = (await rejectIfSilent(sendStatements(sql, statements), probe)).slice(-3);
    requireTextForms(sample);
    session.#moneyScale = (money?.[0] as { readonly scale: number } | undefined)?.scale ?? 2;
    stack.move();
    return session;
  }

  /** The decimal places of money in the user's other sessions. Ours override `lc_monetary`. */
  get moneyScale(): number {
    return this.#moneyScale;
  }

  query<Row extends object>(text: string, parameters?: readonly Parameter[]): Promise<Row[]> {
    return this.#queries.query(text, parameters);
  }

  /**
   * Queries that `work` starts together share a round trip, and none waits behind those of other callers. Each is a
   * transaction of its own. `queriesWith` takes further settings.
   */
  async onOneConnection<Result>(
    work: (queriesWith: (settings?: SessionSettings) => Queries) => Promise<Result>,
  ): Promise<Result> {
    using connection = await rejectIfSilent(this.#sql.reserve(), this.#probe);
    return await work((settings) => this.#queriesOn(connection, settings));
  }

  #queriesOn(sql: ISql, own: SessionSettings = {}): Queries {
    const settings = settingsStatement({ ...this.#settings, ...own }, "transaction");
    return {
      query: async <Row>(text: string, parameters: readonly Parameter[] = []) => {
        const [, rows = []] = await rejectIfSilent(sendStatements(sql, [settings, { text, parameters }]), this.#probe);
        return [...rows] as Row[];
      },
    };
  }

  /** Nothing is sent before its first query. */
  async begin({ mode = "", isOptimistic = false }: TransactionOptions = {}): Promise<PostgresTransaction> {
    const connection = await rejectIfSilent(this.#sql.reserve(), this.#probe);
    const opening = [{ text: `BEGIN ${mode}` }, settingsStatement(this.#settings, "transaction")];
    return new PostgresTransaction(connection, { opening, isOptimistic, probe: this.#probe });
  }

  /** Commits, and begins the next transaction on the same connection. Both go with the next round trip. */
  chain(transaction: PostgresTransaction): void {
    transaction.send("COMMIT AND CHAIN");
    transaction.send(settingsStatement(this.#settings, "transaction").text);
  }

  async transaction<Result>(
    options: TransactionOptions,
    work: (transaction: PostgresTransaction) => Promise<Result>,
  ): Promise<Result> {
    using transaction = await this.begin(options);
    try {
      const result = await work(transaction);
      await transaction.commit();
      return result;
    } catch (error) {
      throw await transaction.rollBack(error);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#sql.end({ timeout: 0 });
  }
}
