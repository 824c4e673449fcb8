/** Samsa's SQL server as the bundled program, which runs each query as a materialized view. */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { nexmarkSources } from "@samsa/interop-tests/nexmark-queries";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";
import { root } from "../brokers.ts";
import { type Engine, type Run, stepMsMax, topicOf } from "./engine.ts";

const pollMs = 50;

export class SqlServer implements Engine {
  readonly daemon: Daemon;
  readonly #port: number;
  readonly #admin: Admin;
  #groupId = "";

  static async start(bootstrap: string, admin: Admin): Promise<SqlServer> {
    const [port = 0] = await freePorts(1);
    const server = new SqlServer(bootstrap, admin, port);
    await server.daemon.printed(/The SQL server is ready/);
    return server;
  }

  private constructor(bootstrap: string, admin: Admin, port: number) {
    const directory = mkdtempSync(join(tmpdir(), "sql-"));
    const options = ["--bootstrap-server", bootstrap, "--port", `${port}`, "--state-directory", directory];
    this.daemon = startDaemon(process.execPath, [join(root, "dist/samsa.js"), "sql", "server", ...options]);
    this.#port = port;
    this.#admin = admin;
  }

  async start(run: Run): Promise<void> {
    const sources = nexmarkSources
      .split("\n")
      .filter((statement) => run.input.sources.some((source) => statement.includes(`'${source}'`)))
      .map((statement) => statement.replace("KAFKA_TOPIC = '", `$&${run.id}-`));
    // The pause after the warm-up must not make partitions idle. By default, Flink has no idle partitions either.
    await this.#execute(`SET 'samsa.watermarks.idle.ms' = '${stepMsMax}'; ${sources.join(" ")}
      CREATE MATERIALIZED VIEW ${run.id} WITH (KAFKA_TOPIC = '${topicOf(run, "result")}') AS ${run.select};`);
    this.#groupId = await this.#findGroup(run);
    await this.finish();
  }

  async finish(): Promise<void> {
    await this.#admin.groups.caughtUp(this.#groupId, { timeoutMs: stepMsMax });
  }

  async remove({ id, input }: Run): Promise<void> {
    const drops = input.sources.map((source) => `DROP ${source === "side" ? "TABLE" : "STREAM"} ${source};`);
    await this.#execute(`DROP MATERIALIZED VIEW ${id}; ${drops.join(" ")}`);
  }

  async #findGroup({ id }: Run): Promise<string> {
    for (const signal = AbortSignal.timeout(stepMsMax); ; await sleep(pollMs, undefined, { signal })) {
      const groups = await this.#admin.groups.list({ types: ["streams"], states: ["Stable"] });
      const group = groups.find(({ groupId }) => groupId.toLowerCase().includes(`${id}_`));
      if (group !== undefined) return group.groupId;
    }
  }

  async #execute(ksql: string): Promise<void> {
    // The server may close a kept connection while this process is busy with a check.
    const request = { method: "POST", body: JSON.stringify({ ksql }), headers: { connection: "close" } };
    const response = await fetch(`http://127.0.0.1:${this.#port}/ksql`, request);
    assert(response.ok, await response.text());
  }
}
