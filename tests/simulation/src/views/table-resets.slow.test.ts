/** Loads, resets and migrations of tables on two SQL servers, and what they cost. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { assertGrowth } from "@samsa/env/simulated";
import { readWholeTopic } from "../streams/read-whole.ts";
import { sqlHosts, WritingServers } from "./writing-servers.ts";

const stored = "WITH (STORED = true)";

test("the topics of a stored table have small segments, and a stream over it delays their compaction", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      `CREATE TABLE t (id int PRIMARY KEY, body text) ${stored}`,
      "CREATE TABLE plain (body text) WITH (STORED = false)",
    );
    const [sql, admin] = [servers.connect("one"), servers.client().admin()];
    const settingOf = async (name: string, key: string): Promise<unknown> =>
      (await admin.configs.describe([{ type: "topic", name }], { keys: [key] }))[0]?.configs?.[0]?.value;
    await sql("SELECT * FROM t");
    for (const topic of ["t", "plain"]) assert.equal(await settingOf(topic, "max.message.bytes"), String(16 * 2 ** 20));
    const changelog = (await admin.topics.list()).find(({ name }) => name.endsWith("-changelog"))?.name ?? "";
    for (const topic of ["t", changelog]) assert.equal(await settingOf(topic, "segment.bytes"), String(16 * 2 ** 20));
    assert.equal(await settingOf("plain", "segment.bytes"), String(2 ** 30));
    assert.equal(await settingOf("t", "min.compaction.lag.ms"), "60000");
    await sql("CREATE STREAM changes (body text) WITH (KAFKA_TOPIC = 't')");
    assert.equal(await settingOf("t", "min.compaction.lag.ms"), "604800000");
  });
});

test("a stored table gets the next settings if the cluster refuses the first ones", async () => {
  await new WritingServers(testSeed, 1, { "log.cleaner.max.compaction.lag.ms": "30000" }).play(async (servers) => {
    await servers.define(`CREATE TABLE t (id int PRIMARY KEY) ${stored}`);
    const { configs } = servers.client().admin();
    const [found] = await configs.describe([{ type: "topic", name: "t" }], { keys: ["max.message.bytes"] });
    assert.equal(found?.configs?.[0]?.value, String(8 * 2 ** 20));
  });
});

const linesOf = (count: number, lineOf: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join("");
/** More than the size up to which a load locks only its rows. */
const largeLoad = (keyOf: (index: number) => string): string => linesOf(140, (at) => keyOf(at) + "x".repeat(1000));

test("a large COPY into a stored table takes the same traffic at ten times the rows", async () => {
  const load = async (rows: number) => {
    let networkBytes = 0;
    await new WritingServers(testSeed).play(async (servers) => {
      await servers.define(`CREATE TABLE t (id serial PRIMARY KEY, body text) ${stored}`);
      const sql = servers.connect(servers.hasTableTask("two") ? "two" : "one");
      for (let first = 0; first < rows; first += 500)
        await sql("INSERT INTO t (body) SELECT repeat('y', 500) FROM generate_series(1, 500)");
      await sql("SELECT count(*) FROM t");
      servers.simulation.startCounting();
      await sql(
        "COPY t (body) FROM STDIN",
        largeLoad(() => ""),
      );
      await sql("BEGIN");
      await sql(
        "COPY t FROM STDIN",
        largeLoad((at) => `${-at}\t`),
      );
      assert.deepEqual(await sql("SELECT count(*) FROM t WHERE id < 0"), ["139"]);
      await assert.rejects(
        sql("SAVEPOINT s").then(() =>
          sql(
            "COPY t FROM STDIN",
            largeLoad((at) => `${-at - 139}\t`),
          ),
        ),
        /23505/,
      );
      for (const text of ["ROLLBACK TO s", "COMMIT"]) await sql(text);
      await assert.rejects(
        sql(
          "COPY t FROM STDIN",
          largeLoad((at) => `${rows + 140 + at}\t`),
        ),
        /23505/,
      );
      assert.deepEqual(await sql("SELECT max(id), count(*) FROM t"), [`${rows + 140}|${rows + 280}`]);
      networkBytes = servers.simulation.costs().networkBytes;
    });
    return { networkBytes };
  };
  await assertGrowth(500, load, { networkBytes: "constant" });
});

