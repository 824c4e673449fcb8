/** The connector `mariadb` with other people's sessions, privileges and DDL, and with stored positions. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import type { Connection, RowDataPacket } from "mysql2/promise";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { MariadbServer } from "./mariadb-server.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

type Fields = Readonly<Record<string, unknown>>;

let server: MariadbServer;
let worker: ConnectWorker;
let kafka: Kafka;

/** A database and a connector with the same name. */
class Shop {
  readonly name: string;
  readonly sql: Connection;
  readonly #context: TestContext;

  private constructor(context: TestContext, name: string, sql: Connection) {
    this.#context = context;
    this.name = name;
    this.sql = sql;
  }

  static async create(context: TestContext, name: string, statements: string): Promise<Shop> {
    const sql = await server.connect();
    context.after(async () => {
      sql.destroy();
      await worker.ask("DELETE", `/connectors/${name}`).catch(() => {});
    });
    await sql.query(`CREATE DATABASE ${name}; USE ${name}; ${statements}`);
    return new Shop(context, name, sql);
  }

  add(settings: Fields = {}, state = "RUNNING"): Promise<unknown> {
    const config = { "connector.class": "mariadb", url: server.url(this.name), ...settings };
    return worker.ask("POST", "/connectors", { name: this.name, config, initial_state: state });
  }

  request(method: string, path: string, body?: object): Promise<unknown> {
    return worker.ask(method, `/connectors/${this.name}/${path}`, body);
  }

  async stop(): Promise<void> {
    await this.request("PUT", "stop");
    await statusMatches(worker, this.name, /^STOPPED/);
  }

  /** The end of the binlog, as the first release has stored it. */
  async position(): Promise<Fields> {
    const [[status]] = await this.sql.query<RowDataPacket[]>("SHOW MASTER STATUS");
    const [[row]] = await this.sql.query<RowDataPacket[]>("SELECT @@gtid_binlog_pos AS gtids");
    return { file: status?.File, pos: Number(status?.Position), gtids: row?.gtids };
  }

  async resumeAt(offset: Fields): Promise<void> {
    await this.request("PATCH", "offsets", { offsets: [{ partition: { server: this.name }, offset }] });
    await this.request("PUT", "resume");
  }

  /** Returns a function for the envelopes so far, each as its operation, its key's columns and its `id`. */
  async follow(table: string): Promise<() => string[]> {
    const topic = `${this.name}.${this.name}.${table}`;
    await eventuallyEquals(async () => (await kafka.admin().topics.list()).some(({ name }) => name === topic), true);
    const consumer = kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed" });
    this.#context.after(() => consumer.close());
    const changes: string[] = [];
    void (async () => {
      for await (const { key, value } of consumer) {
        if (value === null) continue;
        const { op, before, after } = JSON.parse(String(value)) as { op: string; before?: Fields; after?: Fields };
        const columns = Object.keys(JSON.parse(String(key)) ?? {});
        changes.push(`${op}(${columns})${(after ?? before)?.id ?? ""}`);
      }
    })();
    return () => [...changes];
  }
}

const keyed = (table: string, id: number): string =>
  `CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (${id});`;

