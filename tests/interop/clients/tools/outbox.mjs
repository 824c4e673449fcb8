// Calls addToOutbox through one library, and prints the outcomes as JSON. Arguments: the folder with the packages, the
// library, the URL.
import { createRequire } from "node:module";
import { addToOutbox } from "../../../../packages/client/src/index.ts";

const [folder, library, url] = process.argv.slice(2);
const load = createRequire(`${folder}/`);
const pool = new (load("pg").Pool)({ connectionString: url });

/** Each returns the handle that is no transaction, a function that runs one, and a handle for MySQL if it has one. */
const libraries = {
  pg: () => ({
    database: pool,
    async transaction(work) {
      const client = await pool.connect();
      try {
        await client.query("BEGIN");
        const result = await work(client);
        await client.query("COMMIT");
        return result;
      } finally {
        await client.query("ROLLBACK");
        client.release();
      }
    },
    mysql: load("mysql2/promise").createPool({ host: "127.0.0.1" }),
  }),
  Drizzle() {
    const database = load("drizzle-orm/node-postgres").drizzle({ client: pool });
    const mysql = load("drizzle-orm/mysql-proxy").drizzle(async () => ({ rows: [] }));
    return { database, transaction: (work) => database.transaction(work), mysql };
  },
  Kysely() {
    const { Kysely, PostgresDialect, MysqlDialect, CamelCasePlugin } = load("kysely");
    const database = new Kysely({ dialect: new PostgresDialect({ pool }), plugins: [new CamelCasePlugin()] });
    const mysql = new Kysely({ dialect: new MysqlDialect({ pool: {} }) });
    return { database, transaction: (work) => database.transaction().execute(work), mysql };
  },
  Prisma() {
    const database = new (load("./prisma-client").PrismaClient)({
      adapter: new (load("@prisma/adapter-pg").PrismaPg)(pool),
    });
    return { database, transaction: (work) => database.$transaction(work, { maxWait: 60_000, timeout: 60_000 }) };
  },
};

const { database, transaction, mysql } = libraries[library]();
const outcomeOf = (promise) => promise.catch((error) => error.message);
const job = {
  queue: "mails",
  value: { text: "it's $1 \\ ? \0 ø" },
  headers: { tenant: "a'b", raw: Buffer.of(0, 255) },
};
const outcomes = {
  committed: await outcomeOf(transaction((tx) => addToOutbox(tx, job))),
  rolledBack: await outcomeOf(
    transaction(async (tx) => {
      await addToOutbox(tx, job);
      throw new Error("declined");
    }),
  ),
  outside: await outcomeOf(addToOutbox(database, job)),
  mysql: mysql && (await outcomeOf(addToOutbox(mysql, job))),
};
console.log(JSON.stringify(outcomes));
process.exit();
