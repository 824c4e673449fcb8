/**
 * Signed requests to an S3 server, with retries.
 *
 * `aws4fetch` signs and `node:http` sends: with `fetch`, a copied or read gigabyte takes almost twice the CPU time.
 */
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import { setTimeout as pause } from "node:timers/promises";
import { checkObjectKey, ObjectStoreError } from "@samsa/env";
import { AwsV4Signer } from "aws4fetch";

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

export interface S3Place {
  readonly bucket: string;
  readonly region: string;
  /** Undefined for AWS itself. */
  readonly endpoint: string | undefined;
  /** The bucket is part of the path, not of the host name. */
  readonly isPathStyle: boolean;
  /** The function is called for each request, and rejects with `ObjectStoreError`. */
  readonly credentials: S3Credentials | (() => Promise<S3Credentials>);
}

export interface S3Request {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** Empty for the bucket. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  /** A status that is an answer and no failure, besides 2xx. */
  readonly accepts?: number;
}

export interface S3Response {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: Buffer;
}

const triesMax = 4;
const firstPauseMs = 200;
const silentMsMax = 30_000;
const connectionsMax = 32;

export class S3Requests {
  readonly #place: S3Place;
  readonly #base: URL;
  readonly #http = new HttpAgent({ keepAlive: true, maxSockets: connectionsMax });
  readonly #https = new HttpsAgent({ keepAlive: true, maxSockets: connectionsMax });
  /** The signing keys of the last days. */
  readonly #keys = new Map<string, ArrayBuffer>();

  constructor(place: S3Place) {
    this.#place = place;
    this.#base = baseOf(place);
  }

  /** Rejects with `ObjectStoreError` unless the status is 2xx or accepted. */
  async send(request: S3Request): Promise<S3Response> {
    checkObjectKey(request.key);
    const { credentials: given } = this.#place;
    const credentials = typeof given === "function" ? await given() : given;
    for (let tries = 1; ; tries++) {
      const problem = await this.#sendOnce(request, credentials).catch((error: unknown) =>
        Error.isError(error) ? error : new Error(String(error)),
      );
      if (!Error.isError(problem)) {
        if (problem.status < 300 || problem.status === request.accepts) return problem;
        const failure = failureOf(problem, request, this.#place);
        if (failure.problem !== "unavailable" || tries === triesMax) throw failure;
      } else if (tries === triesMax) {
        throw new ObjectStoreError("unavailable", `${this.#base.host}: ${problem.message}`, { cause: problem });
      }
      await pause(firstPauseMs * 2 ** (tries - 1), undefined, { ref: false });
    }
  }

  async #sendOnce(
    { method, key, query = {}, headers = {}, body }: S3Request,
    credentials: S3Credentials,
  ): Promise<S3Response> {
    const url = new URL(this.#base);
    url.pathname += key.split("/").map(encodeURIComponent).join("/");
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
    const { region } = this.#place;
    const signer = new AwsV4Signer({
      ...{ method, url: url.href, headers: { ...headers }, region, service: "s3", cache: this.#keys },
      accessKeyId: credentials.accessKeyId,
      secretAccessKey: credentials.secretAccessKey,
      ...(credentials.sessionToken === undefined ? {} : { sessionToken: credentials.sessionToken }),
    });
    const signed = await signer.sign();
    const isEncrypted = signed.url.protocol === "https:";
    const options = {
      method,
      headers: { ...Object.fromEntries(signed.headers), "content-length": String(body?.length ?? 0) },
      agent: isEncrypted ? this.#https : this.#http,
      timeout: silentMsMax,
    };
    return new Promise((resolve, reject) => {
      const sent = (isEncrypted ? httpsRequest : httpRequest)(signed.url, options, (response) => {
        readBody(response).then(
          (content) => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: content }),
          reject,
        );
      });
      sent.on("timeout", () => sent.destroy(new Error(`no answer in ${silentMsMax / 1000} s`)));
      sent.on("error", reject);
      sent.end(body);
    });
  }
}

function baseOf({ bucket, region, endpoint, isPathStyle }: S3Place): URL {
  const url = new URL(endpoint ?? `https://s3.${region}.amazonaws.com`);
  if (!url.pathname.endsWith("/")) url.pathname += "/";
  if (isPathStyle) url.pathname += `${bucket}/`;
  else url.hostname = `${bucket}.${url.hostname}`;
  return url;
}

async function readBody(response: IncomingMessage): Promise<Buffer> {
  const length = Number(response.headers["content-length"]);
  if (!Number.isSafeInteger(length)) return Buffer.concat(await response.toArray());
  const content = Buffer.allocUnsafe(length);
  let position = 0;
  for await (const part of response as AsyncIterable<Buffer>) position += part.copy(content, position);
  if (position < length) throw new Error(`the answer ended after ${position} of ${length} bytes`);
  return content;
}

/** The second is the answer while another conditional request changes the same object. */
const passingCodes: ReadonlySet<string> = new Set(["RequestTimeout", "ConditionalRequestConflict"]);

/** The store's own words, which name the wrong setting. */
function failureOf({ status, body }: S3Response, { method, key }: S3Request, place: S3Place): ObjectStoreError {
  const text = body.toString("utf8", 0, 10_000);
  const code = elementsOf(text, "Code")[0] ?? "";
  const message = elementsOf(text, "Message")[0] ?? "";
  const answer = [`HTTP ${status}`, code, message].filter((part) => part !== "").join(" ");
  const target = `${method} ${key === "" ? "" : `${key} in `}bucket ${place.bucket}`;
  if (status === 404 && code !== "NoSuchBucket") return new ObjectStoreError("missing", `${target}: ${answer}`);
  const isPassing = status >= 500 || status === 408 || status === 429 || passingCodes.has(code);
  return new ObjectStoreError(isPassing ? "unavailable" : "refused", `${target}: ${answer}`);
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Returns the texts of the elements with this name. S3's answers have neither attributes there nor comments. */
export function elementsOf(xml: string, name: string): string[] {
  const matches = xml.matchAll(new RegExp(`<${name}(?:\\s[^>]*)?>([^<]*)</${name}>`, "g"));
  return Array.from(matches, ([, text = ""]) =>
    text.replace(/&(?:#(\d+)|#x([0-9a-fA-F]+)|(\w+));/g, (whole, decimal, hex, entity) => {
      if (decimal !== undefined) return String.fromCodePoint(Number(decimal));
      if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
      return entities[entity] ?? whole;
    }),
  );
}
