/** Kysely with its plugins, and templates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { CamelCasePlugin, Kysely, ParseJSONResultsPlugin, PostgresDialect, type SelectQueryBuilder, sql } from "kysely";
import { jsonArrayFrom, jsonBuildObject, jsonObjectFrom } from "kysely/helpers/postgres";
import { createLiveHandler, sql as fragment } from "samsa/live";
import { compareAll, db, openPage, pool, sameType } from "./compare.ts";

interface Tables {
  people: { id: number; fullName: string; nick: string | null; born: Date | null; joinedAt: Date | null };
  messages: { id: number; channelId: number; authorId: number | null; body: string; sentAt: Date };
  samples: { id: number; key: string; extra: object; day: Date };
}

const orm = new Kysely<Tables>({ dialect: new PostgresDialect({ pool }), plugins: [new CamelCasePlugin()] });
const caseOf = <From extends keyof Tables, Row, All extends Tables>(
  build: () => SelectQueryBuilder<All, From, Row>,
) => ({
  live: () => db.live(build()),
  expected: () => build().execute(),
});
const inChannel = () => orm.selectFrom("messages").where("channelId", "=", 1).orderBy("messages.id");
const nested = () =>
  orm
    .selectFrom("people")
    .select((outer) => [
      "fullName",
      jsonBuildObject({ joinedAt: outer.ref("joinedAt") }).as("someFacts"),
      jsonArrayFrom(
        outer
          .selectFrom("messages")
          .select((inner) => [
            "messages.body",
            "sentAt",
            jsonObjectFrom(inner.selectFrom("people as p").selectAll("p").whereRef("p.id", "=", "authorId")).as("by"),
          ])
          .whereRef("authorId", "=", "people.id")
          .orderBy("messages.id", "desc")
          .limit(2),
      ).as("lastMessages"),
    ])
    .orderBy("id");

const all = () => db.all(nested());
sameType<Awaited<ReturnType<typeof all>>, Awaited<ReturnType<ReturnType<typeof nested>["execute"]>>>();

const equalNames = "SELECT * FROM messages m JOIN people p ON p.id = m.author_id WHERE channel_id = 1 ORDER BY m.id";
compareAll({
  "all types": caseOf(() => orm.withoutPlugins().selectFrom("samples").selectAll().orderBy("id")),
  CamelCasePlugin: caseOf(() => inChannel().selectAll()),
  ParseJSONResultsPlugin: caseOf(() => inChannel().select("body").withPlugin(new ParseJSONResultsPlugin())),
  "jsonArrayFrom and jsonObjectFrom": caseOf(nested),
  "equal column names": caseOf(() => inChannel().innerJoin("people", "people.id", "authorId").selectAll()),
  "objects, arrays and dates as parameters": caseOf(() =>
    orm
      .selectFrom("samples")
      .select("id")
      .where("extra", "@>", { snake_key: [1] })
      .where(sql<boolean>`key = any(${["00000000-0000-0000-0000-000000000001"]}) and id <> all(${[]})`)
      .where("day", "=", new Date(2026, 0, 15)),
  ),
  "years before 1 and after 9999": caseOf(() =>
    inChannel().select([
      sql`${new Date("+020240-02-29T12:00Z")}::timestamptz`.as("late"),
      sql`'0044-03-15 12:00+00 BC'::timestamptz`.as("early"),
    ]),
  ),
  "compiled SQL": {
    live: () => db.live({ sql: equalNames, parameters: [] }),
    expected: async () => (await pool.query(equalNames)).rows,
  },
});

const page = openPage(
  createLiveHandler({
    authenticate: () => "ann",
    queries: {
      kysely: (_, sent?: Date) =>
        db.live(
          inChannel()
            .select("sentAt")
            .$if(sent !== undefined, (query) => query.where("sentAt", "=", sent as Date)),
        ),
      template: (_, sent?: Date) => db.live<{ sentAt: Date }>`SELECT sent_at AS "sentAt" FROM messages
        WHERE channel_id = 1 ${sent ? fragment`AND sent_at = ${sent}` : fragment``} ORDER BY id`,
    },
  }),
);

for (const name of ["kysely", "template"] as const)
  test(`${name}: each timestamp of a page's rows finds its row again`, async () => {
    const rows = await page.query(name).read();
    assert.equal(rows.length, 4);
    for (const row of rows) assert.deepEqual(await page.query(name, row.sentAt).read(), [row]);
  });

test("a template has a timestamp and a date in UTC as Prisma has, and the last of equal names", async () => {
  const day = new Date("2026-01-15");
  const row = await db.one`SELECT 0 AS id, id, local::timestamp(3), day, moods, big FROM samples WHERE day = ${day}`;
  const local = new Date("2026-01-15T12:00:00.123Z");
  assert.deepEqual(row, { id: 1, local, day, moods: ["calm", "loud"], big: "9007199254740993" });
});
