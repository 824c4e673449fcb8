/** A project's directory with `samsa dev` running in it. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { connectSql, type LiveQuery } from "@samsa/sql/live";
import { eventuallyEquals } from "../connect/conditions.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { samsaCommand } from "../targets.ts";

const root = join(import.meta.dirname, "../../../..");
const connect = (port: number) => connectSql({ url: `http://127.0.0.1:${port}` });

export class DevProject implements AsyncDisposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), "samsa-project-"));
  readonly temporaryDirectory: string = mkdtempSync(join(tmpdir(), "samsa-temporary-"));
  readonly port: number;
  readonly db: ReturnType<typeof connect>;
  #daemon: Daemon | undefined;
  /** The length of the output that `printed` has matched. */
  #seen = 0;

  private constructor(port: number) {
    this.port = port;
    this.db = connect(port);
  }

  static async create(url: string): Promise<DevProject> {
    const project = new DevProject(await firstPortOfCluster());
    writeFileSync(join(project.directory, ".env"), `# The database\r\nexport DATABASE_URL="${url}"\r\n`);
    mkdirSync(join(project.directory, "node_modules"));
    symlinkSync(root, join(project.directory, "node_modules/samsa"));
    return project;
  }

  get daemon(): Daemon {
    if (this.#daemon === undefined) throw new Error("samsa dev was not started.");
    return this.#daemon;
  }

  spawn(...args: string[]): Daemon {
    const [command, all] = samsaCommand(["dev", "--port", String(this.port), ...args]);
    return startDaemon(command, all, {
      cwd: this.directory,
      env: { DATABASE_URL: "", TMPDIR: this.temporaryDirectory },
    });
  }

  start(...args: string[]): void {
    this.#daemon = this.spawn(...args);
    this.#seen = 0;
  }

  editDescription(edit: (text: string) => string): void {
    const path = join(this.directory, "samsa.sql");
    writeFileSync(path, edit(readFileSync(path, "utf8")));
  }

  /** Waits for output after that of the last call. */
  async printed(pattern: RegExp): Promise<void> {
    const rest = (): string => this.daemon.output().slice(this.#seen);
    await eventuallyEquals(() => (pattern.test(rest()) ? pattern : this.daemon.output()), pattern, 90_000);
    const { index = 0, 0: text = "" } = pattern.exec(rest()) ?? {};
    this.#seen += index + text.length;
  }

  /** The ids of the command and of its children. */
  processes(): number[] {
    const { pid = 0 } = this.daemon.process;
    const children = execFileSync("ps", ["-o", "pid=", "--ppid", String(pid)], { encoding: "utf8" });
    return [pid, ...(children.match(/\d+/g) ?? []).map(Number)];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon?.end("SIGINT");
    if (process.env.SAMSA_SHOW) console.log(this.#daemon?.output());
    for (const each of [this.directory, this.temporaryDirectory]) rmSync(each, { recursive: true });
  }
}

/** A zombie counts as ended, because a container may have no process that reaps it. */
export function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

/** Keeps a query open. `state` returns its rows if they count as current, and otherwise the reason. */
export function follow(query: LiveQuery<unknown>): Disposable & { state(): unknown } {
  const unsubscribe = query.subscribe(() => {});
  return {
    state() {
      const { status, rows, warning, error } = query.getSnapshot();
      return warning ?? (status === "live" ? rows : `${status} ${error?.message}`);
    },
    [Symbol.dispose]: unsubscribe,
  };
}
