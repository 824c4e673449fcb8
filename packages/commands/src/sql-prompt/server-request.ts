/** One request to a server with an HTTP API, such as a Connect worker. */
import { createRealWorld, silentLogger } from "@samsa/env";
import type { SqlServerAccess } from "./sql-service.ts";

export type ServerAccess = SqlServerAccess;

export interface ServerRequest {
  readonly headers?: Readonly<Record<string, string>>;
  readonly method: string;
  /** JSON; empty for none. */
  readonly body?: string;
  readonly responseMsMax: number;
}

/** Enough for the settings and states of thousands of connectors. */
const responseBytesMax = 256 * 1024 * 1024;

/** `localhost:8083` is sufficient. Returns null if the address is invalid. */
export function serverUrl(address: string): URL | null {
  return URL.parse(/^https?:\/\//i.test(address) ? address : `http://${address}`);
}

/** Rejects with the platform's error if the server does not respond. */
export async function sendServerRequest(
  url: URL,
  { login, ca, checksHost = true }: ServerAccess,
  { method, body = "", responseMsMax, headers: own }: ServerRequest,
): Promise<{ readonly status: number; readonly body: string }> {
  const headers = {
    ...own,
    accept: "application/json",
    "content-type": "application/json",
    ...(login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString("base64")}` }),
  };
  const response = await createRealWorld({ logger: silentLogger }).http.request({
    method,
    url,
    headers,
    body,
    responseBytesMax,
    tls: { ca, checksHost },
    timeoutMs: responseMsMax,
    pool: "process",
  });
  return { status: response.status, body: response.body.toString() };
}
