/** A server with a small engine, and functions for tests to send requests to it. */
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import type { SqlServerLimits } from "../limits.ts";
import { createSqlServer } from "../server.ts";
import { FakeSqlEngine } from "./fake-engine.ts";

interface TestResponse {
  readonly status: number;
  readonly type: string | null;
  readonly body: unknown;
}

interface Served extends AsyncDisposable {
  readonly engine: FakeSqlEngine;
  readonly address: string;
  get(path: string): Promise<TestResponse>;
  post(path: string, body: unknown, headers?: Readonly<Record<string, string>>): Promise<TestResponse>;
  /** Returns the complete body of the response. */
  text(path: string, body: unknown, headers?: Readonly<Record<string, string>>): Promise<string>;
  /** Returns the lines of the response as they arrive. */
  lines(path: string, body: unknown, signal?: AbortSignal): Promise<AsyncIterator<string>>;
}

export async function startTestSqlServer(limits: Partial<SqlServerLimits> = {}): Promise<Served> {
  const engine = new FakeSqlEngine();
  const server = createSqlServer({ engine, limits });
  const address = await server.listen({ host: "127.0.0.1", port: 0 });
  const request = (path: string, body: unknown, options: RequestInit = {}) =>
    fetch(`${address}${path}`, {
      method: "POST",
      body: typeof body === "string" ? body : JSON.stringify(body),
      ...options,
    });
  return {
    engine,
    address,
    get: async (path) => responseOf(await fetch(`${address}${path}`)),
    post: async (path, body, headers = {}) => responseOf(await request(path, body, { headers })),
    text: async (path, body, headers = {}) => (await request(path, body, { headers })).text(),
    async lines(path, body, signal) {
      const response = await request(path, body, signal === undefined ? {} : { signal });
      const input = Readable.fromWeb(response.body as never);
      return createInterface({ input })[Symbol.asyncIterator]();
    },
    async [Symbol.asyncDispose]() {
      await server.close();
    },
  };
}

async function responseOf(response: Response): Promise<TestResponse> {
  const text = await response.text();
  return { status: response.status, type: response.headers.get("content-type"), body: JSON.parse(text) };
}
