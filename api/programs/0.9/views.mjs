// A program creates a view, reads it with a query and as a table, and follows it until a row leaves.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json, Kafka } from "samsa/client";
import { openSql } from "samsa/sql";

const brokers = process.env.BROKERS;
const stateDirectory = mkdtempSync(join(tmpdir(), "samsa-program-"));
const db = await openSql({ brokers, stateDirectory });
await db.run`CREATE TABLE orders (id INT PRIMARY KEY, city VARCHAR, cents BIGINT, placed TIMESTAMP)
    WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON', PARTITIONS = 1);
  CREATE MATERIALIZED VIEW Turnover AS
    SELECT city, COUNT(*) AS Orders, SUM(cents) AS cents, MAX(placed) AS newest FROM orders WHERE cents > 0 GROUP BY city;
  INSERT INTO orders VALUES (1, 'Oslo', 500, '2024-05-04T09:00:00');`;
const changes = db.query`SELECT city, orders FROM turnover EMIT CHANGES`;
const followed = [(await changes.next()).value];
const row = await db.one`SELECT * FROM turnover WHERE city = ${"Oslo"}`;
const kafka = new Kafka({ brokers });
const record = (await kafka.table("Turnover", { key: json(), value: json() })).rows.get("Oslo");
await db.run`INSERT INTO orders (id, city, cents) VALUES (1, 'Oslo', 0)`;
followed.push((await changes.next()).value);
await changes.return();
await Promise.all([db.close(), kafka.close()]);
rmSync(stateDirectory, { recursive: true });
console.log(JSON.stringify({ row, record, followed }));
