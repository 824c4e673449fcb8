/** `samsa sql` in pipes and on a terminal, with a fake server that responds like ksqlDB. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { callSqlCommand, type FakeSqlServer, startFakeSqlServer, startSqlPrompt } from "../testing/call-sql.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-sql-"));
process.env.XDG_STATE_HOME = directory;
let server: FakeSqlServer;
/** The response of the running push query. */
let rows: ServerResponse;

const streams = {
  "@type": "streams",
  statementText: "SHOW STREAMS;",
  warnings: [],
  streams: [{ type: "STREAM", name: "ORDERS", topic: "orders", keyFormat: "KAFKA", valueFormat: "JSON" }],
};
const created = {
  "@type": "currentStatus",
  commandId: "stream/ORDERS/create",
  commandStatus: { status: "SUCCESS", message: "Stream created", queryId: null },
  commandSequenceNumber: 7,
  warnings: [],
};
const header = '{"header":{"queryId":"q","schema":"`ID` BIGINT KEY, `CITY` STRING, `__proto__` DECIMAL(4, 2)"}}';

before(async () => {
  server = await startFakeSqlServer({
    "SHOW STREAMS;": JSON.stringify([streams]),
    "CREATE STREAM orders;": JSON.stringify([created]),
    "SELECT * FROM t;": `[${header},\n{"row":{"columns":[9007199254740993,"Oslo",1.10]}},\n{"row":{"columns":[1,"a\\u001b[2J",null]}}]`,
    "SELECT * FROM t EMIT CHANGES;": (response) => {
      rows = response;
      response.write(`[${header},\n`);
    },
    "SELECT * FROM gone EMIT CHANGES;": `[${header},\n{"row":{"columns":[3,null,null],"tombstone":true}}]`,
    "SELECT DISTINCT * FROM gone EMIT CHANGES;": `[${header},\n{"row":{"columns":[3,"Oslo",1],"tombstone":true}}]`,
    "SELECT * FROM bad;": (response, { url }) =>
      void response.end(
        `[${header}${url === "/query?warnings=true&heartbeats=true" ? ',\n{"warning":"CITY is INTEGER"}' : ""}]`,
      ),
    "SELECT * FROM cities WHERE id = 1;": `[${header}]`,
    "DESCRIBE cities;": JSON.stringify([
      { "@type": "sourceDescription", sourceDescription: { type: "TABLE", writeQueries: [] }, warnings: [] },
    ]),
    "SHOW SECRETS;": (response, { headers }) => {
      response.statusCode = headers.authorization === `Basic ${btoa("mia:se@cret")}` ? 200 : 401;
      response.end('[{"@type":"source_descriptions","sourceDescriptions":[]}]');
    },
    "PRINT gone": (response) => void response.end('key: 1\n{"@type":"generic_error","message":"The topic is gone."}'),
    "PRINT orders": (response) => void response.end('key: 1, value: {"a":1}\nkey: 2\n'),
  });
});

