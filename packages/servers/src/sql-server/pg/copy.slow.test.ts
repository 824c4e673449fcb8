/** COPY through the port. The suite `sql-copy` compares it with PostgreSQL. */

import assert from "node:assert/strict";
import { after, before, suite, test } from "node:test";
import { bind, execute, parse, query, RawPgClient, sync } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

suite("COPY", () => {
  let ports: Awaited<ReturnType<typeof startPgPorts>>;
  let port: number;
  let client: RawPgClient;
  before(async () => {
    ports = await startPgPorts({ queryBytesMax: 4 * 1024 * 1024 });
    ({ port } = await ports.open());
    client = await RawPgClient.open(port);
  });
  after(async () => {
    client[Symbol.dispose]();
    await ports.close();
  });

  async function run(text: string, ...further: Buffer[]): Promise<string> {
    const responses = await client.send(query(text), ...further);
    assert.doesNotMatch(responses, /E:/, client.reports.join());
    return responses;
  }

  async function exported(text: string): Promise<string> {
    await run(text);
    return Buffer.concat(client.copyData).toString();
  }

  test("an export escapes text, quotes CSV, and has one message for each row", async () => {
    await run(String.raw`CREATE TABLE notes (id int PRIMARY KEY, "Body" text);
      INSERT INTO notes VALUES (1, E'a\tb\\\n'), (2, ''), (3, NULL), (4, 'ü,"')`);
    const sorted = "(SELECT * FROM notes ORDER BY id)";
    assert.equal(await run("COPY public.notes TO STDOUT"), "H d d d d c C:COPY 4 Z:I");
    assert.equal(await exported(`COPY ${sorted} TO STDOUT`), '1\ta\\tb\\\\\\n\n2\t\n3\t\\N\n4\tü,"\n');
    assert.equal(await exported(`COPY ${sorted} TO STDOUT CSV HEADER`), 'id,Body\n1,"a\tb\\\n"\n2,""\n3,\n4,"ü,"""\n');
    assert.match(await exported(`COPY notes (id) TO STDOUT (FORMAT csv, FORCE_QUOTE *)`), /^(?:"\d"\n){4}$/);
    assert.equal(await exported("COPY (SELECT 1 AS a WHERE false) TO STDOUT (HEADER)"), "a\n");
  });

  test("a binary export has its header in the first row, and its trailer in a message of its own", async () => {
    const text = `COPY (SELECT 7, NULL::text) TO STDOUT (FORMAT "binary")`;
    assert.equal(await client.send(parse("", text), bind("", ""), execute(), sync), "1 2 H d d c C:COPY 1 Z:I");
    assert.deepEqual(
      client.copyData.map((piece) => piece.toString("hex")),
      ["5047434f50590aff0d0a000000000000000000" + "0002" + "0000000400000007" + "ffffffff", "ffff"],
    );
  });

  test("files and programs of the server, and invalid options, are refused by name", async () => {
    for (const [text, code, reason] of [
      ["COPY notes TO '/tmp/notes.csv'", "0A000", /a file of the server .* \\copy/],
      ["COPY notes FROM PROGRAM 'true'", "0A000", /a program of the server/],
      ["COPY notes TO STDOUT (QUOTE '|')", "0A000", /QUOTE needs FORMAT csv/],
      ["COPY notes TO STDOUT (DELIMITER '\\t')", "22023", /A tab is E'\\t'/],
      ["COPY missing TO STDOUT", "42P01", /missing/],
    ] as const) {
      assert.equal(await client.send(query(text)), `E:${code} Z:I`, text);
      assert.match(client.reports.join(), reason);
    }
  });

  test("a table that is too large for a SELECT is exported with each current row once", async () => {
    await run("CREATE TABLE wide (id int PRIMARY KEY, body text)");
    for (let start = 0; start < 3000; start += 300)
      await run(`INSERT INTO wide SELECT n, repeat('x', 2000) FROM generate_series(${start}, ${start + 299}) n`);
    await run("DELETE FROM wide WHERE id = 7; UPDATE wide SET body = 'new' WHERE id = 8");
    assert.match(await client.send(query("SELECT * FROM wide")), /E:53200/);
    const lines = (await exported("COPY (SELECT id, length(body) FROM wide) TO STDOUT")).trim().split("\n");
    const expected = Array.from({ length: 3000 }, (_, id) => `${id}\t${id === 8 ? 3 : 2000}`).toSpliced(7, 1);
    assert.deepEqual(lines.sort(), expected.sort());
  });
});
