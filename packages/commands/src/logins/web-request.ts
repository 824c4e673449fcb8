/** Sends HTTP requests for OAuth tokens and for the keys that verify them. */
import { createRealWorld, type FileSystem, messageOf, silentLogger, type TlsOptions } from "@samsa/env";

/** Far more than such responses need, which have some thousand bytes. */
const responseBytesMax = 1024 * 1024;

export interface LoginHttpRequest {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** If set, the request is a POST. */
  readonly body?: string;
  /** The `ssl.*` settings for this server. */
  readonly tls: ReadonlyMap<string, string>;
  /** The timeout for the complete response. */
  readonly timeoutMs: number;
}

/** Rejects with an error that names the server and contains nothing from the request. */
export async function sendLoginHttpRequest({
  url,
  headers = {},
  body,
  tls,
  timeoutMs,
}: LoginHttpRequest): Promise<string> {
  const target = new URL(url);
  const { protocol, host, pathname } = target;
  const { http, files } = createRealWorld({ logger: silentLogger });
  const encryption = protocol === "https:" && tls.size > 0 ? await tlsOf(files, tls) : undefined;
  const method = body === undefined ? "GET" : "POST";
  try {
    const request = { method, url: target, headers, body, tls: encryption, timeoutMs, responseBytesMax };
    const { status, body: content } = await http.request(request);
    if (status !== 200) throw new Error(`the server responded with status ${status}${reasonIn(content.toString())}`);
    return content.toString();
  } catch (error) {
    throw new Error(`${protocol}//${host}${pathname}: ${messageOf(error)}`);
  }
}

/** Returns the error code of an OAuth server (RFC 6749). */
function reasonIn(text: string): string {
  const word = /"error"\s*:\s*"([\w-]{1,50})"/.exec(text)?.[1];
  return word === undefined ? "" : ` (${word})`;
}

async function tlsOf(files: FileSystem, settings: ReadonlyMap<string, string>): Promise<TlsOptions> {
  const { readClientTls } = await import("@samsa/metadata/tls");
  return readClientTls(files, (key) => settings.get(key));
}
