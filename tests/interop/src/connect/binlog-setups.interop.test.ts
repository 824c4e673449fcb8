/**
 * The connectors `mariadb` and `mysql` with other users' sessions, privileges and DDL, and with stored positions.
 * `SAMSA_CASES` selects cases by a regular expression.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { Kafka } from "@samsa/client";
import { createConnection, type RowDataPacket } from "mysql2/promise";
import { samsaCommand } from "../targets.ts";
import { BinlogServer, flavor, hasGtids, mysqlVersion } from "./binlog-server.ts";
import { type Cases, type Fields, keyed, numbersTableSql, resetBinlog, type Services, Shop } from "./binlog-shop.ts";
import { eventuallyEquals, statusOf } from "./conditions.ts";
import { mysqlCases } from "./mysql-cases.ts";
import { openConnectFixture } from "./workers.ts";

/** A type and up to three values. */
type Columns = readonly (readonly [type: string, ...values: string[]])[];

const commonColumns: Columns = [
  ["year", "2155", "0", "1901"],
  ["tinyint unsigned", "255", "0"],
  ["smallint", "-32768", "32767"],
  ["mediumint", "-8388608", "8388607"],
  ["int unsigned zerofill", "4294967295", "7"],
  ["bigint", "-9223372036854775808", "9223372036854775807"],
  ["bigint unsigned", "18446744073709551615"],
  ["bigint(8) zerofill", "18446744073709551615", "5", "0"],
  ["decimal(65,30)", `-${"9".repeat(35)}.${"9".repeat(30)}`, "0", "0.000000000000000000000000000001"],
  ["float", "1234567.89", "-3.4e38", "1e-38"],
  ["double", "1.7976931348623157e308", "0.1", "-5e-324"],
  ["point", "POINT(1, 2)"],
  ["varchar(300) CHARACTER SET latin1", "x'e980819d'", "''"],
  ["char(5) CHARACTER SET utf8mb4", "'😀 '", "' '"],
  ["text CHARACTER SET utf16", "'é😀'"],
  ["char(3) CHARACTER SET ucs2", "x'00e9d83dde00'", "'a'", "''"],
  ["tinytext CHARACTER SET sjis", "'日本'"],
  ["varchar(5) CHARACTER SET ascii", "'a~'"],
  ["binary(4)", "x'0100'", "''"],
  ["longblob", "x'00ff00'", "''"],
  ["bit(64)", "x'8000000000000001'", "0"],
  ["bit(1)", "1", "0"],
  ["enum('a,b','it''s','é')", "'it''s'", "'é'", "'invalid'"],
  ["set('x','y','z')", "'x,z'", "''"],
  ["set('','x')", "3", "1"],
  ["date", "'9999-12-31'", "'0000-00-00'", "'1000-01-01'"],
  ["time", "'-838:59:59'", "'-01:00:00'", "'838:59:59'"],
  ["time(1)", "'-00:00:00.1'", "'-00:01:00'"],
  ["time(6)", "'-10:00:59.999999'", "'00:00:00.000001'"],
  ["datetime(6)", "'9999-12-31 23:59:59.999999'", "'1000-01-01'", "'2020-00-00'"],
  ["timestamp(3) NULL", "'2038-01-18 03:14:07.999'", "0"],
  ["int INVISIBLE", "9"],
  ["json", `'{"b": [1.0, null], "10": "é", "__proto__": {}, "2": 1e100}'`, "'null'"],
];

const mariadbColumns: Columns = [["year(2)", "1970", "2155", "'0000'"]];

const mysqlColumns: Columns = [
  ...(mysqlVersion?.startsWith("9") ? ([["vector(3)", "STRING_TO_VECTOR('[0.1, -2, 3e30]')"]] as const) : []),
  ["varchar(5) CHARACTER SET koi8r", "'я'"],
  [
    "json",
    `JSON_ARRAY(1.50, -0.000000000123, -12345678901234567890.5, DATE'2026-12-20', TIME'-838:00:01.5', TIMESTAMP'2026-12-20 10:11:12.5', x'00', CAST(REPEAT('a', 114) AS BINARY))`,
    String.raw`JSON_OBJECT('large', REPEAT('\n"', 40000), 'inline', CAST('[70000, -70000, 4294967295, 65535, true]' AS JSON), 'n', -70000)`,
    "'[1e15, 1e14, 1234567890123456.7, 1234567890123456.0, 1e-15, -1.2345678901234567e-15, 1e-16, -0.0, 18446744073709551615, -9223372036854775808, 70000]'",
  ],
];

/** Returns the settings for a new user who has only the privileges that the manual lists. */
async function leastPrivileged({ server }: Services, shop: Shop): Promise<Fields> {
  const user = `${shop.name}@localhost`;
  const privileges = `SELECT, REPLICATION SLAVE, REPLICATION CLIENT${flavor === "mysql" ? ", RELOAD" : ""}`;
  await shop.sql.query(`CREATE USER ${user}; GRANT ${privileges} ON *.* TO ${user}`);
  return { url: server.url(shop.name).replace("root", shop.name) };
}

