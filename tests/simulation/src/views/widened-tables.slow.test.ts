/** An imported table gets the columns that its database adds in place, also for the rows that changed before the deploy. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Producer } from "@samsa/client";
import { seedsOf } from "@samsa/env/seeds";
import { assertGrowth } from "@samsa/env/simulated";
import { filling } from "@samsa/sql/testing";
import { StreamsNode } from "../streams/streams-node.ts";
import { TableServers } from "./table-servers.ts";

type Values = Record<string, string | number | null>;

const topic = "db.public.t";
const placeholder = "__debezium_unavailable_value";
const typeTexts: Readonly<Record<string, string>> = { integer: "int32", text: "string", numeric: "numeric as text" };
const file = `IMPORT FOREIGN SCHEMA public FROM SERVER db INTO public;
  CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n, sum(t.a) AS a FROM t JOIN t AS same USING (id);
  CREATE MATERIALIZED VIEW whole AS SELECT * FROM t;
  CREATE MATERIALIZED VIEW docs AS SELECT id, to_json(t)::text AS doc FROM t`;

/** The table `t` of a database with its connector, and the SQL servers that import it. */
class Database {
  readonly sql: TableServers;
  /** The SQL type of each column. */
  readonly columns = new Map(Object.entries({ id: "integer", a: "integer" }));
  readonly rows = new Map<number, Values>();
  readonly #producer: Producer<string, string>;

  constructor(sql: TableServers) {
    this.sql = sql;
    this.#producer = sql.node.kafka.producer();
  }

  static play<Result>(use: (db: Database) => Promise<Result>, storage: "disk" | "memory" = "memory"): Promise<Result> {
    return StreamsNode.with({ [topic]: 2 }, async (node) => {
      const db = new Database(new TableServers(node, storage));
      await db.start("one");
      const result = await use(db);
      for (const host of [...db.sql.running.keys()]) await db.sql.stop(host);
      return result;
    });
  }

  /** Each integer and each numeric has an index. */
  start(host: string): Promise<void> {
    const describe = () => {
      const columns = Array.from(this.columns, ([name, sqlType]) => ({ name, sqlType, type: typeTexts[sqlType] }));
      const indexed = columns.filter(({ sqlType }) => sqlType !== "text");
      const indexes = indexed.map(({ name }) => [{ name, descending: false, nulls_first: false }]);
      const tables = [{ table: "public.t", topic, columns, key: ["id"], indexes }];
      return { key_format: "plain", value_format: "plain", creates_topics: true, tables };
    };
    return this.sql.start(host, {
      sendToConnect: async (_, path) => (path.includes("/tables") ? describe() : path.includes("?") ? ["db"] : []),
    });
  }

  /** An update omits the texts that it does not change, as PostgreSQL does with large values. */
  write(id: number, changes: Values): Promise<unknown> {
    const old = this.rows.get(id);
    const row: Values = { ...old, ...changes, id };
    this.rows.set(id, row);
    const isOmitted = (name: string, type: string): boolean => type === "text" && !(name in changes) && !!old?.[name];
    const after = Array.from(this.columns, ([name, type]) => [
      name,
      isOmitted(name, type) ? placeholder : (row[name] ?? null),
    ]);
    return this.#send(id, { op: old ? "u" : "c", after: Object.fromEntries(after) });
  }

  delete(id: number): Promise<unknown> {
    this.rows.delete(id);
    return this.#send(id, { op: "d", before: { id }, after: null });
  }

