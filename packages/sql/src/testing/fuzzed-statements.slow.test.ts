/**
 * Every text is either planned or refused with a position, and quickly. The suite damaged-requests runs 100,000 of
 * them.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { SqlError } from "../common/parser/sql-error.ts";
import { planStatements, randomFuzzedStatement } from "./fuzzed-statements.ts";
import { validStatements } from "./valid-statements.ts";

const count = Number(process.env.SAMSA_DAMAGED ?? 2_000);
/** CPU time for one text. Most need less than a millisecond. */
const responseMsMax = 1_000;

test("the seed statements of the SQL fuzzer are valid", () => {
  for (const text of validStatements) planStatements(text);
});

test(`${count} fuzzed statements are either planned or rejected with a position`, (context) => {
  const { random } = createSimulation({ seed }).world("damages");
  let refused = 0;
  for (let number = 0; number < count; number++) {
    const text = randomFuzzedStatement(random);
    const before = process.cpuUsage();
    try {
      planStatements(text);
    } catch (error) {
      refused++;
      if (!(error instanceof SqlError)) throw new Error(`Text ${number} fails: ${text}`, { cause: error });
      const line = text.split("\n")[error.line - 1];
      assert(line !== undefined && error.column >= 1 && error.column <= line.length + 1, error.message);
    }
    const { user, system } = process.cpuUsage(before);
    assert((user + system) / 1000 < responseMsMax, `Text ${number} takes ${user / 1000} ms: ${text}`);
  }
  context.diagnostic(`${refused} are refused`);
  assert(refused < count, "some are still right");
});

test("a statement with thousands of columns is planned quickly", () => {
  const names = Array.from({ length: 5_000 }, (_, number) => `c${number}`);
  const stream = `CREATE STREAM wide (${names.join(" INT, ")} INT) WITH (KAFKA_TOPIC='wide', FORMAT='JSON');`;
  const before = process.cpuUsage();
  planStatements(`${stream} SELECT ${names.join()} FROM wide EMIT CHANGES; SELECT * FROM wide EMIT CHANGES;`);
  assert(process.cpuUsage(before).user / 1000 < responseMsMax);
});
