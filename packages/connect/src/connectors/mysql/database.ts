/** Queries to the server. Values come as texts, as the binlog has them. */

import { backquoteIdentifier, type Clock } from "@samsa/env";
import { type Connection, type ConnectionOptions, createConnection, type RowDataPacket } from "mysql2";
import { rejectIfSilent, type SilenceProbe } from "../silent-connection.ts";
import type { TableName } from "./binlog/statements.ts";
import { emptyGtidSet, normalizeGtidSet } from "./gtids.ts";
import type { BinlogPosition } from "./position.ts";
import { findMysqlProvider } from "./providers.ts";
import type { Row } from "./records/change-records.ts";
import type { MysqlColumn } from "./records/table-mapping.ts";
import { type MysqlAddress, type MysqlServerFlavor, productNamesByFlavor } from "./settings.ts";

const connectMsMax = 10_000;

/** A snapshot takes as long as it needs, and the connector stops reading while Kafka is unavailable. */
export const sessionTimeoutVariablesSql = (flavor: MysqlServerFlavor): string =>
  `${flavor === "mysql" ? "max_execution_time" : "max_statement_time"} = 0, net_write_timeout = 86400, wait_timeout = 2147483`;
/** The server's defaults could pad texts, cut results off, hide a generated key, or end a snapshot while changes are read. */
const session = "time_zone = '+00:00', sql_mode = '', sql_select_limit = 18446744073709551615";
/** A proxy, `init_connect` or `skip-character-set-client-handshake` can override the character set of the login. */
const names = "NAMES utf8mb4 COLLATE utf8mb4_general_ci";
const expectedSample = "1970-01-01 00:00:01 utf8mb4";
const ownSession: Readonly<Record<MysqlServerFlavor, string>> = {
  mariadb: "idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0, system_versioning_asof = DEFAULT",
  mysql: "autocommit = 1 /*!80030 , show_gipk_in_create_table_and_information_schema = ON */",
};
/** As in version comments. */
const [oldestMysql, binaryLogStatusSince] = [80017, 80200];

export function mysqlConnectionOptions({ host, port, user, password, sslMode, ca }: MysqlAddress): ConnectionOptions {
  const ssl = {
    rejectUnauthorized: sslMode !== "required",
    verifyIdentity: sslMode === "verify_identity",
    ...(ca === undefined ? {} : { ca }),
  };
  return {
    host,
    port,
    user,
    connectTimeout: connectMsMax,
    enableKeepAlive: true,
    ...(password === undefined ? {} : { password }),
    ...(sslMode === "disabled" ? {} : { ssl }),
    // Without TLS, a user's first login after a restart of MySQL encrypts the password with the server's RSA key.
    allowPublicKeyRetrieval: true,
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
    timezone: "Z",
    charset: "utf8mb4",
  };
}

const binaryType = /^(?:bit|binary|varbinary|vector|(?:tiny|medium|long)?blob)\b/;
/** The stream counts rows, whatever their size. */
const waitingRowsMax = 16;
const [tableDenied, columnDenied, privilegeDenied] = [1142, 1143, 1227];
/** The server's codes for invalid names of databases and tables, and for those that do not exist. */
const missingCodes: ReadonlySet<unknown> = new Set([1049, 1102, 1103, 1109, 1146]);

/** The limits of the server and of the user. A probe that they refuse does not show a silent connection. */
const tooManyConnections: ReadonlySet<unknown> = new Set([1040, 1203, 1226]);

export class MysqlDatabase implements AsyncDisposable {
  readonly flavor: MysqlServerFlavor;
  /** Its `sslMode` is not `preferred`. */
  readonly address: MysqlAddress;
  /** With a clock, requests fail if the connection goes silent. */
  readonly clock: Clock | undefined;
  #connection: Connection;
  #version = 0;
  #isInSnapshot = false;

  private constructor(address: MysqlAddress, flavor: MysqlServerFlavor, clock: Clock | undefined) {
    this.clock = clock;
    this.flavor = flavor;
    this.address = address;
    this.#connection = createConnection(mysqlConnectionOptions(address));
    // Its end shows in the next query.
    this.#connection.on("error", () => {});
  }

