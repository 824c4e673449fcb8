/** Topics are tables in the REST catalog of Iceberg's own tests, which is killed once. DuckDB and pyiceberg read them. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { paths } from "../install.ts";
import { run, startDaemon } from "../processes.ts";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { S3Server } from "./s3-server.ts";
import { openReaders } from "./table-readers.ts";

test("a topic is written as a table in an external catalog, with each record once", {
  timeout: 240_000,
}, async (context) => {
  const [catalogPort = 0, ownPort = 0] = await freePorts(2);
  const setup = await setUpNode();
  context.after(() => removeSetup(setup));
  await using store = await S3Server.start();
  Object.assign(process.env, store.environment, { SAMSA_TABLES_LOGIN: "mia:secret" });
  const catalog = `http://127.0.0.1:${catalogPort}`;
  const libraries = join(paths.icebergCatalog, "libs");
  const startCatalog = async () => {
    const daemon = startDaemon("java", [
      ...["-Xmx400m", "-cp", `${libraries}:${join(libraries, "*")}`],
      ...["IcebergCatalog", String(catalogPort), join(setup.directory, "catalog.db"), "s3://lake/wh"],
      ...["io-impl=org.apache.iceberg.aws.s3.S3FileIO", "s3.path-style-access=true", "client.region=us-east-1"],
      // Two connections can lock each other out of SQLite for ever.
      "clients=1",
      `s3.endpoint=${store.environment.AWS_ENDPOINT_URL}`,
      `s3.access-key-id=${store.environment.AWS_ACCESS_KEY_ID}`,
      `s3.secret-access-key=${store.environment.AWS_SECRET_ACCESS_KEY}`,
    ]);
    await daemon.printed(/catalog started/, 60_000);
    return daemon;
  };
  let daemon = await startCatalog();
  context.after(() => daemon.end("SIGKILL"));
  const broker = await startBroker("samsa", setup, {
    "samsa.tables.location": catalog,
    "samsa.tables.port": String(ownPort),
    "samsa.tables.commit.interval.ms": "500",
  });
  context.after(() => broker.kill());
  const own = `http://127.0.0.1:${ownPort}`;
  const samsa = async (...args: string[]) => {
    const [command, all] = samsaCommand(args);
    return (await run(command, all)).stdout.toString();
  };
  const kafka = new Kafka({ brokers: setup.bootstrap });
  context.after(() => kafka.close());
  const flags = ["--bootstrap-server", setup.bootstrap, "--tables-url", own];
  const state = async () => JSON.parse(await samsa("tables", "orders", "--url", own, "--json"))[0];
  await samsa("topics", "create", "orders", "--table", ...flags);
  // On a busy machine, the catalog's first request takes longer than the command waits.
  while (!(await state().catch(() => undefined))?.uuid);
  await using readers = openReaders();
  const producer = kafka.producer();
  let sent = 0;
  const send = () => producer.send("orders", { value: JSON.stringify({ [`n${sent >> 4}`]: ++sent }) });
  const counts = async (address: string) => {
    const sql = "SELECT count(*)::INT, count(DISTINCT kafka_offset)::INT FROM samsa.kafka.orders";
    const [row] = await readers.query({ engine: "duckdb", catalog: address, sql });
    return row;
  };
  // Samsa's own catalog shows the same table, and commits for each reader. So many commits lead to merged files.
  for (let round = 1; round <= 40; round++) {
    await send();
    assert.deepEqual(await counts(own), [sent, sent]);
  }
  assert.deepEqual(await counts(catalog), [sent, sent]);
  const { files, location } = await state();
  assert(files < 40, `${files} files`);
  assert.match(location, /^s3:\/\/lake\/wh\/kafka\/orders/);

  await daemon.end("SIGKILL");
  for (let round = 1; round <= 20; round++) await send();
  while (!/does not respond/.test((await state()).problem));
  daemon = await startCatalog();
  while ((await state()).lag !== 0);
  const sql = "SELECT count(*)::INT, count(DISTINCT kafka_offset)::INT FROM iceberg";
  const byPyiceberg = () => readers.query({ engine: "pyiceberg", catalog, table: "orders", sql });
  assert.deepEqual(await byPyiceberg(), [[sent, sent]]);

  // An engine partitions and sorts the table by a column that the rebuild creates again.
  const field = { "source-id": 7, transform: "identity" };
  const sorted = { ...field, direction: "asc", "null-order": "nulls-first" };
  const updates = [
    { action: "add-spec", spec: { "spec-id": 1, fields: [{ ...field, name: "n0", "field-id": 1000 }] } },
    { action: "set-default-spec", "spec-id": -1 },
    { action: "add-sort-order", "sort-order": { "order-id": 1, fields: [sorted] } },
    { action: "set-default-sort-order", "sort-order-id": -1 },
  ];
  const body = JSON.stringify({ requirements: [], updates });
  const response = await fetch(`${catalog}/v1/namespaces/kafka/tables/orders`, { method: "POST", body });
  assert(response.ok, await response.text());
  await samsa("tables", "rebuild", "orders", "--yes", "--url", own);
  while ((await state()).lag !== 0);
  assert.deepEqual(await byPyiceberg(), [[sent, sent]]);
});
