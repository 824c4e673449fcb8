/** Queries to the server. Values come as texts, as the binlog has them. */
import { type Connection, type ConnectionOptions, createConnection, type RowDataPacket } from "mysql2";
import type { TableName } from "./binlog/statements.ts";
import type { BinlogPosition } from "./position.ts";
import type { Row } from "./records/change-records.ts";
import type { Column } from "./records/table-shape.ts";
import type { Address } from "./settings.ts";

const connectMsMax = 10_000;

/** A snapshot takes as long as it needs, and the connector stops reading while Kafka is unavailable. */
export const sessionTimeouts = "max_statement_time = 0, net_write_timeout = 86400, wait_timeout = 2147483";
/** The server's defaults could pad texts, cut results off, or end a snapshot while changes are read. */
const session = `${sessionTimeouts}, time_zone = '+00:00', sql_mode = '', sql_select_limit = 18446744073709551615,
  idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0, system_versioning_asof = DEFAULT`;

export function connectionOptions({ host, port, user, password, sslMode, ca }: Address): ConnectionOptions {
  const ssl = {
    rejectUnauthorized: sslMode !== "required",
    verifyIdentity: sslMode === "verify_identity",
    ...(ca === undefined ? {} : { ca }),
  };
  return {
    ...{ host, port, user, connectTimeout: connectMsMax, enableKeepAlive: true },
    ...(password === undefined ? {} : { password }),
    ...(sslMode === "disabled" ? {} : { ssl }),
    ...{ dateStrings: true, jsonStrings: true, supportBigNumbers: true, bigNumberStrings: true },
    timezone: "Z",
    charset: "utf8mb4",
  };
}

const binaryType = /^(?:bit|binary|varbinary|(?:tiny|medium|long)?blob)\b/;
/** The stream counts rows, whatever their size. */
const waitingRowsMax = 16;
const [tableDenied, columnDenied] = [1142, 1143];
/** The server's codes for invalid names of databases and tables, and for tables that do not exist. */
const missingCodes: ReadonlySet<unknown> = new Set([1102, 1103, 1109, 1146]);

export class Database implements AsyncDisposable {
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  static async open(address: Address): Promise<Database> {
    const connection = createConnection(connectionOptions(address));
    // Its end shows in the next query.
    connection.on("error", () => {});
    const database = new Database(connection);
    try {
      if (!(await database.variable("version")).includes("MariaDB"))
        throw new Error("The server is not MariaDB, and MySQL is not supported.");
      await database.query(`SET ${session}`);
    } catch (error) {
      connection.destroy();
      throw error;
    }
    return database;
  }

  async query(sql: string, values: readonly string[] = []): Promise<readonly Row[]> {
    const [rows] = await this.#connection.promise().query<RowDataPacket[]>({ sql, values: [...values] });
    return rows;
  }

  async variable(name: string): Promise<string> {
    const [row] = await this.query("SHOW GLOBAL VARIABLES WHERE Variable_name = ?", [name]);
    return String(row?.Value ?? "");
  }

  /** Returns the position of the binlog that belongs to the snapshot. MariaDB knows it, so nothing is locked. */
  async beginSnapshot(): Promise<BinlogPosition> {
    await this.query("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    await this.query("START TRANSACTION WITH CONSISTENT SNAPSHOT");
    const found = await this.query("SHOW STATUS LIKE 'binlog_snapshot_%'");
    const status = new Map(found.map((row) => [String(row.Variable_name).toLowerCase(), String(row.Value)]));
    const file = status.get("binlog_snapshot_file") ?? "";
    const pos = Number(status.get("binlog_snapshot_position"));
    const [gtid] = await this.query("SELECT BINLOG_GTID_POS(?, ?) AS gtids", [file, String(pos)]);
    return { file, pos, gtids: String(gtid?.gtids ?? "") };
  }

  /** Whether the user may read all columns. In a transaction, the table cannot be altered from then on. */
  async access(name: TableName): Promise<"readable" | "denied" | "missing"> {
    try {
      await this.query(`SELECT * FROM ${qualified(name)} LIMIT 0`);
      return "readable";
    } catch (error) {
      const { errno } = error as { readonly errno?: number };
      if (errno === tableDenied || errno === columnDenied) return "denied";
      if (missingCodes.has(errno)) return "missing";
      throw error;
    }
  }

  /** All rows of a table, with values in the types that `columnCodec` reads. */
  async *rows(name: TableName, columns: readonly Column[]): AsyncGenerator<Row, void, undefined> {
    const binary = new Set(columns.filter(({ type }) => binaryType.test(type.text)).map((column) => column.name));
    // An asterisk would omit invisible columns.
    const list = columns.map((column) => `${selected(column)} AS ${quoted(column.name)}`).join(", ");
    const stream = this.#connection
      .query({
        sql: `SELECT ${list} FROM ${qualified(name)}`,
        typeCast: (field) => (binary.has(field.name) ? field.buffer() : field.string("utf8")),
      })
      .stream({ highWaterMark: waitingRowsMax });
    // The stream of a query does not notice that its connection has ended.
    const fail = (error: Error): void => void stream.destroy(error);
    this.#connection.on("error", fail);
    try {
      for await (const row of stream) yield row as Row;
    } finally {
      this.#connection.off("error", fail);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection.destroy();
  }
}

function selected({ name, type: { text } }: Column): string {
  // The text of a FLOAT has only six digits.
  if (/^(?:float|double)/.test(text)) return `CAST(${quoted(name)} AS DOUBLE)`;
  if (text.startsWith("binary")) return `CAST(${quoted(name)} AS ${text})`;
  return /^decimal.*zerofill/.test(text) ? `${quoted(name)} + 0` : quoted(name);
}

const quoted = (name: string): string => `\`${name.replaceAll("`", "``")}\``;
const qualified = ({ database, table }: TableName): string => `${quoted(database)}.${quoted(table)}`;
