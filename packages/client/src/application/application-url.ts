/**
 * One URL has all that an application needs to reach its cluster, so that it fits one variable of any platform:
 *
 *     samsa://shop:PASSWORD@samsa.example.com:9094?sql=https://samsa.example.com:8088&ca=CERTIFICATE
 *
 * Invariant: no message has the URL, because of its password.
 */
import { createRealWorld, silentLogger } from "@samsa/env";
import { checkCall } from "../check-calls.ts";
import { functions } from "../generated/calls.ts";
import { KafkaError } from "../kafka-error.ts";
import type { KafkaOptions } from "../kafka-options.ts";

/** The options with which an application reaches its cluster. */
export interface ApplicationOptions {
  /** Those of `new Kafka`, for queues, producers and consumers. */
  readonly kafka: KafkaOptions;
  /** Those of `connectSql`, for live queries. */
  readonly sql: {
    /** The address of the SQL server. */
    readonly url: string;
    /** The application's user. There is none by default. */
    readonly username?: string;
    /** That user's password. There is none by default. */
    readonly password?: string;
    /** Sends requests that trust the cluster's CA. There is none by default. */
    readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
  };
}

export interface ApplicationAddress {
  /** As `host:port`. */
  readonly broker: string;
  readonly sqlUrl: string;
  readonly login: { readonly username: string; readonly password: string } | undefined;
  /** As PEM. Without it, the platform's authorities are trusted. */
  readonly ca: string | undefined;
  readonly isEncrypted: boolean;
}

const ofDevelopment = "samsa://127.0.0.1:9092?sql=http://127.0.0.1:8088&tls=false";

/**
 * Returns the options of the clients for the URL that `samsa setup` has written. Without a URL they reach `samsa dev`.
 * Throws KafkaError BAD_OPTION if the URL is invalid.
 * @example
 * const kafka = new Kafka(applicationOptions(process.env.SAMSA_APP_URL).kafka);
 */
export function applicationOptions(url: string | undefined): ApplicationOptions {
  checkCall(functions.applicationOptions, [url]);
  const address = parseApplicationUrl(url || ofDevelopment);
  const { sqlUrl, login, ca } = address;
  return { kafka: kafkaOptionsOf(address), sql: { url: sqlUrl, ...login, ...(ca && { fetch: fetchTrusting(ca) }) } };
}

export function kafkaOptionsOf({ broker, login, ca, isEncrypted }: ApplicationAddress): KafkaOptions {
  return {
    brokers: broker,
    ...(isEncrypted && { tls: ca === undefined || { ca } }),
    ...(login && { sasl: { mechanism: "SCRAM-SHA-512", ...login } }),
  };
}

/** Throws KafkaError BAD_OPTION. */
export function parseApplicationUrl(text: string): ApplicationAddress {
  const refuse = (reason: string): never => {
    throw new KafkaError("BAD_OPTION", `the application's URL ${reason}`);
  };
  // `docker run --env-file` keeps the quotes of a value.
  const written = text.trim().replace(/^"(.*)"$/, "$1");
  const url = URL.canParse(written) ? new URL(written) : undefined;
  if (url?.protocol !== "samsa:" || url.port === "")
    return refuse("must have the form samsa://USER:PASSWORD@HOST:PORT?sql=https://HOST:PORT");
  const { sql = "", ca, tls = "true", ...others } = Object.fromEntries(url.searchParams);
  if (Object.keys(others).length > 0) refuse("can only have the parameters sql, ca and tls");
  if (tls !== "true" && tls !== "false") refuse("needs true or false for its parameter tls");
  if (!sql.startsWith("https://") && !(sql.startsWith("http://") && (tls === "false" || isLocalUrl(sql))))
    refuse("needs the HTTPS address of the SQL server in its parameter sql");
  const decode = (part: string): string =>
    /%(?![\da-f]{2})/i.test(part) ? refuse("needs %25 for each % of its login") : decodeURIComponent(part);
  return {
    broker: url.host,
    sqlUrl: sql,
    login: url.username === "" ? undefined : { username: decode(url.username), password: decode(url.password) },
    ca: ca && `-----BEGIN CERTIFICATE-----\n${toBase64(ca).replaceAll(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`,
    isEncrypted: tls === "true",
  };
}

export function formatApplicationUrl({ broker, sqlUrl, login, ca, isEncrypted }: ApplicationAddress): string {
  const user = login ? `${encodeURIComponent(login.username)}:${encodeURIComponent(login.password)}@` : "";
  const certificate = ca
    ?.replaceAll(/-----.*?-----|[\s=]/g, "")
    .replaceAll("+", "-")
    .replaceAll("/", "_");
  return `samsa://${user}${broker}?sql=${sqlUrl}${isEncrypted ? "" : "&tls=false"}${certificate ? `&ca=${certificate}` : ""}`;
}

const isLocalUrl = (url: string): boolean => /^http:\/\/(?:localhost|127\.0\.0\.1|\[::1\]):\d+\/?$/.test(url);

const toBase64 = (base64url: string): string =>
  base64url
    .replaceAll("-", "+")
    .replaceAll("_", "/")
    .padEnd(Math.ceil(base64url.length / 4) * 4, "=");

/** The types of web pages, with which the console checks the client, lack this method. */
const streams = ReadableStream as unknown as { from(chunks: AsyncIterable<Uint8Array>): ReadableStream };

/** The global `fetch` has no option for a CA. */
function fetchTrusting(ca: string): (url: string, init: RequestInit) => Promise<Response> {
  const { http } = createRealWorld({ logger: silentLogger });
  return async (url, init) => {
    const { status, headers, body } = await http.stream({
      method: init.method ?? "GET",
      url: new URL(url),
      headers: Object.fromEntries(new Headers(init.headers)),
      body: init.body == null ? undefined : await new Response(init.body).text(),
      signal: init.signal ?? undefined,
      tls: { ca },
      pool: "process",
    });
    const entries = Object.entries(headers).map(([name, value]): [string, string] => [name, String(value)]);
    const response = new Response(streams.from(body), { headers: entries });
    // A response with 204 can have no body. Reading it frees the connection.
    if (status === 204) await response.arrayBuffer();
    return new Response(status === 204 ? null : response.body, { status, headers: entries });
  };
}
