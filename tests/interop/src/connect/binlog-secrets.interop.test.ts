/** Columns of MariaDB and MySQL that must not reach a topic, and the encryption of the connection. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { type Cases, type Services, Shop } from "./binlog-shop.ts";
import { statusOf } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { readTopicValues } from "./topic-values.ts";
import { openConnectFixture } from "./workers.ts";

const users = `CREATE TABLE users (id int PRIMARY KEY, hash text, name text);
  INSERT INTO users VALUES (1, 's3cret', 'Ann'), (2, 's3cret', 'Bo');`;

/** Waits until the topic has the text, and checks that it has no secret. */
async function arrives({ kafka }: Services, { name }: Shop, text: RegExp, table = "users"): Promise<void> {
  const values = () => readTopicValues(kafka, `${name}.${name}.${table}`);
  await eventually(async () => assert.match(await values(), text));
  assert.doesNotMatch(await values(), /s3cret/);
}

const cases: Cases = {
  async "an exclusion that matches nothing is refused"(services) {
    const shop = await Shop.create(services, "misspelt", users);
    await assert.rejects(shop.add({ "column.exclude.list": "users.hash" }), /users.hash matches nothing/);
    await assert.rejects(shop.add({ "column.exclude.list": "misspelt.users.id" }), /only columns of keys/);
    await assert.rejects(shop.add({ "table.exclude.list": "users" }), /users matches nothing/);
    await shop.add({ "table.exclude.list": "misspelt[.]_.*", "optional.exclusions": "misspelt[.]_.*" });
  },

  async "an excluded column stays excluded after renames"(services) {
    const shop = await Shop.create(services, "renamed", users);
    await shop.add({ profile: "copy", "column.exclude.list": "renamed.users.hash" });
    await arrives(services, shop, /Bo/);
    await shop.sql.query("ALTER TABLE users CHANGE hash digest text; INSERT INTO users VALUES (3, 's3cret', 'Cy')");
    await arrives(services, shop, /Cy/);
    await shop.untilStatus(/renamed.users.digest is left out/);
    await shop.stop();
    await shop.sql.query(`ALTER TABLE users CHANGE digest brief text; INSERT INTO users VALUES (4, 's3cret', 'Di');
      ALTER TABLE users CHANGE brief pin text`);
    await shop.request("PUT", "resume");
    await arrives(services, shop, /Di/);
    await shop.sql.query("RENAME TABLE users TO people; INSERT INTO people VALUES (5, 's3cret', 'Ed')");
    await arrives(services, shop, /^(?=.*Ann).*Ed/s, "people");
    assert.doesNotMatch(JSON.stringify(await shop.request("GET", "tables")), /"pin"/);
  },

  async "an excluded column that takes another column's name, while its table is renamed, stays excluded"(services) {
    const shop = await Shop.create(services, "mixed", users);
    await shop.add({ profile: "copy", "column.exclude.list": "mixed.users.hash" });
    await arrives(services, shop, /Bo/);
    await shop.sql.query(`ALTER TABLE users CHANGE name title text, CHANGE hash name text, ADD age int;
      INSERT INTO users VALUES (3, 's3cret', 'Cy', 30)`);
    await arrives(services, shop, /"title":"Cy","age":30/);
    await shop.stop();
    await shop.sql.query(`RENAME TABLE users TO people; INSERT INTO people VALUES (4, 's3cret', 'Di', 40);
      ALTER TABLE people CHANGE name pin text, DROP age, ADD city text`);
    await shop.request("PUT", "resume");
    await arrives(services, shop, /"title":"Ann","city":null/, "people");
  },

  async "an excluded column stays excluded when an online tool renames it in a copy of its table"(services) {
    const shop = await Shop.create(services, "online", users);
    const scratch = { "table.exclude.list": "online[.]_.*", "optional.exclusions": "online[.]_.*" };
    await shop.add({ profile: "copy", "column.exclude.list": "online.users.hash", ...scratch });
    await arrives(services, shop, /Bo/);
    const swap = (copy: string, actions: string, columns: string) =>
      shop.sql.query(`CREATE TABLE _users_new ${copy}; ALTER TABLE _users_new ${actions};
        INSERT INTO _users_new (${columns}) SELECT * FROM users;
        RENAME TABLE users TO _users_old, _users_new TO users; DROP TABLE _users_old`);
    await swap("LIKE users", "CHANGE name title text, CHANGE hash name text", "id, name, title");
    await arrives(services, shop, /"title":"Bo"/);
    await shop.stop();
    const definition = "(id int, name text, title text, PRIMARY KEY (id))";
    await swap(definition, "CHANGE name pin text, ADD age int DEFAULT 7 AFTER id", "id, pin, title");
    await shop.request("PUT", "resume");
    await arrives(services, shop, /"age":7,"title":"Bo"/);
  },

  async "an excluded column stays excluded if it swaps its name while a snapshot reads another table"(services) {
    const shop = await Shop.create(services, "during", `${users} CREATE TABLE earlier (id int PRIMARY KEY)`);
    const settings = { profile: "copy", "column.exclude.list": "during.users.hash", "snapshot.locking.mode": "none" };
    await shop.add(settings, "STOPPED");
    const locker = await services.server.connect("during");
    services.context.after(() => locker.destroy());
    await locker.query("LOCK TABLES earlier WRITE");
    await shop.request("PUT", "resume");
    const waiting = /metadata lock","Info":"SELECT \* FROM `during`.`earlier`/;
    await eventually(async () => assert.match(JSON.stringify(await shop.sql.query("SHOW PROCESSLIST")), waiting));
    await shop.sql.query(`ALTER TABLE users CHANGE hash name text, CHANGE name hash text;
      INSERT INTO users VALUES (3, 's3cret', 'Cy')`);
    await locker.query("UNLOCK TABLES");
    await arrives(services, shop, /^(?=.*"after":\{"id":2).*"after":\{"id":3/s);
  },

  async "changes from before a rename lack the column, although the list has only its new name"(services) {
    const shop = await Shop.create(services, "relisted", users);
    await shop.add({ profile: "copy", "column.exclude.list": "relisted.users.hash" });
    await arrives(services, shop, /Bo/);
    await shop.stop();
    await shop.sql.query("INSERT INTO users VALUES (3, 's3cret', 'Cy'); ALTER TABLE users CHANGE hash digest text");
    await shop.request("PATCH", "config", { "column.exclude.list": "relisted.users.digest" });
    await shop.request("PUT", "resume");
    await arrives(services, shop, /Cy/);
  },

  async "the source stops if no statement shows where the excluded column is"(services) {
    const shop = await Shop.create(services, "unseen", users);
    await shop.add({ profile: "copy", "column.exclude.list": "unseen.users.hash" });
    await arrives(services, shop, /Bo/);
    async function migrateUnseen(statements: string, failure: RegExp, column: string): Promise<void> {
      await shop.stop();
      await shop.sql.query(statements);
      await shop.request("DELETE", "offsets");
      await shop.request("PUT", "resume");
      await shop.untilStatus(failure);
      await shop.request("PATCH", "config", { "column.exclude.list": column });
    }
    await migrateUnseen(
      "ALTER TABLE users CHANGE name title text, CHANGE hash name text",
      /^FAILED.*which of them is now the excluded unseen.users.hash/s,
      "unseen.users.name",
    );
    await arrives(services, shop, /"title":"Bo"/);
    await migrateUnseen(
      "ALTER TABLE users CHANGE name pin text, RENAME TO people",
      /^FAILED.*whether a new table has the excluded unseen.users.name/s,
      "unseen.people.pin",
    );
    await arrives(services, shop, /"title":"Bo"/, "people");
  },

  async "an excluded table stays excluded if its name and its columns change"(services) {
    const shop = await Shop.create(services, "moved", `${users} CREATE TABLE items (id int PRIMARY KEY, name text)`);
    await shop.add({ profile: "copy", "table.exclude.list": "moved.users" });
    await shop.follow("items");
    await shop.stop();
    await shop.sql.query(`ALTER TABLE users ADD age int, RENAME TO brief; INSERT INTO brief VALUES (3, 's3cret', 'Cy', 1);
      RENAME TABLE brief TO people; INSERT INTO items VALUES (1, 'last')`);
    await shop.request("PUT", "resume");
    await arrives(services, shop, /last/, "items");
    await shop.untilStatus(/moved.people is not read, because it may be the excluded moved.users/);
    await shop.stop();
    await shop.sql.query("ALTER TABLE people DROP age, ADD city text, RENAME TO clients");
    await shop.request("DELETE", "offsets");
    await shop.request("PUT", "resume");
    await shop.untilStatus(/moved.clients is not read/);
    for (const table of ["brief", "people", "clients"])
      assert.equal(await readTopicValues(services.kafka, `moved.moved.${table}`), "");
  },

  async "an excluded table stays excluded after a rename, unless it replaces one that is read"(services) {
    const items = `CREATE TABLE items (id int PRIMARY KEY, name text); CREATE TABLE items_new LIKE items;
      INSERT INTO items VALUES (1, 'old'); INSERT INTO items_new VALUES (1, 'new')`;
    const shop = await Shop.create(services, "swapped", users + items);
    await shop.add({ profile: "copy", "table.exclude.list": "swapped.users,swapped.items_.*" });
    await arrives(services, shop, /old/, "items");
    await shop.sql.query(`RENAME TABLE users TO people, items TO items_old, items_new TO items;
      INSERT INTO people VALUES (3, 's3cret', 'Cy'); INSERT INTO items VALUES (2, 'last')`);
    await arrives(services, shop, /^(?=.*"new").*"last"/s, "items");
    await shop.untilStatus(/swapped.people is not read, because it may be the excluded swapped.users/);
    assert.doesNotMatch(JSON.stringify(await shop.request("GET", "tables")), /people/);
    assert.equal(await readTopicValues(services.kafka, "swapped.swapped.people"), "");
  },

  async "a later exclusion removes the column from all records, and its end brings the values back"(services) {
    const shop = await Shop.create(services, "later", users);
    const values = () => readTopicValues(services.kafka, "later.later.users");
    await shop.add({ profile: "copy" });
    await eventually(async () => assert.match(await values(), /Bo/));
    await shop.request("PATCH", "config", { "column.exclude.list": "later.users.hash" });
    await shop.untilStatus(/still have hash/);
    await eventually(async () => assert.match(await values(), /^(?!.*s3cret).*Ann.*Bo/s));
    await eventually(async () => assert.doesNotMatch(await statusOf(services.worker, "later"), /hash/));
    await shop.request("PATCH", "config", { "column.exclude.list": "" });
    await eventually(async () => assert.match(await values(), /s3cret/));
  },

  async "the source uses TLS if the server offers it"(services) {
    const folder = mkdtempSync(join(tmpdir(), "samsa-certificate-"));
    const [cert, key] = [join(folder, "cert.pem"), join(folder, "key.pem")];
    const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=database -days 2".split(" ");
    execFileSync("openssl", [...request, "-keyout", key, "-out", cert], { stdio: "pipe" });
    for (const path of [folder, key]) chmodSync(path, 0o755);
    const server = await BinlogServer.start({ "ssl-cert": cert, "ssl-key": key });
    services.context.after(() => server.close().then(() => rmSync(folder, { recursive: true })));
    const user = "CREATE USER safe@localhost REQUIRE SSL; GRANT ALL ON *.* TO safe@localhost";
    const shop = await Shop.create({ ...services, server }, "safe", `CREATE TABLE users (id int PRIMARY KEY); ${user}`);
    const url = server.url("safe").replace("root", "safe");
    await assert.rejects(shop.add({ url, "database.ssl.mode": "disabled" }), /Access denied/);
    await shop.add({ url, profile: "copy" });
    const changes = await shop.follow("users");
    await shop.sql.query("INSERT INTO users VALUES (1)");
    await eventually(async () => assert.match(changes().join(), /\(id\)1/));
    await shop.sql.query("DELETE FROM users");
    await eventually(async () => assert.match(changes().join(), /d\(id\)1/));
  },
};

test(`the ${flavor} source keeps secrets out`, { concurrency: true, timeout: 300_000 }, async (context) => {
  const [server, fixture] = await Promise.all([BinlogServer.start(), openConnectFixture(context)]);
  context.after(() => server.close());
  const worker = await fixture.startSamsa();
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  await Promise.all(
    Object.entries(cases).map(([title, check]) =>
      context.test(title, (own) => check({ context: own, server, worker, kafka })),
    ),
  );
});
