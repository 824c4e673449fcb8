/** A node with Connect, tables and ACLs, and functions that wait for its copies of the database `shop`. */

import assert from "node:assert/strict";
import { run } from "../../processes.ts";
import { TableFixture } from "../../tables/table-fixture.ts";
import { freePorts, samsaCommand } from "../../targets.ts";
import { eventuallyEquals } from "../conditions.ts";
import { eventually } from "../copied-database.ts";
import type { PostgresServer } from "../postgres-server.ts";

export async function request(method: string, url: string, body?: object): Promise<string> {
  const response = await fetch(url, {
    method,
    headers: { "content-type": "application/json" },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert(response.ok, text);
  return text;
}

const layoutOf = (table: string): string =>
  `SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = '${table}'::regclass AND attnum > 0 AND NOT attisdropped AND attname <> 'mine' ORDER BY 1`;

export async function startCopyingNode(postgres: PostgresServer, settings: Record<string, string> = {}) {
  const [connectPort] = await freePorts(1);
  const node = await TableFixture.open({
    "samsa.servers": "connect,tables",
    "samsa.connect.port": String(connectPort),
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
    ...settings,
  });
  const samsa = (...args: string[]) =>
    run(...samsaCommand([...args, "--bootstrap-server", node.setup.bootstrap]), { timeoutMs: 300_000 });
  const copy = (name: string, url: string, targets: readonly string[], ...others: string[]) =>
    samsa("connect", "copy", name, url, ...others, ...targets.flatMap((target) => ["--to", target]));

  const connectUrl = `http://127.0.0.1:${connectPort}`;
  const connector = (method: string, path: string, body?: object) =>
    request(method, `${connectUrl}/connectors/${path}`, body);
  const untilStatus = (name: string, pattern: RegExp) =>
    eventually(async () => assert.match(await connector("GET", `${name}/status`), pattern));
  const untilHealthy = (name: string) => untilStatus(name, /^(?!.*"trace":").*"tasks".*RUNNING/);

  async function inPostgres(database: string, statement: string): Promise<string[]> {
    const sql = postgres.connect(database);
    return (await sql.unsafe(statement).finally(() => sql.end())).map((row) => Object.values(row).join());
  }

  // A diff of thousands of rows at each attempt would block the proxies in this process. The table may not exist yet.
  const untilCopyHas = (query: string, rows: string[], database = "copy"): Promise<void> =>
    eventuallyEquals(() => inPostgres(database, query).catch(String), rows);

  async function untilCopied(table: string, database = "copy"): Promise<void> {
    for (const query of [layoutOf(table), `SELECT md5((to_jsonb(t.*) - 'mine')::text) FROM ${table} t ORDER BY 1`])
      await untilCopyHas(query, await inPostgres("shop", query), database);
  }

  return { node, samsa, copy, connectUrl, connector, untilStatus, untilHealthy, inPostgres, untilCopyHas, untilCopied };
}
