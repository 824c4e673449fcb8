/** The selects that both major versions of Drizzle have, and a page that sends their values back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { and, avg, count, desc, eq, exists, gt, ilike, inArray, lt, max, sql, sum } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { alias, unionAll } from "drizzle-orm/pg-core";
import { createLiveHandler, type DrizzleQuery, type LiveQuery } from "samsa/live";
import { db, openPage, pool, sameType } from "./compare.ts";
import { Money, messages, people, samples } from "./drizzle-tables.ts";

const orm = drizzle({ client: pool });
const inChannel = eq(messages.channelId, 1);
const byAuthor = eq(people.id, messages.authorId);

export const caseOf = (build: () => DrizzleQuery<unknown> & PromiseLike<unknown>) => ({
  live: () => db.live(build()),
  expected: build,
});

const joined = () => orm.select().from(messages).leftJoin(people, byAuthor).where(inChannel).orderBy(messages.id);

export const selects = {
  "all types and modes": caseOf(() => orm.select().from(samples).orderBy(samples.id)),
  "a left join without a selection": caseOf(joined),
  "a nested selection": caseOf(() =>
    orm
      .select({
        message: messages,
        author: { id: people.id, name: people.fullName, loud: sql<string>`upper(${people.fullName})` },
        nickFirst: { nick: people.nick, id: people.id },
        mixed: { nick: people.nick, body: messages.body },
      })
      .from(messages)
      .leftJoin(people, byAuthor)
      .where(inChannel)
      .orderBy(messages.id),
  ),
  "aggregates and mapWith": caseOf(() =>
    orm
      .select({
        count: count(),
        raw: sql`count(*)`,
        total: sum(messages.id),
        mean: sql`round(${avg(messages.id)}, ${2})`,
        last: max(messages.sentAt),
        lastText: sql`max(${messages.editedAt})`,
        bodies: sql`string_agg(${messages.body}, ${"|"} order by ${messages.id})`.mapWith((all) =>
          String(all).split("|"),
        ),
      })
      .from(messages)
      .where(inChannel)
      .having(gt(count(), 1)),
  ),
  "parameters of each kind": caseOf(() =>
    orm
      .select({
        id: samples.id,
        number: sql`${5}`,
        choice: sql`case when ${samples.done} then ${1} else ${0} end`,
        sum: sql`${samples.small} + ${1}`,
        part: sql`substring(${samples.code}, ${1}::int, ${1}::int) || left(${samples.code}, ${1})`,
        fallback: sql`coalesce(${samples.cents}, ${0})`,
        later: sql`${samples.local} + ${2} * interval '1 day'`,
        member: sql`${samples.extra} ->> ${"text"}`,
      })
      .from(samples)
      .where(
        and(
          eq(samples.big, 9007199254740993n),
          eq(samples.done, true),
          eq(samples.cents, { euros: 2.5 }),
          eq(samples.bytes, Buffer.from([0, 255, 16])),
          eq(samples.counts, [1, 2]),
          inArray(samples.mood, ["loud"]),
          gt(samples.amount, 2.25),
          sql`${samples.extra} @> ${{ snake_key: [1] }}`,
          sql`${true}`,
        ),
      )
      .limit(5)
      .offset(0),
  ),
  "a common table expression": caseOf(() => {
    const counts = orm.$with("counts").as(
      orm
        .select({ author: messages.authorId, sent: count().as("sent") })
        .from(messages)
        .where(inChannel)
        .groupBy(messages.authorId),
    );
    return orm.with(counts).select().from(counts).innerJoin(people, eq(people.id, counts.author)).orderBy(people.id);
  }),
  "a set operation": caseOf(() =>
    unionAll(
      orm.select({ id: messages.id, at: messages.editedAt }).from(messages).where(inChannel),
      orm.select({ id: people.id, at: people.joinedAt }).from(people),
    ).orderBy(sql`1, 2`),
  ),
  "subqueries and $count": caseOf(() =>
    orm
      .select({ name: people.fullName, sent: orm.$count(messages, byAuthor) })
      .from(people)
      .where(and(lt(people.id, 9), exists(orm.select().from(messages).where(byAuthor))))
      .orderBy(people.id),
  ),
  "subqueries as fields": caseOf(() =>
    orm
      .select({
        sent: orm
          .select({ count: count().as("count") })
          .from(messages)
          .where(byAuthor)
          .as("sent"),
        last: orm
          .select({ at: messages.sentAt })
          .from(messages)
          .where(byAuthor)
          .orderBy(desc(messages.id))
          .limit(1)
          .as("last"),
      })
      .from(people)
      .orderBy(people.id),
  ),
  "a lateral join": caseOf(() => {
    const last = orm.select().from(messages).where(byAuthor).orderBy(desc(messages.id)).limit(1).as("last");
    return orm.select().from(people).leftJoinLateral(last, sql`true`).orderBy(people.id);
  }),
  "an alias and DISTINCT ON": caseOf(() => {
    const author = alias(people, "author");
    return orm
      .selectDistinctOn([author.id], { author, body: messages.body })
      .from(messages)
      .leftJoin(author, eq(author.id, messages.authorId))
      .where(and(inChannel, ilike(messages.body, "%o%")))
      .orderBy(author.id, messages.id)
      .limit(3)
      .offset(1);
  }),
};

const errors: unknown[] = [];
const withMoney = () =>
  orm.select({ price: sql`${samples.id}`.mapWith((cents) => new Money(Number(cents))) }).from(samples);
const handler = createLiveHandler({
  authenticate: () => "ann",
  onError: (error) => errors.push(error),
  queries: {
    joined: () => db.live(joined()),
    older: (_, { before }: { before: Date }) =>
      db.live(
        orm
          .select({ id: messages.id })
          .from(messages)
          .where(and(inChannel, lt(messages.sentAt, before)))
          .orderBy(messages.id),
      ),
    money: () => db.live(withMoney()),
  },
});
const page = openPage(handler);

type RowOf<Query> = Query extends LiveQuery<infer Row> ? Row : never;
const ofPage = page.query("joined");
sameType<RowOf<typeof ofPage>, Awaited<ReturnType<typeof joined>>[number]>();

test("a Date of a page's row keeps its microseconds as a cursor", async () => {
  const rows = (await ofPage.read()).map((row) => row.messages);
  assert.deepEqual(
    [rows[0]?.sentAt.toJSON(), rows[0]?.editedAt?.toJSON()],
    ["2026-01-15T12:00:00.123001Z", "2026-01-15T12:00:00.123999Z"],
  );
  for (const [at, { sentAt }] of rows.entries())
    assert.deepEqual(
      await page.query("older", { before: sentAt }).read(),
      rows.slice(0, at).map(({ id }) => ({ id })),
    );
});

test("an instance of a class reaches the server's code, and is refused by name for a page", async () => {
  assert.deepEqual(await db.one(withMoney().orderBy(samples.id)), { price: new Money(1) });
  await assert.rejects(page.query("money").read(), { code: "invalid" });
  assert.match(String(errors), /row\.price is an instance of Money, which a page cannot get/);
});

test("a placeholder is refused by name", () => {
  const query = orm
    .select()
    .from(people)
    .where(eq(people.id, sql.placeholder("id")));
  assert.throws(() => db.live(query), /no placeholders/);
});
