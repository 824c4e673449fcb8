/** PostgreSQL, a Connect worker, brokers and SQL servers, each in its own process. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { startWorkerAt } from "../connect/workers.ts";
import { quickStreamsGroups } from "../streams/watched-cluster.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { KillableSqlServers } from "./killed-servers.ts";

interface PipelineOptions {
  readonly nodes: number;
  readonly sqlServers: number;
  /** For the worker and the SQL servers. */
  readonly nodeOptions?: readonly string[];
  /** It must give each table a row. */
  readonly schema: string;
  /** That of the source, which `schema` creates. By default it is the superuser. */
  readonly role?: string;
  /** The statements that declare the tables. By default each gets a CREATE TABLE for its topic. */
  readonly importing?: string;
  /** Queries by the name of their view. */
  readonly views: Readonly<Record<string, string>>;
  /** The view that a sink writes to the database `copy`. */
  readonly copiedView?: string;
}

const retrying = { intervalMs: 250, timeoutMs: 150_000 };

export async function startViewPipeline(stack: AsyncDisposableStack, options: PipelineOptions) {
  const { nodes, nodeOptions = [], importing, copiedView } = options;
  const closed = <Part extends { close(): Promise<void> }>(part: Part): Part => stack.adopt(part, () => part.close());
  const directory = stack.use(mkdtempDisposableSync(join(tmpdir(), "samsa-view-pipeline-"))).path;
  const postgres = closed(await PostgresServer.start());
  const connect = (name: string) => stack.adopt(postgres.connect(name), (sql) => sql.end({ timeout: 0 }));
  const [database, copy] = [connect("postgres"), connect("copy")];
  for (const statement of ["CREATE DATABASE copy", options.schema]) await database.unsafe(statement);
  const properties = {
    ...quickStreamsGroups,
    "group.streams.session.timeout.ms": "10000",
    "default.replication.factor": String(nodes),
    "num.partitions": "3",
  };
  const cluster = closed(await RunningCluster.start({ nodes, properties }));
  const kafka = stack.use(new Kafka({ brokers: cluster.bootstrap, logger: silentLogger }));
  const [port = 0] = await freePorts(1);
  const [node, args] = samsaCommand([
    "connect",
    "worker",
    "--bootstrap-server",
    cluster.bootstrap,
    "--port",
    `${port}`,
  ]);
  const startWorker = () => startWorkerAt(port, [node, [...nodeOptions, ...args]]);
  let worker = await startWorker();
  stack.defer(async () => void (await worker.daemon.end("SIGKILL")));
  await worker.call("PUT", "/connectors/bank/config", {
    "connector.class": "postgresql",
    url: postgres.url("postgres").replace("postgres@", `${options.role ?? "postgres"}@`),
  });
  const env = { NODE_OPTIONS: nodeOptions.join(" ") };
  const servers = closed(
    await KillableSqlServers.start(cluster.bootstrap, directory, {
      count: options.sqlServers,
      env,
      connect: importing && `http://127.0.0.1:${port}`,
    }),
  );
  const logs = (): string => `${servers}\nThe worker said:\n${worker.daemon.output().slice(-6000)}`;

  /** A call may fail while a process is down. Its result must be checked outside, so that a wrong one is not retried. */
  async function retry<Result>(call: () => Promise<Result>): Promise<Result> {
    for (const endMs = Date.now() + retrying.timeoutMs; ; await sleep(retrying.intervalMs)) {
      try {
        return await call();
      } catch (error) {
        assert(Date.now() < endMs && !stack.disposed, `${error}\n${logs()}`);
      }
    }
  }

  async function select(server: number, sql: string, { fresh = false } = {}): Promise<number[][]> {
    const lines = await servers.rows(server, sql, { "samsa.sql.dialect": "postgresql", "samsa.fresh": String(fresh) });
    // An error can follow the first rows.
    return lines.map((line) => (line.startsWith("[") ? JSON.parse(line) : assert.fail(line)));
  }

  if (importing !== undefined) await retry(() => servers.execute(importing));
  else
    for (const { relname } of await database`SELECT relname FROM pg_stat_user_tables`)
      await retry(() => servers.execute(`CREATE TABLE ${relname} WITH (KAFKA_TOPIC = 'bank.public.${relname}');`));
  const dialect = importing === undefined ? "" : "SET 'samsa.sql.dialect' = 'postgresql'; ";
  for (const [name, query] of Object.entries(options.views))
    await servers.execute(`${dialect}CREATE MATERIALIZED VIEW ${name} AS ${query};`);
  if (copiedView !== undefined) {
    const sink = { "connector.class": "postgresql-sink", url: postgres.url("copy"), topics: copiedView };
    await worker.call("PUT", "/connectors/copy/config", sink);
    await retry(async () => assert.equal((await copy.unsafe(`SELECT 1 FROM ${copiedView} LIMIT 1`)).length, 1));
  }

  async function killWorker(): Promise<void> {
    mustRun();
    await worker.daemon.end("SIGKILL");
    worker = await startWorker();
  }

  function mustRun(): void {
    servers.mustRun();
    assert.equal(worker.daemon.process.exitCode ?? worker.daemon.process.signalCode, null, logs());
  }

  return { postgres, database, copy, cluster, kafka, servers, retry, select, killWorker, mustRun };
}