after(async () => {
  await server[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

test("the SQL prompt prints a pull query's table with exact numbers and without raw control characters", async () => {
  const { code, output, stderr } = await callSqlCommand([server.address, "--execute", "SELECT * FROM t;"]);
  assert.deepEqual([code, stderr], [0, ""]);
  assert.equal(
    output,
    [
      "              ID  CITY        __proto__",
      "9007199254740993  Oslo             1.10",
      "               1  a\\u001b[2J       null",
      "",
    ].join("\n"),
  );
});

test("the SQL prompt prints the server's warning about unreadable rows apart from the query's result", async () => {
  const { code, output, stderr } = await callSqlCommand([server.address, "--execute", "SELECT * FROM bad;"]);
  assert.deepEqual([code, output, stderr.trim()], [0, "", "Warning: CITY is INTEGER"]);
});

test("samsa sql --json prints one object per row and one value per statement result", async () => {
  // The encoding in which the Windows shell writes files.
  const script = Buffer.from("\ufeffSELECT * FROM t;\r\nSHOW STREAMS;", "utf16le");
  const { output } = await callSqlCommand([server.address, "--json"], script);
  const [first, , third] = output.split("\n");
  assert.equal(first, '{"ID":9007199254740993,"CITY":"Oslo","__proto__":1.10}');
  assert.deepEqual(JSON.parse(third ?? ""), streams);
});

test("the SQL prompt shows a tombstone in a query result as a deleted row", async () => {
  const statement = "SELECT * FROM gone EMIT CHANGES;";
  const { output } = await callSqlCommand([server.address, "-e", statement]);
  assert.match(output, /\n3 +deleted +deleted\n$/);
  const { output: json } = await callSqlCommand([server.address, "--json", "-e", statement]);
  assert.equal(json, '{"ID":3,"CITY":null,"__proto__":null,"@deleted":true}\n');
  const { output: whole } = await callSqlCommand([server.address, "-e", "SELECT DISTINCT * FROM gone EMIT CHANGES;"]);
  assert.match(whole, /\ndeleted 3 +Oslo +1\n$/);
});

test("a SQL script stops at the first error, and the error names the file", async () => {
  const file = join(directory, "script.sql");
  writeFileSync(file, Buffer.from("\ufeff-- first; this\r\nCREATE STREAM orders;\r\nWHAT; SHOW STREAMS;", "utf16le"));
  const before = server.requests.length;
  const { code, output, stderr } = await callSqlCommand([server.address, "--file", file]);
  assert.deepEqual([code, output, stderr], [1, "Stream created\n", `${file}: line 1:1: what is WHAT;`]);
  const requests = server.requests.slice(before);
  assert.deepEqual(
    requests.map(({ ksql }) => ksql),
    ["\nCREATE STREAM orders;", "\n\nWHAT;"],
    "with their place in the file",
  );
  assert.equal(requests[1]?.commandSequenceNumber, 7, "the server waits until the stream is there");
});

test("the SQL prompt sends properties from SET and variables from DEFINE with each later statement", async () => {
  const script = `SET 'auto.offset.reset'='earliest'; SET 'x'='1'; UNSET 'x'; define City='Oslo'; SHOW STREAMS;`;
  assert.equal((await callSqlCommand([server.address, "--define", "day=1"], script)).code, 0);
  const { streamsProperties, sessionVariables } = server.requests.at(-1) ?? {};
  assert.deepEqual(streamsProperties, { "auto.offset.reset": "earliest" });
  assert.deepEqual(sessionVariables, { day: "1", City: "Oslo" });
  const wrong = await callSqlCommand([server.address], "\n  SET x=1;");
  assert.match(wrong.stderr, /^Line 2, column 7: .*\n {4}SET x=1;\n {8}\^$/);
});

test("a recursive RUN SCRIPT stops at the nesting limit", async () => {
  const file = join(directory, "itself.sql");
  writeFileSync(file, `RUN SCRIPT '${file}';`);
  const { code, stderr } = await callSqlCommand([server.address, "--file", file]);
  assert.equal(code, 1);
  assert.match(stderr, /itself\.sql was not run: scripts are nested more than 20 deep\.$/);
});

test("the SQL prompt shows the lines of PRINT unchanged", async () => {
  const { output } = await callSqlCommand([server.address, "-e", "PRINT orders"]);
  assert.equal(output, 'key: 1, value: {"a":1}\nkey: 2\n');
  const failed = await callSqlCommand([server.address, "-e", "PRINT gone"]);
  assert.deepEqual([failed.code, failed.output, failed.stderr], [1, "key: 1\n", "The topic is gone."]);
});

test("the SQL prompt takes credentials from the server URL", async () => {
  const [, host] = server.address.split("//");
  assert.equal((await callSqlCommand([`http://mia:se%40cret@${host}`, "-e", "SHOW SECRETS;"])).output, "None.\n");
  const { stderr } = await callSqlCommand([server.address, "-e", "SHOW SECRETS;"]);
  assert.match(stderr, /requires a login: --user NAME/);
});

test("the SQL prompt reads the password interactively, from a file or from an environment variable", async (context) => {
  const args = [server.address, "--user", "mia", "-e", "SHOW SECRETS;"];
  assert.match((await callSqlCommand(args)).stderr, /Cannot prompt for the password of mia: set SAMSA_SQL_PASSWORD/);
  const file = join(directory, "password");
  writeFileSync(file, "se@cret\n");
  assert.equal((await callSqlCommand([...args, "--password-file", file])).output, "None.\n");
  assert.match((await callSqlCommand([...args, "-p", "wrong"])).stderr, /rejected the user name or password/);
  const typing = startSqlPrompt(args.slice(0, 3));
  await typing.until("Password of mia:");
  typing.press("se@cret\r");
  await typing.until("sql> ");
  typing.press("SHOW SECRETS;\r");
  await typing.until("None.");
  assert.doesNotMatch(typing.screen, /se@cret/);
  typing.press("exit\r");
  assert.equal(await typing.ended, 0);
  // Deletes the history for the next tests.
  rmSync(join(directory, "samsa"), { recursive: true });
  process.env.SAMSA_SQL_PASSWORD = "se@cret";
  context.after(() => delete process.env.SAMSA_SQL_PASSWORD);
  assert.equal((await callSqlCommand(args)).output, "None.\n");
});

test("a pull query on a non-materialized table prints a one-time hint that it reads the whole topic", async () => {
  const typing = startSqlPrompt([server.address]);
  const statement = "SELECT * FROM cities WHERE id = 1;";
  await typing.until("sql> ");
  typing.press(`${statement}\r`);
  await typing.until("each lookup reads its whole topic");
  await typing.until("sql> ");
  const requests = server.requests.length;
  typing.press(`${statement}\r`);
  await typing.until("0 rows");
  await typing.until("sql> ");
  assert.equal(server.requests.length, requests + 1);
  typing.press("exit\r");
  assert.equal(await typing.ended, 0);
  await callSqlCommand([server.address, "-e", statement]);
  assert.equal(server.requests.length, requests + 2, "scripts ask for nothing else");
  // Deletes the history for the next tests.
  rmSync(join(directory, "samsa"), { recursive: true });
});

test("the SQL prompt prints a one-line error if its address is unreachable or is not a SQL server", async () => {
  const absent = await callSqlCommand(["127.0.0.1:1", "-e", "SHOW STREAMS;"]);
  assert.equal(absent.code, 1);
  assert.match(
    absent.stderr,
    /^No SQL server is listening at http:\/\/127\.0\.0\.1:1\. To start one: .* sql server --/,
  );
});

test("the SQL prompt reads multi-line statements and streams rows; Ctrl-C ends the query, and a second Ctrl-C exits", async () => {
  const typing = startSqlPrompt([server.address], 40);
  await typing.until("sql> ");
  assert.match(typing.screen, /^Connected to http:\S+, version 1\.2, service default_\./);
  typing.press("SELECT *\r");
  await typing.until("   > ");
  typing.press("FROM t EMIT CHANGES;\r");
  await typing.until("CITY");
  rows.write('{"row":{"columns":[1,"a very long name of a city",1.10]}}');
  await typing.until("a very …  1.10\n");
  const closed = once(rows, "close");
  typing.press("\x03");
  await closed;
  await typing.until("1 row\n");
  typing.press("what;\r");
  await typing.until("line 1:1: what is what;\n");
  await typing.until("sql> ");
  typing.press("\x03");
  await typing.until("Press Ctrl-C again to leave");
  await typing.until("sql> ");
  typing.press("\x03");
  assert.equal(await typing.ended, 0);
  assert.equal(readFileSync(join(directory, "samsa/sql-history"), "utf8"), "SELECT * FROM t EMIT CHANGES;\nwhat;\n");
});

test("pasted lines run one by one at the SQL prompt, and earlier input is recalled from history", async () => {
  const typing = startSqlPrompt([server.address]);
  await typing.until("sql> ");
  typing.press("show it;\rSELECT *\rFROM t; DESC");
  await typing.until("line 1:1: what is show it;\nsql> SELECT *\n");
  await typing.until("   > FROM t; DESC");
  typing.press("\t");
  await typing.until("RIBE ");
  typing.press("; -- an end\r");
  await typing.until("2 rows\nline 1:1: what is DESCRIBE ;\n");
  await typing.until("sql> ");
  typing.press("\x1b[A\x1b[A");
  await typing.until("SELECT * FROM t;");
  typing.press("\x03");
  await typing.until("sql> ");
  typing.press("exit\r");
  await typing.ended;
});

test("a SQL script is refused at a statement with invalid UTF-8, unless that is in a comment", async () => {
  const script = Buffer.from("-- K\xf6ln\nSHOW STREAMS;\nINSERT INTO t VALUES ('--K\xf6ln');", "latin1");
  const file = join(directory, "latin1.sql");
  writeFileSync(file, script);
  for (const args of [[], ["--file", file]]) {
    const { output, stderr } = await callSqlCommand([server.address, ...args], script);
    assert.match(output, /ORDERS/);
    assert.match(stderr, /The statement in line 3 has a character that is not UTF-8/);
  }
  assert.match((await callSqlCommand([server.address], "SELECT '\ufffd';")).stderr, /what is SELECT/);
  const comment = Buffer.from("SELECT /* K\xf6ln's */ 1;", "latin1");
  assert.match((await callSqlCommand([server.address], comment)).stderr, /what is SELECT/);
});

test("SPOOL reports a full disk once, and the session continues", { skip: !existsSync("/dev/full") }, async () => {
  const { output, stderr } = await callSqlCommand([server.address], "SPOOL '/dev/full'; SHOW STREAMS; SPOOL OFF;");
  assert.match(stderr, /^The file of SPOOL is incomplete and was closed: ENOSPC.*$/);
  assert.match(output, /ORDERS/);
});

test("the SQL prompt shows rows on a terminal that reports the width 0", async () => {
  const prompt = startSqlPrompt([server.address, "--execute", "SELECT * FROM t;"], 0);
  await prompt.ended;
  await prompt.until("Oslo");
});