const cases: Cases = {
  async "a copy deletes the rows of a table that was dropped and created again, except those that have returned"(
    services,
  ) {
    const shop = await Shop.create(
      services,
      "repaired",
      "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)",
    );
    await shop.add({ profile: "copy" });
    await eventuallyEquals(await shop.follow("t"), ["r(id)1", "r(id)2"]);
    await shop.stop();
    await shop.sql.query("DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (2)");
    await shop.request("PUT", "resume");
    await eventuallyEquals(async () => {
      await using consumer = services.kafka.consumer({ topics: "repaired.repaired.t", from: "earliest", until: "end" });
      const deleted: string[] = [];
      for await (const { key, value } of consumer) if (value === null) deleted.push(String(key));
      return deleted;
    }, ['{"id":1}']);
    await shop.untilStatus(/^RUNNING$/);
  },

  async "the status names cascading foreign keys, also later ones and for a user with only SELECT"(services) {
    if (mysqlVersion === "9.6") return services.context.skip("The server logs cascades.");
    const reference = "FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE";
    const child = (name: string): string => `CREATE TABLE ${name} (id int PRIMARY KEY, ${reference})`;
    const shop = await Shop.create(services, "cascaded", `${keyed("t", 1)} ${keyed("c", 1)} ${child("a")}`);
    await shop.add(await leastPrivileged(services, shop));
    await shop.untilStatus(/foreign keys change in cascaded.a\. /);
    await shop.sql.query(child("b"));
    await shop.untilStatus(/foreign keys change in cascaded.a, cascaded.b\. /);
    await shop.sql.query(`ALTER TABLE c ADD ${reference}`);
    await shop.untilStatus(/foreign keys change in cascaded.a, cascaded.b, cascaded.c\. /);
  },

  async "the status names the table of each logged statement once, also after a restart"(services) {
    const others = `CREATE DATABASE outside; ${keyed("outside.a", 1)} ${keyed("outside.m", 2)}`;
    const shop = await Shop.create(services, "named", `${keyed("t", 1)} ${others}`);
    await shop.add(await leastPrivileged(services, shop));
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.stop();
    await shop.sql.query(`SET binlog_format = STATEMENT; INSERT INTO outside.m VALUES (1); DELETE FROM outside.m;
      DELETE FROM outside.a; DROP DATABASE outside; SET binlog_format = ROW; INSERT INTO t VALUES (2)`);
    await shop.request("PUT", "resume");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.stop();
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^RUNNING Statements on outside.a .*\n.*\nStatements on outside.m .*\n.*$/);
  },

  async "the status names tables with another engine than InnoDB until they are converted or accepted"(services) {
    const tables = `${keyed("t", 1)} CREATE TABLE a (id int PRIMARY KEY) ENGINE MyISAM; CREATE TABLE b LIKE a`;
    const shop = await Shop.create(services, "engines", tables);
    await shop.add({ ...(await leastPrivileged(services, shop)), "engine.ignore.list": "engines.b" });
    await shop.untilStatus(/^RUNNING The binlog can lack changes of engines.a \(MyISAM\), because .*list\.$/);
    await shop.sql.query("SET default_storage_engine = MEMORY; CREATE TABLE c (id int PRIMARY KEY)");
    await shop.untilStatus(/^RUNNING The binlog can lack changes of engines.a \(MyISAM\), engines.c \(MEMORY\), /);
    await shop.sql.query("ALTER TABLE a ENGINE InnoDB; REPAIR TABLE b; DROP TABLE c");
    await shop.untilStatus(
      /^RUNNING .*rows of engines.a .*\n.*\n.*rows of engines.b .*\n.*\nengines.c was dropped.*\n.*$/,
    );
  },

  async "the status names a truncate record that may be for a temporary table"(services) {
    const shop = await Shop.create(services, "shadowed", keyed("t", 1) + keyed("u", 1));
    await shop.add({ "skipped.operations": "none" });
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.sql.query("TRUNCATE u; SET binlog_format = STATEMENT; CREATE TEMPORARY TABLE t (id int); TRUNCATE t");
    await eventuallyEquals(changes, ["r(id)1", "t()"]);
    await shop.untilStatus(/^RUNNING shadowed.t has a truncate record .*\n.*\(rows-outdated\)$/);
  },

  async "the status names DDL whose result depends on its session or on a generated column"(services) {
    const generated =
      "CREATE TABLE g (id int PRIMARY KEY, third double AS (id / 3) STORED); INSERT INTO g (id) VALUES (1)";
    const virtual = "CREATE TABLE v (id int PRIMARY KEY, a int DEFAULT 3, b int AS (DEFAULT(a)));";
    const shop = await Shop.create(services, "stamped", keyed("t", 1) + virtual + generated);
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.sql.query(`SET explicit_defaults_for_timestamp = OFF, div_precision_increment = 0;
      ALTER TABLE v ALTER a SET DEFAULT 5; ALTER TABLE t ADD at timestamp; ALTER TABLE g FORCE, ALGORITHM = COPY`);
    const [[row]] = await shop.sql.query<RowDataPacket[]>("SELECT at IS NULL AS isNull, third FROM t, g");
    assert.deepEqual(row, { isNull: 0, third: 0 });
    await shop.untilStatus(
      /^RUNNING A DDL statement .* rows of stamped.g .*\n.*\n.* rows of stamped.t .*\n.*\n.* of stamped.v /,
    );
  },

  async "the connector fails at a logged statement on a table whose name is a modifier"(services) {
    const shop = await Shop.create(services, "hurried", keyed("quick", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("quick"), ["r(id)1"]);
    await shop.sql.query("SET binlog_format = STATEMENT; DELETE FROM quick");
    await shop.untilStatus(/^FAILED .*A change of hurried.quick is logged as a statement/s);
  },

  async "statement.ignore.list skips logged statements, unless they name a table that is read or not listed"(services) {
    const other = `CREATE DATABASE beat; ${keyed("beat.a", 1)} ${keyed("beat.b", 1)}`;
    const shop = await Shop.create(services, "beating", `${keyed("t", 1)} ${other}`);
    await assert.rejects(shop.add({ "statement.ignore.list": "(" }), /statement.ignore.list|missing closing/);
    await shop.add({ "statement.ignore.list": "beat.a,beating.t" });
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.sql.query(`SET binlog_format = STATEMENT; REPLACE INTO beat.a VALUES (1); UPDATE beat.a SET id = 2;
      SET binlog_format = ROW; INSERT INTO t VALUES (2)`);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    assert.equal(await statusOf(services.worker, shop.name), "RUNNING");
    await shop.sql.query("SET binlog_format = STATEMENT; UPDATE beat.a, beat.b SET b.id = 3");
    await shop.untilStatus(/^RUNNING Statements on beat.b /);
    await shop.sql.query("DELETE FROM t");
    await shop.untilStatus(/^FAILED .*A change of beating.t is logged as a statement/s);
  },

  async "the status names a logged CREATE TEMPORARY TABLE with a query, also if a table that is read has its name"(
    services,
  ) {
    const shop = await Shop.create(services, "scratch", `${keyed("t", 1)} ${keyed("u", 1)}`);
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.sql.query("SET binlog_format = STATEMENT; CREATE TEMPORARY TABLE u AS SELECT COUNT(*) FROM t");
    await shop.untilStatus(/^RUNNING Statements on scratch.u /);
  },

  async "the connector fails if CREATE TABLE AS VALUES is logged as a statement"(services) {
    const shop = await Shop.create(services, "valued", keyed("t", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    const row = flavor === "mysql" ? "ROW(1)" : "(1)";
    await shop.sql.query(`SET binlog_format = STATEMENT; CREATE TABLE u AS VALUES ${row}`);
    await shop.untilStatus(/^FAILED .*A change of valued.u is logged as a statement/s);
  },

  async "the connector fails if CREATE TABLE AS TABLE is logged as a statement"(services) {
    if (flavor === "mariadb") return services.context.skip("MariaDB has no TABLE statement.");
    const shop = await Shop.create(services, "cloned", keyed("t", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.sql.query("SET binlog_format = STATEMENT; CREATE TABLE u AS TABLE t");
    await shop.untilStatus(/^FAILED .*A change of cloned.u is logged as a statement/s);
  },

  async "the status names a statement whose table name is not UTF-8"(services) {
    const shop = await Shop.create(services, "latin", `${keyed("t", 1)} ${keyed("bücher", 1)}`);
    await shop.add({ "table.include.list": "latin.t,latin.bücher" });
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    const { port } = services.server;
    await using client = await createConnection({ host: "127.0.0.1", port, user: "root", charset: "latin1" });
    await client.query("TRUNCATE latin.bücher");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.untilStatus(/^RUNNING A statement in .* has a name that is not UTF-8/);
  },

  async "the status is empty after usual DDL, and after the heartbeat statements of hosted servers"(services) {
    const shop = await Shop.create(services, "usual", `${keyed("t", 1)} ${keyed("mysql.rds_heartbeat2", 1)}`);
    await shop.add(await leastPrivileged(services, shop));
    const changes = await shop.follow("t");
    await shop.sql.query(`ALTER TABLE t ADD a int, ADD b text NULL COMMENT 'DROP a'; ALTER TABLE t ADD INDEX i (a);
      ALTER TABLE t DROP INDEX i, ADD UNIQUE i (a); ALTER TABLE t DROP b; ALTER TABLE t ALTER a SET DEFAULT 1;
      CREATE TABLE c (id int PRIMARY KEY, at timestamp NULL ON UPDATE CURRENT_TIMESTAMP,
        FOREIGN KEY (id) REFERENCES t (id) ON DELETE RESTRICT ON UPDATE NO ACTION);
      CREATE VIEW v AS SELECT * FROM t; DROP VIEW v; OPTIMIZE TABLE t; ANALYZE TABLE t; FLUSH LOGS;
      SET binlog_format = STATEMENT; INSERT INTO mysql.rds_heartbeat2(id) VALUES (1) ON DUPLICATE KEY UPDATE id = 2;
      SET binlog_format = ROW; INSERT INTO t (id) VALUES (2)`);
    await eventuallyEquals(() => changes().at(-1), "c(id)2");
    await shop.stop();
    await shop.request("PUT", "resume");
    await shop.sql.query("DELETE FROM t WHERE id = 2");
    await eventuallyEquals(() => changes().at(-1), "d(id)2");
    assert.equal(await statusOf(services.worker, shop.name), "RUNNING");
  },

  async "the status names a column that is dropped, and added again after a restart"(services) {
    const shop = await Shop.create(services, "readded", `${keyed("t", 1)} ALTER TABLE t ADD c int DEFAULT 7`);
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query("ALTER TABLE t DROP c; ALTER TABLE t ADD d int; INSERT INTO t (id) VALUES (2)");
    await eventuallyEquals(() => changes().length, 2);
    await shop.untilStatus(/^RUNNING$/);
    await shop.stop();
    await shop.sql.query("ALTER TABLE t ADD e decimal(5, 2), ADD C int");
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^RUNNING A DDL statement .* rows of readded.t/);
  },

  async "the status names a table whose list partitions are reorganized, and a column with surrogates"(services) {
    const table = `CREATE TABLE t (id int PRIMARY KEY, v text CHARACTER SET utf8mb4) PARTITION BY LIST (id) (PARTITION p VALUES IN (1, 2))`;
    const shop = await Shop.create(services, "listed", `${table}; INSERT INTO t VALUES (1, 'a'), (2, 'b')`);
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1", "r(id)2"]);
    await shop.sql.query("ALTER TABLE t REORGANIZE PARTITION p INTO (PARTITION p VALUES IN (1))");
    await shop.untilStatus(/^RUNNING A DDL statement .* rows of listed.t/);
    // MySQL refuses surrogates.
    if (flavor === "mysql") return;
    await shop.sql.query("UPDATE t SET v = _utf8mb4 x'eda0bd'");
    await shop.untilStatus(/Values of listed.t.v have U\+FFFD/);
  },

  async "the status names a column whose value equals the placeholder for unchanged values"(services) {
    const shop = await Shop.create(services, "literal", "CREATE TABLE t AS SELECT '__debezium_unavailable_value' AS v");
    await shop.add();
    await shop.untilStatus(/^RUNNING Values of literal.t.v equal the placeholder/);
  },

  async "the status names tables that share a topic, also if one is created later"(services) {
    const shop = await Shop.create(services, "shared", `${keyed("订单", 1)} ${keyed("用户", 1)} ${keyed("a_b", 1)}`);
    await shop.add();
    await shop.untilStatus(/^RUNNING The tables shared.\S\S and shared.\S\S share the topic shared.shared.__,/);
    await shop.sql.query(keyed("a$b", 1));
    await shop.untilStatus(/^The tables shared.a_b and shared.a\$b share the topic shared.shared.a_b,/m);
  },

  async "an update to a similar key deletes the old key"(services) {
    const table = "CREATE TABLE t (id int PRIMARY KEY, k varchar(9), d float); INSERT INTO t VALUES (1, NULL, 0)";
    const shop = await Shop.create(services, "similar", table);
    await shop.add({ "message.key.columns": "similar.t:k,d" });
    const rows = await shop.envelopes("t");
    const operations = () => rows.map(({ op }) => op).join("");
    await eventuallyEquals(operations, "r");
    for (const change of ["k = 'null'", "k = 'Null'", "k = 'Null '", "d = -1e-60, id = 2", "id = 3"])
      await shop.sql.query(`UPDATE t SET ${change}`);
    // MariaDB's queries return a negative zero without its sign.
    const [zero, last] = flavor === "mysql" ? [-0, "dc"] : [0, "u"];
    await eventuallyEquals(operations, `rdcdcdc${last}u`);
    assert.deepEqual(rows.at(-1)?.key, { k: "Null ", d: zero });
  },

  async "the binlog source's validation refuses a user who may write an invisible column but not read it"(services) {
    const shop = await Shop.create(
      services,
      "unread",
      `CREATE TABLE t (id int PRIMARY KEY, v int INVISIBLE); CREATE USER writer@localhost;
      GRANT SELECT (id), INSERT ON t TO writer@localhost;
      GRANT RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO writer@localhost`,
    );
    const url = services.server.url("unread").replace("root", "writer");
    await assert.rejects(shop.add({ url }), /GRANT SELECT ON unread.t TO/);
  },

  async "the status names an offset within a transaction that has no GTID and is from another server"(services) {
    if (!hasGtids) return services.context.skip("A failover needs GTIDs.");
    const shop = await Shop.create(services, "foreign_offset", keyed("t", 1));
    await shop.add({}, "STOPPED");
    const own = await shop.position();
    await shop.sql.query("INSERT INTO t VALUES (2), (3)");
    await shop.resumeAt({ ...own, samsa_rows: 1 });
    await eventuallyEquals(await shop.follow("t"), ["c(id)3"]);
    await shop.untilStatus(/^RUNNING$/);
    await shop.stop();
    await shop.resumeAt({ ...own, file: "other.000007", samsa_rows: 1 });
    await shop.untilStatus(/^RUNNING The offset is within a transaction of another server/);
  },

  async "the binlog source's validation refuses a wrong database and missing privileges"(services) {
    const users = "CREATE USER blind@localhost, half@localhost, app@localhost; CREATE ROLE copier;";
    const grants = `GRANT REPLICATION SLAVE ON *.* TO blind@localhost, copier;
      ${flavor === "mysql" ? "GRANT REPLICATION CLIENT, RELOAD ON *.* TO copier;" : ""} GRANT SELECT ON checked.* TO half@localhost, copier;
      GRANT copier TO app@localhost; SET DEFAULT ROLE copier ${flavor === "mysql" ? "TO" : "FOR"} app@localhost`;
    const shop = await Shop.create(services, "checked", `${keyed("t", 1)} ${users} ${grants}`);
    const as = (user: string): Fields => ({ url: services.server.url("checked").replace("root", user) });
    await assert.rejects(shop.add({ url: services.server.url("chequed") }), /database chequed does not exist/);
    await assert.rejects(shop.add(as("blind")), /GRANT SELECT ON checked\.\* TO 'blind'@'localhost'/);
    await assert.rejects(shop.add(as("half")), /GRANT REPLICATION SLAVE/);
    await assert.rejects(
      shop.add({ "connector.class": flavor === "mysql" ? "mariadb" : "mysql" }),
      /needs the connector/,
    );
    await shop.add(as("app"));
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(() => changes().map((change) => change.slice(1)), ["(id)1", "(id)2"]);
  },

  async "the binlog source's status reports a table key that a unique index has redefined"(services) {
    const shop = await Shop.create(services, "rekeyed", "CREATE TABLE t (id int NOT NULL); INSERT INTO t VALUES (1)");
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(() => changes().length, 2);
    await shop.untilStatus(/^RUNNING$/);
    await shop.stop();
    await shop.sql.query("CREATE UNIQUE INDEX by_id ON t (id); UPDATE t SET id = 3 WHERE id = 2");
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^RUNNING The key of rekeyed.t has changed/);
  },

  async "the binlog source's status reports an empty table list, and DDL that changes rows, also after a restart"(
    services,
  ) {
    const shop = await Shop.create(services, "early", "DO 1");
    await assert.rejects(shop.add({ "table.include.list": "t" }), /t matches nothing.*DATABASE.TABLE/);
    await shop.add({ "table.include.list": "early.t", "optional.inclusions": "early.t" });
    await shop.untilStatus(/^RUNNING No table matches/);
    await shop.sql.query(keyed("t", 1));
    await eventuallyEquals(await shop.follow("t"), ["c(id)1"]);
    await shop.untilStatus(/^RUNNING$/);
    const replace = flavor === "mysql" ? "TRUNCATE t" : "CREATE OR REPLACE TABLE t (id int)";
    await shop.sql.query(`ALTER TABLE t ADD n int DEFAULT 7; ${replace}; DROP TABLE t`);
    const all = /^RUNNING A DDL statement.*early.t was truncated or replaced.*early.t was dropped/s;
    await shop.untilStatus(all);
    const offsets = async () => JSON.stringify(await shop.request("GET", "offsets")).includes("was dropped");
    await eventuallyEquals(offsets, true);
    await shop.stop();
    await shop.request("PUT", "resume");
    await shop.untilStatus(all);
  },

  async "a statement-based binlog event fails the source only if the statement changes a captured table"(services) {
    const other = `CREATE DATABASE other; ${keyed("other.a", 1)}`;
    const shop = await Shop.create(services, "logged", `${keyed("t", 1)} ${other}`);
    await shop.add();
    const changes = await shop.follow("t");
    const logged = (statements: string, id: number) =>
      shop.sql.query(
        `SET binlog_format = STATEMENT; ${statements}; SET binlog_format = ROW; INSERT INTO t VALUES (${id})`,
      );
    const temporary = "CREATE TEMPORARY TABLE s (id int); INSERT INTO s VALUES (1); DROP TEMPORARY TABLE s";
    await logged(`UPDATE other.a x SET x.id = 2; ${temporary}`, 2);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.untilStatus(/^RUNNING Statements on logged\.s .*\n.*\nStatements on other\.a /);
    await logged("UPDATE other.a JOIN t USING (id) SET a.id = 3", 3);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3"]);
    await shop.untilStatus(/^RUNNING A statement that joins logged\.t is logged without its rows/);
    await logged("UPDATE t x SET x.id = 9 WHERE id = 1", 4);
    await shop.untilStatus(/^FAILED.*A change of logged\.t is logged as a statement/);
  },

  async "the binlog source takes a snapshot of added, renamed and replaced tables, and changes keep their keys"(
    services,
  ) {
    const shop = await Shop.create(services, "moved", keyed("t", 1) + keyed("added", 2) + keyed("next", 3));
    const settings = { "connector.class": flavor, url: services.server.url("moved"), "skipped.operations": "none" };
    // With the same columns as the excluded table, `old` could be that table, and would stay excluded.
    await shop.sql.query("ALTER TABLE next ADD note text");
    await shop.add({ ...settings, "table.exclude.list": "moved.added,moved.next" });
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.sql.query("RENAME TABLE t TO old, next TO t; INSERT INTO t (id) VALUES (4)");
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

  async "a restarted snapshot of the binlog source deletes the rows of its first attempt that no longer exist"(
    services,
  ) {
    const keyless = "CREATE TABLE keyless (id int); INSERT INTO keyless VALUES (1)";
    const shop = await Shop.create(services, "again", keyed("t", 1) + keyless);
    const tables = JSON.stringify(["again.keyless", "again.t"]);
    const interrupted = { ...(await shop.position()), snapshot: "INITIAL", snapshot_completed: false };
    await shop.sql.query("UPDATE t SET id = 2; UPDATE keyless SET id = 2");
    await shop.add({}, "STOPPED");
    await shop.resumeAt({ ...interrupted, samsa_prepared: "[]", samsa_unfinished: tables, samsa_begun: tables });
    await eventuallyEquals(await shop.follow("t"), ["d(id)1", "c(id)2", "r(id)2"]);
    await eventuallyEquals(await shop.follow("keyless"), ["t()", "r()2"]);
  },

  async "the binlog source writes a transaction above 32 MB once, without its rolled-back rows"(services) {
    const table = "CREATE TABLE t (id int PRIMARY KEY, body mediumtext); INSERT INTO t VALUES (0, '')";
    const shop = await Shop.create(services, "large", table);
    await shop.add();
    const changes = await shop.follow("t");
    if (flavor === "mysql") await shop.sql.query("SET binlog_transaction_compression = ON");
    await shop.sql.query(`BEGIN; INSERT INTO t SELECT n, REPEAT('x', 500000) FROM ${numbersTableSql(70)};
      SAVEPOINT s; INSERT INTO t VALUES (99, ''); CREATE TEMPORARY TABLE scratch (a int); ROLLBACK TO s; COMMIT;
      INSERT INTO t VALUES (71, '')`);
    await eventuallyEquals(changes, ["r(id)0", ...Array.from({ length: 71 }, (_, at) => `c(id)${at + 1}`)]);
  },

  async "the binlog source's status names the columns of a table's second entry in message.key.columns"(services) {
    const shop = await Shop.create(services, "entries", "CREATE TABLE t (a int, b int, PRIMARY KEY (a, b))");
    await shop.add({ "message.key.columns": "entries.*:a;entries.t:a,b" });
    await shop.untilStatus(/^RUNNING The key of entries.t lacks b, because/);
  },

  async "after a reset of the offsets, the binlog source's status says that copies can differ"(services) {
    const shop = await Shop.create(
      services,
      "anew",
      `CREATE TABLE a (n int); INSERT INTO a VALUES (1); ${keyed("t", 1)}`,
    );
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.untilStatus(/^RUNNING$/);
    const warnings = { initial: /anew.t has earlier records.* keep/, no_data: /anew.a has earlier records.* lack/ };
    for (const [mode, warning] of Object.entries(warnings)) {
      await shop.stop();
      await shop.request("DELETE", "offsets");
      await shop.request("PATCH", "config", { "snapshot.mode": mode });
      await shop.request("PUT", "resume");
      await shop.untilStatus(warning);
    }
  },

  async "after a reset of the offsets, the binlog source's status names a dropped table"(services) {
    const shop = await Shop.create(services, "orphan", `${keyed("t", 1)} CREATE TABLE u (id int PRIMARY KEY)`);
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.stop();
    await shop.sql.query("DROP TABLE t");
    await shop.request("DELETE", "offsets");
    await shop.request("PUT", "resume");
    await shop.untilStatus(/orphan.t has earlier records, but is no longer found/);
  },

  async "the binlog source's status names a table that returns to the include list"(services) {
    const shop = await Shop.create(services, "back", keyed("t", 1) + keyed("u", 1));
    await shop.add({ "table.include.list": "back.t" });
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.request("PATCH", "config", { "table.include.list": "back.u" });
    await eventuallyEquals(await shop.follow("u"), ["r(id)1"]);
    await shop.untilStatus(/^RUNNING$/);
    await shop.request("PATCH", "config", { "table.include.list": "back.t,back.u" });
    await shop.untilStatus(/^RUNNING back.t was not read for some time/);
  },

  async "after Debezium's offset, the binlog source's status names a table whose unique index has a prefix"(services) {
    const tables = Object.entries({ t: "NOT NULL", nullable: "NULL", own: "NOT NULL, id int PRIMARY KEY" }).map(
      ([name, rest]) => `CREATE TABLE ${name} (a varchar(20) ${rest}, UNIQUE (a(5)));`,
    );
    const shop = await Shop.create(services, "prefixed", tables.join(""));
    await shop.add({}, "STOPPED");
    await shop.resumeAt({ ...(await shop.position()), server_id: 1 });
    await shop.untilStatus(/add prefixed.t:a to message.key.columns/);
  },

  async "after RESET MASTER the binlog source fails, even if the new binlog has the stored GTID"(services) {
    const shop = await Shop.create(services, "restarted", `${resetBinlog}; ${keyed("t", 1)}`);
    await shop.add();
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.stop();
    // A later file is no sign of another binlog.
    await shop.sql.query("FLUSH BINARY LOGS; INSERT INTO t VALUES (2)");
    await shop.request("PUT", "resume");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.stop();
    const dumps = "SELECT 1 FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'";
    await eventuallyEquals(async () => (await shop.sql.query(dumps))[0], []);
    // Files have their time in seconds.
    await shop.sql.query(`DO SLEEP(1); ${resetBinlog}; FLUSH BINARY LOGS`);
    await shop.sql.query([3, 4, 5, 6, 7].map((id) => `INSERT INTO t VALUES (${id})`).join(";"));
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^FAILED.*RESET MASTER/);
  },

  async "extreme values of all types are the same from the snapshot and from the binlog"(services) {
    const columns = [...commonColumns, ...(flavor === "mysql" ? mysqlColumns : mariadbColumns)];
    const definitions = columns.map(([type], at) => `c${at} ${type}`).join();
    const names = columns.map((_, at) => `c${at}`).join();
    const insert = (first: number): string =>
      `INSERT INTO t (id, ${names}) VALUES ${[1, 2, 3].map((row) => `(${first + row}, ${columns.map((each) => each[row] ?? "NULL")})`)}`;
    const table = `SET sql_mode = ''; CREATE TABLE t (id int PRIMARY KEY, ${definitions}, twice int AS (id * 0 + 2), KEY (twice))`;
    const shop = await Shop.create(services, "typed", `${table}; ${insert(0)}`);
    await shop.add();
    const envelopes = await shop.envelopes("t");
    await shop.sql.query(`${insert(3)}; DELETE FROM t WHERE id <= 3`);
    await eventuallyEquals(() => envelopes.length, 9);
    const rows = envelopes.map(({ before, after }): Fields => ({ ...(after ?? before), id: 0 }));
    assert.deepEqual(rows.slice(3), [...rows.slice(0, 3), ...rows.slice(0, 3)]);
    const empty = columns.filter(([type], at) => type !== "point" && (rows[0]?.[`c${at}`] ?? null) === null);
    assert.deepEqual(empty, []);
  },

  async "the binlog source reports a partly written transaction that a failover has lost, and the next transaction loses no rows"(
    services,
  ) {
    const shop = await Shop.create(services, "failed", keyed("t", 1));
    await shop.add();
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.stop();
    const lost = flavor === "mysql" ? "00000000-0000-0000-0000-000000000009:1" : "0-9-99";
    const offset = { ...(await shop.position()), samsa_prepared: "[]", samsa_rows: 1, samsa_gtid: lost };
    await shop.sql.query("INSERT INTO t VALUES (2), (3)");
    await shop.resumeAt(offset);
    await shop.untilStatus(new RegExp(`^RUNNING A part of the transaction ${lost} is written`));
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3"]);
  },

  async "the binlog source writes an XA transaction at its commit, also after a restart"(services) {
    const prepare = (xid: string, id: number): string =>
      `XA START '${xid}'; INSERT INTO t VALUES (${id}); XA END '${xid}'; XA PREPARE '${xid}';`;
    const shop = await Shop.create(services, "prepared", keyed("t", 1) + prepare("early", 2));
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query(`XA COMMIT 'early'; ${prepare("undone", 9)} XA ROLLBACK 'undone';
      XA START 'one'; INSERT INTO t VALUES (3); XA END 'one'; XA COMMIT 'one' ONE PHASE; ${prepare("late", 5)}`);
    const other = await services.server.connect(shop.name);
    await other.query("INSERT INTO t VALUES (4)").finally(() => other.destroy());
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3", "c(id)4"]);
    await shop.stop();
    await shop.sql.query("XA COMMIT 'late'; CREATE TABLE copied AS SELECT id FROM t WHERE id = 5");
    await shop.request("PUT", "resume");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3", "c(id)4", "c(id)5"]);
  },

  async "the codes of all character sets are equal in a snapshot and in changes"(services) {
    // The server replaces the characters that a set lacks, and invalid codes.
    const all = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code).toWellFormed()).join("");
    const shop = await Shop.create(
      services,
      "texts",
      `SET sql_mode = '', group_concat_max_len = 1000000, @all = _utf8mb4 x'${Buffer.from(`\ufeff${all}\u{10000}😀\u{10ffff}`).toString("hex")}'`,
    );
    const [sets] = await shop.sql.query<RowDataPacket[]>("SHOW CHARACTER SET WHERE Charset <> 'binary'");
    const columns = sets.map(({ Charset }) => `in_${Charset} mediumtext CHARSET ${Charset}`);
    await shop.sql.query(
      `CREATE TABLE t (id serial, choice enum('a', '〜') CHARSET ujis, choices set('é', '€') CHARSET latin1, ${columns})`,
    );
    // Some codes have no character, or the same one as another code. Longer ones are in ujis and gb18030.
    const codesOf = (set: string, first: number, count: number): string =>
      `(SELECT GROUP_CONCAT(CHAR(${first} + n USING ${set}) ORDER BY n) FROM ${numbersTableSql(count)})`;
    const rows = sets.flatMap(({ Charset: set, Maxlen: bytes }) => {
      const firsts = /^u[tc]/.test(set) ? [] : [0, ...(bytes > 2 ? [bytes > 3 ? 0x8431_0000 : 0x8f_0000] : [])];
      // MySQL 9 refuses invalid codes in ascii.
      const singleCount = set === "ascii" && mysqlVersion?.startsWith("9") ? 0x7f : 0xff;
      const codes = firsts.map((first) => codesOf(set, first, bytes > 1 ? 0xffff : singleCount));
      return [`CONVERT(@all USING ${set})`, ...codes].map((text): [string, string] => [`in_${set}`, text]);
    });
    rows.push(["choice", "'〜'"], ["choices", "'é,€'"]);
    const insert = async (): Promise<void> => {
      for (const [column, text] of rows) await shop.sql.query(`INSERT INTO t (${column}) VALUES (${text})`);
    };
    await insert();
    await shop.add();
    const envelopes = await shop.envelopes("t");
    await insert();
    await eventuallyEquals(() => envelopes.length, 2 * rows.length);
    const differences = rows.flatMap(([column], row) => {
      const [read = "", logged = ""] = [row, row + rows.length].map((at) => String(envelopes[at]?.after?.[column]));
      const at = read.split("").findIndex((each, index) => each !== logged[index]);
      return read === logged ? [] : [`${column}: ${read.charCodeAt(at)} and ${logged.charCodeAt(at)}`];
    });
    assert.deepEqual(differences, []);
  },

  async "a requested binlog source snapshot survives a restart, does not block changes, and makes the sink's table equal to the source"(
    services,
  ) {
    const rows = `CREATE TABLE t (id int PRIMARY KEY, v int, pad text); INSERT INTO t SELECT n, 0, REPEAT('x', 200) FROM ${numbersTableSql(5000)}`;
    const shop = await Shop.create(
      services,
      "requested",
      `${rows}; CREATE TABLE keyless (id int); INSERT INTO keyless VALUES (1)`,
    );
    await shop.add({ "snapshot.mode": "no_data", "max.batch.size": "50" });
    await assert.rejects(
      shop.request("POST", "snapshots", { table: "t" }),
      /400.*It reads: requested.keyless, requested.t/,
    );
    await eventuallyEquals(async () => JSON.stringify(await shop.request("GET", "offsets")).includes("binlog"), true);
    await shop.sql.query(
      "INSERT INTO t VALUES (0, 0, ''); SET sql_log_bin = 0; DELETE FROM t WHERE id = 0; SET sql_log_bin = 1",
    );
    const envelopes = await shop.envelopes("t");
    await shop.stop();
    const command = samsaCommand(["connect", "snapshot", shop.name, "requested.t", "--url", services.worker.url]);
    assert.match((await promisify(execFile)(...command)).stdout, /is requested\. It begins after connect resume/);
    await shop.request("PUT", "resume");
    const operations = (): string => envelopes.map(({ op }) => op).join("");
    // The last rows are changed before the snapshot reads them.
    for (
      let id = 4999;
      !envelopes.some(({ op, after }) => op === "r" && after?.id === 5000);
      id = id === 4500 ? 4999 : id - 1
    )
      await shop.sql.query(`${id % 7 === 0 ? "DELETE FROM t" : "UPDATE t SET v = v + 1"} WHERE id = ${id}`);
    const copy = (): unknown[] => {
      const byId = new Map<unknown, unknown>();
      for (const { op, key, after } of envelopes)
        if (op === "t") byId.clear();
        else if (op === "d") byId.delete(key?.id);
        else byId.set(key?.id, `${after?.id} ${after?.v}`);
      return [...byId.values()].sort();
    };
    const [source] = await shop.sql.query<RowDataPacket[]>("SELECT id, v FROM t");
    await eventuallyEquals(copy, source.map(({ id, v }) => `${id} ${v}`).sort());
    assert.match(operations(), /r[ud]+r/);
    await shop.stop();
    await shop.request("PUT", "resume");
    await shop.request("POST", "snapshots", { table: "requested.keyless" });
    const keyless = await shop.follow("keyless");
    await eventuallyEquals(keyless, ["t()", "r()1"]);
    await shop.request("POST", "snapshots", { table: "requested.keyless", truncate: false });
    await eventuallyEquals(keyless, ["t()", "r()1", "t()", "r()1"]);
    assert.equal(operations().split("t").length, 2, "a completed request is not repeated");
  },

  async "the snapshot command and the binlog source's status warn if a requested snapshot has no truncate record"(
    services,
  ) {
    const shop = await Shop.create(
      services,
      "warned",
      `${keyed("t", 1)} ${keyed("moved", 1)} CREATE TABLE keyless (id int)`,
    );
    const partitions = { "topic.creation.default.partitions": "2" };
    await shop.add(partitions, "STOPPED");
    const warningOf = async (table: string, truncate = true) =>
      ((await shop.request("POST", "snapshots", { table: `warned.${table}`, truncate })) as Fields).warning;
    assert.equal(await warningOf("t"), undefined, "no copy has rows yet");
    await warningOf("t", false);
    await shop.request("PUT", "resume");
    await eventuallyEquals(await shop.follow("t"), ["r(id)1", "r(id)1"]);
    assert.deepEqual([await warningOf("keyless"), await warningOf("t", false)], [undefined, undefined]);
    assert.doesNotMatch(await statusOf(services.worker, shop.name), /truncate/);
    const command = samsaCommand(["connect", "snapshot", shop.name, "warned.t", "--url", services.worker.url]);
    const warning = /warned\.t has no truncate record, because warned\.warned\.t has several partitions/;
    assert.match((await promisify(execFile)(...command)).stdout, warning);
    await shop.untilStatus(warning);
    const route = { transforms: "r", "transforms.r.type": "RegexRouter", "transforms.r.regex": "(.*moved)" };
    const config = { "connector.class": flavor, url: services.server.url(shop.name), ...partitions, ...route };
    await shop.stop();
    await shop.request("PUT", "config", { ...config, "transforms.r.replacement": "$1_new" });
    await shop.request("PUT", "resume");
    await shop.sql.query("INSERT INTO moved VALUES (2)");
    await eventuallyEquals(await shop.follow("moved_new"), ["c(id)2"]);
    await eventuallyEquals(async () => /moved is routed/.test(String(await warningOf("moved"))), true);
    await shop.untilStatus(/moved is routed/);
  },
};

