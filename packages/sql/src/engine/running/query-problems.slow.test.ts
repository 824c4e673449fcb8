/** Problems that a query raises from their real causes, and what ends them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, FileSystemError, silentLogger, type World } from "@samsa/env";
import { stalledMsMin } from "@samsa/health/problems";
import {
  fromBeginningSession,
  querySortedJsonRows,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import type { SqlService } from "../../serving/service/sql-service.ts";
import { diskFailureMs } from "./disk-failure.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const open = (serviceId: string, world = createRealWorld({ logger: silentLogger })) =>
  openSqlService({ brokers, serviceId, world, stateDirectory: directory, logger: silentLogger });
const codesOf = async ({ problems }: SqlService) => (await problems.list()).map(({ code }) => code).join();
const createStream = (name: string): string =>
  `CREATE STREAM ${name} (n INT) WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='JSON', PARTITIONS=1);`;

test("a division by zero is row-errors until the query is replaced, also while such rows arrive", async () => {
  await using service = await open("errors");
  const execute = (statements: string) => service.execute(statements, fromBeginningSession);
  await execute(`${createStream("counts")} CREATE STREAM shares AS SELECT 100 / n AS share FROM counts;`);
  await using producer = kafka.producer();
  const untilCodes = (expected: string) =>
    waitUntil(async () => {
      await producer.send("counts", { value: '{"n":0}' });
      const isRunning = /RUNNING/.test(JSON.stringify(await execute("SHOW QUERIES;")));
      return isRunning && (await codesOf(service)) === expected;
    });
  await untilCodes("row-errors");
  const replacing = execute("CREATE OR REPLACE STREAM shares AS SELECT 100 / (n + 1) AS share FROM counts;");
  await untilCodes("");
  await replacing;
});

test("with PostgreSQL's expressions such a row stops the query, and its replacement continues there", async () => {
  await using service = await open("stops");
  const properties = new Map(fromBeginningSession.properties).set("samsa.sql.dialect", "postgresql");
  const execute = (statements: string) => service.execute(statements, { ...fromBeginningSession, properties });
  await execute(`CREATE STREAM parts (n int); INSERT INTO parts VALUES (4), (0), (5);
    CREATE STREAM ratios AS SELECT 100 / n AS ratio FROM parts;`);
  await waitUntil(async () => (await codesOf(service)) === "query-failed");
  assert.match(JSON.stringify(await execute("SHOW QUERIES;")), /100 \/ N has failed for a row/);
  await execute("CREATE OR REPLACE STREAM ratios AS SELECT coalesce(100 / nullif(n, 0), -1) AS ratio FROM parts;");
  const rows = () => querySortedJsonRows(service, "SELECT ratio FROM ratios;");
  await waitUntil(async () => (await rows()).length >= 3);
  assert.deepEqual(await rows(), ["[-1]", "[20]", "[25]"]);
});

test("a record that does not fit stops such a query too, until its replacement skips bad records", async () => {
  await using service = await open("unreadable");
  const properties = new Map(fromBeginningSession.properties).set("samsa.sql.dialect", "postgresql");
  const execute = (statements: string) => service.execute(statements, { ...fromBeginningSession, properties });
  const copy = "STREAM copies AS SELECT n FROM numbers;";
  await execute(`CREATE STREAM numbers (n int) WITH (KAFKA_TOPIC = 'numbers', PARTITIONS = 1);
    CREATE STREAM words (n text) WITH (KAFKA_TOPIC = 'numbers');
    INSERT INTO numbers VALUES (1); INSERT INTO words VALUES ('two'); INSERT INTO numbers VALUES (3); COMMIT;
    CREATE ${copy}`);
  await waitUntil(async () => (await codesOf(service)).includes("query-failed"));
  assert.match(
    JSON.stringify(await execute("SHOW QUERIES;")),
    /of numbers cannot be read.*SET samsa.bad.records = skip/,
  );
  properties.set("samsa.bad.records", "skip");
  await execute(`CREATE OR REPLACE ${copy}`);
  const rows = () => querySortedJsonRows(service, "SELECT n FROM copies;");
  await waitUntil(async () => (await rows()).length >= 2);
  assert.deepEqual(await rows(), ["[1]", "[3]"]);
});

test("a bad value stops only the queries that name its column, also in a stream with a timestamp column", async () => {
  await using service = await open("columns");
  const properties = new Map(fromBeginningSession.properties).set("samsa.sql.dialect", "postgresql");
  const execute = (statements: string) => service.execute(statements, { ...fromBeginningSession, properties });
  await execute(`CREATE STREAM sales (id int, cents int, ms bigint) WITH (PARTITIONS = 1, TIMESTAMP = 'ms');
    CREATE STREAM ids AS SELECT id FROM sales; CREATE STREAM dear AS SELECT id FROM sales WHERE cents > 0;`);
  await using producer = kafka.producer();
  for (const [id, cents] of [5, "n/a", 7].entries())
    await producer.send("sales", { value: JSON.stringify({ id, cents, ms: Date.now() }) });
  const rows = () => querySortedJsonRows(service, "SELECT id FROM ids;");
  await waitUntil(async () => (await rows()).at(-1) === "[2]");
  assert.deepEqual(await rows(), ["[0]", "[1]", "[2]"]);
  await waitUntil(async () => (await codesOf(service)) === "query-failed");
  assert.match(JSON.stringify(await execute("SHOW QUERIES;")), /offset 1 in partition 0 of sales cannot be read/);
});

/** Replaces some methods of an object that has private members. */
const overriding = <Target extends object>(target: Target, methods: Partial<Target>): Target =>
  new Proxy(target, {
    get(_, name) {
      const member = Reflect.get(methods, name) ?? Reflect.get(target, name);
      return typeof member === "function" ? member.bind(target) : member;
    },
  });