for (const [kind, properties] of [
  ["stored", stored],
  ["plain", "WITH (STORED = false)"],
])
  test(`TRUNCATE of ${kind} tables is one transaction, and RESTART IDENTITY numbers their rows from the start`, async () => {
    await new WritingServers(testSeed).play(async (servers) => {
      await servers.define(
        `CREATE TABLE a (id serial PRIMARY KEY, body text) ${properties}`,
        `CREATE TABLE b (body text) ${properties}`,
        "CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM a",
      );
      for (const host of sqlHosts) {
        const sql = servers.connect(host);
        const run = async (...texts: string[]): Promise<string> => {
          const rows: string[] = [];
          for (const text of texts) rows.push(...(await sql(text)));
          return rows.join();
        };
        const [insert, counts] = [
          "INSERT INTO a (body) VALUES (''), ('') RETURNING id",
          "SELECT (SELECT count(*) FROM a), count(*) FROM b",
        ];
        assert.equal(await run("TRUNCATE a RESTART IDENTITY", insert, "INSERT INTO b VALUES ('')"), "1,2");
        assert.equal(await run("BEGIN", "TRUNCATE a, b", counts, "ROLLBACK", counts), "0|0,2|1");
        assert.equal(await run("TRUNCATE TABLE ONLY b, a CONTINUE IDENTITY CASCADE", counts, insert), "0|0,3,4");
        assert.equal(await run("TRUNCATE a, b RESTART IDENTITY", "SELECT * FROM total", insert), "0,1,2");
        const restart = "TRUNCATE a RESTART IDENTITY";
        assert.equal(
          await run("BEGIN", insert, restart, insert, insert, counts, "COMMIT", insert),
          "3,4,1,2,3,4,4|0,5,6",
        );
        assert.equal(
          await run(
            "BEGIN",
            "SAVEPOINT s",
            restart,
            "SELECT id FROM a WHERE id = 1",
            "ROLLBACK TO s",
            insert,
            "COMMIT",
          ),
          "7,8",
        );
        await run("BEGIN", restart);
        await sql(
          "COPY a FROM STDIN",
          largeLoad((at) => `${at + 1}\t`),
        );
        assert.equal(
          await run(insert, "DELETE FROM a", insert, "COMMIT", counts, "SELECT * FROM total"),
          "141,142,143,144,2|0,2",
        );
        await assert.rejects(sql("TRUNCATE a, missing"), /42P01/);
      }
    });
  });

test("RESTART IDENTITY of a large table gives the next row the number 1 through each server", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(`CREATE TABLE t (n serial PRIMARY KEY, name text) ${stored}`);
    for (const host of ["one", "two", "two"]) {
      const sql = servers.connect(host);
      await sql("INSERT INTO t (name) SELECT '' FROM generate_series(1, 5000)");
      await sql("TRUNCATE t RESTART IDENTITY");
      assert.deepEqual(await sql("INSERT INTO t (name) VALUES ('a'), ('b') RETURNING n"), ["1", "2"]);
      assert.deepEqual(await sql("INSERT INTO t (name) VALUES ('c') RETURNING n"), ["3"]);
    }
  });
});

