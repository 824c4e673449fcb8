/** `addToOutbox` with each library, and the connector that delivers its rows. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import {
  addToOutbox,
  int32,
  json,
  type Kafka,
  type OutboxCancellation,
  type OutboxEvent,
  type OutboxJob,
  outboxStatements,
} from "@samsa/client";
import { outboxGrants } from "@samsa/client/internals";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { type CopiedDatabase, eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";
import { readTopicRecords } from "./topic-values.ts";

const cases = new Map<string, DatabaseCase>();
const orders = "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1);";
const schema = orders + outboxStatements.join("\n");

const copy = (shop: CopiedDatabase, settings: Record<string, string> = {}) =>
  shop.request("PUT", "/config", { "connector.class": "postgresql", url: shop.url, ...settings });

async function connect(shop: CopiedDatabase) {
  const client = new (createRequire(`${paths.builders}/`)("pg").Client)(shop.url);
  await client.connect();
  return Object.assign(client as { query(text: string): Promise<unknown> }, {
    [Symbol.asyncDispose]: () => client.end(),
  });
}

async function add(
  shop: CopiedDatabase,
  ...messages: readonly (OutboxJob | OutboxEvent | OutboxCancellation)[]
): Promise<string[]> {
  await using client = await connect(shop);
  const ids: string[] = [];
  await client.query("BEGIN");
  for (const message of messages) ids.push(await addToOutbox(client, message));
  await client.query("COMMIT");
  return ids;
}

const untilValues = (kafka: Kafka, topic: string, expected: readonly unknown[]) =>
  eventually(async () =>
    assert.deepEqual(
      (await readTopicRecords(kafka, topic)).map(({ value }) => JSON.parse(String(value))),
      expected,
    ),
  );

const untilHealthy = (shop: CopiedDatabase) =>
  eventually(async () => assert.match(await shop.status(), /^(?!.*trace).*RUNNING.*RUNNING/));

cases.set("each library adds a job only if its transaction commits", async (create, { kafka }) => {
  const shop = await create(schema);
  const program = join(import.meta.dirname, "../../clients/tools/outbox.mjs");
  const ids: string[] = [];
  const libraries = [
    ["pg", paths.builders],
    ["function", paths.builders],
    ["postgres.js", paths.builders],
    ["Drizzle", paths.builders],
    ["Drizzle", paths.nextBuilders],
    ["Kysely", paths.builders],
    ["Knex", paths.orms],
    ["TypeORM", paths.orms],
    ["Prisma", paths.prisma],
    ["Prisma 7", paths.orms],
  ];
  const { stdout } = await run(process.execPath, [program, shop.url, JSON.stringify(libraries)]);
  for (const outcomes of JSON.parse(String(stdout))) {
    const { committed, rolledBack, overtaken, outside, late, missing } = outcomes;
    const said = JSON.stringify(outcomes);
    assert.match(committed, /^[\da-f-]{36}$/, said);
    assert.deepEqual([rolledBack, overtaken], ["declined", "declined"], said);
    assert.notEqual(late, "added", said);
    for (const each of outside) assert.match(each, /so the row would commit by itself/, said);
    assert.match(missing, /has no table samsa_outbox.messages. Create it in a migration/, said);
    ids.push(committed);
  }
  await copy(shop, { "outbox.topics": "mails" });
  const jobs: unknown[] = [];
  const mails = kafka.queue("mails");
  const working = mails.work(({ id, value, headers }) => jobs.push([id, value, String(headers.tenant), headers.raw]), {
    concurrency: 1,
  });
  const expected = ids.map((id) => [id, { text: "it's $1 \\ ? \0 ø" }, "a'b", Buffer.of(0, 255)]);
  await eventually(async () => assert.deepEqual(jobs, expected));
  await Promise.all([mails.close(), working]);
  assert.equal((await shop.sql.unsafe("SELECT FROM samsa_outbox.messages")).length, libraries.length);
});

cases.set("a mail does not wait for another queue's import, which keeps its order", async (create, { kafka }) => {
  const shop = await create(schema);
  const [imports, mails] = [`${shop.name}.import`, `${shop.name}.mails`];
  await shop.sql`INSERT INTO samsa_outbox.messages (kind, topic, value)
                 SELECT 'job', ${imports}, convert_to(i::text, 'UTF8') FROM generate_series(0, 3499) i`;
  await add(shop, { queue: mails, value: 1 });
  await copy(shop);
  await untilValues(
    kafka,
    imports,
    Array.from({ length: 3500 }, (_, index) => index),
  );
  const rows = await shop.sql.unsafe("SELECT topic FROM samsa_outbox.messages ORDER BY position LIMIT 1000");
  assert.equal(rows.at(-1)?.topic, mails);
});

cases.set("jobs with ids are replaced, cancelled and run by their priorities", async (create, { kafka }) => {
  const shop = await create(schema);
  const queue = `${shop.name}.index`;
  const ids = await add(
    shop,
    { queue, id: "edited", value: "first" },
    { queue, id: "edited", value: "second", replace: true, headers: { tenant: "a" } },
    { queue, id: "edited", value: "ignored" },
    { queue, id: "reminder", value: "cancelled" },
    { queue, cancel: "reminder" },
    { queue, id: "tomorrow", value: "delayed", delayMs: 86_400_000 },
    { queue, group: "acme", priority: -1, value: "urgent" },
    { queue, id: "large", value: "x".repeat(2 ** 20 - 2000) },
  );
  assert.deepEqual(ids.slice(0, 5), ["edited", "edited", "edited", "reminder", "reminder"]);
  await shop.sql`INSERT INTO samsa_outbox.messages (kind, topic, headers) VALUES ('job', ${queue}, '{"cancel":7}')`;
  await copy(shop);
  await eventually(async () => assert.equal((await readTopicRecords(kafka, `${queue}.scheduler`)).length, 7));
  const refused = await shop.sql.unsafe(
    "SELECT refusals::text FROM samsa_outbox.messages WHERE refusals IS NOT NULL ORDER BY number",
  );
  assert.match(refused.map(({ refusals }) => refusals).join(), /for the headers of retries.*The field cancel/);
  const index = kafka.queue(queue);
  const runs: unknown[] = [];
  const working = index.work(
    ({ id, value, group, headers }) => runs.push([id, value, group, headers.tenant?.toString()]),
    { concurrency: 1 },
  );
  const expected = [
    [ids[6], "urgent", "acme", undefined],
    ["edited", "second", undefined, "a"],
  ];
  await eventually(async () => assert.deepEqual(runs, expected));
  assert.deepEqual(
    [(await index.get("reminder"))?.state, (await index.get("tomorrow"))?.state],
    ["cancelled", "delayed"],
  );
  await Promise.all([index.close(), working]);
});

cases.set(
  "events keep their types, ids and order, a late commit is not skipped, and a job waits",
  async (create, { kafka }) => {
    const shop = await create(orders);
    await copy(shop, { "table.include.list": "public.orders", transforms: "u", "transforms.u.type": "unwrap" });
    await shop.untilStreaming();
    await shop.sql.unsafe(outboxStatements.join("\n"));
    const paid = kafka.topic(`${shop.name}.paid`, { key: int32, value: json<number>() });
    await using slow = await connect(shop);
    await slow.query("BEGIN");
    const lateId = await addToOutbox(slow, { topic: paid, key: 7, value: -1 });
    await using fast = await connect(shop);
    const numbers = Array.from({ length: 2500 }, (_, index) => index);
    await fast.query("BEGIN");
    for (const value of numbers) await addToOutbox(fast, { topic: paid, key: 7, value });
    await fast.query("COMMIT");
    await untilValues(kafka, paid.name, numbers);
    await slow.query("COMMIT");
    await untilValues(kafka, paid.name, [...numbers, -1]);
    const last = (await readTopicRecords(kafka, paid.name)).at(-1);
    assert.deepEqual([last?.key, String(last?.headers["samsa.event.id"])], [Buffer.of(0, 0, 0, 7), lateId]);
    const queue = kafka.queue<number>(`${shop.name}.later`);
    await add(shop, { queue: queue.name, value: Date.now() + 2000, delayMs: 2000 });
    const lateness = Promise.withResolvers<number>();
    const working = queue.work(({ value }) => lateness.resolve(Date.now() - value));
    assert((await lateness.promise) >= 0);
    await Promise.all([queue.close(), working]);
  },
);

cases.set(
  "a row reaches no foreign topic, and a bad row stops neither other rows nor the copy",
  async (create, { kafka }) => {
    const shop = await create(schema);
    const own = (name: string): string => `${shop.name}.${name}`;
    await kafka
      .admin()
      .topics.create([
        { name: own("view"), configs: { "cleanup.policy": "compact" } },
        { name: own("small"), configs: { "max.message.bytes": "1000" } },
        { name: "payroll" },
      ]);
    await copy(shop, { "outbox.topics": `connect-*,_*,${own("public.orders")},${own("*")}` });
    const forbidden = [
      "payroll",
      "connect-offsets",
      "__consumer_offsets",
      "a b",
      ...["public.orders", "public.later", "good.dead", "view"].map(own),
    ];
    for (const topic of forbidden)
      await shop.sql`INSERT INTO samsa_outbox.messages (kind, topic, key, value) VALUES ('event', ${topic}, 'k', '1')`;
    await shop.sql`INSERT INTO samsa_outbox.messages (kind, topic, value, headers) VALUES ('job', ${own("good")}, '0', '[1]')`;
    const large = "x".repeat(2000);
    await add(
      shop,
      ...[1, "x".repeat(2 ** 21), 2].map((value) => ({ queue: own("good"), value })),
      ...[1, large, 2].map((value) => ({ topic: own("small"), value })),
    );
    await untilValues(kafka, own("good"), [1, 2]);
    await untilValues(kafka, own("small"), [1, 2]);
    await shop.untilStatus(/lacks the row .* of samsa_outbox.messages/);
    const refused = async () =>
      (await shop.sql.unsafe("SELECT topic FROM samsa_outbox.messages WHERE refusals IS NOT NULL ORDER BY number")).map(
        ({ topic }) => topic,
      );
    await shop.untilStatus(/topic of a table. Use a name such as \w+\.public-later\./);
    assert.deepEqual(await refused(), [...forbidden, own("good"), own("good"), own("small")]);
    // The outbox does not wait for the snapshot, which would otherwise contain the new row.
    await shop.operations("orders", "r1");
    await shop.sql.unsafe("INSERT INTO orders VALUES (2)");
    assert.deepEqual(await shop.operations("orders", "c2"), ["r1", "c2"]);
    assert.deepEqual(await readTopicRecords(kafka, "payroll"), []);

    await kafka.admin().configs.alter([{ type: "topic", name: own("small"), set: { "max.message.bytes": "9000" } }]);
    await copy(shop, { "outbox.topics": "payroll" });
    await untilValues(kafka, "payroll", [1]);
    await untilValues(kafka, own("small"), [1, 2, large]);
    await shop.sql.unsafe("DELETE FROM samsa_outbox.messages WHERE refusals IS NOT NULL");
    await untilHealthy(shop);
    await untilValues(kafka, own("good"), [1, 2]);
  },
);

cases.set("delivered rows are removed after a week, and refused ones stay", async (create, { kafka }) => {
  const shop = await create(schema);
  const topic = `${shop.name}.paid`;
  const [, young, refused] = await add(shop, { topic, value: 1 }, { topic, value: 2 }, { topic: "foreign", value: 3 });
  await copy(shop);
  await untilValues(kafka, topic, [1, 2]);
  await shop.stop();
  await shop.sql`UPDATE samsa_outbox.messages SET delivered_at = now() - CASE id WHEN ${young ?? ""} THEN interval '167 hours' ELSE '169 hours' END`;
  await shop.sql`INSERT INTO samsa_outbox.messages (kind, topic, value, created_at) VALUES ('event', ${topic}, '4', '2020-01-01')`;
  await shop.request("PUT", "/resume");
  await untilValues(kafka, topic, [1, 2, 4]);
  await eventually(async () => {
    const rows = await shop.sql.unsafe("SELECT id FROM samsa_outbox.messages WHERE value IS NOT NULL ORDER BY number");
    assert.deepEqual([rows.length, rows[0]?.id, rows[1]?.id], [3, young, refused]);
  });
});

cases.set("a role without grants gets their statements, and the copy continues", async (create, { kafka, server }) => {
  const shop = await create(`${schema} CREATE ROLE copier LOGIN REPLICATION; ALTER TABLE orders OWNER TO copier`);
  await shop.sql.unsafe(`GRANT CREATE ON DATABASE ${shop.name} TO copier`);
  const topic = `${shop.name}.paid`;
  await add(shop, { topic, value: 1 });
  await copy(shop, { url: server.url(shop.name).replace("postgres@", "copier@") });
  await shop.untilStatus(/may not use the outbox. Run GRANT USAGE ON SCHEMA samsa_outbox/);
  assert.deepEqual(await shop.operations("orders", "r1"), ["r1"]);
  await shop.sql.unsafe(outboxGrants("copier").join(""));
  await untilValues(kafka, topic, [1]);
  await shop.sql.unsafe("ALTER TABLE samsa_outbox.messages ENABLE ROW LEVEL SECURITY");
  await shop.untilStatus(/The outbox cannot be used.*row-level security/);
  await shop.sql.unsafe("ALTER TABLE samsa_outbox.messages DISABLE ROW LEVEL SECURITY");
  await untilHealthy(shop);
});

cases.set(
  "a reset, a connector with another name and a new outbox repeat and lose nothing",
  async (create, { kafka, worker }) => {
    const shop = await create(`${schema} CREATE PUBLICATION everything FOR ALL TABLES`);
    const topic = `${shop.name}.paid`;
    await add(shop, { topic, value: 1 }, { topic: "renamed", value: "refused" });
    await copy(shop, { "publication.name": "everything" });
    await untilValues(kafka, topic, [1]);
    await shop.stop();
    await shop.sql.unsafe(
      "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = current_database()",
    );
    await add(shop, { topic, value: 2 });
    await shop.request("DELETE", "/offsets");
    await shop.request("PUT", "/resume");
    await untilValues(kafka, topic, [1, 2]);
    await shop.stop();
    await add(shop, { topic, value: 3 });
    const settings = { "connector.class": "postgresql", url: shop.url, "outbox.topics": `${topic},renamed` };
    await worker.call("PUT", `/connectors/${shop.name}-copy/config`, settings);
    await untilValues(kafka, topic, [1, 2, 3]);
    await untilValues(kafka, "renamed", ["refused"]);
    await shop.sql.unsafe(`DROP SCHEMA samsa_outbox CASCADE; ${outboxStatements.join("")}`);
    await add(shop, { topic, value: 4 });
    await untilValues(kafka, topic, [1, 2, 3, 4]);
    assert.deepEqual(
      (await kafka.admin().topics.list()).filter(({ name }) => name.includes("samsa_outbox")),
      [],
    );
  },
);

cases.set(
  "a source with a temporary slot begins with the rows that nobody has delivered",
  async (create, { kafka }) => {
    const shop = await create(schema);
    const topic = "dev.paid";
    await add(shop, { topic, value: "yesterday" }, { topic, value: 1 });
    await shop.sql.unsafe("UPDATE samsa_outbox.messages SET position = 5, delivered_at = now() WHERE number = 1");
    await copy(shop, { "slot.temporary": "true", "outbox.topics": "*" });
    await untilValues(kafka, topic, [1]);
    await shop.request("PUT", "/stop");
    await shop.untilStatus(/STOPPED.*"tasks":\[\]/);
    await add(shop, { topic, value: 2 });
    await shop.request("PUT", "/resume");
    await untilValues(kafka, topic, [1, 2]);
  },
);

const makeOld = "UPDATE samsa_outbox.messages SET delivered_at = now() - interval '8 days'";
const valuesIn = async (shop: CopiedDatabase): Promise<string[]> =>
  (await shop.sql.unsafe("SELECT value FROM samsa_outbox.messages ORDER BY number")).map(({ value }) => String(value));

cases.set(
  "a connector reports rows that were removed before it read them, and no others",
  async (create, { kafka, worker }) => {
    const shop = await create(schema);
    const [own, other] = [`${shop.name}.paid`, `${shop.name}-copy.paid`];
    const addBoth = (value: number) => add(shop, { topic: other, value }, { topic: own, value });
    await copy(shop);
    await addBoth(1);
    await untilValues(kafka, own, [1]);
    // The stopped connector is behind the table, like one from an old backup.
    await shop.stop();
    await addBoth(2);
    const path = `/connectors/${shop.name}-copy`;
    const settings = { "connector.class": "postgresql", url: shop.url, "outbox.topics": "*" };
    await worker.call("PUT", `${path}/config`, settings);
    await untilValues(kafka, own, [1, 2]);
    await shop.sql.unsafe(makeOld);
    await worker.call("PUT", `${path}/config`, { ...settings, "max.batch.size": "100" });
    await eventually(async () => assert.deepEqual(await valuesIn(shop), ["null"]));
    await add(shop, { topic: own, value: 3 });
    await untilValues(kafka, own, [1, 2, 3]);
    assert.doesNotMatch(JSON.stringify(await worker.call("GET", `${path}/status`)), /were removed/);
    await worker.call("PUT", `${path}/stop`);
    await shop.request("PUT", "/resume");
    await shop.untilStatus(/Events or jobs until \d{4}-.* were removed from samsa_outbox.messages/);
    await untilValues(kafka, own, [1, 2, 3, 3]);
  },
);

cases.set("a source with a temporary slot removes no row that production lacks", async (create, { kafka }) => {
  const shop = await create(schema);
  const topic = `${shop.name}.paid`;
  await add(shop, { topic, value: 1 });
  await shop.sql.unsafe(`${makeOld}, position = 5`);
  await add(shop, { topic, value: 2 });
  await copy(shop, { "slot.temporary": "true" });
  await untilValues(kafka, topic, [2]);
  await add(shop, { topic, value: 3 });
  await untilValues(kafka, topic, [2, 3]);
  assert.deepEqual(await valuesIn(shop), ["1", "2", "3"]);
});

cases.set("a new connector begins with the rows of the last week", async (create, { kafka }) => {
  const shop = await create(schema);
  const topic = `${shop.name}.paid`;
  await add(shop, { topic, value: 1 });
  await shop.sql.unsafe(`${makeOld}, position = 5`);
  await add(shop, { topic, value: 2 });
  await copy(shop);
  await untilValues(kafka, topic, [2]);
  await untilHealthy(shop);
});

cases.set("a source with a temporary slot leaves the rows to production", async (create, { kafka, worker }) => {
  const shop = await create(schema);
  const topic = `${shop.name}.paid`;
  await copy(shop);
  await add(shop, { topic, value: 1 });
  await untilValues(kafka, topic, [1]);
  const path = `/connectors/${shop.name}-copy`;
  const settings = { "connector.class": "postgresql", url: shop.url, "slot.temporary": "true", "outbox.topics": "*" };
  await worker.call("PUT", `${path}/config`, settings);
  await eventually(async () =>
    assert.match(
      JSON.stringify(await worker.call("GET", `${path}/status`)),
      /Another connector.* delivers this outbox/,
    ),
  );
  await add(shop, { topic, value: 2 });
  await untilValues(kafka, topic, [1, 2]);
  await shop.request("PUT", "/stop");
  await shop.untilStatus(/STOPPED.*"tasks":\[\]/);
  await add(shop, { topic, value: 3 });
  await untilValues(kafka, topic, [1, 2, 3]);
});

const ownOutbox = "CREATE TABLE outbox (id serial PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb)";

cases.set(
  "with the transform outbox, a snapshot publishes only the events that their topic lacks",
  async (create, { kafka, worker }) => {
    const shop = await create(ownOutbox);
    const topic = `outbox.event.${shop.name}`;
    const pay = (order: number) =>
      shop.sql.unsafe(`INSERT INTO outbox VALUES (DEFAULT, '${shop.name}', 'a', '${order}')`);
    const untilOrders = (...expected: number[]) =>
      eventually(async () =>
        assert.deepEqual(
          (await readTopicRecords(kafka, topic)).map(({ value }) => Number(String(value).replaceAll('"', ""))),
          expected,
        ),
      );
    await pay(1);
    await copy(shop, { transforms: "o", "transforms.o.type": "outbox" });
    await untilOrders(1);
    await shop.sql.unsafe("ALTER TABLE outbox ADD created_at timestamptz DEFAULT now()");
    await pay(2);
    // The survey that reports this table has also seen the column.
    await shop.sql.unsafe("CREATE TABLE unread (id int)");
    await shop.untilStatus(/public.unread has no primary key/);
    assert.doesNotMatch(await shop.status(), /connect snapshot/);
    await untilOrders(1, 2);
    await shop.stop();
    await shop.sql.unsafe(
      "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = current_database()",
    );
    // Another event with a known id, as after the reset of a database.
    await shop.sql.unsafe("DROP TABLE unread; UPDATE outbox SET payload = '3' WHERE id = 2");
    const output = await run(...samsaCommand(["connect", "repair", shop.name, "--url", worker.url]));
    assert.doesNotMatch(String(output.stderr), /request a snapshot/i);
    await pay(4);
    await untilOrders(1, 2, 3, 4);
    await untilHealthy(shop);
  },
);

testDatabaseCases("the PostgreSQL source delivers an outbox", cases);
