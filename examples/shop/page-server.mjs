/** Serves the page and the client's files for browsers. The records do not pass here: the page reads them itself. */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

/**
 * Resolves with the page's URL. With Vite or another bundler, `import … from "samsa/client"` needs none of this.
 * @param {AsyncDisposableStack} cleanups
 * @param {string} gateway
 */
export async function servePage(cleanups, gateway) {
  const client = new URL("dist/page/", import.meta.resolve("samsa/package.json"));
  const page = readFileSync(new URL("index.html", import.meta.url), "utf8").replace(
    "ws://127.0.0.1:9081/kafka",
    gateway,
  );
  const files = new Map([["/", { type: "text/html", body: Buffer.from(page) }]]);
  for (const name of readdirSync(client))
    files.set(`/samsa/${name}`, { type: "text/javascript", body: readFileSync(new URL(name, client)) });
  const server = createServer(({ url = "/" }, response) => {
    const file = files.get(url);
    if (file === undefined) response.writeHead(404).end();
    else response.writeHead(200, { "content-type": file.type }).end(file.body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanups.defer(() => server.close().closeAllConnections());
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  return `http://127.0.0.1:${port}`;
}
