/** SQL connections of one connector. */
import type { Clock } from "@samsa/env";
import type { Sql } from "postgres";
import { rejectEachIfSilent, rejectIfSilent, type SilenceProbe } from "../../silent-connection.ts";
import { type PostgresAddress, sourceConnectionOptions } from "./address.ts";
import { CopyRowParser, type CopyTextRow } from "./copy-rows.ts";
import { createPostgresSilenceProbe } from "./silence-probe.ts";

/** One for the stream's queries, one for statements that wait for other transactions. */
const connectionsMax = 2;

export interface BatchLimits {
  readonly rowsMax: number;
  readonly bytesMax: number;
}

export class PostgresDatabase {
  readonly #sql: Sql;
  readonly #connection: Pick<Sql, "unsafe">;
  readonly #probe: SilenceProbe | undefined;

  private constructor(sql: Sql, connection: Pick<Sql, "unsafe">, probe: SilenceProbe | undefined) {
    this.#probe = probe;
    this.#sql = sql;
    this.#connection = connection;
  }

  /** With `clock`, requests fail if the connection goes silent. */
  static async open(address: PostgresAddress, applicationName: string, clock?: Clock): Promise<PostgresDatabase> {
    const sql = await connect(address, applicationName);
    return new PostgresDatabase(
      sql,
      sql,
      clock && createPostgresSilenceProbe(sql, () => connect(address, applicationName), clock),
    );
  }

  /** All queries run in one transaction, which sees the state at the time of its first query. */
  static async beginReading(
    address: PostgresAddress,
    applicationName: string,
    clock?: Clock,
  ): Promise<PostgresDatabase> {
    const database = await PostgresDatabase.open(address, applicationName, clock);
    const sql = database.#sql;
    try {
      const connection = await sql.reserve();
      // PostgreSQL 17 has added this timeout, and older servers refuse its name when a session starts.
      await connection.unsafe(
        "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'",
      );
      await connection.unsafe("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
      return new PostgresDatabase(sql, connection, database.#probe);
    } catch (error) {
      await sql.end({ timeout: 0 });
      throw error;
    }
  }

  /** Numbers of 64 bits come as text. */
  async query<Row extends object>(text: string, parameters: readonly string[] = []): Promise<Row[]> {
    return [...(await this.#watch(this.#connection.unsafe<Row[]>(text, [...parameters])))];
  }

  /** All queries of `read` see the same state. */
  async atOneMoment<Result>(read: (database: PostgresDatabase) => Promise<Result>): Promise<Result> {
    const { result } = await this.#watch(
      this.#sql.begin("ISOLATION LEVEL REPEATABLE READ READ ONLY", async (transaction) => ({
        result: await read(new PostgresDatabase(this.#sql, transaction, undefined)),
      })),
    );
    return result;
  }

  /** The values as PostgreSQL writes them. `lockTimeoutMs`: 0 waits without a limit. */
  async textRows(text: string, parameters: readonly string[], lockTimeoutMs: number): Promise<CopyTextRow[]> {
    const rows = await this.#watch(
      this.#sql.begin(async (transaction) => {
        await transaction.unsafe(`SET LOCAL lock_timeout = ${lockTimeoutMs}`);
        return await transaction.unsafe(text, [...parameters]).raw();
      }),
    );
    return rows.map((row) => (row as (Buffer | null)[]).map((value) => value?.toString("utf8") ?? null));
  }

  /** The rows of a query. Unlike a cursor, COPY lets the reader stop after any row, however large the next ones are. */
  async *copy(query: string, { rowsMax, bytesMax }: BatchLimits): AsyncGenerator<CopyTextRow[]> {
    const stream = await this.#watch(this.#connection.unsafe(`COPY (${query}) TO STDOUT`).readable());
    const parser = new CopyRowParser();
    let rows: CopyTextRow[] = [];
    let bytes = 0;
    for await (const chunk of rejectEachIfSilent(stream as unknown as AsyncIterable<Buffer>, this.#probe)) {
      for (const { row, sizeInBytes } of parser.take(chunk)) {
        rows.push(row);
        bytes += sizeInBytes;
        if (rows.length < rowsMax && bytes < bytesMax) continue;
        yield rows;
        rows = [];
        bytes = 0;
      }
    }
    if (rows.length > 0) yield rows;
  }

  #watch<Result>(request: Promise<Result>): Promise<Result> {
    return rejectIfSilent(request, this.#probe);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#sql.end({ timeout: 0 });
  }
}

/** The decimal places of money in the user's other sessions. Those of the connector override `lc_monetary`. */
export async function readMoneyScale(address: PostgresAddress, applicationName: string): Promise<number> {
  const { default: postgres } = await import("postgres");
  const options = sourceConnectionOptions(address, applicationName);
  const sql = postgres({ ...options, max: 1, connection: { application_name: applicationName } });
  try {
    const [row] = await sql.unsafe<{ scale: number }[]>("SELECT scale(0::pg_catalog.money::numeric)");
    return row?.scale ?? 2;
  } finally {
    await sql.end({ timeout: 0 });
  }
}

async function connect(address: PostgresAddress, applicationName: string): Promise<Sql> {
  const { default: postgres } = await import("postgres");
  return postgres({ ...sourceConnectionOptions(address, applicationName), max: connectionsMax });
}