const cases: Readonly<Record<string, (context: TestContext) => Promise<void>>> = {
  async "the check refuses a wrong database and missing privileges"(context) {
    const users = "CREATE USER blind@localhost, half@localhost, app@localhost; CREATE ROLE copier;";
    const grants = `GRANT REPLICATION SLAVE ON *.* TO blind@localhost, copier; GRANT SELECT ON checked.* TO half@localhost, copier;
      GRANT copier TO app@localhost; SET DEFAULT ROLE copier FOR app@localhost`;
    const shop = await Shop.create(context, "checked", `${keyed("t", 1)} ${users} ${grants}`);
    const as = (user: string): Fields => ({ url: server.url("checked").replace("root", user) });
    await assert.rejects(shop.add({ url: server.url("chequed") }), /sees no database chequed/);
    await assert.rejects(shop.add(as("blind")), /GRANT SELECT ON checked\.\* TO 'blind'@'localhost'/);
    await assert.rejects(shop.add(as("half")), /GRANT REPLICATION SLAVE/);
    await shop.add(as("app"));
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(() => changes().map((change) => change.slice(1)), ["(id)1", "(id)2"]);
  },

  async "the status names a key that a unique index has redefined"(context) {
    const shop = await Shop.create(context, "rekeyed", "CREATE TABLE t (id int NOT NULL); INSERT INTO t VALUES (1)");
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(() => changes().length, 2);
    await statusMatches(worker, shop.name, /^RUNNING$/);
    await shop.stop();
    await shop.sql.query("CREATE UNIQUE INDEX by_id ON t (id); UPDATE t SET id = 3 WHERE id = 2");
    await shop.request("PUT", "resume");
    await statusMatches(worker, shop.name, /^RUNNING The key of rekeyed.t has changed/);
  },

  async "the status names an empty list, and DDL that changes rows, also after a restart"(context) {
    const shop = await Shop.create(context, "early", "DO 1");
    await shop.add({ "table.include.list": "early.t" });
    await statusMatches(worker, shop.name, /^RUNNING No table matches/);
    await shop.sql.query(keyed("t", 1));
    await eventuallyEquals(await shop.follow("t"), ["c(id)1"]);
    await statusMatches(worker, shop.name, /^RUNNING$/);
    await shop.sql.query("ALTER TABLE t ADD n int DEFAULT 7; CREATE OR REPLACE TABLE t (id int); DROP TABLE t");
    const all = /^RUNNING .*early.t was dropped.*early.t was truncated or replaced.*may have changed values/s;
    await statusMatches(worker, shop.name, all);
    const offsets = async () => JSON.stringify(await shop.request("GET", "offsets")).includes("was dropped");
    await eventuallyEquals(offsets, true);
    await shop.stop();
    await shop.request("PUT", "resume");
    await statusMatches(worker, shop.name, all);
  },

  async "a logged statement fails the connector only if it changes a table that is read"(context) {
    const other = `CREATE DATABASE other; ${keyed("other.a", 1)} ${keyed("other.b", 1)}
      CREATE TRIGGER other.counted AFTER INSERT ON other.b FOR EACH ROW UPDATE other.a SET id = id + 1`;
    const shop = await Shop.create(context, "logged", `${keyed("t", 1)} ${other}`);
    await shop.add();
    const changes = await shop.follow("t");
    const logged = (statements: string, id: number) =>
      shop.sql.query(
        `SET binlog_format = STATEMENT; ${statements}; SET binlog_format = ROW; INSERT INTO t VALUES (${id})`,
      );
    const temporary = "CREATE TEMPORARY TABLE s (id int); INSERT INTO s VALUES (1); DROP TEMPORARY TABLE s";
    await logged(`UPDATE other.a x SET x.id = 2; ${temporary}`, 2);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    assert.equal(await statusOf(worker, shop.name), "RUNNING");
    await logged("UPDATE other.a JOIN t USING (id) SET a.id = 3; INSERT INTO other.b VALUES (2)", 3);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3"]);
    await statusMatches(worker, shop.name, /^RUNNING A statement on other\.b is logged without its rows/);
    await logged("UPDATE t x SET x.id = 9 WHERE id = 1", 4);
    await statusMatches(worker, shop.name, /^FAILED.*A change of logged\.t is logged as a statement/);
  },

  async "added, renamed and replaced tables get a snapshot, and changes keep their keys"(context) {
    const shop = await Shop.create(context, "moved", keyed("t", 1) + keyed("added", 2) + keyed("next", 3));
    const settings = { "connector.class": "mariadb", url: server.url("moved"), "skipped.operations": "none" };
    await shop.add({ ...settings, "table.exclude.list": "moved.added,moved.next" });
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.sql.query("RENAME TABLE t TO old, next TO t; INSERT INTO t VALUES (4)");
    await eventuallyEquals(
      () => changes().filter((change) => change !== "c(id)4" && change !== "r(id)4"),
      ["r(id)1", "t()", "r(id)3"],
    );
    await eventuallyEquals(() => changes().some((change) => change.endsWith("4")), true);
    const old = await shop.follow("old");
    await eventuallyEquals(old, ["r(id)1"]);
    await shop.stop();
    await shop.sql.query("INSERT INTO old VALUES (5); ALTER TABLE old RENAME COLUMN id TO code, RENAME TO older");
    await shop.request("PUT", "config", settings);
    await shop.request("PUT", "resume");
    await eventuallyEquals(old, ["r(id)1", "c(id)5"]);
    await eventuallyEquals(await shop.follow("older"), ["r(code)", "r(code)"]);
    await eventuallyEquals(await shop.follow("added"), ["r(id)2"]);
  },

  async "a restarted snapshot deletes the rows of its first attempt that no longer exist"(context) {
    const keyless = "CREATE TABLE keyless (id int); INSERT INTO keyless VALUES (1)";
    const shop = await Shop.create(context, "again", keyed("t", 1) + keyless);
    const tables = JSON.stringify(["again.keyless", "again.t"]);
    const interrupted = { ...(await shop.position()), snapshot: "INITIAL", snapshot_completed: false };
    await shop.sql.query("UPDATE t SET id = 2; UPDATE keyless SET id = 2");
    await shop.add({}, "STOPPED");
    await shop.resumeAt({ ...interrupted, samsa_prepared: "[]", samsa_unfinished: tables, samsa_begun: tables });
    await eventuallyEquals(await shop.follow("t"), ["d(id)1", "c(id)2", "r(id)2"]);
    await eventuallyEquals(await shop.follow("keyless"), ["t()", "r()2"]);
  },

  async "a system-versioned table keeps its key after an offset of the first release"(context) {
    const versioned = (table: string): string => `CREATE TABLE ${table} (id int PRIMARY KEY) WITH SYSTEM VERSIONING`;
    const shop = await Shop.create(context, "dated", versioned("t"));
    await shop.add({}, "STOPPED");
    await shop.resumeAt(await shop.position());
    await shop.sql.query("INSERT INTO t VALUES (1)");
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["c(id,row_end)1"]);
    await shop.stop();
    await shop.request("PUT", "resume");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(changes, ["c(id,row_end)1", "c(id,row_end)2"]);
    await shop.sql.query(`${versioned("later")}; INSERT INTO later VALUES (1); DELETE FROM later`);
    await eventuallyEquals(await shop.follow("later"), ["c(id)1", "d(id)1"]);
  },

  async "a transaction above 32 MB is written once, without its rolled-back rows"(context) {
    const table = "CREATE TABLE t (id int PRIMARY KEY, body mediumtext); INSERT INTO t VALUES (0, '')";
    const shop = await Shop.create(context, "large", table);
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query(`BEGIN; INSERT INTO t SELECT seq, REPEAT('x', 500000) FROM seq_1_to_70;
      SAVEPOINT s; INSERT INTO t VALUES (99, ''); CREATE TEMPORARY TABLE scratch (a int); ROLLBACK TO s; COMMIT;
      INSERT INTO t VALUES (71, '')`);
    await eventuallyEquals(changes, ["r(id)0", ...Array.from({ length: 71 }, (_, at) => `c(id)${at + 1}`)]);
  },

  async "after RESET MASTER the connector fails, even if the new binlog has its GTID"(context) {
    const shop = await Shop.create(context, "restarted", `RESET MASTER; ${keyed("t", 1)}`);
    await shop.add();
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.stop();
    // A later file is no sign of another binlog.
    await shop.sql.query("FLUSH BINARY LOGS; INSERT INTO t VALUES (2)");
    await shop.request("PUT", "resume");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.stop();
    const dumps = "SELECT 1 FROM information_schema.PROCESSLIST WHERE COMMAND = 'Binlog Dump'";
    await eventuallyEquals(async () => (await shop.sql.query(dumps))[0], []);
    // Files have their time in seconds.
    await shop.sql.query("DO SLEEP(1); RESET MASTER; FLUSH BINARY LOGS");
    await shop.sql.query([3, 4, 5, 6, 7].map((id) => `INSERT INTO t VALUES (${id})`).join(";"));
    await shop.request("PUT", "resume");
    await statusMatches(worker, shop.name, /^FAILED.*RESET MASTER/);
  },
};

test("a MariaDB source handles unusual setups and DDL", { timeout: 600_000 }, async (context) => {
  const [started, place] = await Promise.all([MariadbServer.start(), openConnectFixture(context)]);
  server = started;
  context.after(() => server.close());
  worker = await place.startSamsa();
  kafka = new Kafka({ brokers: place.bootstrap });
  for (const [title, check] of Object.entries(cases)) await context.test(title, check);
  await kafka.close();
});
