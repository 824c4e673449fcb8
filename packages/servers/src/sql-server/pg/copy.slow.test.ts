/** COPY through the port. */

import assert from "node:assert/strict";
import { after, before, suite, test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { SeededPrng } from "@samsa/env/simulated";
import { bind, execute, message, parse, query, RawPgClient, sync } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const copyDone = message("c");
const copyData = (data: string | Buffer): Buffer => message("d", Buffer.from(data));
/** With their padding, 200 rows are a large load. */
const paddedRows = (ids: readonly number[]): string => ids.map((id) => `${id}\t${"x".repeat(1000)}\n`).join("");
const range = (start: number, length: number): number[] => Array.from({ length }, (_, index) => start + index);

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
    await run("CREATE TABLE wide (id int PRIMARY KEY, body text) WITH (STORED = false)");
    for (let start = 0; start < 3000; start += 300)
      await run(`INSERT INTO wide SELECT n, repeat('x', 2000) FROM generate_series(${start}, ${start + 299}) n`);
    await run("DELETE FROM wide WHERE id = 7; UPDATE wide SET body = 'new' WHERE id = 8");
    assert.match(await client.send(query("SELECT * FROM wide")), /E:53200/);
    const lines = (await exported("COPY (SELECT id, length(body) FROM wide) TO STDOUT")).trim().split("\n");
    const expected = Array.from({ length: 3000 }, (_, id) => `${id}\t${id === 8 ? 3 : 2000}`).toSpliced(7, 1);
    assert.deepEqual(lines.sort(), expected.sort());
  });

  /** Returns the error with its message, or else the command tag with the warnings. */
  async function load(text: string, ...chunks: (string | Buffer)[]): Promise<string> {
    const responses = await client.send(query(text), ...chunks.map(copyData), copyDone);
    return [/(?:E:\w+|COPY \d+)/.exec(responses)?.[0], ...client.reports].join(" ");
  }

  const rowsOf = (select: string): Promise<string> => exported(`COPY (${select}) TO STDOUT`);

  test("an export loads again as it was, in chunks of one byte", async () => {
    for (const [index, options] of [
      "",
      "(FORMAT csv, HEADER)",
      "CSV DELIMITER ';' QUOTE '''' ESCAPE '\\' NULL 'ø'",
    ].entries()) {
      await run(`CREATE TABLE notes${index} (id int PRIMARY KEY, "Body" text)`);
      const bytes = Buffer.from(await exported(`COPY notes TO STDOUT ${options}`));
      const chunks = Array.from(bytes, (byte) => Buffer.of(byte));
      assert.equal(await load(`BEGIN; COPY notes${index} FROM STDIN ${options}; COMMIT`, ...chunks), "COPY 4");
      assert.equal(
        await rowsOf(`SELECT * FROM notes${index} ORDER BY id`),
        await rowsOf("SELECT * FROM notes ORDER BY id"),
      );
    }
  });

  test("a binary export of each type loads again as it was, in chunks of one byte and in a large load", async () => {
    const columns = `id int PRIMARY KEY, a smallint, b bigint, c real, d float8, e numeric(6, 2), f numeric, g varchar(3),
      h char(3), i bytea, j date, k time(3), l timestamp, m timestamptz, n interval, o uuid, p jsonb, q json, r bool,
      s int[], t text[], u mood, v text`;
    await run(`CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TABLE kinds (${columns}); SET TimeZone = 'Asia/Tokyo'`);
    await run(`INSERT INTO kinds VALUES (1, -2, 9007199254740993, 0.1, 1e300, -12.5, 0.000123, 'ü', 'a', '\\x00ff',
      '1999-12-31', '12:00:00.123', '2026-01-02 03:04:05.678901', '2026-01-02 03:04:05Z', '1 mon -2 days 3 s',
      gen_random_uuid(), '{"b": 1, "a": [null]}', '{"b":  1}', true, '{1,NULL}', '{}', 'glad', '');
      INSERT INTO kinds (id) VALUES (2)`);
    for (const [table, chunkBytes] of [
      ["small_kinds", 1],
      ["large_kinds", 50_001],
    ] as const) {
      await run(`CREATE TABLE ${table} (${columns}); COPY kinds TO STDOUT BINARY`);
      const bytes = Buffer.concat(client.copyData);
      const starts = range(0, Math.ceil(bytes.length / chunkBytes)).map((index) => index * chunkBytes);
      const chunks = starts.map((start) => bytes.subarray(start, start + chunkBytes));
      assert.match(await load(`COPY ${table} FROM STDIN (FORMAT binary)`, ...chunks), /^COPY \d+$/);
      assert.equal(await rowsOf(`SELECT * FROM ${table} ORDER BY id`), await rowsOf("SELECT * FROM kinds ORDER BY id"));
      if (chunkBytes === 1)
        await run("INSERT INTO kinds (id, v) SELECT n, repeat('y', 40000) FROM generate_series(3, 9) n");
    }
    await run("RESET TimeZone");
  });

  test("the binary format of a type that is passed through is not taken for its text", async () => {
    await run("CREATE TABLE cards (address macaddr, owner citext); COPY (SELECT 'DESTB0') TO STDOUT BINARY");
    const bytes = Buffer.concat(client.copyData);
    assert.match(await load("COPY cards (address) FROM STDIN BINARY", bytes), /E:0A000 .*format of macaddr/);
    assert.equal(await load("COPY cards (owner) FROM STDIN BINARY", bytes), "COPY 1");
  });

  test("cut or invalid binary data names its row and column, and loads nothing", async () => {
    await run("CREATE TABLE packed (id int PRIMARY KEY, name varchar(2), price numeric(4, 2))");
    const signature = "5047434f50590aff0d0a00";
    const header = `${signature}0000000000000000`;
    const [id, none] = ["0000000400000002", "ffffffff"];
    const first = `${header}00030000000400000001${none}${none}`;
    const loadHex = (hex: string) => load("COPY packed FROM STDIN BINARY", Buffer.from(hex, "hex"));
    for (const [hex, expected] of [
      ["", /E:22P04 .*ends within its header/],
      ["310961", /E:22P04 .*does not begin with PGCOPY/],
      [`${signature}0001000000000000`, /E:22P04 .*flags/],
      [`${signature}00000000ffffffff`, /E:22P04 .*invalid length/],
      [`${first}00`, /E:22P04 .*Line 2: The data ends within the row/],
      [`${first}0003${id}00000002`, /E:22P04 .*Line 2: The data ends within the row/],
      [`${first}0002`, /E:22P04 .*Line 2: The row has 2 values for 3 columns/],
      [`${first}0003fffffffe`, /E:22P04 .*Line 2, column id: .* invalid length -2/],
      [`${first}0003${id}7fffffff`, /E:54000 .*Line 2: A row can have at most/],
      [`${first}0003${none}${none}${none}`, /E:23502 .*Line 2, column id/],
      [`${first}00030000000102${none}${none}`, /E:22P03 .*column id: The value has 1 bytes instead of 4/],
      [`${first}0003${id}00000001ff${none}`, /E:22021 .*column name/],
      [`${first}0003${id}00000003616263${none}`, /E:22001 .*column name/],
      [`${first}0003${id}${none}0000000100`, /E:22P03 .*column price: The value is too short/],
      [`${first}0003${id}${none}0000000a00010000000000000064`, /E:22003 .*column price/],
      [first + first.slice(header.length), /E:23505 .*Line 2: Duplicate key/],
      [`${first}ffff00`, /E:22P04 .*Data follows the trailer/],
    ] as const)
      assert.match(await loadHex(hex), expected);
    assert.equal(await rowsOf("SELECT * FROM packed"), "");
    // It has an extension in its header, and no trailer.
    assert.equal(await loadHex(`${signature}0000000100000002abcd${first.slice(header.length)}`), "COPY 1");
  });

  test("a load has the defaults, serial numbers and time zone of an INSERT, also in a stored table", async () => {
    await run(`CREATE TABLE items (id serial PRIMARY KEY, price numeric(4,1), at timestamptz, tags text[], unit text DEFAULT 'kg')
      WITH (STORED = true); SET TIME ZONE 'Asia/Tokyo'`);
    const text = "COPY items (price, at, tags) FROM STDIN";
    const messages = [
      parse("", text),
      bind("", ""),
      execute(),
      sync,
      copyData('1.25\t2026-01-01 09:00\t{a,"b c"}'),
      copyDone,
      sync,
    ];
    assert.equal(await client.send(...messages), "1 2 G C:COPY 1 Z:I");
    await run("RESET TIME ZONE");
    assert.equal(await load(text, `2\t\\N\t{${"x".repeat(1000)}}\n`.repeat(200)), "COPY 200");
    assert.equal(await rowsOf("SELECT * FROM items WHERE id = 1"), '1\t1.3\t2026-01-01 00:00:00+00\t{a,"b c"}\tkg\n');
    assert.equal(await rowsOf("SELECT count(*), max(id) FROM items"), "201\t201\n");
  });

  test("files of spreadsheets load, or get a message that names the line and the cause", async () => {
    await run("CREATE TABLE prices (id int, name varchar(5) NOT NULL, price numeric)");
    const cases: [options: string, data: string | Buffer, outcome: RegExp][] = [
      ["CSV HEADER", '\ufeffID,Name,Price\r\n1,"a\r\nb",1.5\r\n\r\n', /^COPY 1$/],
      ["CSV", "\ufeff1,a,1\r2,b,2\r", /^COPY 2$/],
      ["CSV ENCODING 'WIN1252'", Buffer.from("1,\x80,1\n\\.\n", "latin1"), /^COPY 1$/],
      ["CSV", Buffer.from("1,\xe9,1\n", "latin1"), /22021 Line 1, column name: .* ENCODING/],
      ["CSV", Buffer.from("\ufeff1,a,1\n", "utf16le"), /22021 Line 1: .* UTF-16/],
      ["CSV", "id,name,price\n", /22P02 Line 1, column id: .* Add the option HEADER/],
      ["CSV HEADER", "Prices\nid,name,price\n", /Line 2, column id: .* only be in the first line/],
      ["CSV HEADER", "price,name,id\n1,a,1\n", /22P04 Line 1: .* \(price, name, id\)/],
      ["CSV", "1;a;1,5\n", /22P04 Line 1, column price: .* DELIMITER ';'/],
      ["", "1,a,1\n", /22P04 .* FORMAT csv, DELIMITER ','/],
      ["CSV", '1,"a\nb",1\n2,b,"1,5"\n', /22P02 Line 3, column price: .* decimal point/],
      ["CSV", "1,a,1\n,,\n", /23502 Line 2, column name: .* row is empty/],
      ["CSV", "1,a,1,,\n", /22P04 Line 1: .* empty columns/],
      ["CSV HEADER", "id,name,price,note\n1,a,1,b\n", /22P04 Line 2: .* So has the header/],
      ["CSV", "1,longer,1\n", /22001 Line 1, column name/],
      ["CSV", '1,a,1\n2,"b,2\n', /22P04 Line 2: A quote is not closed/],
      ["", "1\ta\t1\n2\tb\rc\t2\n", /22P04 Line 2: .* carriage return/],
    ];
    for (const [options, data, outcome] of cases)
      assert.match(await load(`COPY prices FROM STDIN ${options}`, data), outcome);
    assert.equal(await rowsOf("SELECT name FROM prices ORDER BY 1"), "a\na\\r\\nb\nb\n€\n");
  });

  test("a bad row or a duplicate key loads nothing, in a small load, a large one and a transaction", async () => {
    await run("CREATE TABLE keyed (id int PRIMARY KEY, body text); INSERT INTO keyed VALUES (0, ''), (1, '')");
    await run("DELETE FROM keyed WHERE id = 1");
    for (const count of [5, 200]) {
      const [text, rows, last] = ["COPY keyed FROM STDIN", paddedRows(range(1, count)), `Line ${count + 1}`];
      assert.match(await load(text, rows, "x\ty\n"), new RegExp(`22P02 ${last}, column id`));
      assert.match(await load(text, rows, "2\ty\n"), new RegExp(`23505 ${last}: .* id = 2: line 2 has it too`));
      assert.match(await load(text, rows, "0\ty\n"), new RegExp(`23505 ${last}: .* id = 0: such a row exists`));
      assert.equal(await client.send(query(text), copyData(rows), message("f", "stop")), "G E:57014 Z:I");
      assert.equal(await load(`BEGIN; ${text}`, rows), `COPY ${count}`);
      assert.equal(await rowsOf("SELECT count(*) FROM keyed"), `${count + 1}\n`);
      await run("ROLLBACK");
    }
    assert.equal(await rowsOf("SELECT count(*) FROM keyed"), "1\n");
  });

  test("a load with more keys than fit in memory finds each duplicate", async () => {
    await run("CREATE TABLE long (id text PRIMARY KEY)");
    const rowOf = (id: number): string => `${String(id).padEnd(2000, "x")}\n`;
    const rows = range(0, 2500).map(rowOf).join("");
    for (const id of [1, 2]) assert.match(await load("COPY long FROM STDIN", rows, rowOf(id)), /23505 Line 2501/);
    assert.equal(await load("BEGIN; COPY long FROM STDIN", rows), "COPY 2500");
    assert.equal(await rowsOf("SELECT count(*) FROM long"), "2500\n", "the loaded rows need no memory");
    await run("ROLLBACK");
    assert.equal(await load("COPY long FROM STDIN", rows), "COPY 2500");
  });

  for (const stored of [false, true])
    test(`large loads in a transaction keep their order among its writes and savepoints (stored: ${stored})`, async () => {
      const name = `mixed_${stored}`;
      const copy = `COPY ${name} FROM STDIN`;
      await run(`CREATE TABLE ${name} (id serial PRIMARY KEY, body text) WITH (STORED = ${stored})`);
      await run(`INSERT INTO ${name} VALUES (1, 'old'), (999, 'old'); DELETE FROM ${name} WHERE id = 999`);
      await run(`BEGIN; TRUNCATE ${name}; INSERT INTO ${name} VALUES (0, 'own')`);
      assert.equal(await load(copy, paddedRows([...range(1, 199), 2000])), "COPY 200");
      await run(`UPDATE ${name} SET body = 'new' WHERE id = 2; DELETE FROM ${name} WHERE id = 3; SAVEPOINT s`);
      for (const id of [0, 4]) {
        assert.match(await load(copy, paddedRows([...range(300, 200), id])), /23505 Line 201/);
        await run("ROLLBACK TO s");
      }
      assert.match(await client.send(query(`INSERT INTO ${name} VALUES (5, '')`)), /E:23505/);
      assert.equal(await load(`ROLLBACK TO s; ${copy}`, paddedRows(range(300, 200))), "COPY 200");
      assert.equal(await load(`ROLLBACK TO s; ${copy}`, paddedRows([3, ...range(600, 199)])), "COPY 200");
      await run(`INSERT INTO ${name} (body) VALUES ('next')`);
      const summary = `SELECT count(*), max(id), count(*) FILTER (WHERE length(body) = 1000) FROM ${name}`;
      assert.equal(await rowsOf(summary), "401\t2001\t398\n");
      using other = await RawPgClient.open(port);
      assert.match(await other.send(query(`SET samsa.fresh = on; SELECT body FROM ${name}`)), /T D:old C/);
      await run("COMMIT");
      assert.equal(await rowsOf(summary), "401\t2001\t398\n");
    });

  test("a transaction adds a primary key to the rows that it has loaded, as a dump does", async () => {
    await run("BEGIN; CREATE TABLE few (id serial, body text); CREATE TABLE many (id serial, body text)");
    assert.equal(await load("COPY few FROM STDIN", "1\ta\n2\tb\n"), "COPY 2");
    assert.equal(await load("COPY many FROM STDIN", paddedRows(range(1, 200))), "COPY 200");
    await run("UPDATE many SET body = 'new' WHERE id = 1; DELETE FROM many WHERE id = 2");
    await run("ALTER TABLE few ADD PRIMARY KEY (id); ALTER TABLE many ADD PRIMARY KEY (id)");
    await run("INSERT INTO few (body) VALUES ('c'); COMMIT; INSERT INTO many (body) VALUES ('last')");
    assert.equal(await rowsOf("SELECT * FROM few ORDER BY id"), "1\ta\n2\tb\n3\tc\n");
    assert.equal(await rowsOf("SELECT count(*) FROM many"), "200\n");
    assert.equal(await rowsOf("SELECT * FROM many WHERE id IN (1, 2, 201) ORDER BY id"), "1\tnew\n201\tlast\n");
    await run("CREATE TABLE twice (id int)");
    const addKey = "ALTER TABLE twice ADD PRIMARY KEY (id)";
    for (const [before, code] of [
      ["BEGIN; INSERT INTO twice VALUES (1), (1)", "23505"],
      ["BEGIN; INSERT INTO twice VALUES (1); SAVEPOINT s", "0A000"],
      ["INSERT INTO twice VALUES (1); COMMIT; BEGIN; INSERT INTO twice VALUES (2)", "0A000"],
    ]) {
      assert.match(await client.send(query(`${before}; ${addKey}`)), new RegExp(`E:${code}`));
      await run("ROLLBACK");
    }
  });

  test("an identity begins at its START, which a dump adds later, and continues after the loaded rows", async () => {
    await run(`CREATE TABLE invoices (id int NOT NULL, body text);
      ALTER TABLE invoices ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (START WITH 5000 INCREMENT BY 1 NO MINVALUE)`);
    assert.equal(await load("COPY invoices (body) FROM STDIN", `${"x".repeat(1000)}\n`.repeat(200)), "COPY 200");
    await run("ALTER TABLE invoices ADD PRIMARY KEY (id); INSERT INTO invoices (body) VALUES ('')");
    assert.equal(await rowsOf("SELECT min(id), max(id), count(*) FROM invoices"), "5000\t5200\t201\n");
    assert.equal(await load("COPY invoices FROM STDIN", "7\town number\n"), "COPY 1");
    const stepped = "CREATE TABLE odd (id int GENERATED ALWAYS AS IDENTITY (INCREMENT BY 2))";
    assert.match(await client.send(query(stepped)), /^E:/);
  });

  test("a serial column continues above setval and RESTART, also on another server", async () => {
    await run(`CREATE TABLE tickets (id int NOT NULL, body text);
      ALTER TABLE tickets ALTER id SET DEFAULT nextval('public."Old_seq"'::regclass)`);
    assert.equal(await load("BEGIN; COPY tickets FROM STDIN", paddedRows(range(2801, 200))), "COPY 200");
    const setval = "SELECT setval(pg_get_serial_sequence('tickets', 'id'), max(id) + 10) FROM tickets";
    assert.match(await run(setval), /D:3010 C/);
    await run("ALTER TABLE tickets ADD PRIMARY KEY (id); COMMIT");
    const insert = "INSERT INTO tickets (body) VALUES ('') RETURNING id";
    for (const [statement, id] of [
      ["ALTER SEQUENCE IF EXISTS unused_seq RESTART WITH 9000", 3011],
      [`SELECT pg_catalog.setval('public."Old_seq"', 4000, false)`, 4000],
      ['ALTER SEQUENCE IF EXISTS "Old_seq" RESTART WITH 5000', 5000],
      ["ALTER TABLE tickets ALTER id RESTART WITH 6000", 6000],
      [`SELECT setval('"Old_seq"', 1)`, 6001],
      [`SELECT setval('"Old_seq"', 6999); CREATE OR REPLACE TABLE tickets (id serial PRIMARY KEY, body text)`, 7000],
    ] as const)
      assert.match(await run(`${statement}; ${insert}`), new RegExp(`D:${id} C:INSERT`), statement);
    assert.match(await client.send(query("ALTER TABLE tickets ALTER body RESTART")), /E:55000/);
    const later = `SELECT setval('"Old_seq"', 7010)`;
    assert.match(await client.send(query(`BEGIN READ ONLY; ${later}`)), /E:25006/);
    await run(`ROLLBACK; ${later}`);
    using other = await RawPgClient.open((await ports.open()).port);
    assert.match(await other.send(query(insert)), /D:7011 C/);
  });

  test("a load whose client sends nothing ends at its statement_timeout", async () => {
    const responses = await client.send(query("SET statement_timeout = 200; COPY keyed FROM STDIN"));
    assert.match(responses, /E:57014 Z:I$/);
    using other = await RawPgClient.open(port);
    assert.equal(await other.send(copyData("late\n"), copyDone, query("SELECT 1")), "T D:1 C:SELECT 1 Z:I");
    client[Symbol.dispose]();
    client = await RawPgClient.open(port);
  });

  test(`damaged data ends only its statement, and loads all rows or none (seed ${testSeed})`, async () => {
    await run(
      "CREATE TABLE damaged (n int, body text, at timestamptz, tags int[], meta jsonb, bytes bytea, price numeric)",
    );
    await run(String.raw`INSERT INTO damaged
      SELECT n, E'a,"\n\\ü', '2026-01-31 10:00:00.5', '{1,NULL}', '{"a": [1]}', '\x00', 1.5 FROM generate_series(1, 3) n`);
    const sorted = "COPY (SELECT * FROM damaged ORDER BY n) TO STDOUT";
    const samples = [await exported(sorted), await exported(`${sorted} CSV`)];
    const random = new SeededPrng(testSeed);
    const pieces = ["", '"', "\\", "\n", "\r", "\t", ",", "\0", "\xff", "{", "\\.\n", "9".repeat(400)];
    let [count, failures] = [3, 0];
    for (let round = 0; round < Number(process.env.SAMSA_ROUNDS ?? 150); round++) {
      const text = Buffer.from(samples[round % 2] ?? "").toString("latin1");
      const at = random.integer(text.length);
      const damaged = text.slice(0, at) + pieces[random.integer(pieces.length)] + text.slice(at + random.integer(4));
      const outcome = await load(`COPY damaged FROM STDIN ${round % 2 ? "CSV" : ""}`, Buffer.from(damaged, "latin1"));
      assert.match(outcome, /^(?:COPY \d+|E:(?:22|54|0A)\w+ Line \d+)/, `${JSON.stringify(damaged)}: ${outcome}`);
      if (outcome.startsWith("E")) failures++;
      else count += Number.parseInt(outcome.slice(5), 10);
    }
    assert(failures > 20 && count > 3);
    assert.equal(await rowsOf("SELECT count(*) FROM damaged"), `${count}\n`);
  });
});