test("TRUNCATE with CASCADE also follows the foreign keys that are not enforced, on any server", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      `CREATE TABLE a (id int PRIMARY KEY, parent int REFERENCES a NOT ENFORCED) ${stored}`,
      `CREATE TABLE b (id int PRIMARY KEY, a int REFERENCES public.a (id) ON DELETE SET NULL NOT ENFORCED) ${stored}`,
      'CREATE TABLE "C" (id int, b int, CONSTRAINT to_b FOREIGN KEY (b) REFERENCES b NOT ENFORCED)',
      "CREATE TABLE d (id int PRIMARY KEY, a int REFERENCES auth.a NOT ENFORCED)",
    );
    const [sql, other] = [servers.connect("one"), servers.connect("two")];
    const tables = ["a", "b", '"C"', "d"];
    const emptiedBy = async (truncate: string, ...changes: string[]): Promise<string> => {
      for (const change of changes) await sql(change);
      for (const table of tables) await other(`INSERT INTO ${table} (id) VALUES (1) ON CONFLICT DO NOTHING`);
      await other(truncate);
      const emptied: string[] = [];
      for (const table of tables) if ((await other(`SELECT id FROM ${table}`)).length === 0) emptied.push(table);
      return emptied.join(" ");
    };
    const cascade = (...changes: string[]): Promise<string> => emptiedBy("TRUNCATE a CASCADE", ...changes);
    assert.equal(await emptiedBy("TRUNCATE a"), "a");
    assert.equal(await emptiedBy("TRUNCATE b RESTART IDENTITY CASCADE"), 'b "C"');
    assert.equal(await cascade(), 'a b "C"');
    assert.equal(
      await cascade('ALTER TABLE d ADD FOREIGN KEY (id) REFERENCES "public"."C" ("id") NOT ENFORCED'),
      'a b "C" d',
    );
    assert.equal(await cascade("ALTER TABLE d DROP CONSTRAINT IF EXISTS d_id_fkey"), 'a b "C"');
    assert.equal(await cascade('ALTER TABLE "C" RENAME CONSTRAINT to_b TO f', 'ALTER TABLE "C" ADD x int'), 'a b "C"');
    assert.equal(await cascade('ALTER TABLE "C" DROP CONSTRAINT f'), "a b");
    assert.equal(
      await cascade("ALTER TABLE d ADD b int REFERENCES b NOT ENFORCED", "ALTER TABLE d RENAME b TO e"),
      "a b d",
    );
    assert.equal(await cascade("ALTER TABLE d DROP COLUMN e"), "a b");
    assert.equal(await cascade("DROP TABLE a CASCADE", "CREATE TABLE a (id int PRIMARY KEY)"), "a");
  });
});

test("TRUNCATE and DELETE of a large table lock it, and others read its rows until the commit", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(`CREATE TABLE t (id int PRIMARY KEY) WITH (STORED = true, PARTITIONS = 2)`);
    const [sql, other] = [servers.connect("one"), servers.connect("two")];
    await sql("INSERT INTO t SELECT generate_series(1, 10500)");
    await other("SET lock_timeout = 500");
    for (const text of ["TRUNCATE t", "DELETE FROM t"]) {
      await sql("BEGIN");
      await sql(text);
      await assert.rejects(other("INSERT INTO t VALUES (0)"), /55P03/);
      await sql("INSERT INTO t VALUES (7)");
      assert.deepEqual([await sql("SELECT * FROM t"), await other("SELECT count(*) FROM t")], [["7"], ["10500"]]);
      await sql(text === "TRUNCATE t" ? "ROLLBACK" : "COMMIT");
    }
    assert.deepEqual(await other("SELECT * FROM t"), ["7"]);
  });
});

