/** An issue tracker on SQL servers, for tests of live queries. */

import assert from "node:assert/strict";
import { StreamsNode } from "../streams/streams-node.ts";
import { TableServers } from "./table-servers.ts";

export const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const schema = `CREATE TABLE member_rows (person int, project int, PRIMARY KEY (person, project)) WITH (STORED = false);
  CREATE TABLE issues (id int PRIMARY KEY, project int, modified int) WITH (STORED = true);
  CREATE MATERIALIZED VIEW members AS SELECT * FROM member_rows;
  CREATE INDEX newest ON issues (project, modified DESC);`;

export class Tracker {
  readonly node: StreamsNode;
  readonly servers: TableServers;

  constructor(node: StreamsNode) {
    this.node = node;
    this.servers = new TableServers(node, "memory");
  }

  static play(
    work: (tracker: Tracker) => Promise<void>,
    options?: Parameters<TableServers["start"]>[1],
  ): Promise<void> {
    return StreamsNode.with({}, async (node) => {
      const tracker = new Tracker(node);
      await tracker.servers.start("one", options);
      await tracker.run(schema);
      await work(tracker);
      for (const host of [...tracker.servers.running.keys()]) await tracker.servers.stop(host);
    });
  }

  run(text: string): Promise<void> {
    return this.servers.execute("one", dialect + text);
  }

  /** Resolves when the views have the change, and the runs that it causes have ended. */
  async change(text: string): Promise<void> {
    await this.run(text);
    await this.servers.select("one", "SELECT 1 FROM members, issues LIMIT 1", "on");
    await this.node.sleep(200);
  }

  /** The list gets each different state. */
  follow(sql: readonly string[], values: readonly unknown[] = [], host = "one", timeZone?: string): string[] {
    const states: string[] = [];
    this.servers.on(host).live.follow({ sql, values, timeZone }, (update) => {
      const state =
        "rows" in update ? update.rows.join() + (update.warning ?? "") : `${update.error}: ${update.message}`;
      if (states.at(-1) !== state) states.push(state);
    });
    return states;
  }

  until(states: readonly string[], expected: string | RegExp): Promise<void> {
    const holds = (state = "none"): boolean =>
      typeof expected === "string" ? state === expected : expected.test(state);
    return this.node
      .until("the state", () => holds(states.at(-1)), 120_000)
      .catch(() => assert.fail(`${states.join("; ")} instead of ${expected}`));
  }

  async runCount(host = "one", text = /./): Promise<number> {
    const statements = await this.servers.on(host).live.reports.statements();
    return statements.reduce((sum, each) => sum + (text.test(each.text) ? each.runs : 0), 0);
  }
}
