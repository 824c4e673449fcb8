/** The anomalies of Kleppmann's Hermitage at READ COMMITTED, on a stored table. The results are those of PostgreSQL. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { isolationCases, playIsolationCase } from "./isolation-cases.ts";
import { WritingServers } from "./writing-servers.ts";

test("Hermitage's cases have PostgreSQL's outcomes, with the sessions on two servers", () =>
  new WritingServers(testSeed).play(async (servers) => {
    await servers.define("CREATE TABLE stock (id int PRIMARY KEY, n int) WITH (STORED = true, PARTITIONS = 2)");
    const outcomes = async (name: string, steps: string, settings: readonly string[]): Promise<void> => {
      const sessions = ["one", "two", "one"].map((host) => servers.connect(host));
      for (const sql of sessions) for (const text of settings) await sql(text);
      assert.equal(await playIsolationCase(steps, sessions, () => sleep(servers.clock, 500)), steps, name);
    };
    for (const [name, steps] of Object.entries(isolationCases))
      await outcomes(name, steps, ["SET samsa.recheck_rows = on"]);
    // By default the whole DELETE runs again, so it also finds the row that matches only now.
    for (const [name, steps] of Object.entries(isolationCases))
      await outcomes(name, name.includes("in a write") ? steps.replace("n = 60 → 1|60", "n = 60") : steps, []);
  }));
