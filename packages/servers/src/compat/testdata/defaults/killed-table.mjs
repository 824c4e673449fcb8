// Kills a SQL service whose busy table has shown steps from memory after its last checkpoint.
import { openSql } from "@samsa/sql/program";

const { BROKERS: brokers, FOLDER: folder } = process.env;
const db = await openSql({ brokers, serviceId: "killed", stateDirectory: `${folder}/killed-sql`, dialect: "postgresql" });
await db.run`CREATE TABLE counters (id int PRIMARY KEY, n int) WITH (STORED = true)`;
for (let id = 1; id <= 20; id++) {
  await db.run`INSERT INTO counters VALUES (${id}, ${id})`;
  await db.all`SELECT count(*) FROM counters`;
}
process.kill(process.pid, "SIGKILL");
