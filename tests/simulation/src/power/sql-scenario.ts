/**
 * A single node loses power while plain producers write the topics of a stored table and of a consistent view. Its SQL
 * servers lose their power too, or outlive it. New records then get the offsets of the lost ones.
 *
 * Invariants: each row that a reader has seen, and each that SQL has acknowledged, stays in its topic; no subscriber
 * goes back, in rows or in epochs; an epoch or a step has one result; in the end the results equal the topics, without a warning.
 */
import assert from "node:assert/strict";
import { text } from "@samsa/client";
import { SeededPrng } from "@samsa/env/simulated";
import { StreamsNode } from "../streams/streams-node.ts";
import { Counter } from "../views/checkpoint-scenario.ts";
import { TableServers } from "../views/table-servers.ts";

const failures = 3;
/** Each topic has its own readers, because the syncs of one would hide the faults of another. Nobody reads `unread`. */
const topics = ["stored", "viewed", "written", "unread"] as const;
type Topic = (typeof topics)[number];
const topicsByResult = { stored: "stored", over_stored: "stored", own_task: "viewed", written: "written" } as const;
type Result = keyof typeof topicsByResult;
const results = Object.keys(topicsByResult) as Result[];

const over = (topic: Topic, more: string): string =>
  `(id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = '${topic}', FORMAT = 'JSON', ${more})`;
const schema = `CREATE TABLE stored ${over("stored", "STORED = true")};
  CREATE TABLE written ${over("written", "STORED = true")};
  CREATE TABLE viewed ${over("viewed", "STORED = false")};
  CREATE MATERIALIZED VIEW over_stored AS SELECT id, n FROM stored;
  CREATE MATERIALIZED VIEW own_task AS SELECT id, n FROM viewed`;

/** Resolves with the number of acknowledged records that were lost in the topic without readers. */
export function runSqlPowerScenario(seed: number): Promise<number> {
  return StreamsNode.with({}, (node) => new SqlPowerScenario(node, seed).run());
}

class SqlPowerScenario {
  readonly #node: StreamsNode;
  readonly #sql: TableServers;
  readonly #random: SeededPrng;
  /** A server that is alone writes nothing between its checkpoints. */
  readonly #hosts: readonly string[];
  /** Each record has a new key, so a lost one is never written again. */
  #lastId = 0;
  readonly #acknowledged = new Map<Topic, number[]>(topics.map((topic) => [topic, []]));
  /** The ids that must stay, with the reason. */
  readonly #promised = new Map<Topic, Map<number, string>>(topics.map((topic) => [topic, new Map()]));
  /** By server and result: what its subscriber has last got, also before a restart. */
  readonly #shown = new Map<string, { readonly ids: readonly number[]; readonly epoch: number }>();
  readonly #rowsAt = new Map<string, string>();
  readonly #wrong: string[] = [];
  #isBusy = true;

  constructor(node: StreamsNode, seed: number) {
    this.#node = node;
    this.#sql = new TableServers(node, "disk");
    this.#random = new SeededPrng(seed);
    this.#hosts = seed % 2 === 0 ? ["one", "two"] : ["one"];
  }

