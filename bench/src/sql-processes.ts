/** A node and a SQL server, each in its own process. */
import { execFile } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";

export interface Server {
  readonly url: string;
  readonly httpPort: number;
  readonly pid: number;
  readonly directory: string;
}

export const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args)).stdout;

/** Runs the statements in one new connection, and returns their rows. */
export async function psql({ url }: Server, ...statements: string[]): Promise<string> {
  const commands = statements.flatMap((text) => ["-c", text]);
  return (await run("psql", "-XAqt", "-v", "ON_ERROR_STOP=1", ...commands, url)).trim();
}

export async function startServer(stack: AsyncDisposableStack, entry: string): Promise<Server> {
  const { path: directory } = stack.use(mkdtempDisposableSync(join(tmpdir(), "samsa-sql-")));
  // The controller takes the port after that of the broker.
  const [consolePort, tablesPort, sqlPort, pgPort, port] = await freePorts(6);
  const settings = [
    `log.dirs=${directory}/data`,
    `samsa.console.port=${consolePort}`,
    `samsa.tables.port=${tablesPort}`,
  ].flatMap((setting) => ["--override", setting]);
  const start = async (ready: RegExp, ...args: string[]) => {
    const daemon = stack.adopt(
      startDaemon(process.execPath, [entry, ...args]),
      async (each) => void (await each.end("SIGTERM")),
    );
    await daemon.printed(ready, 120_000);
    return daemon;
  };
  await start(/Samsa is ready/, "start", "--port", `${port}`, ...settings);
  const addresses = ["--bootstrap-server", `127.0.0.1:${port}`, "--port", `${sqlPort}`, "--pg", `${pgPort}`];
  const server = await start(/postgresql:/, "sql", "server", ...addresses, "--state-directory", `${directory}/state`);
  const url = `postgresql://127.0.0.1:${pgPort}/samsa`;
  return { url, httpPort: sqlPort as number, pid: server.process.pid as number, directory };
}
