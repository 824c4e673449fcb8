/** Compares the rows that a builder gets from PostgreSQL with those of its live query, on the server and in a page. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import pg from "pg";
import { connectLive, connectSql, createLiveHandler, type LiveQuery, type SqlClient } from "samsa/live";

const { POSTGRES_URL = "", SAMSA_PG_URL = "", SQL_URL = "" } = process.env;
export const pool = new pg.Pool({ connectionString: POSTGRES_URL });
const samsa = new pg.Pool({ connectionString: SAMSA_PG_URL });
export const db = connectSql({ url: SQL_URL });
after(() => Promise.all([db.close(), pool.end(), samsa.end()]));

/** A program of 0.11 can have its own `SqlClient`, whose `with` has one signature. */
export const wrap = (inner: SqlClient): SqlClient => ({ ...inner, with: (options) => wrap(inner.with(options)) });

/** It compiles only if both types are equal, and neither is `any`. */
export function sameType<One, Other>(
  ..._: (<T>() => T extends One ? 1 : 2) extends <T>() => T extends Other ? 1 : 2 ? [] : [never]
): void {}

export function openPage<
  Handler extends { queries: unknown; fetch(request: Request): Promise<Response>; close(): void },
>(handler: Handler, options: { poll?: boolean; together?: boolean } = {}) {
  const page = connectLive<Handler>({
    ...options,
    url: "http://127.0.0.1/",
    fetch: (url, init) => handler.fetch(new Request(url, init)),
  });
  after(() => [page.close(), handler.close()]);
  return page;
}

/** `pg` has a class for intervals. */
const withPlainIntervals = (rows: unknown): unknown =>
  JSON.stringify(rows, (_, value) => (typeof value === "bigint" ? 0 : value)).includes('"hours"')
    ? (rows as Record<string, object | null>[]).map((row) => ({ ...row, took: row.took && { ...row.took } }))
    : rows;

interface Case {
  readonly live: () => LiveQuery<unknown>;
  readonly expected: () => PromiseLike<unknown>;
}

/** Follows all queries through a change of both databases. */
export function compareAll(cases: Readonly<Record<string, Case>>): void {
  const queries = Object.fromEntries(Object.entries(cases).map(([name, { live }]) => [name, live]));
  const handler = createLiveHandler({ authenticate: () => "ann", queries });
  const pages = [{}, { together: true }, { poll: true }].map((options) => openPage(handler, options));
  const followed = new Map<string, LiveQuery<unknown>[]>();
  const both = (text: string) => Promise.all([pool.query(text), samsa.query(text)]);
  const catchUp = () => Promise.all([db, ...pages].map((client) => client.caughtUp()));
  test("the queries are followed", async () => {
    for (const [name, { live }] of Object.entries(cases))
      followed.set(name, [live(), ...pages.map((page) => page.query(name))]);
    for (const query of [...followed.values()].flat()) query.subscribe(() => {});
    await catchUp();
  });
  for (const [moment, change] of [
    ["before a change", "UPDATE messages SET body = 'one' WHERE id = 1; UPDATE people SET nick = NULL WHERE id = 2"],
    ["after a change", "UPDATE messages SET body = 'new' WHERE id = 1; UPDATE people SET nick = 'b' WHERE id = 2"],
  ] as const) {
    test(`all have caught up ${moment}`, async () => {
      for (const statement of change.split(";")) await both(statement);
      await catchUp();
    });
    for (const [name, { expected }] of Object.entries(cases))
      test(`${name}: the rows are the builder's ${moment}`, async () => {
        const rows = withPlainIntervals([(await expected()) ?? []].flat());
        const [own, ofPage, ...others] = followed.get(name) ?? [];
        for (const query of [own, ofPage]) assert.deepEqual(await query?.read(), rows);
        for (const query of [own, ofPage, ...others]) {
          assert.ifError(query?.getSnapshot().error);
          assert.deepEqual(query?.getSnapshot().rows, rows);
        }
      });
  }
  test("no query reads the other channels' messages", async () => {
    const statements = (await (await fetch(`${SQL_URL}/samsa/live/statements`)).json()) as { rowsRead: number }[];
    assert(statements.length > 0);
    assert.deepEqual(
      statements.filter(({ rowsRead }) => rowsRead > 100),
      [],
    );
  });
}