  static async open(address: MysqlAddress, flavor: MysqlServerFlavor, clock?: Clock): Promise<MysqlDatabase> {
    if (address.sslMode === "preferred") {
      const plain = (): Promise<MysqlDatabase> =>
        MysqlDatabase.open({ ...address, sslMode: "disabled" }, flavor, clock);
      return MysqlDatabase.open({ ...address, sslMode: "required" }, flavor, clock).catch(
        (error: { readonly code?: string }) =>
          error.code === "HANDSHAKE_NO_SSL_SUPPORT" ? plain() : Promise.reject(error),
      );
    }
    const database = new MysqlDatabase(address, flavor, clock);
    try {
      await database.#checkVersion();
      await database.#configure();
    } catch (error) {
      database.#connection.destroy();
      throw error;
    }
    return database;
  }

  /** Begins a new session, because a session keeps the global privileges and the roles that it had at its login. */
  async reconnect(): Promise<void> {
    await using other = await MysqlDatabase.open(this.address, this.flavor, this.clock);
    [this.#connection, other.#connection] = [other.#connection, this.#connection];
    this.#isInSnapshot = false;
  }

  async beginSnapshot(): Promise<void> {
    await this.query("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    await this.query("START TRANSACTION WITH CONSISTENT SNAPSHOT");
    this.#isInSnapshot = true;
  }

  async endSnapshot(): Promise<void> {
    await this.query("ROLLBACK");
    this.#isInSnapshot = false;
  }

  /** Within a snapshot, MySQL's catalog has the columns as of that snapshot. MariaDB's catalog is always current. */
  get hasOutdatedCatalog(): boolean {
    return this.#isInSnapshot && this.flavor === "mysql";
  }

  async #configure(): Promise<void> {
    await this.query(
      `SET ${names}, ${sessionTimeoutVariablesSql(this.flavor)}, ${session}, ${ownSession[this.flavor]}`,
    );
    const [row] = await this.query("SELECT CONCAT_WS(' ', FROM_UNIXTIME(1), @@character_set_results) AS sample");
    if (row?.sample !== expectedSample)
      throw new Error(
        `The session ignores time_zone or SET NAMES, so values could change. It has "${row?.sample}" instead of "${expectedSample}". The source needs a direct connection to the server.`,
      );
  }

  async #checkVersion(): Promise<void> {
    const version = await this.variable("version");
    const actual = version.includes("MariaDB") ? "mariadb" : "mysql";
    if (actual !== this.flavor)
      throw new Error(`The server is ${productNamesByFlavor[actual]}, so it needs the connector ${actual}.`);
    this.#version = version.split(".", 3).reduce((sum, part) => sum * 100 + Number.parseInt(part, 10), 0);
    if (actual === "mysql" && this.#version < oldestMysql)
      throw new Error(`The server is MySQL ${version}, but 8.0.17 or later is needed.`);
  }

  async query(sql: string, values: readonly string[] = []): Promise<readonly Row[]> {
    const [rows] = await rejectIfSilent(
      this.#connection.promise().query<RowDataPacket[]>({ sql, values: [...values] }),
      this.#silenceProbe(),
    );
    return rows;
  }

  /** Runs a prepared statement, whose numbers come in binary. */
  async execute(sql: string): Promise<readonly Row[]> {
    const [rows] = await rejectIfSilent(this.#connection.promise().execute<RowDataPacket[]>(sql), this.#silenceProbe());
    this.#connection.unprepare(sql);
    return rows;
  }

  #silenceProbe(): SilenceProbe | undefined {
    const [clock, connection] = [this.clock, this.#connection];
    const isExecuting = async (): Promise<boolean> => {
      await using other = await MysqlDatabase.open(this.address, this.flavor);
      const query = `SELECT 1 FROM information_schema.PROCESSLIST
        WHERE ID = ? AND COMMAND <> 'Sleep' AND COALESCE(STATE, '') NOT IN ('Sending to client', 'Writing to net')`;
      return (await other.query(query, [String(connection.threadId)])).length > 0;
    };
    const isFull = ({ errno }: { readonly errno?: number }): boolean => tooManyConnections.has(errno);
    return (
      clock && {
        system: productNamesByFlavor[this.flavor],
        clock,
        isExecuting: () => isExecuting().catch(isFull),
        close: () => connection.destroy(),
      }
    );
  }

  async variable(name: string): Promise<string> {
    const [row] = await this.query("SHOW GLOBAL VARIABLES WHERE Variable_name = ?", [name]);
    return String(row?.Value ?? "");
  }

  /** As GRANT names it. */
  async user(): Promise<string> {
    const [row] = await this.query("SELECT CURRENT_USER() AS user");
    return String(row?.user).replace(/^(.*)@(.*)$/, "'$1'@'$2'");
  }

  /** A statement in each line. */
  async grants(): Promise<string> {
    return (await this.query("SHOW GRANTS")).flatMap((row) => Object.values(row)).join("\n");
  }

  /** The table's CREATE TABLE. It is empty if the table is missing, or the user may not see it. */
  async definition(name: TableName): Promise<string> {
    const [row] = await this.query(`SHOW CREATE TABLE ${quoteQualifiedName(name)}`).catch(
      (error: { readonly errno?: number }) =>
        error.errno === tableDenied || missingCodes.has(error.errno) ? [] : Promise.reject(error),
    );
    return String(row?.["Create Table"] ?? "");
  }

  /** The columns of the table's CREATE TABLE. Returns undefined if the user may not see it, and 0 if the table is missing. */
  countDeclaredColumns(name: TableName): Promise<number | undefined> {
    return this.query(`SHOW CREATE TABLE ${quoteQualifiedName(name)}`).then(
      ([row]) => String(row?.["Create Table"]).match(/^ {2}`/gm)?.length ?? 0,
      (error: { readonly errno?: number }) => (error.errno === tableDenied ? undefined : 0),
    );
  }

  async missingLockMessage(): Promise<string> {
    return `Without GTIDs, a snapshot needs a short lock to find its position. GRANT RELOAD, LOCK TABLES ON *.* TO ${await this.user()};`;
  }

  async #binlogStatus(): Promise<Row> {
    const hasOldName = this.flavor === "mariadb" || this.#version < binaryLogStatusSince;
    const [status] = await this.query(`SHOW ${hasOldName ? "MASTER" : "BINARY LOG"} STATUS`);
    if (status === undefined)
      throw new Error(`The server writes no binlog. ${(await findMysqlProvider(this)).enableBinlog}`);
    return status;
  }

  /** binlog-do-db and binlog-ignore-db. Undefined if the user may not see them. */
  async binlogFilters(): Promise<readonly unknown[] | undefined> {
    const variables = await this.query(
      "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('binlog_do_db', 'binlog_ignore_db')",
    );
    // MariaDB has these variables since 11.2.
    if (variables.length === 2) return variables.map(({ Value }) => Value);
    return this.#binlogStatus().then(
      (status) => [status.Binlog_Do_DB, status.Binlog_Ignore_DB],
      (error: { readonly errno?: number }) => (error.errno === privilegeDenied ? undefined : Promise.reject(error)),
    );
  }

  /** Only for MariaDB: the position of the session's snapshot, or else of the last commit. It needs no privilege. */
  async snapshotPosition(): Promise<Pick<BinlogPosition, "file" | "pos">> {
    const found = await this.query("SHOW STATUS LIKE 'binlog_snapshot_%'");
    const status = new Map(found.map((row) => [String(row.Variable_name).toLowerCase(), String(row.Value)]));
    return { file: status.get("binlog_snapshot_file") ?? "", pos: Number(status.get("binlog_snapshot_position")) };
  }

  /** Only for MySQL. While transactions commit, the file can have some that the GTIDs lack. */
  async binlogEnd(): Promise<BinlogPosition> {
    const hasGtids = (await this.variable("gtid_mode")) === "ON";
    const { File: file, Position: pos, Executed_Gtid_Set: executed } = await this.#binlogStatus();
    const gtids = hasGtids ? normalizeGtidSet(String(executed)) || emptyGtidSet : "";
    return { file: String(file), pos: Number(pos), gtids };
  }

  /** Whether the user may read all columns that they can list. In a transaction, the table cannot be altered from then on. */
  async access(name: TableName): Promise<"readable" | "denied" | "missing"> {
    const table = quoteQualifiedName(name);
    try {
      await this.query(`SELECT * FROM ${table} LIMIT 0`);
      const invisible = await this.query(`SHOW COLUMNS FROM ${table} WHERE Extra LIKE '%INVISIBLE%'`);
      if (invisible.length > 0)
        await this.query(
          `SELECT ${invisible.map(({ Field }) => backquoteIdentifier(String(Field)))} FROM ${table} LIMIT 0`,
        );
      return "readable";
    } catch (error) {
      const { errno } = error as { readonly errno?: number };
      if (errno === tableDenied || errno === columnDenied) return "denied";
      if (missingCodes.has(errno)) return "missing";
      throw error;
    }
  }

  /**
   * Whether the user has SELECT on the whole database. The server checks privileges before it looks for a table. SHOW GRANTS
   * can differ from that: it omits accounts with other hosts, and lists global privileges that this session lacks.
   */
  async mayReadDatabase(database: string): Promise<boolean> {
    return (await this.access({ database, table: "samsa_check" })) === "missing";
  }

  /** All rows of a table, with values in the types that `createColumnCodec` reads. */
  rows(name: TableName, columns: readonly MysqlColumn[], clauses = ""): AsyncGenerator<Row, void, undefined> {
    // An asterisk would omit invisible columns.
    const list = columns.map((column) => `${selected(column)} AS ${backquoteIdentifier(column.name)}`).join(", ");
    return this.rowsOf(`SELECT ${list} FROM ${quoteQualifiedName(name)}${clauses}`, columns);
  }

  /** Like `rows`, for a statement that returns the columns. */
  async *rowsOf(sql: string, columns: readonly MysqlColumn[]): AsyncGenerator<Row, void, undefined> {
    const binary = new Set(columns.filter(({ type }) => binaryType.test(type.text)).map((column) => column.name));
    const ucs2 = new Set(columns.filter(({ isUcs2 }) => isUcs2).map((column) => column.name));
    // The stream of a query does not notice that its connection has ended, or that it had ended before.
    const ended = Promise.withResolvers<Error>();
    this.#connection.on("error", ended.resolve);
    const stream = this.#connection
      .query({
        sql,
        typeCast: (field) =>
          binary.has(field.name)
            ? field.buffer()
            : ucs2.has(field.name)
              ? ucs2Text(field.buffer())
              : field.string("utf8"),
      })
      .stream({ highWaterMark: waitingRowsMax });
    void ended.promise.then((error) => stream.destroy(error));
    const probe = this.#silenceProbe();
    const rows: AsyncIterator<Row, void> = stream[Symbol.asyncIterator]();
    try {
      for (;;) {
        // A timer for each row would slow the snapshot down.
        const { value } = await (stream.readableLength > 0 ? rows.next() : rejectIfSilent(rows.next(), probe));
        if (value === undefined) return;
        yield value;
      }
    } finally {
      stream.destroy();
      this.#connection.off("error", ended.resolve);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection.destroy();
  }
}

const ucs2Text = (bytes: Buffer | null): string | null => bytes && Buffer.from(bytes).swap16().toString("utf16le");

function selected({ name, type: { text }, isUcs2 }: MysqlColumn): string {
  // The server would convert a surrogate pair to invalid UTF-8.
  if (isUcs2) return `CAST(${backquoteIdentifier(name)} AS BINARY)`;
  // The text of MariaDB's YEAR(2) lacks the century.
  if (text === "year(2)") return `YEAR(${backquoteIdentifier(name)})`;
  // The text of a FLOAT has only six digits.
  if (/^(?:float|double)/.test(text)) return `CAST(${backquoteIdentifier(name)} AS DOUBLE)`;
  if (text.startsWith("binary")) return `CAST(${backquoteIdentifier(name)} AS ${text})`;
  // These types can be written as text, which would keep the leading zeros that the binlog lacks.
  return /^(?:decimal|bigint).*zerofill/.test(text) ? `${backquoteIdentifier(name)} + 0` : backquoteIdentifier(name);
}

export const quoteQualifiedName = ({ database, table }: TableName): string =>
  `${backquoteIdentifier(database)}.${backquoteIdentifier(table)}`;
