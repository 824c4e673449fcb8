/** How a program reaches a schema registry. */

import type { ExternalLogger } from "@samsa/client";
import { KafkaError } from "@samsa/client";
import {
  anyOfRule,
  checkOptions,
  functionRule,
  listRule,
  minimumRule,
  type OptionRules,
  objectRule,
  requiredRule,
  secretStringRule,
  stringRule,
} from "@samsa/client/internals";
import type { Logger, TlsOptions, World } from "@samsa/env";

/** The options of `new Registry`. Only `url` is required. */
export interface RegistryOptions {
  /**
   * The address of the registry, such as `http://localhost:8081`, or those of several servers of one registry, as a
   * list or separated by commas. User and password may be part of it.
   */
  readonly url: string | readonly string[];
  /** For HTTP Basic authentication. */
  readonly username?: string;
  /** The password of `username`. */
  readonly password?: string;
  /** For HTTP Bearer authentication. A function is called for each request. */
  readonly token?: string | (() => string | Promise<string>);
  /** More headers for each request, such as `target-sr-cluster` for Confluent Cloud. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The trusted CA and the client's own certificate, for `https:`. */
  readonly tls?: TlsOptions;
  /** The timeout of a call, including all retries; 30 seconds by default. Consumers wait longer for a schema. */
  readonly timeoutMs?: number;
  /** Receives warnings, such as that the registry cannot be reached. By default they go to standard error. */
  readonly logger?: Logger | ExternalLogger;
  /** The environment that is used, such as the clock and the network. Tests pass a simulated one. */
  readonly world?: World;
}

const defaultPort = ":8081";

const rules: OptionRules<RegistryOptions> = {
  url: requiredRule(
    anyOfRule(
      'the address of a registry, as "http://localhost:8081", or a list of them',
      stringRule,
      listRule(stringRule),
    ),
  ),
  username: stringRule,
  password: secretStringRule,
  token: { ...anyOfRule("a string or a function", stringRule, functionRule), isSecret: true },
  headers: objectRule,
  tls: objectRule,
  timeoutMs: minimumRule(0),
  logger: objectRule,
  world: objectRule,
};

export interface RegistryClientSettings {
  /** Without user and password, and without a slash at the end. */
  readonly urls: readonly URL[];
  /** Returns the header `authorization`; undefined if there is no login. */
  readonly authorization: () => Promise<string | undefined>;
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: TlsOptions;
  readonly timeoutMs: number;
}

/** Throws KafkaError BAD_OPTION. */
export function resolveRegistryOptions(options: RegistryOptions): RegistryClientSettings {
  checkOptions("new Registry", options, rules);
  const given = typeof options.url === "string" ? options.url.split(",") : options.url;
  const urls = given.map((url) => addressOf(url.trim()));
  const [first] = urls;
  const username = options.username ?? (first?.username ? decodeURIComponent(first.username) : undefined);
  const password = options.password ?? (first === undefined ? "" : decodeURIComponent(first.password));
  for (const [name, value] of Object.entries(options.headers ?? {})) checkHeader(name, value);
  for (const url of urls) {
    url.username = "";
    url.password = "";
  }
  return {
    urls,
    authorization: async () => {
      if (username !== undefined) return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
      const token = typeof options.token === "function" ? await options.token() : options.token;
      if (token === undefined) return undefined;
      if (!/^[\x21-\x7e]+$/.test(token))
        throw badOption("the token contains characters that are invalid in an HTTP header");
      return `Bearer ${token}`;
    },
    headers: options.headers ?? {},
    tls: options.tls ?? {},
    timeoutMs: options.timeoutMs ?? 30_000,
  };
}

/** Users also write `localhost:8081`, or only the host. */
function addressOf(text: string): URL {
  const [, host = "", port = ""] = /^([\w.-]+|\[[\da-f:]+\])(:\d+)?\/*$/i.exec(text) ?? [];
  const url = URL.parse(host === "" ? text : `http://${host}${port || defaultPort}`);
  if (url === null || !["http:", "https:"].includes(url.protocol))
    throw badOption(`url is not a valid registry URL; expected one such as "http://localhost:8081"`);
  url.pathname = url.pathname.replace(/\/+$/, "");
  return url;
}

function checkHeader(name: string, value: unknown): void {
  if (!/^[\w-]+$/.test(name) || typeof value !== "string" || !/^[\x20-\x7e]*$/.test(value))
    throw badOption(`the header ${JSON.stringify(name)} is not valid`);
}

function badOption(message: string): KafkaError {
  return new KafkaError("BAD_OPTION", `new Registry: ${message}`);
}
