/** A MariaDB or MySQL server of the test, which can be killed and started again. */
import { spawnSync } from "node:child_process";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Connection, createConnection } from "mysql2/promise";
import { mysqlDirectory } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";

/** The suites run on MariaDB unless this names a version of MySQL. */
export const mysqlVersion: string | undefined = process.env.SAMSA_MYSQL;
export const flavor: "mariadb" | "mysql" = mysqlVersion === undefined ? "mariadb" : "mysql";
/** MySQL 8.4 keeps its default, so that file positions are tested. */
export const hasGtids: boolean = mysqlVersion !== "8.4";

const settings = {
  "bind-address": "127.0.0.1",
  "log-bin": "binlog",
  "binlog-format": "ROW",
  "binlog-row-metadata": "FULL",
  // Files change while the connector reads them.
  "max-binlog-size": 1_000_000,
  "server-id": 1,
  "innodb-buffer-pool-size": "64M",
  // A killed server keeps what the page cache has.
  "innodb-flush-log-at-trx-commit": 2,
};

const mysqlSettings = { mysqlx: "OFF", "performance-schema": "OFF", "sync-binlog": 0 };
const gtidSettings = { "gtid-mode": "ON", "enforce-gtid-consistency": "ON" };
const isRoot = process.getuid?.() === 0;
const mysqld = (version: string): string => join(mysqlDirectory(version), "bin", "mysqld");

function idOf(kind: "-u" | "-g"): number {
  return Number(spawnSync("id", [kind, "mysql"], { encoding: "utf8" }).stdout);
}

export class BinlogServer {
  readonly port: number;
  readonly #directory: string;
  readonly #version: string | undefined;
  readonly #settings: object;
  #env: Record<string, string> = {};
  #daemon: Daemon | undefined;

  private constructor(port: number, directory: string, version: string | undefined, own: object) {
    this.port = port;
    this.#directory = directory;
    this.#version = version;
    const ofMysql = version === undefined ? {} : { ...mysqlSettings, ...(hasGtids ? gtidSettings : {}) };
    this.#settings = { ...settings, ...ofMysql, ...own };
  }

  /** `own`: further options of the server. `version`: that of MySQL. `env`: further variables of its process. */
  static async start(
    own: object = {},
    version = mysqlVersion,
    env: Record<string, string> = {},
  ): Promise<BinlogServer> {
    const [port = 0] = await freePorts(1);
    const directory = mkdtempSync(join(tmpdir(), "samsa-binlog-"));
    if (isRoot && version === undefined) chownSync(directory, idOf("-u"), idOf("-g"));
    const server = new BinlogServer(port, directory, version, own);
    server.#env = env;
    const [program, ...options] =
      version === undefined
        ? ["mariadb-install-db", "--auth-root-authentication-method=normal", "--skip-test-db"]
        : [mysqld(version), "--initialize-insecure", "--skip-log-bin", "--innodb-flush-method=nosync"];
    const made = spawnSync(program, [...server.#commonOptions, ...options], { encoding: "utf8", cwd: directory });
    if (made.status !== 0) throw new Error(`${program}: ${made.error ?? ""}${made.stderr}${made.stdout}`);
    await server.start();
    return server;
  }

  /** A server runs as root only if it is told to. Debian's MariaDB has the user `mysql`. */
  get #commonOptions(): string[] {
    const user = isRoot ? [`--user=${this.#version === undefined ? "mysql" : "root"}`] : [];
    // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
    return ["--no-defaults", `--datadir=${join(this.#directory, "data")}`, `--tmpdir=${this.#directory}`, ...user];
  }

  url(database: string): string {
    return `${this.#version === undefined ? "mariadb" : "mysql"}://root@127.0.0.1:${this.port}/${database}`;
  }

  async connect(database?: string): Promise<Connection> {
    const options = { host: "127.0.0.1", port: this.port, user: "root", multipleStatements: true };
    const connection = await createConnection(database === undefined ? options : { ...options, database });
    // The end of a killed server shows in the next query.
    connection.on("error", () => {});
    return connection;
  }

  async kill(): Promise<void> {
    await this.#daemon?.end("SIGKILL");
  }

  async start(): Promise<void> {
    const options = Object.entries(this.#settings).map(([name, value]) => `--${name}=${value}`);
    const args = [
      ...this.#commonOptions,
      `--socket=${join(this.#directory, "socket")}`,
      `--port=${this.port}`,
      ...options,
    ];
    const program = this.#version === undefined ? "mariadbd" : mysqld(this.#version);
    this.#daemon = startDaemon(program, args, { cwd: this.#directory, env: this.#env });
    await this.#daemon.printed(/ready for connections/);
  }

  async close(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
