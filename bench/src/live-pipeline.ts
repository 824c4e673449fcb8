/** What the benchmarks of live queries share: PostgreSQL, its connector, a node and a SQL server, and their report. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { on, once } from "node:events";
import { appendFileSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { post, retry } from "./requests.ts";

type Postgres = ReturnType<PostgresServer["connect"]>;

interface Pipeline {
  readonly shop: Postgres;
  readonly sqlPort: number;
  readonly startSqlServer: () => ChildProcess;
}

export const timeoutMs = 900_000;
const lines: string[] = [];

/** It runs in the SQL server, and reports the memory that survives a collection. */
const memoryProbe = `process.on("message", () => {
  gc(); gc();
  process.send({ bytes: process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers });
}).channel?.unref();`;

/** `tables` creates and fills those of the database. */
export async function startPipeline(stack: AsyncDisposableStack, tables: string): Promise<Pipeline> {
  install(["postgres-server"]);
  const postgres = stack.adopt(await PostgresServer.start(), (each) => each.close());
  const shop = stack.adopt(postgres.connect("postgres"), (sql) => sql.end());
  await shop.unsafe(tables);
  const [connectPort = 0, sqlPort = 0] = await freePorts(2);
  const setup = stack.adopt(await setUpNode(), removeSetup);
  appendFileSync(setup.configFile, `\nsamsa.servers=connect\nsamsa.connect.port=${connectPort}\n`);
  stack.adopt(await startBroker("samsa", setup), async (each) => void (await each.stop()));
  const config = { "connector.class": "postgresql", url: postgres.url("postgres") };
  await retry(() => post(connectPort, "connectors", { name: "shop", config }));
  const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "samsa-live-")));
  const [node, args] = samsaCommand([
    "sql",
    "server",
    "--bootstrap-server",
    setup.bootstrap,
    "--port",
    `${sqlPort}`,
    "--state-directory",
    path,
  ]);
  const probe = ["--expose-gc", "--import", `data:text/javascript,${encodeURIComponent(memoryProbe)}`];
  const startSqlServer = (): ChildProcess =>
    stack.adopt(spawn(node, [...probe, ...args], { stdio: ["ignore", "ignore", "inherit", "ipc"] }), stop);
  return { shop, sqlPort, startSqlServer };
}

export function execute(port: number, ksql: string): Promise<string> {
  return post(port, "ksql", { ksql, properties: { "samsa.sql.dialect": "postgresql" } });
}

export async function stop(server: ChildProcess): Promise<void> {
  if (server.kill()) await once(server, "exit");
}

export async function memoryOf(server: ChildProcess): Promise<number> {
  server.send({});
  // The server also reports that it is ready.
  for await (const [{ bytes }] of on(server, "message", { close: ["exit"] })) if (bytes !== undefined) return bytes;
  assert.fail("The SQL server has ended.");
}

export function report(name: string, value: number, max: number, unit: string): void {
  print(`${name} ${Math.round(value)} ${unit}`);
  if (value > max) {
    console.error(`Missed: the limit is ${max} ${unit}.`);
    process.exitCode = 1;
  }
}

export function print(line: string): void {
  console.log(line);
  lines.push(`- ${line}`);
}

/** Ends a report. A full run writes it to `bench/results`. */
export function endReport(
  size: object,
  page: { readonly name: string; readonly title: string; readonly command: string } | undefined,
): void {
  print(`${JSON.stringify(size)}, ${cpus()[0]?.model}, Node ${process.version}`);
  const own = lines.splice(0);
  if (page === undefined) return;
  const text = [`# ${page.title}`, "", `One run of \`npm run bench -- ${page.command}\`.`, "", ...own, ""].join("\n");
  writeFileSync(join(import.meta.dirname, `../results/${page.name}.md`), text);
}