test("a DROP of several names drops all of them in any order, or none", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      ...["a", "b", "c"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY)`),
      ...["v AS SELECT * FROM a", "w AS SELECT * FROM v"].map((view) => `CREATE VIEW ${view}`),
      ...["m AS SELECT * FROM b", "n AS SELECT * FROM m", "o AS SELECT * FROM c"].map(
        (view) => `CREATE MATERIALIZED VIEW ${view}`,
      ),
    );
    const sql = servers.connect("one");
    const topics = async (): Promise<string> =>
      (await servers.client().admin().topics.list())
        .flatMap(({ name }) => (name.length === 1 ? name : []))
        .sort()
        .join("");
    await sql("DROP VIEW v, w");
    await assert.rejects(sql("DROP TABLE a, missing"), /42P01/);
    await assert.rejects(sql("DROP TABLE a, b"), /2BP01/);
    assert.equal(await topics(), "abcmno");
    await sql("DROP MATERIALIZED VIEW m, n CASCADE");
    await sql("DROP TABLE IF EXISTS a, missing, b, c, a CASCADE");
    await sleep(servers.clock, 1000);
    assert.equal(await topics(), "");
    await assert.rejects(servers.connect("two")("SELECT * FROM c"), /42P01/);
  });
});

for (const [kind, properties] of [
  ["stored", stored],
  ["plain", "WITH (STORED = false)"],
])
  test(`the rows of a ${kind} table have the default of a new column, also after later migrations and a restart`, async () => {
    await new WritingServers(testSeed).play(async (servers) => {
      await servers.define(`CREATE TABLE t (id int PRIMARY KEY, old text) ${properties}`);
      const sql = servers.connect("one");
      for (const text of [
        "INSERT INTO t VALUES (1), (2), (3)",
        "ALTER TABLE t ADD n int DEFAULT 5, ADD at timestamptz NOT NULL DEFAULT now(), ADD tags text[] DEFAULT '{a}'",
        "CREATE INDEX ON t (n)",
        "UPDATE t SET n = NULL WHERE id = 2",
        "ALTER TABLE t ALTER n SET DEFAULT 6, ADD later int, ALTER later SET DEFAULT 1",
        "INSERT INTO t VALUES (4)",
      ])
        await sql(text);
      assert.deepEqual(await sql("SELECT id, later, tags FROM t WHERE n = 5 ORDER BY id"), ["1||a", "3||a"]);
      for (const text of [
        "ALTER TABLE t ALTER n TYPE double precision",
        "UPDATE t SET n = NULL WHERE id = 3",
        "ALTER TABLE t RENAME n TO m",
        "CREATE TYPE mood AS ENUM ('calm')",
        "ALTER TABLE t ADD mood mood",
        "ALTER TYPE mood ADD VALUE 'glad'",
        "ALTER TABLE t DROP old, ADD token uuid NOT NULL DEFAULT gen_random_uuid(), ADD number serial",
        "INSERT INTO t (id) VALUES (5)",
        "CREATE MATERIALIZED VIEW total AS SELECT sum(m) FROM t",
      ])
        await sql(text);
      const query =
        "SELECT string_agg(coalesce(m, 0)::text, '' ORDER BY id), count(DISTINCT at), count(DISTINCT token), sum(number) FROM t";
      const first = "SELECT at, token FROM t WHERE id = 1";
      const row = await sql(first);
      servers.kill("two");
      await servers.start("two");
      for (const each of [sql, servers.connect("two")]) {
        await each("SET samsa.fresh = on");
        assert.deepEqual(
          [await each(query), await each(first), await each("SELECT * FROM total")],
          [["50066|3|5|15"], row, ["17"]],
        );
      }
    });
  });

test("a table that adopts a topic with rows refuses their keys, like one with a KAFKA_TOPIC", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    const table = (name: string, properties: string): string =>
      `CREATE TABLE ${name} (name text PRIMARY KEY, n int) WITH (STORED = true${properties})`;
    await servers.define(table("t", ""), "INSERT INTO t VALUES ('ann', 1)");
    await servers.define(table("other", ", KAFKA_TOPIC = 't', KEY_FORMAT = 'JSON'"), "DROP TABLE t");
    await assert.rejects(servers.execute("one", "INSERT INTO other VALUES ('ann', 2)"), /Duplicate key/);
    await servers.execute("one", "UPDATE other SET n = 3");
    const sql = servers.connect("one");
    await sql("DROP TABLE other");
    await assert.rejects(sql(table("t", "")), /ADOPT_TOPIC = true/);
    await assert.rejects(sql(table("t", ", ADOPT_TOPIC = true, KAFKA_TOPIC = 't'")), /no KAFKA_TOPIC/);
    await servers.define(table("t", ", ADOPT_TOPIC = true"));
    await assert.rejects(servers.connect("two")("INSERT INTO t VALUES ('ann', 4)"), /23505/);
    assert.deepEqual(await sql("SELECT * FROM t"), ["ann|3"]);
  });
});

for (const [kind, properties] of [
  ["stored", stored],
  ["plain", "WITH (STORED = false)"],
])
  test(`a citext key of a ${kind} table refuses another spelling, and rows that share one stay readable`, async () => {
    await new WritingServers(testSeed).play(async (servers) => {
      await servers.define(`CREATE TABLE t (mail citext PRIMARY KEY, body text) ${properties}`);
      const [one, two] = [servers.connect("one"), servers.connect("two")];
      const producer = servers.client().producer();
      for (const key of ["old", "OLD"]) await producer.send("t", { key: `"${key}"`, value: "{}" });
      await one("INSERT INTO t VALUES ('ann@x'), ('Bob@x'), ('Émile')");
      for (const rows of ["('Ann@x')", "('bob@x')", "('BOB@X')", "('éMILE')", "('cy'), ('Cy')"])
        await assert.rejects(two(`INSERT INTO t VALUES ${rows}`), /23505/, rows);
      for (const data of [
        "BOB@x\t\n",
        largeLoad((at) => (at ? `k${at}\t` : "BOB@x\t")),
        largeLoad((at) => (at ? `k${at}\t` : "K1\t")),
      ])
        await assert.rejects(one("COPY t FROM STDIN", data), /23505/);
      const upsert = (key: string) =>
        one(`INSERT INTO t VALUES ('${key}') ON CONFLICT (mail) DO UPDATE SET body = '' RETURNING mail`);
      assert.deepEqual([await upsert("BOB@X"), await upsert("OLD"), await upsert("old")].flat(), [
        "Bob@x",
        "OLD",
        "old",
      ]);
      for (const text of ["BEGIN", "DELETE FROM t WHERE mail = 'bob@x'", "INSERT INTO t VALUES ('BOB@x'), ('Dee')"])
        await one(text);
      const racing = assert.rejects(two("INSERT INTO t VALUES ('DEE')"), /23505/);
      await one("SAVEPOINT s");
      await assert.rejects(one("INSERT INTO t VALUES ('dEE')"), /23505/);
      await sleep(servers.clock, 500);
      for (const text of ["ROLLBACK TO s", "COMMIT"]) await one(text);
      await racing;
      await one(
        "COPY t FROM STDIN",
        largeLoad((at) => `K${at}\t`),
      );
      assert.deepEqual(await two("SELECT count(*) FROM t"), ["146"]);
    });
  });

test("an UPDATE keeps the fields that its table does not declare, with their spelling and digits", () =>
  new WritingServers(testSeed).play(async (servers) => {
    const kafka = servers.client();
    await using producer = kafka.producer();
    const person = (city: string, n: number): string =>
      `{"City":"${city}","n":${n},"phone":12345678901234567890.10,"home":{"zip":1,"floor":2}}`;
    for (const isStored of [true, false]) {
      const topic = `people_${isStored}`;
      await kafka.admin().topics.create([{ name: topic, partitions: 2, configs: { "cleanup.policy": "compact" } }]);
      await servers.define(
        `CREATE TABLE ${topic} (id int PRIMARY KEY, city text, n int, home STRUCT<zip int>)
          WITH (KAFKA_TOPIC = '${topic}', KEY_FORMAT = 'JSON', VALUE_FORMAT = 'JSON', STORED = ${isStored})`,
      );
      for (const key of ["1", "2"])
        for (const value of [person("Oslo", 0).replace("phone", "fax"), person("Oslo", 0)]) {
          await producer.send(topic, { key, value });
          await sleep(servers.clock, 1000);
        }
      await servers.execute(
        "two",
        `UPDATE ${topic} SET city = 'Bergen'; INSERT INTO ${topic} (id) VALUES (2) ON CONFLICT (id) DO UPDATE SET n = 7`,
      );
      const latest = new Map(
        (await readWholeTopic(kafka, topic)).map(({ key, value }) => [String(key), String(value)]),
      );
      assert.deepEqual([latest.get("1"), latest.get("2")], [person("Bergen", 0), person("Bergen", 7)]);
    }
  }));

test("the serial number of a deleted row is not given out again after a restart", () =>
  new WritingServers(testSeed).play(async (servers) => {
    await servers.define("CREATE TABLE users (id serial PRIMARY KEY, n serial) WITH (STORED = true)");
    await servers.connect("one")("INSERT INTO users SELECT generate_series(1, 12000)");
    const insert = "INSERT INTO users DEFAULT VALUES RETURNING id, n";
    assert.deepEqual(await servers.connect("one")(insert), ["12001|12001"]);
    for (const [text, next] of [
      ["DELETE FROM users WHERE id = 12001", "12002|12002"],
      ["TRUNCATE users", "12003|12003"],
    ] as const) {
      await servers.connect("two")(text);
      await servers.connect("one")("SELECT count(*) FROM users");
      for (const host of sqlHosts) servers.kill(host);
      for (const host of sqlHosts) await servers.start(host);
      await sleep(servers.clock, 60_000);
      assert.deepEqual(await servers.connect("one")(insert), [next]);
    }
  }));
