/** Stored tables follow their topics in one task, and do not hold each other up. */
import assert from "node:assert/strict";
import { tableScenario as scenario, type TableServers } from "./table-servers.ts";

const over = (topic: string, more = "STORED = true"): string =>
  `WITH (KAFKA_TOPIC = '${topic}', FORMAT = 'JSON', PARTITIONS = 2, ${more})`;
const topicsOf = async ({ node }: TableServers): Promise<string[]> =>
  (await node.kafka.admin().topics.list()).map(({ name }) => name).sort();

scenario("stored tables share one changelog, follow writes, and are read by their keys and indexes", async (sql) => {
  await sql.run(`CREATE TABLE members (person text, team int, PRIMARY KEY (person, team)) WITH (STORED = true);
    CREATE TABLE teams (id int PRIMARY KEY, name text) WITH (STORED = true);
    CREATE INDEX ON members (team);
    INSERT INTO teams VALUES (1, 'red'), (2, 'blue');
    INSERT INTO members VALUES ('ann', 1), ('bob', 1), ('ann', 2);
    UPDATE teams SET name = 'green' WHERE id = 1; DELETE FROM members WHERE person = 'bob'`);
  const query = "SELECT t.name, m.person FROM teams t JOIN members m ON m.team = t.id WHERE t.id = 1";
  assert.equal(await sql.fresh(query), "green,ann");
  assert.match(await sql.run(`EXPLAIN ${query}`), /USING INDEX members_team_idx.*USING KEY|USING KEY.*USING INDEX/);
  assert.deepEqual(
    (await topicsOf(sql))
      .filter((name) => /TABLE|members|teams/.test(name))
      .map((name) => name.replace(/.*query_/, "")),
    ["TABLES_DEFAULT_0-progress", "TABLES_DEFAULT_0-state-changelog", "members", "teams"],
  );
  await sql.run("DROP TABLE members; DROP TABLE teams");
  await sql.node.sleep(5000);
  assert.deepEqual(
    (await topicsOf(sql)).filter((name) => name.includes("TABLE")),
    [],
  );
});

scenario(
  "any server reads a stored table, and restores it from the changelog after a kill",
  async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t", "STORED = true, CLEANUP_POLICY = 'delete'")};
    CREATE INDEX ON t (n)`);
    for (const id of [1, 2, 3]) await sql.put("t", id, { n: 10 - id });
    assert.equal(await sql.fresh("SELECT id FROM t ORDER BY n"), "3 2 1");
    // Only the copy has these rows now.
    await sql.node.kafka.admin().records.delete([{ topic: "t", partition: 0, offset: 3 }]);
    await sql.start("two");
    await sql.put("t", 2, null);
    assert.equal(await sql.fresh("SELECT id FROM t ORDER BY n", "two"), "3 1");
    assert.equal(sql.ownerOf("T"), "one");
    sql.kill("one");
    await sql.put("t", 4, { n: 8 }, 1);
    assert.equal(await sql.fresh("SELECT id, rowpartition FROM t WHERE n >= 8 ORDER BY n", "two"), "4,1 1,0");
  },
  "disk",
);