test("a query whose disk does not respond for a minute is query-stalled until it does", async () => {
  const real = createRealWorld({ logger: silentLogger });
  const disk = Promise.withResolvers<void>();
  let skippedMs = 0;
  const status: World["files"]["status"] = async (path) => {
    if (path.includes("CSAS_COPIED")) await disk.promise;
    return real.files.status(path);
  };
  const clock = overriding(real.clock, { monotonicMs: () => real.clock.monotonicMs() + skippedMs });
  await using service = await open("stalled", overriding(real, { clock, files: overriding(real.files, { status }) }));
  try {
    await service.execute(createStream("clicks"), fromBeginningSession);
    await service.execute("CREATE STREAM copied AS SELECT * FROM clicks;", fromBeginningSession);
    assert.equal(await codesOf(service), "");
    skippedMs = stalledMsMin;
    assert.equal(await codesOf(service), "query-stalled");
  } finally {
    skippedMs = 0;
    disk.resolve();
  }
  await waitUntil(async () =>
    /RUNNING/.test(JSON.stringify(await service.execute("SHOW QUERIES;", fromBeginningSession))),
  );
  skippedMs = stalledMsMin;
  await waitUntil(async () => (await codesOf(service)) === "");
});

test("a stored table and a view whose disk has failed name it beyond their restarts, and while it is full", async () => {
  const real = createRealWorld({ logger: silentLogger });
  const disk = { isFailing: true, usableBytes: 0 };
  let skippedMs = 0;
  const files = overriding(real.files, {
    space: async () => ({ totalBytes: 2 ** 30, usableBytes: disk.usableBytes }),
    async lock(path) {
      if (disk.isFailing && path.endsWith("/lock")) throw new FileSystemError({ code: "EIO", operation: "open", path });
      return real.files.lock(path);
    },
  });
  const clock = overriding(real.clock, { monotonicMs: () => real.clock.monotonicMs() + skippedMs });
  await using service = await open("full", overriding(real, { clock, files }));
  const session = () => ({ properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() });
  const details = async () =>
    (await service.problems.list()).flatMap(({ code, details }) => (code === "state-disk-failed" ? details : []));
  const creating = service.execute(
    `CREATE TABLE notes (id int PRIMARY KEY) WITH (STORED = true);
    CREATE MATERIALIZED VIEW note_count WITH (SHARED = false) AS SELECT count(*) FROM notes;`,
    session(),
  );
  await waitUntil(async () => (await details()).length === 2);
  disk.isFailing = false;
  await creating;
  await waitUntil(async () => !/query-failed/.test(await codesOf(service)));
  disk.usableBytes = 2 ** 29;
  assert.match(`${await details()}`, /has failed: .*EIO/);
  [disk.usableBytes, skippedMs] = [0, diskFailureMs];
  assert.equal((await details())[0], `The disk of the state directory ${directory} is full.`);
  disk.usableBytes = 2 ** 29;
  assert.deepEqual(await details(), []);
});
