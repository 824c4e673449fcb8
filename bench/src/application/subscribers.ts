/** The live queries of the shop: a page for each of its branches, with the newest orders. */
import assert from "node:assert/strict";
import { connectSql, type LiveQuery } from "@samsa/sql/live";
import { retry } from "../requests.ts";
import type { Pipeline } from "./pipeline.ts";
import { branchCount } from "./shop.ts";

export const subscriberIndexes = [
  "CREATE INDEX ON orders (shop, created_at DESC, id);",
  "CREATE INDEX ON items (order_id);",
];

/** The clients of Samsa and of PostgreSQL take the same template. */
function pageOf<Query>(tag: (text: TemplateStringsArray, branch: number) => Query, branch: number): Query {
  return tag`SELECT o.id, o.status, c.name, (SELECT sum(i.cents)::int FROM items i WHERE i.order_id = o.id) AS cents
    FROM orders o JOIN customers c ON c.id = o.customer_id WHERE o.shop = ${branch} ORDER BY o.created_at DESC, o.id LIMIT 20`;
}

/** Resolves when all have their rows. Returns a check that they come to equal those of PostgreSQL. */
export async function subscribe(stack: AsyncDisposableStack, pipeline: Pipeline): Promise<() => Promise<void>> {
  const db = stack.adopt(connectSql({ url: `http://127.0.0.1:${pipeline.sqlPort}` }), (client) => client.close());
  const queries = Array.from(
    { length: branchCount },
    (_, branch): LiveQuery<unknown> => pageOf((text, value) => db.live(text, value), branch),
  );
  for (const query of queries) query.subscribe(() => {});
  await Promise.all(queries.map((query) => query.read()));
  return async () => {
    for (const [branch, query] of queries.entries()) {
      const expected = [...(await pageOf((text, value) => pipeline.database(text, value), branch))];
      await retry(async () => assert.equal(JSON.stringify(query.getSnapshot().rows), JSON.stringify(expected)));
    }
  };
}