  async insertMany(count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, (_, id) => this.write(id, { a: id })));
  }

  #send(id: number, event: object): Promise<unknown> {
    const fields = Array.from(this.columns, ([name, type]) => `${name} ${typeTexts[type]}`);
    const types = { topic, envelope: "debezium", key: "struct<id int32>", value: `struct<${fields.join()}>` };
    const [key, value] = [JSON.stringify({ id }), JSON.stringify({ before: null, ...event, source: {} })];
    const headers = { "samsa.types": JSON.stringify(types) };
    return this.#producer.send(topic, { partition: id % 2, key, value, headers });
  }

  /** Returns the tables and views that were replaced. */
  async deploy(host = "one", text = file): Promise<string[]> {
    const settings = { "samsa.sql.dialect": "postgresql", "samsa.wait.timeout.ms": "120000" };
    const session = { properties: new Map(Object.entries(settings)), variables: new Map() };
    const request = { dryRun: false, drop: false, signal: new AbortController().signal };
    const replaced: string[] = [];
    for await (const event of this.sql.on(host).apply(text, session, request))
      if ("change" in event && event.change.action === "replace") replaced.push(event.change.name);
    return replaced.sort();
  }

  /** As `TableServers.read` prints them, in the order of the key. */
  print(names: readonly string[], has: (row: Values) => boolean = () => true): string {
    const rows = [...this.rows].sort(([one], [other]) => one - other).map(([, row]) => row);
    return rows.flatMap((row) => (has(row) ? names.map((name) => row[name] ?? null).join() : [])).join(" ");
  }

  /** Leaves out the warning that this connector reports no progress. */
  async fresh(query: string, host = "one"): Promise<string> {
    return (await this.sql.fresh(query, host)).replace(/ ?1 problem [^.]*\. The connector db publishes no.*/, "");
  }

  copyIds(host = "one"): string[] {
    return [...this.sql.on(host).tableCopies.keys()];
  }

  /** The table, its indexes and its views must have the database's rows. */
  async check(host = "one"): Promise<void> {
    const names = [...this.columns.keys()];
    const texts = names.map((name) => `${name}::text AS ${name}_text`).join();
    for (const from of ["t", "whole"])
      assert.equal(await this.fresh(`SELECT ${texts} FROM ${from} ORDER BY id`, host), this.print(names), from);
    for (const name of names.filter((each) => this.columns.get(each) !== "text")) {
      const ids = await this.fresh(`SELECT id FROM t WHERE ${name} >= 50 ORDER BY id + 0`, host);
      assert.equal(
        ids,
        this.print(["id"], (row) => Number(row[name]) >= 50),
        name,
      );
    }
    const last = names.at(-1) ?? "";
    const ofDocs = await this.fresh(`SELECT id, doc::json ->> '${last}' FROM docs ORDER BY id`, host);
    assert.equal(ofDocs, this.print(["id", last]));
    const sum = [...this.rows.values()].reduce((all, { a }) => all + Number(a), 0);
    assert.equal(await this.fresh("SELECT n, a FROM total", host), `${this.rows.size},${sum}`);
  }
}

for (const seed of seedsOf(2))
  test(`new columns have their values from the first read on, through kills of two servers, seed ${seed}`, (context) =>
    Database.play(
      async (db) => {
        const { sql } = db;
        const { rowsMax } = filling;
        filling.rowsMax = 3;
        context.after(() => Object.assign(filling, { rowsMax }));
        let state = seed;
        const pick = (end: number): number => {
          state = (state * 48_271) % 2_147_483_647;
          return (state >> 4) % end;
        };
        const change = async (count: number): Promise<void> => {
          for (let left = count; left > 0; left--) {
            const id = 1 + pick(40);
            const chosen = [...db.columns].slice(2).filter(() => pick(2) === 0);
            const values = chosen.map(([name, type]) => {
              const byType: Values = { integer: pick(100), text: `x${pick(100)}`, numeric: `${pick(100)}.50` };
              return [name, byType[type]];
            });
            await (pick(8) === 0 ? db.delete(id) : db.write(id, { a: pick(100), ...Object.fromEntries(values) }));
          }
        };
        const restart = async (host: string): Promise<void> => {
          sql.kill(host);
          await db.start(host);
        };
        await db.start("two");
        await db.insertMany(60);
        await db.deploy();
        const copyIds = db.copyIds();
        for (const added of [["text"], ["numeric", "integer"], ["text"]]) {
          for (const type of added) {
            db.columns.set(`c${db.columns.size}`, type);
            await change(25);
          }
          if (pick(2) === 0) await restart(sql.ownerOf("T") ?? "one");
          assert.equal(await db.fresh("SELECT a FROM t ORDER BY id"), db.print(["a"]));
          const owner = sql.ownerOf("T") ?? assert.fail();
          const [other, last] = [owner === "one" ? "two" : "one", [...db.columns.keys()].at(-1) ?? ""];
          const deploying = db.deploy(other);
          await sql.node.until("the server has the column", () =>
            [...sql.on(other).tableCopies.values()].some(({ target }) => target.columns.length === db.columns.size),
          );
          const first = sql.read(`SELECT id, ${last}::text FROM t ORDER BY id`, {}, other);
          if (pick(3) > 0) await sql.node.sleep(pick(40)).then(() => restart(owner));
          // A read during a failover can add a warning.
          const expected = db.print(["id", last]);
          assert.equal((await first).slice(0, expected.length), expected);
          await change(10);
          assert.deepEqual(await deploying, ["docs", "t", "whole"]);
          await db.check(other);
          await change(10);
          await db.check(owner);
        }
        for (const host of ["one", "two"]) await restart(host);
        await db.check();
        assert.deepEqual([db.copyIds(), await db.deploy()], [copyIds, []]);
      },
      seed % 2 === 0 ? "disk" : "memory",
    ));

