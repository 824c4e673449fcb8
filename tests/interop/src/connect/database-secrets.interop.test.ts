/** Columns and tables of PostgreSQL that must not reach a topic. */
import assert from "node:assert/strict";
import type { Kafka } from "@samsa/client";
import { type CopiedDatabase, eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";
import { readTopicValues } from "./topic-values.ts";

const cases = new Map<string, DatabaseCase>();

const users = `CREATE TABLE users (id int PRIMARY KEY, name text, hash text);
  INSERT INTO users VALUES (1, 'Ann', 's3cret'), (2, 'Bo', 's3cret');`;
const copy = { profile: "copy" };
const withoutHash = { ...copy, "column.exclude.list": "public.users.hash" };

const valuesOf = (kafka: Kafka, shop: CopiedDatabase, table = "users"): Promise<string> =>
  readTopicValues(kafka, `${shop.name}.public.${table}`);

/** Waits until the topic has the text, and checks that it has no secret. */
async function arrives(kafka: Kafka, shop: CopiedDatabase, text: RegExp, table = "users"): Promise<void> {
  await eventually(async () => assert.match(await valuesOf(kafka, shop, table), text));
  assert.doesNotMatch(await valuesOf(kafka, shop, table), /s3cret/);
}

cases.set("an exclusion that matches nothing is refused, unless it is optional", async (create) => {
  const shop = await create(users);
  for (const [setting, entry] of [
    ["column.exclude.list", "users.hash"],
    ["table.exclude.list", "users"],
    ["schema.exclude.list", "pubic"],
  ] as const)
    await assert.rejects(shop.configure({ [setting]: entry }), new RegExp(`${entry} matches nothing`));
  await assert.rejects(shop.configure({ "column.exclude.list": "public.users.id" }), /only columns of keys/);
  await shop.configure({ "column.exclude.list": "public.users.pin", "optional.exclusions": "public.users.pin" });
});

cases.set(
  "an excluded column stays excluded after renames, and after a reset of the offsets",
  async (create, { kafka }) => {
    const shop = await create(users);
    await shop.configure(withoutHash);
    await arrives(kafka, shop, /Bo/);
    await shop.sql.unsafe("ALTER TABLE users RENAME hash TO digest; INSERT INTO users VALUES (3, 'Cy', 's3cret')");
    await arrives(kafka, shop, /Cy/);
    await shop.untilStatus(/public.users.digest is left out/);
    assert.doesNotMatch(JSON.stringify(await shop.request("GET", "/tables")), /digest/);
    await shop.stop();
    await shop.sql.unsafe(`ALTER TABLE users RENAME digest TO brief; INSERT INTO users VALUES (4, 'Di', 's3cret');
    ALTER TABLE users DROP brief; ALTER TABLE users ADD hash text`);
    await shop.request("PUT", "/resume");
    await arrives(kafka, shop, /Di/);
    await shop.stop();
    await shop.sql.unsafe(
      "UPDATE users SET hash = 's3cret'; ALTER TABLE users RENAME hash TO pin; ALTER TABLE users RENAME TO people",
    );
    await shop.request("DELETE", "/offsets");
    await shop.request("PUT", "/resume");
    await arrives(kafka, shop, /Di/, "people");
  },
);

cases.set("the children of a table lack its excluded columns, also later ones", async (create, { kafka }) => {
  const shop = await create(`${users} CREATE TABLE admins (PRIMARY KEY (id)) INHERITS (users);
    INSERT INTO admins VALUES (3, 'Cy', 's3cret')`);
  await shop.configure(withoutHash);
  await arrives(kafka, shop, /Cy/, "admins");
  await shop.sql.unsafe("ALTER TABLE users RENAME hash TO digest; INSERT INTO admins VALUES (4, 'Di', 's3cret')");
  await arrives(kafka, shop, /Di/, "admins");
  await shop.sql.unsafe(`CREATE TABLE owners (note text, PRIMARY KEY (id)) INHERITS (admins);
    INSERT INTO owners VALUES (5, 'Ed', 's3cret', 'own')`);
  await arrives(kafka, shop, /Ed.*own/, "owners");
});

cases.set(
  "an excluded table stays excluded after a rename, unless it replaces one that is read",
  async (create, { kafka }) => {
    const shop =
      await create(`${users} CREATE TABLE items (id int PRIMARY KEY, name text); CREATE TABLE items_new (LIKE items INCLUDING ALL);
    INSERT INTO items VALUES (1, 'old'); INSERT INTO items_new VALUES (1, 'new')`);
    await shop.sql.unsafe("CREATE PUBLICATION whole FOR ALL TABLES");
    await shop.configure({ ...copy, "table.exclude.list": "public.users,.*_new", "publication.name": "whole" });
    await arrives(kafka, shop, /old/, "items");
    await shop.sql.unsafe(
      `ALTER TABLE users RENAME TO brief; UPDATE brief SET name = 'Al'; ALTER TABLE brief RENAME TO people;
      UPDATE people SET name = 'Bo'; DROP TABLE items; ALTER TABLE items_new RENAME TO items`,
    );
    await arrives(kafka, shop, /"new"/, "items");
    await shop.untilStatus(/public.people is not read, because it may be the excluded public.users/);
    assert.doesNotMatch(JSON.stringify(await shop.request("GET", "/tables")), /people/);
    for (const table of ["brief", "people"]) assert.equal(await valuesOf(kafka, shop, table), "");
  },
);

cases.set(
  "slowly, a later exclusion removes the column from all records, and keeps the deletions",
  async (create, { kafka }) => {
    const shop = await create(users);
    const resource = { type: "topic", name: `${shop.name}.public.users` } as const;
    const settings = async () => (await kafka.admin().configs.describe([resource]))[0]?.configs;
    await shop.configure(copy);
    await shop.operations("users", "r2");
    await shop.sql.unsafe("DELETE FROM users WHERE id = 2");
    await shop.operations("users", "d2");
    const before = await settings();
    await shop.configure(withoutHash);
    await shop.untilStatus(/still have hash. The source writes the rows again/);
    await shop.stop();
    await shop.request("PUT", "/resume");
    await eventually(async () => assert.match(await valuesOf(kafka, shop), /^null\n(?!.*s3cret).*Ann.*$/));
    await eventually(async () => assert.doesNotMatch(await shop.status(), /hash/));
    assert.deepEqual(await settings(), before);
  },
);

cases.set(
  "slowly, a source that takes no further snapshots names the records with a withdrawn column",
  async (create, { kafka }) => {
    const shop = await create(users);
    const events = { profile: "default", "snapshot.on.alter": "false" };
    const topic = `${shop.name}.public.users`;
    await shop.configure(events);
    await shop.operations("users", "r2");
    await shop.configure({ ...withoutHash, ...events });
    await shop.untilStatus(/samsa delete-records \S+users:0:\d+/);
    await shop.sql.unsafe("INSERT INTO users VALUES (3, 'Cy', 's3cret')");
    assert.deepEqual(await shop.operations("users", "c3"), ["r1", "r2", "c3"]);
    const offset = Number(/users:0:(\d+)/.exec(await shop.status())?.[1]);
    await kafka.admin().records.delete([{ topic, partition: 0, offset }]);
    await arrives(kafka, shop, /Cy/);
    await eventually(async () => assert.doesNotMatch(await shop.status(), /hash/));
  },
);

cases.set("the role needs only the columns that are published, or not excluded", async (create, { kafka }) => {
  const shop = await create(`${users} CREATE ROLE reader LOGIN REPLICATION;
    CREATE TABLE cards (id int PRIMARY KEY, label text, number text) PARTITION BY HASH (id);
    CREATE TABLE all_cards PARTITION OF cards FOR VALUES WITH (MODULUS 1, REMAINDER 0); INSERT INTO cards VALUES (1, 'Visa', 's3cret');
    CREATE PUBLICATION listed FOR TABLE users (id, name), cards WITH (publish_via_partition_root = true);
    GRANT SELECT (id) ON users TO reader; GRANT SELECT (id, label) ON cards TO reader`);
  const url = shop.url.replace("//postgres@", "//reader@");
  const settings = { ...copy, url, "publication.name": "listed", "column.exclude.list": "public.cards.number" };
  await assert.rejects(shop.configure(settings), /GRANT SELECT \(\W+name\W+\) ON \S+users/);
  await shop.sql.unsafe("GRANT SELECT (name) ON users TO reader");
  await shop.configure(settings);
  await arrives(kafka, shop, /Bo/);
  await arrives(kafka, shop, /Visa/, "cards");
  await shop.sql.unsafe("UPDATE cards SET label = 'Amex'");
  await arrives(kafka, shop, /Amex/, "cards");
  await shop.request("POST", "/snapshots", { table: "public.users" });
  await arrives(kafka, shop, /Bo.*Bo/s);
  assert.doesNotMatch(
    JSON.stringify([await shop.request("GET", "/tables"), await shop.request("GET", "/repairs")]),
    /GRANT/,
  );
});

const only = new RegExp(process.env.SAMSA_CASES ?? "");
testDatabaseCases("the PostgreSQL source keeps secrets out", new Map([...cases].filter(([title]) => only.test(title))));
