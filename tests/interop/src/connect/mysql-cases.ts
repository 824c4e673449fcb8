/** The cases of `binlog-setups.interop.test.ts` that only MySQL has. */
import assert from "node:assert/strict";
import type { RowDataPacket } from "mysql2/promise";
import { BinlogServer, hasGtids, mysqlVersion } from "./binlog-server.ts";
import { type Cases, keyed, resetBinlog, Shop } from "./binlog-shop.ts";
import { eventuallyEquals } from "./conditions.ts";

export const mysqlCases: Cases = {
  async "the MySQL source's validation refuses unsuitable server settings with the statement that changes them"(
    services,
  ) {
    const shop = await Shop.create(services, "refused", keyed("t", 1));
    await shop.sql.query("SET GLOBAL binlog_row_metadata = MINIMAL, GLOBAL binlog_row_value_options = PARTIAL_JSON");
    await assert
      .rejects(shop.add(), /SET PERSIST binlog_row_metadata = 'FULL';.*SET PERSIST binlog_row_value_options = '';/s)
      .finally(() => shop.sql.query("SET GLOBAL binlog_row_metadata = FULL, GLOBAL binlog_row_value_options = ''"));
  },

  async "the MySQL source's validation refuses a replica that logs no updates, binlog-do-db and GTID filters"(
    services,
  ) {
    const server = await BinlogServer.start({ "server-id": 2, "log-replica-updates": "OFF", "binlog-do-db": "other" });
    services.context.after(() => server.close());
    const source = `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${services.server.port}`;
    const shop = await Shop.create({ ...services, server }, "filtered", keyed("t", 1) + source);
    await assert.rejects(shop.add(), /log_replica_updates.*The binlog lacks the database filtered/s);
    await assert.rejects(shop.add({ "gtid.source.excludes": "a.*" }), /transactions of all servers are written/);
  },

  async "a MySQL source whose user lacks RELOAD connects with TLS, and needs GTIDs or LOCK TABLES"(services) {
    const user = "CREATE USER hosted@localhost IDENTIFIED BY 'secret' REQUIRE SSL";
    const shop = await Shop.create(services, "hosted", `${keyed("t", 1)} ${user}`);
    const grant = (privilege: string) => shop.sql.query(`GRANT ${privilege} TO hosted@localhost`);
    const url = services.server.url("hosted").replace("root", "hosted:secret");
    await grant("SELECT, REPLICATION SLAVE ON *.*");
    await assert.rejects(shop.add({ url, "database.ssl.mode": "disabled" }), /Access denied/);
    await assert.rejects(shop.add({ url, "database.ssl.mode": "verify_ca" }), /certificate/);
    await assert.rejects(shop.add({ url }), /GRANT REPLICATION CLIENT ON \*\.\* TO 'hosted'@'localhost'/);
    await grant("REPLICATION CLIENT ON *.*");
    if (!hasGtids) {
      await assert.rejects(shop.add({ url }), /GRANT RELOAD/);
      await grant("LOCK TABLES ON hosted.*");
    }
    await shop.add({ url });
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
  },

  async "without TLS, a MySQL source logs in with a password that the server has not cached"(services) {
    const user = "CREATE USER plain@localhost IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO plain@localhost";
    const shop = await Shop.create(services, "plain", `${keyed("t", 1)} ${user}`);
    const url = services.server.url("plain").replace("root", "plain:secret");
    await shop.add({ url, "database.ssl.mode": "disabled" });
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
  },

  async "without locks, the MySQL source's status says that a snapshot can miss a commit, unless it has GTIDs"(
    services,
  ) {
    const shop = await Shop.create(services, "lockless", keyed("t", 1));
    await shop.add({ "snapshot.locking.mode": "none" });
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.untilStatus(hasGtids ? /^RUNNING$/ : /^RUNNING A snapshot had no lock/);
  },

  async "the MySQL source keeps writing changes while an open transaction blocks the lock of a requested snapshot"(
    services,
  ) {
    const user = `CREATE USER locker@localhost;
      GRANT SELECT, LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO locker@localhost`;
    const shop = await Shop.create(services, "busy", keyed("t", 1) + keyed("other", 1) + user);
    await shop.add({ url: services.server.url("busy").replace("root", "locker") });
    const [changes, others] = await Promise.all([shop.follow("t"), shop.follow("other")]);
    const writer = await services.server.connect("busy");
    services.context.after(() => writer.destroy());
    await writer.query("BEGIN; INSERT INTO t VALUES (2)");
    await shop.request("POST", "snapshots", { table: "busy.t" });
    const waiting = "SELECT 1 FROM information_schema.PROCESSLIST WHERE INFO LIKE 'LOCK TABLES%'";
    await eventuallyEquals(async () => (await shop.sql.query<RowDataPacket[]>(waiting))[0].length, 1);
    await shop.sql.query("INSERT INTO other VALUES (2)");
    await eventuallyEquals(others, ["r(id)1", "c(id)2"]);
    await writer.query("COMMIT");
    const afterTruncate = () =>
      changes()
        .slice(changes().indexOf("t()"))
        .map((change) => change.slice(1))
        .sort();
    await eventuallyEquals(afterTruncate, ["()", "(id)1", "(id)2"]);
  },

  async "the MySQL source handles generated keys, functional indexes, tagged GTIDs and CREATE TABLE with SELECT"(
    services,
  ) {
    const table = `SET sql_generate_invisible_primary_key = ON, binlog_rows_query_log_events = ON;
      CREATE TABLE t (id int, j json, KEY ((id + 1)), KEY ((CAST(j->'$.a' AS UNSIGNED ARRAY)))); INSERT INTO t VALUES (1, '{"a": [1]}')`;
    const shop = await Shop.create(services, "hidden", table);
    await shop.add();
    const changes = await shop.follow("t");
    if (mysqlVersion?.startsWith("9")) await shop.sql.query("SET gtid_next = 'AUTOMATIC:ops'");
    await shop.sql.query("UPDATE t SET id = 2; CREATE TABLE copied AS SELECT id FROM t");
    await eventuallyEquals(await shop.follow("copied"), ["c(my_row_id)2"]);
    await shop.stop();
    await shop.sql.query("DELETE FROM t");
    await shop.request("PUT", "resume");
    await eventuallyEquals(changes, ["r(my_row_id)1", "u(my_row_id)2", "d(my_row_id)2"]);
  },

  async "a partial JSON update fails the MySQL source only if the updated table is captured"(services) {
    const json = (table: string): string =>
      `CREATE TABLE ${table} (id int PRIMARY KEY, j json); INSERT INTO ${table} VALUES (1, JSON_OBJECT('a', 1, 'b', REPEAT('x', 99)));`;
    const shop = await Shop.create(services, "partial", json("t") + json("other"));
    await shop.add({ "table.include.list": "partial.t" });
    const changes = await shop.follow("t");
    await shop.sql.query(`SET binlog_row_value_options = PARTIAL_JSON; UPDATE other SET j = JSON_SET(j, '$.a', 2);
      SET GLOBAL binlog_row_metadata = MINIMAL; DELETE FROM other; SET GLOBAL binlog_row_metadata = FULL;
      INSERT INTO t VALUES (2, NULL); UPDATE t SET j = JSON_SET(j, '$.a', 2)`);
    await shop.untilStatus(/^FAILED.*Rows of partial\.t .*binlog_row_value_options/);
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
  },

  async "a purged binlog fails the MySQL source"(services) {
    const shop = await Shop.create(services, "purged", keyed("t", 1));
    await shop.add();
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.stop();
    await shop.sql.query("INSERT INTO t VALUES (2); FLUSH BINARY LOGS");
    await eventuallyEquals(async () => {
      await shop.sql.query(`PURGE BINARY LOGS TO '${(await shop.position()).file}'`);
      return (await shop.sql.query<RowDataPacket[]>("SHOW BINARY LOGS"))[0].length;
    }, 1);
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^FAILED.*no longer has the changes/);
  },

  async "the status names a table if the user has no SELECT on it, or only on its columns, and a snapshot follows the grant"(
    services,
  ) {
    const shop = await Shop.create(
      services,
      "granted",
      `CREATE TABLE t (id int PRIMARY KEY, v int INVISIBLE DEFAULT 7); INSERT INTO t VALUES (1); ${keyed("hidden", 1)}
      CREATE USER granted@localhost, granted@'%'; GRANT SELECT (id), SHOW VIEW ON t TO granted@'%';
      GRANT RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO granted@localhost`,
    );
    await shop.add({ url: services.server.url("granted").replace("root", "granted") });
    const rows = await shop.envelopes("t");
    await eventuallyEquals(() => rows.map(({ after }) => after), [{ id: 1 }]);
    await shop.untilStatus(/^RUNNING The user lacks SELECT on the whole table granted.t,/);
    await shop.sql.query("INSERT INTO hidden VALUES (2)");
    await shop.untilStatus(/^RUNNING The user lacks SELECT on the whole table granted.hidden,/);
    await shop.sql.query("GRANT SELECT ON *.* TO granted@localhost");
    await shop.request("POST", "snapshots", { table: "granted.hidden" });
    const hidden = await shop.follow("hidden");
    await eventuallyEquals(() => hidden().includes("r(id)1"), true);
  },

  async "the status names a table with privileges on columns if a partial revoke limits a global SELECT"(services) {
    const shop = await Shop.create(
      services,
      "revoked",
      `CREATE TABLE t (id int PRIMARY KEY, v int INVISIBLE); SET GLOBAL partial_revokes = ON; CREATE USER revoked@localhost;
      GRANT SELECT, RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO revoked@localhost;
      REVOKE SELECT ON revoked.* FROM revoked@localhost; GRANT SELECT (id) ON t TO revoked@localhost`,
    );
    await shop.add({ url: services.server.url("revoked").replace("root", "revoked") });
    await shop.untilStatus(/^RUNNING The user lacks SELECT on the whole table revoked.t,/);
  },

  async "a table that a view has replaced is reported as dropped, and not as lacking SELECT"(services) {
    const shop = await Shop.create(
      services,
      "viewed",
      `${keyed("t", 1)} CREATE USER viewed@localhost; GRANT SELECT ON viewed.* TO viewed@localhost;
      GRANT RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO viewed@localhost`,
    );
    await shop.add({ url: services.server.url("viewed").replace("root", "viewed") });
    await eventuallyEquals(await shop.follow("t"), ["r(id)1"]);
    await shop.stop();
    await shop.sql.query("INSERT INTO t VALUES (2); RENAME TABLE t TO u; CREATE VIEW t AS SELECT * FROM u");
    await shop.request("PUT", "resume");
    await shop.untilStatus(/^RUNNING (?!.*lacks SELECT).*viewed.t was dropped/s);
  },

  async "the MySQL source fails on an unrelated server, and continues on a replica if GTIDs are enabled"(services) {
    const tables = `SET sql_log_bin = 0; ${keyed("t", 1)} SET sql_log_bin = 1`;
    const replica = await BinlogServer.start({ "server-id": 2 });
    services.context.after(() => replica.close());
    const copy = await replica.connect();
    await copy.query(`CREATE DATABASE failover; USE failover; ${tables}`);
    // The connector begins with an empty set of GTIDs.
    const shop = await Shop.create(services, "failover", `${tables}; ${resetBinlog}`);
    await shop.add();
    const changes = await shop.follow("t");
    await shop.sql.query("INSERT INTO t VALUES (2)");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2"]);
    await shop.request("PUT", "config", { "connector.class": "mysql", url: replica.url("failover") });
    await shop.untilStatus(hasGtids ? /^FAILED.*was recreated/ : /^FAILED.*only valid on its own server/);
    if (!hasGtids) return;
    await copy.query(`${resetBinlog}; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${services.server.port},
      SOURCE_USER = 'root', SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1; START REPLICA`);
    await shop.sql.query("INSERT INTO t VALUES (3)");
    await eventuallyEquals(async () => (await copy.query<RowDataPacket[]>("SELECT * FROM t"))[0].length, 3);
    await copy.query("STOP REPLICA; INSERT INTO t VALUES (4)");
    await shop.request("POST", "restart?includeTasks=true");
    await eventuallyEquals(changes, ["r(id)1", "c(id)2", "c(id)3", "c(id)4"]);
  },
};
