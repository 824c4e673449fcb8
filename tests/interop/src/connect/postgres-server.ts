/** A PostgreSQL server of the test, which can be killed and started again. */
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import postgres, { type Sql } from "postgres";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";

/** Debian's nobody: PostgreSQL refuses to run as root. */
const nobody = 65_534;
/** Cases that share a server run at once, and each needs a slot. */
export const replicationSlotsMax = 32;
const settings = {
  wal_level: "logical",
  listen_addresses: "127.0.0.1",
  max_connections: String(4 * replicationSlotsMax),
  max_replication_slots: String(replicationSlotsMax),
  max_wal_senders: String(replicationSlotsMax),
  // A killed server keeps what the page cache has.
  fsync: "off",
  wal_keep_size: "64MB",
};
/** After a SIGKILL its shared memory is in use for a moment. */
const startAgainMs = 200;

export class PostgresServer {
  readonly port: number;
  readonly #directory: string;
  readonly #home: string;
  #daemon: Daemon | undefined;

  private constructor(port: number, directory: string, home: string) {
    this.#home = home;
    this.port = port;
    this.#directory = directory;
  }

  /** `home` has the programs in its `bin`. */
  static async start(own: Readonly<Record<string, string>> = {}, home = paths.postgresServer): Promise<PostgresServer> {
    const [port = 0] = await freePorts(1);
    const directory = mkdtempSync(join(tmpdir(), "samsa-postgres-"));
    if (process.getuid?.() === 0) chownSync(directory, nobody, nobody);
    const server = new PostgresServer(port, directory, home);
    const data = join(directory, "data");
    const [command, args] = asUser(home, "initdb", [
      "-D",
      data,
      "-U",
      "postgres",
      "-A",
      "trust",
      "-E",
      "UTF8",
      "--no-sync",
    ]);
    const made = spawnSync(command, args, { encoding: "utf8", cwd: directory });
    if (made.status !== 0) throw new Error(`initdb: ${made.stderr}${made.stdout}`);
    await server.start(own);
    return server;
  }

  url(database: string): string {
    return `postgres://postgres@127.0.0.1:${this.port}/${database}`;
  }

  /** The connection ends with the test's own handle. */
  connect(database: string, user = "postgres"): Sql {
    return postgres(this.url(database), { user, onnotice: false, max: 8, connection: { TimeZone: "UTC" } });
  }

  /** New connections can use TLS a moment later. `cert` and `key` are PEM. */
  async enableTls({ cert, key }: { readonly cert: string; readonly key: string }): Promise<void> {
    for (const [name, text] of Object.entries({ "server.crt": cert, "server.key": key })) {
      const file = this.pathOf(name);
      writeFileSync(file, text, { mode: 0o600 });
      if (process.getuid?.() === 0) chownSync(file, nobody, nobody);
    }
    const sql = this.connect("postgres");
    for (const statement of ["ALTER SYSTEM SET ssl = on", "SELECT pg_reload_conf()"]) await sql.unsafe(statement);
    await sql.end();
  }

  /** Since its last start. */
  get log(): string {
    return this.#daemon?.output() ?? "";
  }

  async kill(): Promise<void> {
    await this.#daemon?.end("SIGKILL");
  }

  /** Keeps the current state with its slots under this name, like a standby that receives nothing from now on. */
  async saveStandby(name: string): Promise<void> {
    await this.#daemon?.end("SIGQUIT");
    this.#copy("data", name);
    await this.start();
  }

  /** Replaces the server with a saved state, which begins a new timeline. */
  async promote(name: string): Promise<void> {
    await this.#daemon?.end("SIGQUIT");
    rmSync(join(this.#directory, "data"), { recursive: true });
    this.#copy(name, "data");
    appendFileSync(this.pathOf("postgresql.conf"), "restore_command = 'false'\nhot_standby = off\n");
    writeFileSync(this.pathOf("recovery.signal"), "");
    await this.start();
  }

  pathOf(file: string): string {
    return join(this.#directory, "data", file);
  }

  /** Unlike `cpSync`, it keeps the owner. */
  #copy(from: string, to: string): void {
    execFileSync("cp", ["-a", from, to], { cwd: this.#directory });
  }

  async start(own: Readonly<Record<string, string>> = {}): Promise<void> {
    const options = Object.entries({ ...settings, ...own }).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    const [command, args] = asUser(this.#home, "postgres", [
      ...["-D", join(this.#directory, "data"), "-p", String(this.port), "-k", this.#directory],
      ...options,
    ]);
    for (;;) {
      const daemon = startDaemon(command, args, { cwd: this.#directory });
      try {
        await daemon.printed(/ready to accept connections/);
        this.#daemon = daemon;
        return;
      } catch (error) {
        if (!/in use|still running/.test(daemon.output())) throw error;
        await sleep(startAgainMs);
      }
    }
  }

  async close(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function asUser(home: string, program: string, args: readonly string[]): [string, string[]] {
  const file = join(home, "bin", program);
  if (process.getuid?.() !== 0) return [file, [...args]];
  return ["setpriv", [`--reuid=${nobody}`, `--regid=${nobody}`, "--clear-groups", file, ...args]];
}