const mariadbCases: Cases = {
  async "a snapshot during XA transactions has each committed row, also without the privilege for a lock"(services) {
    for (const name of ["locked", "unlocked"]) {
      const shop = await Shop.create(services, name, "CREATE TABLE t (id int PRIMARY KEY)");
      const settings = name === "locked" ? {} : await leastPrivileged(services, shop);
      let [count, isWriting] = [0, true];
      const writing = (async () => {
        while (isWriting)
          await shop.sql.query(
            `XA START '${++count}'; INSERT INTO t VALUES (${count}); XA END '${count}'; XA PREPARE '${count}'; XA COMMIT '${count}'; DO SLEEP(0.002)`,
          );
      })();
      await shop.add(settings);
      const envelopes = await shop.envelopes("t");
      await eventuallyEquals(() => envelopes.some(({ op }) => op === "c"), true);
      isWriting = false;
      await writing;
      await eventuallyEquals(() => new Set(envelopes.map(({ after }) => after?.id)).size, count);
      if (name === "locked") assert.equal(envelopes.length, count);
      await shop.untilStatus(/^RUNNING$/);
    }
  },

  async "the status reports an XA transaction that stays prepared while a snapshot begins without a lock"(services) {
    const shop = await Shop.create(services, "slow", keyed("t", 1));
    await shop.sql.query("XA START 'x'; INSERT INTO t VALUES (2); XA END 'x'; XA PREPARE 'x'");
    await shop.add({ "snapshot.locking.mode": "none" });
    await shop.untilStatus(/^RUNNING A snapshot had no lock/).finally(() => shop.sql.query("XA COMMIT 'x'"));
  },

  async "the status says if the user may not see the binlog's filters"(services) {
    const shop = await Shop.create(services, "unfiltered", keyed("t", 1));
    const [variables] = await shop.sql.query<RowDataPacket[]>("SHOW VARIABLES LIKE 'binlog_do_db'");
    if (variables.length > 0) return services.context.skip("Every user sees them.");
    const settings = await leastPrivileged(services, shop);
    await shop.sql.query("REVOKE REPLICATION CLIENT ON *.* FROM unfiltered@localhost");
    await shop.add(settings);
    await shop.untilStatus(/^RUNNING .*GRANT REPLICATION CLIENT ON \*\.\* TO 'unfiltered'/);
    const changes = await shop.follow("t");
    await eventuallyEquals(changes, ["r(id)1"]);
    await shop.stop();
    await shop.sql.query("GRANT REPLICATION CLIENT ON *.* TO unfiltered@localhost; INSERT INTO t VALUES (2)");
    await shop.request("PUT", "resume");
    await eventuallyEquals(() => changes().at(-1)?.slice(1), "(id)2");
    await shop.untilStatus(/^RUNNING$/);
  },

  async "the status names a database that binlog-ignore-db keeps from the binlog"(services) {
    const server = await BinlogServer.start({ "binlog-ignore-db": "unlogged" });
    services.context.after(() => server.close());
    const shop = await Shop.create({ ...services, server }, "unlogged", keyed("t", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await shop.untilStatus(/^RUNNING The binlog lacks the database unlogged/);
  },

  async "the binlog source's status names the tables that CREATE OR REPLACE DATABASE has dropped"(services) {
    const shop = await Shop.create(services, "replaced", keyed("t", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.sql.query("CREATE OR REPLACE DATABASE replaced");
    await shop.untilStatus(/^RUNNING .*replaced\.t was dropped/s);
  },

  async "a system-versioned table keeps its key when the source resumes from an offset of the first release"(services) {
    const versioned = (table: string): string => `CREATE TABLE ${table} (id int PRIMARY KEY) WITH SYSTEM VERSIONING`;
    const shop = await Shop.create(services, "dated", versioned("t"));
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
};

test(`with unusual server setups and DDL, the ${flavor} source either captures each change or reports why it cannot`, {
  timeout: 900_000,
}, async (context) => {
  const [server, fixture] = await Promise.all([BinlogServer.start(), openConnectFixture(context)]);
  context.after(() => server.close());
  const worker = await fixture.startSamsa();
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  const only = new RegExp(process.env.SAMSA_CASES ?? "");
  for (const [title, check] of Object.entries({ ...cases, ...(flavor === "mysql" ? mysqlCases : mariadbCases) }))
    if (only.test(title)) await context.test(title, (own) => check({ context: own, server, worker, kafka }));
});
