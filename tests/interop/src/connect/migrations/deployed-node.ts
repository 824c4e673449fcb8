/** A node with Connect and SQL, to which a test deploys the import of the connector `shop` with some views. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { connectSql, type LiveQuery } from "@samsa/sql/live";
import { startNode } from "samsa";
import { run } from "../../processes.ts";
import { freePorts, samsaCommand } from "../../targets.ts";
import { eventuallyEquals } from "../conditions.ts";
import { request } from "./copying-node.ts";

export async function startDeployedNode(schema: string) {
  const directory = mkdtempSync(join(tmpdir(), "samsa-renames-"));
  const [port = 0, sqlPort, connectPort, pgPort] = await freePorts(4);
  const start = () =>
    startNode({
      port,
      directory: join(directory, "data"),
      logger: silentLogger,
      properties: {
        "samsa.sql.port": String(sqlPort),
        "samsa.pg.port": String(pgPort),
        "samsa.connect.port": String(connectPort),
        "samsa.sql.dialect": "postgresql",
      },
    });
  let node = await start();
  const kafka = new Kafka({ brokers: `127.0.0.1:${port}`, logger: silentLogger });
  const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
  const execute = (ksql: string) => post("ksql", { ksql });
  return {
    kafka,
    db: connectSql({ url: `http://127.0.0.1:${sqlPort}` }),
    execute,
    connector: (method: string, path: string, body?: object) =>
      request(method, `http://127.0.0.1:${connectPort}/connectors/${path}`, body),
    copyOf: async (table: string) => /TABLE_\w+_\d+/.exec(await execute(`DESCRIBE ${table};`))?.[0] ?? assert.fail(),

    /** Returns the changes. */
    async deploy(views: string): Promise<string[]> {
      const file = join(directory, "samsa.sql");
      writeFileSync(file, `IMPORT FOREIGN SCHEMA ${schema} FROM SERVER shop INTO public; ${views}`);
      const { stdout } = await run(...samsaCommand(["sql", "apply", file, "--bootstrap-server", `127.0.0.1:${port}`]));
      return stdout.toString().match(/^(?:create|replace|drop) .*/gm) ?? [];
    },

    /** The first column of each row, which must be a text. */
    async select(sql: string): Promise<string[]> {
      const response = await post("query-stream", { sql, properties: { "samsa.fresh": "true" } });
      assert.doesNotMatch(response, /error_code|"warning/, response);
      return Array.from(response.matchAll(/^\["(.*)"\]/gm), ([, text = ""]) => text);
    },

    /** The rows that snapshots have written. A fresh read before it has waited for them. */
    async countSnapshotRows(table: string): Promise<number> {
      let count = 0;
      await using consumer = kafka.consumer({ topics: `shop.${schema}.${table}`, from: "earliest", until: "end" });
      for await (const { value } of consumer) if (String(value).includes('"op":"r"')) count++;
      return count;
    },

    async listDeletedKeys(table: string): Promise<string[]> {
      const keys: string[] = [];
      await using consumer = kafka.consumer({ topics: `shop.${schema}.${table}`, from: "earliest", until: "end" });
      for await (const { key, value } of consumer) if (value === null) keys.push(String(key));
      return keys;
    },

    async restart(whileStopped: () => Promise<unknown>): Promise<void> {
      await node[Symbol.asyncDispose]();
      await whileStopped();
      node = await start();
    },

    async close(): Promise<void> {
      await kafka.close();
      await node[Symbol.asyncDispose]();
      rmSync(directory, { recursive: true });
    },
  };
}

/** A page that stays open, and notes each state after its first rows that its user would see as a failure. */
export function openPage(query: LiveQuery<unknown>) {
  const failures: string[] = [];
  const unsubscribe = query.subscribe(() => {});
  const timer = setInterval(() => {
    const { status, warning, error } = query.getSnapshot();
    if (status === "failed" || error || warning) failures.push(`${status} ${error?.message ?? warning}`);
  }, 5);
  return {
    async shows(rows: unknown): Promise<void> {
      await eventuallyEquals(() => failures[0] ?? query.getSnapshot().rows, rows);
    },
    [Symbol.dispose](): void {
      clearInterval(timer);
      unsubscribe();
    },
  };
}
