/** SQL servers that can reach each other, for tests of stored tables. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bytes, nullable, type Producer } from "@samsa/client";
import {
  Deadline,
  fetchHighWatermarks,
  type SourceProgress,
  sourceProgressKeys,
  type TopicEnds,
  type TopicProgress,
} from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import type { openSqlService } from "@samsa/sql";
import { StreamsNode } from "../streams/streams-node.ts";
import { boundariesTopic } from "./source-writer.ts";
import { SqlServers } from "./sql-servers.ts";

type Forwarder = NonNullable<Parameters<typeof openSqlService>[0]["forwardQuery"]>;

/** A killed server never ends its response. */
const responseTimeoutMs = 3000;

const sessionOf = (settings: object = {}) => ({
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", ...settings })),
  variables: new Map(),
});

export class TableServers extends SqlServers {
  readonly node: StreamsNode;
  readonly #producer: Producer<string, string | null>;
  #unsyncedProducer: Producer<string, string> | undefined;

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
      const inTime = <Result>(work: Promise<Result>) =>
        new Deadline(clock, responseTimeoutMs).within(work, "no response");
      const result = await inTime(server.query(sql, sessionOf(properties), { signal }));
      assert(result.type === "rows");
      const rows = result.rows[Symbol.asyncIterator]();
      try {
        for (let row = await inTime(rows.next()); !row.done; row = await inTime(rows.next()))
          yield JSON.stringify(row.value.columns);
      } catch (error) {
        yield JSON.stringify({ message: (error as Error).message });
      } finally {
        void rows.return?.();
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
    return [...rows, result.problems?.summary ?? []].flat().join(" ").replaceAll("\n", "");
  }

  fresh(query: string, host: string = this.#anyHost): Promise<string> {
    return this.read(query, { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" }, host);
  }

  /** Collects the changes of a live query: its rows, or its error. */
  follow(host: string, query: string): { readonly states: string[]; reaches(state: string): Promise<unknown> } {
    const states: string[] = [];
    this.on(host).live.follow({ sql: [query], values: [] }, (update) => {
      const state = "error" in update ? update.error : update.rows.join();
      if (states.at(-1) !== state) states.push(state);
    });
    return { states, reaches: (state) => this.node.until(`${query} is ${state}`, () => states.at(-1) === state) };
  }

  put(topic: string, key: unknown, value: unknown, partition = 0): Promise<unknown> {
    const record = { partition, key: JSON.stringify(key), value: value === null ? null : JSON.stringify(value) };
    return this.#producer.send(topic, record);
  }

  /** With `acks=1`, so that a power failure can lose the record. */
  putUnsynced(topic: string, key: unknown, value: unknown, partition = 0): Promise<unknown> {
    this.#unsyncedProducer ??= this.node.kafka.producer({ acks: 1 });
    return this.#unsyncedProducer.send(topic, { partition, key: JSON.stringify(key), value: JSON.stringify(value) });
  }

  /** Writes the keys from 0 on. */
  async fill(topic: string, rows: number, rowOf = (id: number): unknown => ({ n: id }), partitions = 2): Promise<void> {
    await Promise.all(Array.from({ length: rows }, (_, id) => this.put(topic, id, rowOf(id), id % partitions)));
  }

  /** Repeats `round`, at least once, until the work has ended. */
  async whileRunning(work: Promise<unknown>, round: (number: number) => Promise<void>): Promise<void> {
    let hasEnded = false;
    const ending = work.finally(() => {
      hasEnded = true;
    });
    ending.catch(() => {});
    for (let number = 1; number === 1 || !hasEnded; number++) await round(number);
    await ending;
  }

  /** As the connector of these tables does. With `outdatedColumns`, a running snapshot renews only these columns. */
  async reportSnapshot(
    topics: readonly string[],
    state: "running" | "complete",
    outdatedColumns?: readonly string[],
  ): Promise<void> {
    const { kafka, nowMs: completeMs } = this.node;
    await kafka.admin().topics.create([{ name: boundariesTopic, partitions: 1 }]);
    const [progress, ...described] = await kafka.admin().topics.describe([boundariesTopic, ...topics]);
    const written = await this.#endsOf(topics);
    let completeOffset = 0;
    for (const { name, id: topicId = "" } of described) {
      const ends = written.get(name) ?? [];
      const value = JSON.stringify({
        topicId,
        written: ends,
        ends: state === "complete" ? ends : null,
        ...(outdatedColumns && { partial: { ends, outdatedColumns } }),
      } satisfies TopicProgress);
      completeOffset = (
        await this.#producer.send(boundariesTopic, { key: sourceProgressKeys.topicPrefix + name, value })
      ).offset;
    }
    const source: SourceProgress = {
      version: 1,
      connector: "db",
      progressTopicId: progress?.id ?? "",
      completeMs,
      completeOffset,
      ...(outdatedColumns && { reportsFaults: true }),
    };
    await this.#producer.send(boundariesTopic, { key: sourceProgressKeys.source, value: JSON.stringify(source) });
  }

  async countOffsets(topics: readonly string[]): Promise<number> {
    return [...(await this.#endsOf(topics)).values()].flat().reduce((sum, end) => sum + end, 0);
  }

  /** The keys of the changelog that are not deleted. */
  async countStoredRows(): Promise<number> {
    const { kafka } = this.node;
    const topic = (await kafka.admin().topics.list()).find(({ name }) => /TABLES_.*-changelog/.test(name))?.name ?? "";
    const keys = new Set<string>();
    for await (const { key, value } of kafka.consumer({
      topics: topic,
      from: "earliest",
      until: "end",
      key: bytes,
      value: nullable(bytes),
    }))
      if (value === null) keys.delete(String(key.join()));
      else keys.add(String(key.join()));
    return keys.size;
  }

  #endsOf(topics: readonly string[]): Promise<TopicEnds> {
    const { cluster } = this.node.kafka;
    return fetchHighWatermarks(cluster, topics, new Deadline(cluster.world.clock, 10_000));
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
