/** A database changes two stored tables in each transaction, while two servers are killed and the tables are rebuilt. */
import assert from "node:assert/strict";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { boundariesTopic, SourceWriter } from "./source-writer.ts";
import { tableScenario } from "./table-servers.ts";

const hosts = ["one", "two"];
const declare = (name: string): string =>
  `CREATE TABLE ${name} (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', STORED = true);`;
/** The last transaction, by an index; then what each table and the view has. */
const lastQuery = "SELECT n FROM t WHERE n > 0 ORDER BY n DESC LIMIT 1";
const query = `SELECT (${lastQuery}), (SELECT sum(n) FROM t), (SELECT sum(n) FROM u), (SELECT total FROM v)`;

for (const seed of seedsOf(1))
  tableScenario(
    `each read of two stored tables and a view has whole transactions, through kills and rebuilds (seed ${seed})`,
    async (sql) => {
      const { node } = sql;
      const { random } = createSimulation({ seed }).world("director");
      for (const [name, partitions] of [
        ["t", 3],
        ["u", 3],
        [boundariesTopic, 1],
      ] as const)
        await node.createTopic(name, 0, { partitions, configs: { "retention.ms": "-1" } });
      const writer = new SourceWriter(node.kafka);
      const rows = new Map<number, number>();
      /** By the number of the transaction. */
      const sums = [0];
      let committed = 0;
      const transact = async (): Promise<void> => {
        const [n, key, deleted] = [sums.length, random.integer(30), random.integer(60)];
        const inputsOf = (topic: string) =>
          [
            [deleted, null],
            [key, JSON.stringify({ n })],
          ].map(([id, value]) => ({
            topic,
            partition: 0,
            key: String(id),
            value: value as string | null,
            timestamp: 0,
          }));
        rows.delete(deleted);
        sums.push([...rows.set(key, n).values()].reduce((sum, each) => sum + each, 0));
        await writer.write(inputsOf("t"), "commit");
        await node.sleep(random.integer(150));
        await writer.write(inputsOf("u"), "boundary");
        committed = n;
      };
      await transact();
      await sql.start("two");
      await sql.run(
        `${declare("t")} ${declare("u")} CREATE INDEX ON t (n); CREATE MATERIALIZED VIEW v AS SELECT sum(n) AS total FROM u`,
      );
      let added = 0;
      const disturbances: readonly ((host: string) => Promise<unknown>)[] = [
        (host) => Promise.resolve(sql.kill(host)).then(() => sql.start(host)),
        (host) => sql.stop(host).then(() => sql.start(host)),
        (host) =>
          sql.run(
            `SET 'samsa.wait.timeout.ms' = '1'; ALTER TABLE ${random.integer(2) ? "t" : "u"} ADD COLUMN c${++added} text`,
            host,
          ),
        (host) => sql.run(`SET 'samsa.wait.timeout.ms' = '1'; REFRESH TABLE ${random.integer(2) ? "t" : "u"}`, host),
        (host) =>
          sql.run("SET 'samsa.wait.timeout.ms' = '1'; DROP INDEX IF EXISTS t_n_idx; CREATE INDEX ON t (n)", host),
      ];
      let seen = 0;
      const pickHost = (): string => hosts[random.integer(2)] as string;
      const read = async (): Promise<void> => {
        const host = pickHost();
        const reading = sql.read(query, { "samsa.wait.timeout.ms": "120000" }, host);
        const [last = 0, ...totals] = ((await reading).split(" ")[0] as string).split(",").map(Number);
        assert.deepEqual(totals, [sums[last], sums[last], sums[last]], `transaction ${last}`);
        assert(last >= seen, `${host} has gone back from transaction ${seen} to ${last}`);
        seen = last;
      };
      for (let round = 0; round < 10; round++) {
        await disturbances[random.integer(disturbances.length)]?.(pickHost());
        await sql.whileRunning(transact().then(transact).then(transact), async () => {
          await read();
          await node.sleep(40);
        });
      }
      // Each step of the view would be a checkpoint of its tables.
      await sql.run("CREATE OR REPLACE MATERIALIZED VIEW v WITH (SHARED = false) AS SELECT sum(n) AS total FROM u");
      const readLast = async (): Promise<number> => Number.parseInt(await sql.read(lastQuery, {}, "one"), 10);
      await sql.stop("two");
      for (let round = 0; round < 2; round++) {
        for (let left = 25 + random.integer(10); left > 0; left--) await transact();
        while ((await readLast()) < committed) await node.sleep(5);
        sql.kill("one");
        await sql.start("one");
        const reads: Promise<number>[] = [];
        for (; reads.length < 40; await node.sleep(3)) reads.push(readLast());
        assert.deepEqual([...new Set(await Promise.all(reads))], [committed], "a reader has gone back");
      }
      await sql.start("two");
      await sql.run("REFRESH MATERIALIZED VIEW v");
      await node.sleep(20_000);
      for (const host of hosts) {
        const sum = sums[committed];
        assert.equal((await sql.read(query, {}, host)).split(" ")[0], [committed, sum, sum, sum].join());
        assert.equal(sql.on(host).tableCopies.size, 2);
      }
    },
    "disk",
  );