test("a new column costs the same at ten times the rows, and needs none of the topic's records", async () => {
  const text = file.split(";", 2).join(";");
  const addColumn = (rows: number) =>
    Database.play(async (db) => {
      const { sql } = db;
      await db.insertMany(rows);
      await db.deploy("one", text);
      db.columns.set("note", "text");
      for (let id = 0; id < 20; id++) await db.write(id, { note: "large" }).then(() => db.write(id, { a: 7 }));
      assert.equal(await db.fresh("SELECT count(*) FROM t WHERE a = 7"), "20");
      await sql.node.sleep(15_000);
      const ends = [0, 1].map((partition) => ({ topic, partition, offset: -1 }));
      await sql.node.kafka.admin().records.delete(ends);
      sql.node.simulation.startCounting();
      assert.deepEqual(await db.deploy("one", text), ["t"]);
      const costs = sql.node.simulation.costs("one");
      assert.equal(await db.fresh("SELECT count(*), count(note), max(note) FROM t"), `${rows},20,large`);
      return costs;
    });
  await assertGrowth(400, addColumn, { networkBytes: "constant", roundTrips: "constant" });
});

test("while the connector writes all rows for a new column, only the readers of that column wait", () =>
  Database.play(async (db) => {
    const { sql } = db;
    await db.insertMany(4);
    const whileReporting = (work: Promise<unknown>): Promise<void> =>
      sql.whileRunning(work, async (round) => {
        assert(round < 100, "the deploy does not end");
        await sql.node.sleep(100).then(() => sql.reportSnapshot([topic], "complete"));
      });
    await whileReporting(db.deploy());
    db.columns.set("code", "integer");
    const deploying = db.deploy();
    await sql.node.sleep(500);
    await sql.run("CREATE MATERIALIZED VIEW codes AS SELECT count(code) FROM t");
    const [reading, counting] = [sql.read("SELECT id, code FROM t ORDER BY id"), sql.read("SELECT * FROM codes")];
    // The connector finds the migration only some time after it was asked.
    await sql.node.sleep(2000);
    await db.write(0, { a: 9, code: 50 });
    await sql.reportSnapshot([topic], "running", ["code"]);
    await sql.node.sleep(20_000);
    assert.match(await sql.read("SELECT * FROM t ORDER BY id"), /^0,9 1,1 2,2 3,3\b/);
    assert.match(await sql.read("SELECT a FROM total"), /^15\b/);
    for (const id of [1, 2, 3]) await db.write(id, { code: 50 + id });
    await sql.reportSnapshot([topic], "complete");
    assert.match(await reading, /^0,50 1,51 2,52 3,53\b/);
    assert.match(await counting, /^4\b/);
    await whileReporting(deploying);
    assert.match(await sql.read("SELECT * FROM whole ORDER BY id"), /^0,9,50 1,1,51 2,2,52 3,3,53\b/);
  }));

test("a value that does not fit a new column fails its reads until its row changes, also through an index", () =>
  Database.play(async (db) => {
    const { sql } = db;
    const [text = ""] = file.split(";");
    await db.insertMany(3);
    await db.deploy("one", text);
    db.columns.set("price", "numeric");
    await db.write(1, { price: "NaN" });
    await db.fresh("SELECT a FROM t");
    await db.deploy("one", text);
    const query = "SELECT id FROM t WHERE price > 5";
    await assert.rejects(db.fresh(query), /t.price has a value that is no numeric, in the row with id = 1/);
    assert.equal(await db.fresh("SELECT sum(a) FROM t"), "3");
    await db.write(1, { price: "6" });
    assert.equal(await db.fresh(query), "1");
    assert.doesNotMatch(await sql.run("DESCRIBE t"), /bad values/);
  }));
