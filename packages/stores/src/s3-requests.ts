/** Signed requests to an S3 server, with retries. */
import {
  backoffMs,
  checkObjectKey,
  type HttpConnectionPool,
  type HttpResponse,
  ObjectStoreError,
  sleep,
  toError,
  type World,
} from "@samsa/env";
import { AwsV4Signer } from "aws4fetch";

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

export interface S3Location {
  readonly bucket: string;
  readonly region: string;
  /** Undefined for AWS itself. */
  readonly endpoint: string | undefined;
  /** The bucket is part of the path, not of the host name. */
  readonly isPathStyle: boolean;
  /** Called for each request. Rejects with `ObjectStoreError`. */
  readonly credentials: () => Promise<S3Credentials>;
}

export interface S3Request {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** Empty for the bucket. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  /** A status that is an expected result and no failure, besides 2xx. */
  readonly accepts?: number;
}

const triesMax = 4;
const retryMs = { min: 200, max: 5000 };
const idleTimeoutMs = 30_000;
/** An object is read whole, into one buffer. */
const responseBytesMax = 4 * 1024 ** 3;
const connectionsMax = 32;

export class S3HttpClient {
  readonly #world: World;
  readonly #location: S3Location;
  readonly #base: URL;
  readonly #pool: HttpConnectionPool = { connectionsMax };
  /** The signing keys of the last days. */
  readonly #keys = new Map<string, ArrayBuffer>();

  constructor(world: World, location: S3Location) {
    this.#world = world;
    this.#location = location;
    this.#base = baseOf(location);
  }

  /** Rejects with `ObjectStoreError` unless the status is 2xx or accepted. */
  async send(request: S3Request): Promise<HttpResponse> {
    checkObjectKey(request.key);
    const credentials = await this.#location.credentials();
    for (let tries = 1; ; tries++) {
      const problem = await this.#sendOnce(request, credentials).catch((error: unknown) => toError(error));
      if (!Error.isError(problem)) {
        if (problem.status < 300 || problem.status === request.accepts) return problem;
        const failure = failureOf(problem, request, this.#location);
        if (failure.problem !== "unavailable" || tries === triesMax) throw failure;
      } else if (tries === triesMax) {
        throw new ObjectStoreError("unavailable", `${this.#base.host}: ${problem.message}`, { cause: problem });
      }
      await sleep(this.#world.clock, backoffMs(retryMs, tries - 1), { background: true });
    }
  }

  async #sendOnce(
    { method, key, query = {}, headers = {}, body }: S3Request,
    credentials: S3Credentials,
  ): Promise<HttpResponse> {
    const url = new URL(this.#base);
    url.pathname += key.split("/").map(encodeURIComponent).join("/");
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
    const { region } = this.#location;
    const signer = new AwsV4Signer({
      method,
      url: url.href,
      headers: { ...headers },
      region,
      service: "s3",
      cache: this.#keys,
      accessKeyId: credentials.accessKeyId,
      secretAccessKey: credentials.secretAccessKey,
      ...(credentials.sessionToken === undefined ? {} : { sessionToken: credentials.sessionToken }),
    });
    const signed = await signer.sign();
    return this.#world.http.request({
      method,
      url: signed.url,
      body,
      idleTimeoutMs,
      responseBytesMax,
      headers: { ...Object.fromEntries(signed.headers), "content-length": String(body?.length ?? 0) },
      pool: this.#pool,
    });
  }
}

function baseOf({ bucket, region, endpoint, isPathStyle }: S3Location): URL {
  const url = new URL(endpoint ?? `https://s3.${region}.amazonaws.com`);
  if (!url.pathname.endsWith("/")) url.pathname += "/";
  if (isPathStyle) url.pathname += `${bucket}/`;
  else url.hostname = `${bucket}.${url.hostname}`;
  return url;
}

/** The second is the status while another conditional request changes the same object. */
const passingCodes: ReadonlySet<string> = new Set(["RequestTimeout", "ConditionalRequestConflict"]);

/** The store's error message, which names the wrong setting. */
function failureOf({ status, body }: HttpResponse, { method, key }: S3Request, location: S3Location): ObjectStoreError {
  const text = body.toString("utf8", 0, 10_000);
  const code = xmlElementTexts(text, "Code")[0] ?? "";
  const message = xmlElementTexts(text, "Message")[0] ?? "";
  const response = [`HTTP ${status}`, code, message].filter((part) => part !== "").join(" ");
  const target = `${method} ${key === "" ? "" : `${key} in `}bucket ${location.bucket}`;
  if (status === 404 && code !== "NoSuchBucket") return new ObjectStoreError("missing", `${target}: ${response}`);
  const isPassing = status >= 500 || status === 408 || status === 429 || passingCodes.has(code);
  return new ObjectStoreError(isPassing ? "unavailable" : "refused", `${target}: ${response}`);
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Returns the texts of the elements with this name. S3's responses have neither attributes there nor comments. */
export function xmlElementTexts(xml: string, name: string): string[] {
  const matches = xml.matchAll(new RegExp(`<${name}(?:\\s[^>]*)?>([^<]*)</${name}>`, "g"));
  return Array.from(matches, ([, text = ""]) =>
    text.replace(/&(?:#(\d+)|#x([0-9a-fA-F]+)|(\w+));/g, (whole, decimal, hex, entity) => {
      if (decimal !== undefined) return String.fromCodePoint(Number(decimal));
      if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
      return entities[entity] ?? whole;
    }),
  );
}
