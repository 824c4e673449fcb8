/** Samsa's PostgreSQL port beside PostgreSQL, for programs that must print the same with both. */
import assert from "node:assert/strict";
import { after } from "node:test";
import { startNode } from "samsa";
import { PostgresServer } from "../connect/postgres-server.ts";
import { run } from "../processes.ts";

export interface BothServers {
  readonly node: Awaited<ReturnType<typeof startNode>>;
  /** That of Samsa comes first. */
  readonly urls: readonly string[];
  /** Adds the URL as the last argument. Returns the lines from Samsa and from PostgreSQL. */
  runOnBoth(program: readonly string[]): Promise<string[][]>;
}

export const strictPsql: readonly string[] = ["psql", "-X", "-v", "ON_ERROR_STOP=1"];

/** Both get the schema, and end after the tests. */
export async function startBothServers(schemaFile: string): Promise<BothServers> {
  const [node, postgres] = await Promise.all([startNode({ pg: true }), PostgresServer.start()]);
  after(() => Promise.all([node.stop(), postgres.close()]));
  const own = postgres.connect("postgres");
  await own.unsafe("CREATE USER samsa SUPERUSER; ALTER USER samsa SET TimeZone = 'UTC'");
  await own.end();
  const urls = [node.pgAddress, `postgresql://127.0.0.1:${postgres.port}/postgres`].map((url) => `${url}?user=samsa`);
  const runOnBoth: BothServers["runOnBoth"] = (program) => Promise.all(urls.map((url) => linesOf([...program, url])));
  await runOnBoth([...strictPsql, "-f", schemaFile]);
  return { node, urls, runOnBoth };
}

/** Drivers send times in their own zone, so that is not UTC. */
export async function linesOf([command = "", ...args]: readonly string[]): Promise<string[]> {
  const env = { TZ: "Europe/Berlin", LC_ALL: "C.UTF-8", PGUSER: "samsa" };
  const { stdout, stderr } = await run(command, args, { env, timeoutMs: 60_000 });
  return `${stdout}${stderr}`.split("\n");
}

/** Each program prints the customer `anna`, so two equal failures do not pass. */
export function assertSameLines([actual = [], expected = []]: readonly string[][]): void {
  assert.match(expected.join(), /anna/);
  const differing = (lines: string[], others: string[]) => lines.filter((line, at) => line !== others[at]);
  assert.deepEqual(differing(actual, expected), differing(expected, actual));
}
