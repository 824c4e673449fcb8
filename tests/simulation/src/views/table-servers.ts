/** SQL servers that can reach each other, for tests of stored tables. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Producer } from "@samsa/client";
import { sleep } from "@samsa/env";
import type { openSqlService } from "@samsa/sql";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

type Forwarder = NonNullable<Parameters<typeof openSqlService>[0]["forwardQuery"]>;

const sessionOf = (settings: object = {}) => ({
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", ...settings })),
  variables: new Map(),
});

export class TableServers extends SqlServers {
  readonly node: StreamsNode;
  readonly #producer: Producer<string, string | null>;

  constructor(node: StreamsNode, storage: "disk" | "memory") {
    super(node, storage);
    this.node = node;
    this.#producer = node.kafka.producer();
  }

  override start(host: string, changes: Partial<Parameters<typeof openSqlService>[0]> = {}): Promise<void> {
    const { running } = this;
    const { clock } = this.node.simulation.world(host);
    const forwardQuery: Forwarder = async function* ({ endpoint, body, signal }) {
      await sleep(clock, 1);
      const { sql, properties } = JSON.parse(body);
      const server = running.get(endpoint.split(":")[0] ?? "");
      if (server === undefined) throw Object.assign(new Error("connection refused"), { code: "ECONNREFUSED" });
      const result = await server.query(sql, sessionOf(properties), { signal });
      assert(result.type === "rows");
      try {
        for await (const { columns } of result.rows) yield JSON.stringify(columns);
      } catch (error) {
        yield JSON.stringify({ message: (error as Error).message });
      }
    };
    return super.start(host, { endpoint: `${host}:8088`, forwardQuery, ...changes });
  }

  /** The server with the task of the table's set. */
  ownerOf(table: string): string | undefined {
    const has = (host: string): boolean =>
      [...this.on(host).tableCopies.values()].some(({ target, view }) => target.name === table && view?.task);
    return [...this.running.keys()].find(has);
  }

  /** Returns the results in JSON. */
  async run(text: string, host: string = this.#anyHost): Promise<string> {
    return JSON.stringify(await this.on(host).execute(text, sessionOf()));
  }

  /** Returns the rows, and then the warnings. */
  async read(query: string, settings: object = {}, host: string = this.#anyHost): Promise<string> {
    const result = await this.on(host).query(query, sessionOf(settings), new AbortController());
    assert(result.type === "rows");
    const rows: string[] = [];
    for await (const { columns } of result.rows) rows.push(columns.join());
    return [...rows, result.problems?.summary ?? []].flat().join(" ");
  }

  fresh(query: string, host: string = this.#anyHost): Promise<string> {
    return this.read(query, { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" }, host);
  }

  put(topic: string, key: unknown, value: unknown, partition = 0): Promise<unknown> {
    const record = { partition, key: JSON.stringify(key), value: value === null ? null : JSON.stringify(value) };
    return this.#producer.send(topic, record);
  }

  get #anyHost(): string {
    return [...this.running.keys()][0] ?? assert.fail("no server runs");
  }
}

/** The server `one` runs at the start. */
export function tableScenario(
  title: string,
  play: (sql: TableServers) => Promise<void>,
  storage: "disk" | "memory" = "memory",
): void {
  test(title, () =>
    StreamsNode.with({}, async (node) => {
      const sql = new TableServers(node, storage);
      await sql.start("one");
      await play(sql);
      for (const host of [...sql.running.keys()]) await sql.stop(host);
    }),
  );
}
