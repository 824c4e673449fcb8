/**
 * An application works with MariaDB or MySQL while the database, the worker and the broker are killed in turn. In the end each
 * topic has every change once, in order.
 *
 * 6 kills by default; `SAMSA_CONNECT_KILLS=50` for more.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import type { Connection, RowDataPacket } from "mysql2/promise";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { RestartedProgram } from "../our-client/restarted-program.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { ChangeHistory } from "./change-history.ts";

const kills = Number(process.env.SAMSA_CONNECT_KILLS ?? 6);
const writers = 3;
const lastRow = -1;
const timeoutMs = 240_000;

let database: BinlogServer;
let cluster: RunningCluster;
let kafka: Kafka;
let worker: RestartedProgram;
let connectUrl: string;

before(async () => {
  database = await BinlogServer.start();
  cluster = await RunningCluster.start({ nodes: 1 });
  kafka = new Kafka({ brokers: cluster.bootstrap });
  const [port = 0] = await freePorts(1);
  connectUrl = `http://127.0.0.1:${port}`;
  const [, [file = "", ...command]] = samsaCommand([
    ...["connect", "worker", "--bootstrap-server", cluster.bootstrap, "--port", String(port)],
  ]);
  worker = new RestartedProgram(
    file,
    () => command,
    () => {},
  );
});

after(async () => {
  await worker?.kill();
  await kafka?.close();
  await cluster?.close();
  await database?.close();
});

class Load {
  isRunning = true;
  readonly tables = ["items"];
  readonly #work: Promise<unknown>;

  constructor() {
    this.#work = Promise.all(Array.from({ length: writers }, (_, writer) => this.#write(writer)));
  }

  async stop(): Promise<void> {
    this.isRunning = false;
    await this.#work;
  }

  /** Writers have rows of their own, so that they do not wait for each other. Each row counts its own changes. */
  async #write(writer: number): Promise<void> {
    let connection: Connection | undefined;
    while (this.isRunning) {
      try {
        connection ??= await database.connect("shop");
        if (flavor === "mysql") await connection.query(`SET binlog_transaction_compression = ${randomInt(2)}`);
        await connection.beginTransaction();
        const table = this.tables[randomInt(this.tables.length)];
        // Some transactions are larger than a batch of the connector.
        for (let count = randomInt(50) === 0 ? 3000 : randomInt(1, 8); count > 0; count--) {
          const id = randomInt(700) * writers + writer;
          if (randomInt(10) === 0) await connection.query("SAVEPOINT here");
          await connection.query(
            randomInt(10) === 0
              ? `DELETE FROM ${table} WHERE id = ${id}`
              : `INSERT INTO ${table} (id) VALUES (${id}) ON DUPLICATE KEY UPDATE changes = changes + 1`,
          );
        }
        await (randomInt(20) === 0 ? connection.rollback() : connection.commit());
        await sleep(randomInt(10));
      } catch {
        connection?.destroy();
        connection = undefined;
        await sleep(100);
      }
    }
    connection?.destroy();
  }
}

async function whenAdded(): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  const body = JSON.stringify({ "connector.class": flavor, url: database.url("shop") });
  const headers = { "content-type": "application/json" };
  for (;;) {
    const response = await fetch(`${connectUrl}/connectors/shop/config`, { method: "PUT", headers, body }).catch(
      () => undefined,
    );
    if (response?.ok === true) return;
    if (response?.status === 400 || Date.now() > endMs) throw new Error(`${await response?.text()}\n${worker}`);
    await sleep(200);
  }
}

test(`every change of ${flavor} arrives once and in order despite ${kills} kills`, {
  timeout: 1_200_000,
}, async (context) => {
  const admin = await database.connect();
  const columns = "(id int PRIMARY KEY, changes int NOT NULL DEFAULT 0, note varchar(20) DEFAULT 'new')";
  await admin.query(`CREATE DATABASE shop; CREATE TABLE shop.items ${columns}`);
  const rows = Array.from({ length: 2000 }, (_, id) => `(${id})`).join();
  await admin.query(`INSERT INTO shop.items (id) VALUES ${rows}`);
  admin.destroy();
  const load = new Load();
  await whenAdded();
  for (let kill = 0; kill < kills; kill++) {
    await sleep(randomInt(1000, 4000));
    if (kill % 3 === 0) {
      const connection = await database.connect("shop");
      await connection.query(
        `CREATE TABLE items_${kill} ${columns}; ALTER TABLE items ADD COLUMN extra_${kill} int FIRST`,
      );
      connection.destroy();
      load.tables.push(`items_${kill}`);
    }
    const victim = ["worker", "database", "broker"][kill % 3];
    context.diagnostic(`killing the ${victim}`);
    if (victim === "worker") await worker.restart();
    if (victim === "database") await database.kill().then(() => database.start());
    if (victim === "broker") await cluster.kill(1).then(() => cluster.start(1));
  }
  await load.stop();
  const connection = await database.connect("shop");
  for (const table of load.tables) {
    await connection.query(`INSERT INTO ${table} (id, changes) VALUES (${lastRow}, 1)`);
    const history = new ChangeHistory();
    const consumer = kafka.consumer({ topics: `shop.shop.${table}`, from: "earliest" });
    const late = setTimeout(() => void consumer.close(), timeoutMs);
    for await (const { value, offset } of consumer) {
      history.add(value, offset);
      if (history.changesOf(lastRow) === 2) break;
      // The insert can precede the rows of an interrupted snapshot. A change after its arrival follows them.
      if (history.changesOf(lastRow) === 1)
        await connection.query(`UPDATE ${table} SET changes = 2 WHERE id = ${lastRow}`);
    }
    clearTimeout(late);
    await consumer.close();
    const [rows] = await connection.query<RowDataPacket[]>(`SELECT id, changes FROM ${table}`);
    assert.deepEqual(history.faults(), [], table);
    assert.deepEqual(history.rows(), rows.map(({ id, changes }) => `${id} ${changes}`).sort(), `${table}\n${worker}`);
  }
  connection.destroy();
});
