// Calls addToOutbox through libraries, and prints the outcomes of each as JSON. Arguments: the URL, and a JSON list of the
// libraries with the folders of their packages.
import { createRequire } from "node:module";
import { addToOutbox } from "../../../../packages/client/src/index.ts";

const [url, chosen] = process.argv.slice(2);
/** These belong to the current library's folder. */
let load;
let pool;

async function inClient(work) {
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
}

/** Each returns the handles that are no transaction, and a function that runs one. */
const libraries = {
  pg: async () => ({ outside: [pool, await pool.connect()], transaction: inClient }),
  function: () => ({
    outside: [(text, parameters) => pool.query(text, parameters)],
    transaction: (work) => inClient((client) => work((text, parameters) => client.query(text, parameters))),
  }),
  async "postgres.js"() {
    const loaded = load("postgres");
    const sql = (loaded.default ?? loaded)(url);
    return { outside: [sql, await sql.reserve()], transaction: (work) => sql.begin(work) };
  },
  Drizzle() {
    const database = load("drizzle-orm/node-postgres").drizzle({ client: pool });
    return { outside: [database], onPool: database, transaction: (work) => database.transaction(work) };
  },
  Kysely() {
    const { Kysely, PostgresDialect, CamelCasePlugin } = load("kysely");
    const database = new Kysely({ dialect: new PostgresDialect({ pool }), plugins: [new CamelCasePlugin()] });
    return { outside: [database], onPool: database, transaction: (work) => database.transaction().execute(work) };
  },
  Knex() {
    const knex = load("knex")({ client: "pg", connection: url });
    return { outside: [knex], transaction: (work) => knex.transaction(work) };
  },
  async TypeORM() {
    const source = await new (load("typeorm").DataSource)({ type: "postgres", url }).initialize();
    const outside = [source, source.manager, source.createQueryRunner().manager];
    return { outside, transaction: (work) => source.transaction(work) };
  },
  Prisma() {
    const { defineContract, postgres18, postgresDriver } = load("@prisma/orm-postgres/contract-builder");
    const contract = defineContract({ requiredCapabilities: [...postgres18, ...postgresDriver] });
    const database = load("@prisma/orm-postgres/runtime").default({ contract, url });
    return { outside: [database], transaction: (work) => database.transaction(work) };
  },
  "Prisma 7"() {
    const database = new (load("./prisma-client").PrismaClient)({
      adapter: new (load("@prisma/adapter-pg").PrismaPg)(pool),
    });
    const limits = { maxWait: 60_000, timeout: 60_000 };
    return { outside: [database], transaction: (work) => database.$transaction(work, limits) };
  },
};

const outcomeOf = (promise) => promise.catch((error) => error.message);
const job = {
  queue: "mails",
  value: { text: "it's $1 \\ ? \0 ø" },
  headers: { tenant: "a'b", raw: Buffer.of(0, 255) },
};
async function withoutTable(work) {
  await pool.query("ALTER SCHEMA samsa_outbox RENAME TO hidden");
  return work().finally(() => pool.query("ALTER SCHEMA hidden RENAME TO samsa_outbox"));
}
/** A common mistake, which seems to work as long as the pool hands out the same connection again. */
async function afterBeginOnPool(work) {
  await pool.query("BEGIN");
  return work().finally(() => pool.query("ROLLBACK"));
}
async function afterRollback(transaction, work) {
  let ended;
  await transaction(async (tx) => {
    ended = tx;
    throw new Error("declined");
  }).catch(() => {});
  return work(ended);
}
const outcomes = [];
for (const [library, folder] of JSON.parse(chosen)) {
  load = createRequire(`${folder}/`);
  pool = new (load("pg").Pool)({ connectionString: url });
  const { outside, transaction, onPool } = await libraries[library]();
  outcomes.push({
    library,
    committed: await outcomeOf(transaction((tx) => addToOutbox(tx, job))),
    rolledBack: await outcomeOf(
      transaction(async (tx) => {
        await addToOutbox(tx, job);
        throw new Error("declined");
      }),
    ),
    // The second call fails at once, so the rollback overtakes a statement that the first has yet to send.
    overtaken: await outcomeOf(
      transaction((tx) => Promise.all([addToOutbox(tx, job), Promise.reject(new Error("declined"))])),
    ),
    outside: [
      ...(await Promise.all(outside.map((handle) => outcomeOf(addToOutbox(handle, job))))),
      await outcomeOf(afterBeginOnPool(() => addToOutbox(onPool ?? pool, job))),
    ],
    late: await outcomeOf(afterRollback(transaction, (tx) => addToOutbox(tx, job)).then(() => "added")),
    missing: await outcomeOf(withoutTable(() => transaction((tx) => addToOutbox(tx, job)))),
  });
}
console.log(JSON.stringify(outcomes));
process.exit();
