/** A page with joins over stored tables and a query of a view, on two SQL servers behind a load balancer. */
import assert from "node:assert/strict";
import type { Random } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { Together } from "@samsa/sql/live-internals";
import { LiveNetwork } from "./live-network.ts";
import { type TableServers, tableScenario } from "./table-servers.ts";

interface State {
  /** By the id, which is also its team's. */
  readonly votes: readonly number[];
  readonly isMember: readonly boolean[];
}

const schema = `
  CREATE TABLE members (team int PRIMARY KEY, active boolean) WITH (STORED = true);
  CREATE TABLE issues (id int PRIMARY KEY, votes int) WITH (STORED = true);
  CREATE TABLE labels (id int PRIMARY KEY) WITH (STORED = true);
  CREATE MATERIALIZED VIEW total AS SELECT sum(votes)::int AS votes FROM issues;
  INSERT INTO members VALUES (0, true), (1, true), (2, true);
  INSERT INTO issues VALUES (0, 0), (1, 0), (2, 0);
  INSERT INTO labels VALUES (7);`;

/** Votes have few values, so rows often change back. */
const queries: Readonly<Record<string, (state: State) => unknown[]>> = {
  "SELECT votes FROM issues JOIN members ON team = id AND active ORDER BY id": ({ votes, isMember }) =>
    votes.filter((_, id) => isMember[id]),
  "SELECT votes FROM issues WHERE id = 1": ({ votes }) => [votes[1]],
  "SELECT count(*)::int FROM members WHERE active": ({ isMember }) => [isMember.filter(Boolean).length],
  "SELECT votes FROM total": ({ votes }) => [votes.reduce((sum, each) => sum + each)],
  "SELECT id FROM labels": () => [7],
};

async function write(sql: TableServers, history: State[], random: Random): Promise<void> {
  const [{ votes, isMember }, id, value] = [history.at(-1)!, random.integer(3), random.integer(3)];
  if (random.integer(4) > 0) {
    history.push({ isMember, votes: votes.with(id, value) });
    await sql.run(`UPDATE issues SET votes = ${value} WHERE id = ${id};`, "one");
  } else {
    history.push({ votes, isMember: isMember.with(id, value > 0) });
    await sql.run(`UPDATE members SET active = ${value > 0} WHERE team = ${id};`, "one");
  }
}

for (const seed of seedsOf([1]))
  tableScenario(
    `a page's joins and views show one commit, never an older one, and the last after caughtUp (seed ${seed})`,
    async (sql) => {
      const { node } = sql;
      const { random } = createSimulation({ seed }).world("test");
      await sql.run(schema);
      await sql.fresh("SELECT * FROM total, members, labels");
      await sql.start("two");
      const network = new LiveNetwork(node, sql, random);
      const history: State[] = [{ votes: [0, 0, 0], isMember: [true, true, true] }];
      const together = new Together(0, node.simulation.world("client").clock);
      const shown = new Map<string, string>();
      const [wrong, seen] = [[] as string[], [0]];
      const check = (): void => {
        const fits = (state: State): boolean => [...shown].every(([text, rows]) => rows === `${queries[text]!(state)}`);
        const found = history.findIndex((state, index) => index >= seen.at(-1)! && fits(state));
        if (found < 0) wrong.push(`${[...shown.values()].join(" | ")} after commit ${seen.at(-1)}`);
        else if (found > seen.at(-1)!) seen.push(found);
      };
      let lateCount = 0;
      for (const text of Object.keys(queries))
        network.query(text).encoded.follow(
          together.add({ id: 0, query: { name: text } }, (update) => {
            if ("error" in update || update.warning) shown.delete(text);
            else shown.set(text, `${update.rows.map((row) => JSON.parse(row))}`);
            lateCount += Number("warning" in update && update.warning !== undefined);
            queueMicrotask(check);
          }),
        );
      const isLoaded = () =>
        node.until("all queries are live", () => shown.size === Object.keys(queries).length, 60_000);
      for (let round = 0; round < 8; round++) {
        await isLoaded();
        for (let count = 0; count < 12; count++) {
          await write(sql, history, random);
          await node.sleep(count === 11 ? 0 : random.integer(120));
        }
        await network.client.caughtUp(network.client.active.keys());
        await together.whenPublished();
        for (const [text, rows] of shown) assert.equal(rows, `${queries[text]!(history.at(-1)!)}`, text);
        assert.deepEqual(wrong, []);
        if (round === 3) assert.deepEqual([lateCount, seen.length > 10], [0, true], "without faults, no query is late");
        if (round < 3) continue;
        for (const connection of [...network.connections].slice(0, 1)) connection.abort();
        await node.sleep(5000);
      }
      together.close();
      network.client.close();
    },
  );
