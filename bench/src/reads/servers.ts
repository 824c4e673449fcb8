/** PostgreSQL, a node and a SQL server as processes, and the CPU that a read takes in them. */
import { execFile } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { json, Kafka, type Producer } from "@samsa/client";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { cpuSecondsOf, endedChildrenSecondsOf } from "../cpu.ts";

export interface Server {
  readonly url: string;
  readonly cpuSeconds: () => number;
}

export interface Servers {
  readonly samsa: Server;
  /** Its time is that of ended backends and parallel workers. */
  readonly postgres: Server;
  readonly database: PostgresServer;
  readonly httpUrl: string;
  readonly producer: Producer<unknown, unknown>;
}

export interface Load {
  /** In the language of pgbench. */
  readonly script: string;
  readonly clients: number;
  readonly seconds: number;
}

export async function startServers(stack: AsyncDisposableStack): Promise<Servers> {
  install(["postgres-server"]);
  const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "samsa-reads-")));
  const database = stack.adopt(await PostgresServer.start(), (each) => each.close());
  const postmaster = Number.parseInt(readFileSync(database.pathOf("postmaster.pid"), "utf8"), 10);
  const [port = 0, pgPort = 0] = await freePorts(2);
  const setup = stack.adopt(await setUpNode(), removeSetup);
  stack.adopt(await startBroker("samsa", setup), async (each) => void (await each.stop()));
  const options = {
    "--bootstrap-server": setup.bootstrap,
    "--port": `${port}`,
    "--pg": `${pgPort}`,
    "--state-directory": path,
  };
  const server = stack.adopt(
    startDaemon(...samsaCommand(["sql", "server", ...Object.entries(options).flat()])),
    async (each) => void (await each.end("SIGTERM")),
  );
  await server.printed(/postgresql:/, 120_000);
  return {
    samsa: {
      url: `postgresql://127.0.0.1:${pgPort}/samsa`,
      cpuSeconds: () => cpuSecondsOf(server.process.pid as number),
    },
    postgres: { url: database.url("postgres"), cpuSeconds: () => endedChildrenSecondsOf(postmaster) },
    database,
    httpUrl: `http://127.0.0.1:${port}`,
    producer: stack.use(new Kafka({ brokers: setup.bootstrap })).producer({ key: json(), value: json() }),
  };
}

/** Returns the microseconds of CPU for a read, without `otherSeconds` of other work. */
export async function measureRead(
  server: Server,
  { script, clients, seconds }: Load,
  otherSeconds = 0,
): Promise<number> {
  const before = server.cpuSeconds();
  const options = ["-n", "-M", "prepared", "-c", `${clients}`, "-T", `${seconds}`, "-f", "-"];
  const output = await runClient("pgbench", [...options, server.url], script);
  // The time of PostgreSQL's backends is known once they have ended.
  await sleep(100);
  return (1e6 * (server.cpuSeconds() - before - otherSeconds)) / Number(/actually processed: (\d+)/.exec(output)?.[1]);
}

/** `input` has the rows of a COPY. */
export function psql({ url }: Server, text: string, input = ""): Promise<string> {
  return runClient("psql", ["-XAqt", "-c", text, url], input);
}

/** Runs a read that has all records so far, after the statements. */
export function readFresh(server: Server, read: string, statements = ""): Promise<string> {
  return psql(server, `SET samsa.wait.timeout.ms = 900000; ${statements}; SET samsa.fresh = on; ${read}`);
}

async function runClient(name: string, args: readonly string[], input: string): Promise<string> {
  const running = promisify(execFile)(name, args);
  // A client that fails reads no more, and its exit code has the reason.
  running.child.stdin?.on("error", () => {}).end(input);
  return (await running).stdout;
}
