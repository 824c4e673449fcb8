/** The shop's web server. It decides which rows each customer gets, and a page only names its queries. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connectSql, createLiveHandler } from "samsa/live";

/**
 * Resolves with a function that logs a customer in, and returns the URL of their page.
 * @param {AsyncDisposableStack} cleanups
 * @param {string} sqlUrl
 */
export async function servePage(cleanups, sqlUrl) {
  /** @type {Map<string | null, string>} */
  const sessions = new Map();
  const db = connectSql({ url: sqlUrl });
  const live = createLiveHandler({
    authenticate: (request) => sessions.get(request.headers.get("authorization")),
    queries: {
      // The total and the items come from two tables. They always agree, because transactions arrive whole.
      orders: (customer) => db.live`
        SELECT o.id, o.customer, o.city, o.price AS total,
          (SELECT json_agg(json_build_object('product', i.product, 'price', i.price::text) ORDER BY i.id)
           FROM items i WHERE i.order_id = o.id) AS items
        FROM orders o WHERE o.customer = ${customer} ORDER BY o.id DESC LIMIT 5`,
      totals: () => db.live`SELECT * FROM totals ORDER BY city`,
    },
  });

  const page = readFileSync(new URL("index.html", import.meta.url));
  // Vite or another bundler would put this file into the page.
  const client = readFileSync(new URL("dist/page/live-client.js", import.meta.resolve("samsa/package.json")));
  const server = createServer((request, response) => {
    if (request.url === "/api/live") void live.node(request, response);
    else if (request.url === "/live.js") response.writeHead(200, { "content-type": "text/javascript" }).end(client);
    else if (request.url === "/") response.writeHead(200, { "content-type": "text/html" }).end(page);
    else response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanups.defer(() => {
    server.close().closeAllConnections();
    db.close();
  });

  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  // The token is in the link, because two tabs would share a cookie.
  return (/** @type {string} */ customer) => {
    const token = randomUUID();
    sessions.set(`Bearer ${token}`, customer);
    return `http://127.0.0.1:${port}/#${token}`;
  };
}
