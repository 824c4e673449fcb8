/** The servers of one SQL service, each on its own host and with its own disk. */

import assert from "node:assert/strict";
import { silentLogger } from "@samsa/env";
import { isOneSeed } from "@samsa/env/seeds";
import { openSqlService, type SqlService } from "@samsa/sql";
import { createMemoryStorage } from "@samsa/streams/internals";
import { singleSeedLogger } from "../chosen-seeds.ts";
import type { OneNode } from "../client/one-node.ts";
import { SimulatedDisk } from "../streams/simulated-disk.ts";

type Scene = Pick<OneNode, "simulation" | "until"> & { readonly node: Pick<OneNode["node"], "address"> };

export class SqlServers {
  readonly running: Map<string, SqlService> = new Map();
  readonly #node: Scene;
  readonly #disks = new Map<string, SimulatedDisk>();
  readonly #storage: "disk" | "memory";

  /** A simulated disk stalls some commits, which would hide a latency. */
  constructor(node: Scene, storage: "disk" | "memory" = "disk") {
    this.#storage = storage;
    this.#node = node;
  }

  async start(host: string, changes: Partial<Parameters<typeof openSqlService>[0]> = {}): Promise<void> {
    const { simulation, node } = this.#node;
    const world = simulation.world(host);
    const options = {
      brokers: `${node.address.host}:${node.address.port}`,
      world,
      stateDirectory: "/state",
      logger: isOneSeed ? singleSeedLogger : silentLogger,
      ...changes,
    };
    const service = await openSqlService(options, (applicationId) => {
      if (this.#storage === "memory") return createMemoryStorage();
      const disk = this.#disks.get(host + applicationId) ?? new SimulatedDisk();
      this.#disks.set(host + applicationId, disk);
      return disk.storage(world);
    });
    this.running.set(host, service);
  }

  kill(host: string): void {
    this.running.delete(host);
    this.#node.simulation.kill(host);
    this.#node.simulation.restart(host);
  }

  async stop(host: string): Promise<void> {
    await this.on(host)[Symbol.asyncDispose]();
    this.running.delete(host);
  }

  on(host: string): SqlService {
    return this.running.get(host) ?? assert.fail(`${host} does not run`);
  }

  async execute(host: string, text: string): Promise<void> {
    await this.on(host).execute(text, { properties: new Map(), variables: new Map() });
  }

  /** Begins a replacement, and does not wait for its end. */
  async begin(host: string, text: string): Promise<void> {
    await assert.rejects(this.execute(host, `SET 'samsa.wait.timeout.ms' = '1'; ${text}`), /is still being replaced/);
  }

  untilReplaced(): Promise<void> {
    const queries = () => [...this.running.values()].flatMap(({ runningQueries }) => [...runningQueries.values()]);
    return this.#node.until(
      "the replacements have ended",
      () => queries().every(({ query }) => !query.replacement),
      300_000,
    );
  }

  /** Returns the rows in JSON, sorted. */
  async select(host: string, query: string, fresh: "on" | "off"): Promise<string[]> {
    const properties = new Map(
      Object.entries({ "samsa.sql.dialect": "postgresql", "samsa.fresh": fresh, "samsa.wait.timeout.ms": "300000" }),
    );
    const result = await this.on(host).query(query, { properties, variables: new Map() }, new AbortController());
    assert(result.type === "rows");
    const rows: string[] = [];
    for await (const { columns } of result.rows) rows.push(JSON.stringify(columns));
    return rows.sort();
  }
}
