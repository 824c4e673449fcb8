/** Apache Flink in one JVM, which runs each query as a job. Its side is `tests/interop/clients/flink`. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Admin } from "@samsa/client";
import { paths } from "@samsa/interop-tests/install";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { jvmCompilerSecondsOf, keepCompilerThreads } from "../cpu.ts";
import { type Engine, type Run, stepMsMax, topicOf, UnsupportedQueryError } from "./engine.ts";
import { flinkColumns, flinkKeys, flinkSelectOf } from "./flink-queries.ts";
import { partitionCount, type Source } from "./input.ts";

type Settings = Readonly<Record<string, string>>;

const settings: Settings = {
  "parallelism.default": "1",
  "execution.checkpointing.interval": "3 min",
  // Otherwise the first checkpoint comes at a random time.
  "execution.checkpointing.min-pause": "3 min",
  "restart-strategy.type": "none",
  "table.local-time-zone": "UTC",
};

const tuning: Settings = {
  "table.exec.mini-batch.enabled": "true",
  "table.exec.mini-batch.allow-latency": "2 s",
  "table.exec.mini-batch.size": "50000",
  "table.optimizer.agg-phase-strategy": "TWO_PHASE",
  "table.optimizer.distinct-agg.split.enabled": "true",
  "pipeline.object-reuse": "true",
};

const eventsPerHeapGb = 500_000;

export class Flink implements Engine {
  readonly daemon: Daemon;
  readonly #admin: Admin;
  readonly #connector: Settings;
  readonly #directory = mkdtempSync(join(tmpdir(), "flink-"));
  #requests = 0;

  constructor(bootstrap: string, admin: Admin, events: number) {
    const libraries = join(paths.flink, "libs");
    const options = [
      `-Xmx${Math.ceil(events / eventsPerHeapGb)}g`,
      keepCompilerThreads,
      `-Djava.io.tmpdir=${this.#directory}`,
    ];
    this.daemon = startDaemon("java", [...options, "-cp", `${libraries}:${libraries}/*`, "FlinkJobs"], {
      keepsInput: true,
    });
    this.#admin = admin;
    this.#connector = {
      "properties.bootstrap.servers": bootstrap,
      "value.format": "json",
      "value.json.timestamp-format.standard": "ISO-8601",
    };
  }

  async start(run: Run): Promise<void> {
    const key = flinkKeys[run.query] ?? [];
    const topic = topicOf(run, "result");
    const configs = { "cleanup.policy": key.length > 0 ? "compact" : "delete" };
    await this.#admin.topics.create([{ name: topic, partitions: partitionCount, configs }]);
    const job = {
      settings: {
        ...settings,
        ...(run.engine === "flink-tuned" && tuning),
        "execution.checkpointing.dir": `file://${this.#directory}/checkpoints`,
      },
      sources: run.input.sources.map((source) => this.#declare(run, source)),
      select: flinkSelectOf(run.query),
      key,
      sink: {
        ...this.#connector,
        ...(key.length > 0 && { "key.format": "json" }),
        topic,
        "sink.delivery-guarantee": "exactly-once",
        "sink.transactional-id-prefix": run.id,
        // Flink's default of an hour is above the limit of brokers.
        "properties.transaction.timeout.ms": "900000",
      },
    };
    const refusal = await this.#request<string | null>("submit", { job });
    if (refusal !== null) throw new UnsupportedQueryError(refusal);
    // The first checkpoint takes new branches, so the JVM compiles some code again.
    for (const share of [0.25, 1])
      await this.#request("checkpoint", { records: Math.ceil(share * run.input.warmUp.length) });
  }

  async finish(): Promise<void> {
    await this.#request("finish");
  }

  async remove(run: Run): Promise<void> {
    await this.#admin.topics.delete([topicOf(run, "result")]);
  }

  checkpointBytes(): Promise<number> {
    return this.#request("checkpointBytes");
  }

  compilerSeconds(): number {
    return jvmCompilerSecondsOf(this.daemon.process.pid ?? 0);
  }

  /** The source ends with its last record. Flink then closes all windows, and commits with a checkpoint. */
  #declare(run: Run, source: Source): string {
    const records = [...run.input.warmUp, ...run.input.measured].filter((each) => each.source === source);
    const partitions = [...Map.groupBy(records, ({ record }) => record.partition)];
    const options = Object.entries({
      ...this.#connector,
      connector: "kafka",
      topic: topicOf(run, source),
      "properties.group.id": run.id,
      "properties.isolation.level": "read_committed",
      "scan.startup.mode": "earliest-offset",
      "scan.bounded.mode": "specific-offsets",
      "scan.bounded.specific-offsets": partitions
        .map(([index, own]) => `partition:${index},offset:${own.length}`)
        .join(";"),
    });
    return `CREATE TABLE ${source} (${flinkColumns[source]}) WITH (${options.map(([name, value]) => `'${name}' = '${value}'`).join()})`;
  }

  async #request<Response>(action: string, fields?: object): Promise<Response> {
    const id = ++this.#requests;
    const response = new RegExp(`^response ${id} (.*)\n`, "m");
    this.daemon.process.stdin?.write(`${JSON.stringify({ id, action, ...fields })}\n`);
    await this.daemon.printed(response, stepMsMax);
    return JSON.parse(response.exec(this.daemon.output())?.[1] ?? "");
  }
}
