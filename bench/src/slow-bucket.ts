/** An S3 server in memory whose PUTs take a fixed time, with only the requests that a diskless node sends. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export class SlowBucket implements Disposable {
  /** The number of requests by method; listings count as LIST. */
  readonly requests: Record<string, number> = { PUT: 0, LIST: 0, GET: 0, DELETE: 0 };
  readonly #objects = new Map<string, Buffer>();
  readonly #putMs: number;
  readonly #server: Server = createServer((request, response) =>
    this.#respond(request).then(
      ([status, body]) => response.writeHead(status).end(body),
      () => response.destroy(),
    ),
  );

  constructor(putMs: number) {
    this.#putMs = putMs;
  }

  /** Resolves to the variables that clients need. Any bucket name works. */
  async listen(): Promise<Record<string, string>> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const endpoint = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    const keys = { AWS_ACCESS_KEY_ID: "bench", AWS_SECRET_ACCESS_KEY: "bench", AWS_REGION: "us-east-1" };
    return { ...keys, AWS_ENDPOINT_URL: endpoint, AWS_ENDPOINT_URL_S3: endpoint };
  }

  async #respond(request: IncomingMessage): Promise<[status: number, body?: Buffer | string | undefined]> {
    const url = new URL(request.url ?? "", "http://bucket");
    const key = decodeURIComponent(url.pathname.split("/").slice(2).join("/"));
    const method = key === "" ? "LIST" : (request.method ?? "");
    this.requests[method] = (this.requests[method] ?? 0) + 1;
    if (method === "LIST") {
      const prefix = url.searchParams.get("prefix") ?? "";
      const keys = [...this.#objects.keys()].filter((each) => each.startsWith(prefix)).sort();
      return [200, keys.map((each) => `<Key>${each}</Key><Size>${this.#objects.get(each)?.length}</Size>`).join("")];
    }
    if (method === "PUT") {
      const [body] = await Promise.all([buffer(request), sleep(this.#putMs)]);
      if (request.headers["if-none-match"] === "*" && this.#objects.has(key)) return [412];
      this.#objects.set(key, body);
      return [200];
    }
    if (method === "DELETE") return [this.#objects.delete(key) ? 204 : 404];
    const [, from = 0, last = Number.POSITIVE_INFINITY] = /(\d+)-(\d+)/.exec(request.headers.range ?? "") ?? [];
    const body = this.#objects.get(key)?.subarray(Number(from), Number(last) + 1);
    return [body === undefined ? 404 : 200, body];
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
