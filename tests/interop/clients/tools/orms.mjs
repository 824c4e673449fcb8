// Prints what an ORM reads with its defaults. Arguments: the folder with the packages, the ORM, the URL.
import { createRequire } from "node:module";

const [folder, orm, url] = process.argv.slice(2);
const load = createRequire(`${folder}/`);
const since = new Date("2026-01-02T12:00Z");

async function showAll(cases) {
  for (const [label, run] of Object.entries(cases)) {
    const result = await run().then(undefined, (error) => `FAILED ${error.message.replaceAll("\n", " ")}`);
    const text = JSON.stringify(result, (_, value) => (typeof value === "bigint" ? `${value}n` : value));
    console.log(`${label}: ${text}`);
  }
}

const programs = {
  async TypeORM() {
    const { DataSource, EntitySchema, ArrayContains, ILike, In, JsonContains, MoreThan } = load("typeorm");
    const columnsOf = (key, types) =>
      Object.fromEntries(Object.entries(types).map(([name, type]) => [name, { type, primary: name === key }]));
    const entities = [
      {
        name: "customers",
        columns: {
          ...columnsOf("name", { name: "varchar", active: "boolean", born: "date", profile: "jsonb" }),
          mood: { type: "enum", enum: ["sad", "ok"] },
          tags: { type: "text", array: true },
        },
        relations: { orders: { type: "one-to-many", target: "orders", inverseSide: "buyer" } },
      },
      {
        name: "orders",
        columns: columnsOf("id", { id: "int", total: "numeric", placed: "timestamptz" }),
        relations: { buyer: { type: "many-to-one", target: "customers", joinColumn: { name: "customer" } } },
      },
      { name: "totals", columns: columnsOf("customer", { customer: "varchar", orders: "bigint", spent: "numeric" }) },
    ].map((entity) => new EntitySchema(entity));
    const source = await new DataSource({ type: "postgres", url, entities }).initialize();
    const [customers, orders, totals] = entities.map((entity) => source.getRepository(entity));
    const order = { name: "ASC" };
    const runner = source.createQueryRunner();
    await showAll({
      view: () => totals.findAndCount({ order: { spent: "DESC" }, take: 1, skip: 1 }),
      table: () => customers.find({ order }),
      page: () => customers.find({ relations: { orders: true }, order: { ...order, orders: { id: "ASC" } }, take: 2 }),
      conditions: () => customers.findBy({ name: ILike("A%"), mood: In(["ok"]), tags: ArrayContains(["a"]) }),
      time: () => orders.find({ where: { placed: MoreThan(since) }, order: { id: "ASC" } }),
      exists: () => orders.existsBy({ id: 3 }),
      sum: () => orders.sum("total"),
      json: () => customers.findBy({ profile: JsonContains({ address: { city: "Oslo" } }) }),
      path: () =>
        customers.createQueryBuilder("c").where("c.profile #>> :path = 'Oslo'", { path: "{address,city}" }).getMany(),
      snapshot: () => source.transaction("REPEATABLE READ", (manager) => manager.count("totals")),
      schema: async () => [await runner.hasTable("orders"), await runner.hasColumn("orders", "nothing")],
    });
    await runner.release();
    await source.destroy();
  },

  async Sequelize() {
    const { Sequelize, DataTypes: types, Op, Transaction } = load("sequelize");
    const db = new Sequelize(url, { logging: false, define: { timestamps: false } });
    const key = (type) => ({ type, primaryKey: true });
    const customers = db.define("customers", {
      name: key(types.STRING),
      mood: types.ENUM("sad", "ok"),
      active: types.BOOLEAN,
      born: types.DATEONLY,
      tags: types.ARRAY(types.TEXT),
      profile: types.JSONB,
    });
    const orders = db.define("orders", { id: key(types.INTEGER), total: types.DECIMAL, placed: types.DATE });
    const totals = db.define("totals", { customer: key(types.STRING), orders: types.BIGINT, spent: types.DECIMAL });
    customers.hasMany(orders, { foreignKey: "customer" });
    const names = (where) => customers.findAll({ attributes: ["name"], where, order: ["name"] });
    const isolationLevel = Transaction.ISOLATION_LEVELS.REPEATABLE_READ;
    await showAll({
      connect: () => db.authenticate(),
      view: () => totals.findAndCountAll({ order: [["spent", "DESC"]], limit: 1, offset: 1 }),
      table: () => customers.findAll({ order: ["name"] }),
      page: () => customers.findAll({ include: orders, order: ["name", [orders, "id"]], limit: 2 }),
      conditions: () => names({ name: { [Op.iLike]: "A%" }, mood: ["ok"], tags: { [Op.contains]: ["a"] } }),
      time: () => orders.findAll({ where: { placed: { [Op.gt]: since } }, order: ["id"] }),
      sum: () => orders.sum("total"),
      path: () => names({ "profile.address.city": "Oslo", profile: { age: { [Op.gt]: 30 } } }),
      json: () => names({ profile: { [Op.contains]: { pets: ["cat"] } } }),
      snapshot: () => db.transaction({ isolationLevel }, (transaction) => totals.count({ transaction })),
      columns: () => db.getQueryInterface().describeTable("orders"),
    });
    await db.close();
  },

  async Prisma() {
    const { PrismaClient, Prisma } = load("./prisma-client");
    const db = new PrismaClient({ adapter: new (load("@prisma/adapter-pg").PrismaPg)({ connectionString: url }) });
    const orderBy = { name: "asc" };
    const names = (where) => db.customers.findMany({ select: { name: true }, where, orderBy });
    const city = ["address", "city"];
    await showAll({
      view: () => db.totals.findMany({ orderBy: { spent: "desc" }, take: 1, skip: 1 }),
      table: () => db.customers.findMany({ orderBy }),
      page: () =>
        db.customers.findMany({ include: { orders: { orderBy: { id: "asc" } }, _count: true }, orderBy, take: 2 }),
      cursor: () => db.orders.findMany({ cursor: { id: 2 }, orderBy: { total: "desc" }, take: 2 }),
      conditions: () => names({ name: { startsWith: "A", mode: "insensitive" }, mood: "ok", tags: { has: "a" } }),
      time: () => names({ orders: { every: { placed: { gt: since } } } }),
      groups: () => db.orders.groupBy({ by: "customer", _sum: { total: true }, orderBy: { customer: "asc" } }),
      equals: () => names({ profile: { path: city, equals: "Oslo" } }),
      text: () => names({ profile: { path: city, string_contains: "erg" } }),
      number: () => names({ profile: { path: ["age"], gt: 30 } }),
      items: () => names({ profile: { path: ["pets"], array_contains: ["cat"], array_ends_with: "dog" } }),
      nulls: () => names({ profile: { path: ["age"], equals: Prisma.AnyNull } }),
      snapshot: () => db.$transaction([db.totals.count(), db.totals.count()], { isolationLevel: "RepeatableRead" }),
    });
    await db.$disconnect();
  },

  async Knex() {
    const db = load("knex")({ client: "pg", connection: url });
    const names = () => db("customers").select("name").orderBy("name");
    await showAll({
      view: () => db("totals").orderBy("spent", "desc").limit(1).offset(1),
      table: () => db("customers").orderBy("name"),
      join: () => names().join("orders", "customer", "name").where("placed", ">", since).sum("total").groupBy("name"),
      extract: () => names().jsonExtract("profile", "$.pets[1]", "pet"),
      text: () => names().whereJsonPath("profile", "$.address.city", "=", "Oslo"),
      number: () => names().whereJsonPath("profile", "$.address.zip", ">", 100),
      superset: () => names().whereJsonSupersetOf("profile", { pets: ["cat"] }),
      joinByPath: () =>
        db({ a: "customers" })
          .join({ b: "customers" }, (on) => on.onJsonPathEquals("a.profile", "$.age", "b.profile", "$.age"))
          .pluck("a.name")
          .orderBy(1),
      snapshot: () =>
        db.transaction((tx) => tx("totals").count(), { isolationLevel: "repeatable read", readOnly: true }),
      exists: () => db.schema.hasTable("orders"),
      columns: () => db("orders").columnInfo("customer"),
    });
    await db.destroy();
  },
};

await programs[orm]();