  async run(): Promise<number> {
    const [node, sql] = [this.#node, this.#sql];
    for (const topic of topics) await node.createTopic(topic, 0, { partitions: 2 });
    for (const host of this.#hosts) await sql.start(host);
    const counter = await Counter.create(sql);
    await sql.run(schema);
    for (const host of this.#hosts) {
      for (const result of results) await sql.fresh(`SELECT id FROM ${result}`, host);
      this.#subscribe(host);
    }
    const writers = topics.map((topic) => this.#repeat(300, () => this.#produce(topic)));
    void this.#repeat(500, () => this.#read());
    void this.#repeat(1500, () => this.#insert());
    for (let round = 0; round < failures; round++) {
      await this.#cutPower(counter);
      for (const result of results) await sql.fresh(`SELECT count(*) FROM ${result}`);
    }
    this.#isBusy = false;
    await Promise.all(writers);
    await node.sleep(10_000);
    const lost = await this.#check();
    for (const host of this.#hosts) await sql.stop(host);
    return lost;
  }

  async #cutPower(counter: Counter): Promise<void> {
    const [node, sql, random] = [this.#node, this.#sql, this.#random];
    await node.sleep(1500 + random.integer(2000));
    // The last of these steps has no checkpoint.
    await counter.count(4);
    const beside = this.#hosts.filter(() => random.integer(3) > 0);
    node.node.crash(random.integer(2) === 0 ? "random" : "lost");
    for (const host of beside) sql.kill(host);
    await node.sleep(2000 + random.integer(2000));
    await node.node.start();
    for (const host of beside) {
      await sql.start(host);
      this.#subscribe(host);
      if (this.#hosts.length === 1) await counter.expectUntilOwner(host);
    }
  }

  /** A step that fails is not repeated: its outcome is unknown. That of a killed server never ends. */
  async #repeat(pauseMsMax: number, step: () => Promise<void>): Promise<void> {
    while (this.#isBusy) {
      await Promise.race([step().catch(() => {}), this.#node.sleep(5000)]);
      await this.#node.sleep(1 + this.#random.integer(pauseMsMax));
    }
  }

  async #produce(topic: Topic): Promise<void> {
    const id = ++this.#lastId;
    await this.#sql.putUnsynced(topic, id, { n: 0 }, this.#random.integer(2));
    this.#acknowledged.get(topic)?.push(id);
  }

  /** The UPDATE makes the server cache the newest records of the plain producer. It changes none. */
  async #insert(): Promise<void> {
    const [id, host] = [++this.#lastId, this.#anyHost];
    await this.#sql.run(`UPDATE written SET n = 1 WHERE n < 0; INSERT INTO written VALUES (${id}, 0)`, host);
    this.#promise("written", [id], "INSERT");
  }

  async #read(): Promise<void> {
    const result = results[this.#random.integer(results.length)] as Result;
    const settings = { "samsa.fresh": this.#random.integer(2) === 0 ? "on" : "off" };
    const rows = await this.#sql.read(`SELECT id FROM ${result}`, settings, this.#anyHost).catch((error: Error) => {
      if (error.message.includes("may be wrong")) this.#wrong.push(error.message);
      throw error;
    });
    // During the outage, a warning says that the rows are not current.
    const [ids = ""] = rows.split(/\d+ problems? may/);
    this.#promise(result, ids.match(/\d+/g)?.map(Number) ?? [], "SELECT");
  }

  #subscribe(host: string): void {
    for (const result of results)
      this.#sql.on(host).live.follow({ sql: [`SELECT id FROM ${result} ORDER BY id`], values: [] }, (update) => {
        if ("error" in update) return;
        const ids = update.rows.map((row) => Number(/\d+/.exec(row)?.[0]));
        const [name, epochs] = [`${result} on ${host}`, update.epochs ?? []];
        const before = this.#shown.get(name) ?? { ids: [], epoch: 0 };
        const epoch = epochs.at(-1) ?? before.epoch;
        if (ids.length < before.ids.length) this.#wrong.push(`${name} goes back to ${ids.length} rows`);
        if (epoch < before.epoch && ids.length > before.ids.length)
          this.#wrong.push(`${name} goes back from epoch ${before.epoch} to ${epoch}`);
        const step = `step ${update.step} of ${update.view}`;
        for (const at of [step, ...epochs.map((each) => `${result} at epoch ${each}`)]) {
          if ((this.#rowsAt.get(at) ?? ids.join()) !== ids.join()) this.#wrong.push(`${at} has two results`);
          this.#rowsAt.set(at, ids.join());
        }
        this.#shown.set(name, { ids, epoch });
        this.#promise(result, ids, "a subscriber");
      });
  }

  #promise(result: Result, ids: readonly number[], witness: string): void {
    for (const id of ids) this.#promised.get(topicsByResult[result])?.set(id, `${witness} of ${result}`);
  }

  async #check(): Promise<number> {
    const wrong = this.#wrong;
    for (const result of results) {
      const topic = topicsByResult[result];
      const ids = await this.#idsOf(topic);
      if (ids.length < 20) wrong.push(`${topic} has few records`);
      for (const [id, witness] of this.#promised.get(topic) ?? [])
        if (!ids.includes(id)) wrong.push(`${witness} had the row ${id}, which its topic has lost`);
      for (const host of this.#hosts) {
        const rows = await this.#sql.fresh(`SELECT id FROM ${result} ORDER BY id`, host);
        if (rows !== ids.join(" "))
          wrong.push(`${result} on ${host} differs from its topic${rows.replace(/^[\d ]*/, " ")}`);
        if (this.#shown.get(`${result} on ${host}`)?.ids.join() !== ids.join())
          wrong.push(`the subscriber of ${result} on ${host} differs from its topic`);
      }
    }
    const byKind = Map.groupBy(wrong, (each) => each.replaceAll(/\d+/g, ""));
    assert.deepEqual(
      Array.from(byKind.values(), ([first]) => first),
      [],
    );
    const kept = await this.#idsOf("unread");
    return this.#acknowledged.get("unread")?.filter((id) => !kept.includes(id)).length ?? 0;
  }

  async #idsOf(topic: Topic): Promise<number[]> {
    const options = { from: "earliest", until: "end", isolation: "read_committed", key: text } as const;
    const ids = new Set<number>();
    for await (const { key } of this.#node.kafka.consumer({ ...options, topics: topic })) ids.add(Number(key));
    return [...ids].sort((one, other) => one - other);
  }

  get #anyHost(): string {
    return this.#hosts[this.#random.integer(this.#hosts.length)] as string;
  }
}
