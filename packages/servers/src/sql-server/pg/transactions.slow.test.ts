/** What a transaction undoes: that of BEGIN, and that of a text with several statements. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { query, RawPgClient } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const ports = await startPgPorts();
const { port } = await ports.open();
const [client, other] = [await RawPgClient.open(port), await RawPgClient.open(port)];
after(async () => {
  for (const each of [client, other]) each[Symbol.dispose]();
  await ports.close();
});

/** Returns the rows and the SQLSTATEs. */
async function run(text: string, own = client): Promise<string> {
  return (await own.send(query(text))).match(/(?<=D:)\S+|E:\w+/g)?.join(" ") ?? "";
}

test("a text is one transaction, whatever stands between its writes", async () => {
  await run("CREATE TABLE accounts (id int PRIMARY KEY, cents int); INSERT INTO accounts VALUES (1, 100)");
  await run("CREATE MATERIALIZED VIEW total AS SELECT sum(cents) FROM accounts");
  const debit = "UPDATE accounts SET cents = cents - 30";
  for (const first of [debit, `WITH unused AS (SELECT 1) ${debit}`])
    assert.equal(await run(`${first}; SELECT cents FROM accounts; SHOW jit; SELECT 1 / 0`), "70 off E:22012");
  assert.equal(await run(`${debit}; SELECT * FROM total; ${debit}`), "E:0A000");
  assert.equal(await run("SELECT cents FROM accounts", other), "100");
  assert.equal(await run(`${debit}; SELECT * FROM total; SELECT * FROM total`), "70 70");
  assert.equal(await run("SET LOCAL jit = on; SHOW jit"), "on");
  assert.equal(await run("SHOW jit"), "off");
});
