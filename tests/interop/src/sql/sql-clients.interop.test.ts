/** ksqlDB's clients work with Samsa's SQL server unchanged. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import KsqldbClient from "ksqldb-client";
import { paths } from "../install.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import {
  brokerUnderTest,
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";

let setup: NodeSetup;
let broker: RunningBroker;
let server: Daemon;
let port: number;

before(async () => {
  setup = await setUpNode();
  broker = await startBroker(brokerUnderTest, setup);
  [port = 0] = await freePorts(1);
  const where = ["--port", String(port), "--bootstrap-server", setup.bootstrap];
  const state = ["--state-directory", join(setup.directory, "sql")];
  server = startDaemon(...samsaCommand(["sql", "server", ...where, ...state]));
  await server.printed(/SQL server is ready/, 60_000);
});

after(async () => {
  assert.equal(await server.end("SIGTERM"), 0, server.output());
  await broker.stop();
  removeSetup(setup);
});

test("ksqldb-client creates streams, inserts rows, runs pull and push queries and terminates them", async () => {
  const client = new KsqldbClient({ host: "http://127.0.0.1", port });
  await client.connect();
  const properties = { streamsProperties: { "auto.offset.reset": "earliest" } };
  // This client only sends one statement at a time.
  for (const statement of [
    `CREATE STREAM orders (id VARCHAR KEY, city VARCHAR, cents BIGINT)
      WITH (KAFKA_TOPIC = 'orders', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`,
    "CREATE TABLE turnover AS SELECT city, SUM(cents) AS cents FROM orders GROUP BY city EMIT CHANGES;",
  ]) {
    const { status, error } = await client.executeStatement(statement);
    assert.deepEqual([status, error], [200, undefined]);
  }
  for (const [id, cents] of Object.entries({ a: 500, b: 300 })) {
    const { status, error } = await client.insertInto("orders", { ID: id, CITY: "Oslo", CENTS: cents });
    assert.deepEqual([status, error], [200, undefined]);
  }
  const changes: unknown[] = [];
  const { error } = await client.streamQuery(
    "SELECT city, cents FROM turnover EMIT CHANGES;",
    ({ metadata, rows = [] }) => {
      changes.push(...rows);
      if (changes.length === 2) void client.terminatePushQuery(metadata.queryId);
    },
    properties,
  );
  assert.equal(error, undefined);
  assert.deepEqual(changes, [
    { CITY: "Oslo", CENTS: 500 },
    { CITY: "Oslo", CENTS: 800 },
  ]);
  const { data } = await client.query("SELECT * FROM turnover WHERE city = 'Oslo';");
  assert.deepEqual(data?.rows, [{ CITY: "Oslo", CENTS: 800 }]);
  const refused = await client.query("SELECT * FROM nowhere;");
  assert.match(JSON.stringify(refused.error), /Stream or table NOWHERE does not exist/);
  await client.disconnect();
});

test("ksqldb for Python creates streams, inserts rows and runs queries", async () => {
  const program = join(import.meta.dirname, "../../clients/use_sql.py");
  const { stdout } = await run(paths.python, [program, `http://127.0.0.1:${port}`, "python_orders"]);
  // Python keeps all digits; JSON.parse would round.
  const text = stdout.toString();
  assert.match(text, /"pushed": \[\["a", 9007199254740993\], \["b", 2\]\]/);
  assert.match(text, /"Stream created"/);
  assert.match(text, /"pulled": \[.*\["b", 2\]/);
});

test("a query sent with curl streams its rows as lines", async () => {
  const post = (path: string, body: string) =>
    run("curl", ["-sS", `http://127.0.0.1:${port}${path}`, "--data-binary", body]);
  const create =
    "CREATE STREAM lines (id VARCHAR KEY, price DECIMAL(4, 2)) WITH (KAFKA_TOPIC = 'lines', PARTITIONS = 1, VALUE_FORMAT = 'JSON');";
  assert.match((await post("/ksql", JSON.stringify({ ksql: create }))).stdout.toString(), /"SUCCESS"/);
  const inserted = await post("/inserts-stream", '{"target": "lines"}\n{"id": "a", "price": 1.10}\n');
  assert.equal(inserted.stdout.toString().trim(), '{"status":"ok","seq":0}');
  const rows = await post("/query-stream", JSON.stringify({ sql: "SELECT * FROM lines;" }));
  assert.match(rows.stdout.toString(), /\n\["a",1\.10\]\n$/);
});
