/**
 * The connector `http`: sends records to a web service.
 *
 * A request may be repeated after a failure. Its idempotency key is the record's position in Kafka, by which the
 * service can recognize it.
 */
import type { HttpRequest, HttpStreamResponse } from "@samsa/env";
import { messageWithCauses } from "../../connect-error.ts";
import { RecordRefused, type SinkContext, type SinkRecord, sink } from "../../connector/index.ts";
import type { FingerprintingSink } from "../../connector/rows/record-fingerprint.ts";
import { type HttpEndpoint, httpRequestTimeoutMs, parseHttpEndpoint, validateHttpUrl } from "./http-endpoint.ts";
import { buildRequestBody, groupRecordsIntoRequests, type HttpBodyFormat, idempotencyKey } from "./http-requests.ts";

const definitions = {
  url: {
    type: "password",
    importance: "high",
    doc: "The request URL, as https://user:password@host/path",
    check: validateHttpUrl,
  },
  method: {
    type: "string",
    default: "POST",
    values: ["POST", "PUT", "PATCH"],
    importance: "medium",
    doc: "The method of the requests.",
  },
  headers: {
    type: "password",
    default: "",
    importance: "medium",
    doc: "More headers, as Name: value, separated by |",
    check: wrongHeaders,
  },
  "batch.size": {
    type: "int",
    default: 1,
    min: 1,
    max: 10_000,
    importance: "medium",
    doc: "The maximum number of records in a request. If it is more than 1, the body is a JSON array.",
  },
  format: {
    type: "string",
    default: "value",
    values: ["value", "record"],
    importance: "medium",
    doc: "value: only the records' values. record: objects with id, topic, partition, offset, timestamp, key and value.",
  },
  "idempotency.fingerprint": {
    type: "boolean",
    default: false,
    importance: "low",
    doc: "Whether idempotency keys end with ~ and a checksum of the records. Set it if the broker continues from an older copy of its data directory.",
  },
  "retry.status.codes": {
    type: "list",
    // A login that has expired says nothing about the record.
    default: ["401", "403", "408", "429"],
    importance: "low",
    doc: "The statuses from 400 to 499 after which a request is retried. All others reject the record.",
    check: (codes: readonly string[]) =>
      codes.every((code) => /^4\d\d$/.test(code)) ? undefined : "Only HTTP status codes from 400 to 499 are allowed.",
  },
} as const;

/** Before a request is retried. The task does not fail, because it would send the batch's accepted records again. */
const pausesMs = [100, 200, 500, 1000, 2000, 5000, 10_000, 20_000];
const pauseMsMax = 60_000;
/** From this pause on, the status shows the outage. */
const reportedPauseMsMin = 1000;
/** After this time without a response, too. */
const reportedSilenceMs = 10_000;
const retryAfterMsMax = 24 * 3_600_000;
const quotedLengthMax = 500;
/** How much of a response is read. */
const responseBytesMax = 64 * 1024;

const repeatedKeysNotice =
  "If the broker continues from an older copy of its data directory, new records get the idempotency keys of lost ones. idempotency.fingerprint=true prevents that.";

type Content = Pick<HttpRequest, "method" | "headers" | "body">;
type HttpContext = SinkContext<typeof definitions>;

export const httpSink = sink({
  config: definitions,
  doc: "Sends records to a web service.",
  open(context): FingerprintingSink {
    const { config } = context;
    const service = new HttpService(context);
    if (!config["idempotency.fingerprint"]) context.logger.info(repeatedKeysNotice);
    // After a refused record the worker hands over the others once more.
    const sent = new WeakSet<SinkRecord>();
    return {
      needsFingerprints: config["idempotency.fingerprint"],
      async write(records) {
        const unsent = records.filter((record) => !sent.has(record));
        for (const request of groupRecordsIntoRequests(unsent, config["batch.size"])) {
          await service.send(request);
          for (const record of request) sent.add(record);
        }
      },
      onRevoked: (partitions) => service.onRevoked(partitions),
    };
  },
});

interface Outage {
  readonly error: Error;
  /** What the service requests; undefined if it requests nothing. */
  readonly retryAfterMs?: number | undefined;
}

class HttpService {
  readonly #context: HttpContext;
  readonly #target: HttpEndpoint;
  /** The first record of the request in progress, until its partition is revoked. */
  #current: SinkRecord | undefined;

  constructor(context: HttpContext) {
    this.#context = context;
    this.#target = parseHttpEndpoint(context.config.url);
  }

  /** Retries until the service accepts the records. Rejects with RecordRefused, or if the task has to give them up. */
  async send(records: readonly SinkRecord[]): Promise<void> {
    const { sleep, logger, signal, retrying } = this.#context;
    const content = this.#requestOf(records);
    this.#current = records[0];
    for (let attempt = 0; ; attempt++) {
      const outage = await this.#attempt(content, records);
      if (outage === undefined) return;
      const { error, retryAfterMs = 0 } = outage;
      if (signal.aborted) throw error;
      if (attempt === 0) logger.warn(`The request is retried: ${error.message}`);
      const pauseMs = Math.max(pausesMs[attempt] ?? pauseMsMax, Math.min(retryAfterMs, retryAfterMsMax));
      if (pauseMs >= reportedPauseMsMin) {
        await this.#commitAccepted();
        retrying(`${error.message}\nThe request is retried in ${Math.round(pauseMs / 1000)} s.`);
      }
      await sleep(pauseMs);
      if (this.#current === undefined) throw error;
    }
  }

  /** Another task sends these partitions now, and a late request would undo newer ones. */
  onRevoked(partitions: readonly { readonly topic: string; readonly partition: number }[]): void {
    const { originalTopic, partition } = this.#current ?? {};
    if (partitions.some((each) => each.topic === originalTopic && each.partition === partition))
      this.#current = undefined;
  }

  /** A task that is stopped during the pause continues at this request. Without the commit it only repeats more. */
  async #commitAccepted(): Promise<void> {
    if (this.#current === undefined) return;
    const { originalTopic: topic, topicId, partition, offset } = this.#current;
    await this.#context.commitOffsets([{ topic, topicId, partition, offset }]).catch(() => {});
  }

  #requestOf(records: readonly SinkRecord[]): Content {
    const { config } = this.#context;
    const { authorization } = this.#target;
    const { body, type } = buildRequestBody(
      records,
      config.format.toLowerCase() as HttpBodyFormat,
      config["batch.size"] > 1,
    );
    const headers = new Headers({ "content-type": type, ...(authorization === undefined ? {} : { authorization }) });
    for (const [name, value] of headersIn(config.headers)) headers.set(name, value);
    for (const [name, value] of traceHeadersOf(records)) headers.set(name, value);
    headers.set("idempotency-key", idempotencyKey(records));
    return { method: config.method.toUpperCase(), headers: { accept: "*/*", ...Object.fromEntries(headers) }, body };
  }

  /** Returns undefined if the service has taken the records. */
  async #attempt(content: Content, records: readonly SinkRecord[]): Promise<Outage | undefined> {
    const { config, clock, kafka, signal, retrying } = this.#context;
    const { url } = this.#target;
    const silence = `${url.host} has not responded for ${reportedSilenceMs / 1000} s.`;
    const timer = clock.setTimer(reportedSilenceMs, () =>
      retrying(`${silence}\nThe request times out after ${httpRequestTimeoutMs / 1000} s, and is then retried.`),
    );
    try {
      const request = { ...content, url, signal, timeoutMs: httpRequestTimeoutMs, pool: "process" } as const;
      const response = await kafka.cluster.world.http.stream(request);
      const { status, headers } = response;
      const text = await startOf(response);
      if (status >= 200 && status < 300) return undefined;
      const moved = headers.location === undefined ? "" : `, and names ${headers.location} instead`;
      const reason = `${url.host} responded with ${status}${moved}: ${quoted(text)}`;
      if (status >= 400 && status < 500 && !config["retry.status.codes"].includes(String(status)))
        throw new RecordRefused(records.length === 1 ? records[0] : undefined, reason);
      return { error: new Error(reason), retryAfterMs: retryAfterMsIn(headers, clock.nowMs()) };
    } catch (error) {
      if (RecordRefused.is(error)) throw error;
      return { error: new Error(`${url.host} cannot be reached: ${messageWithCauses(error)}`, { cause: error }) };
    } finally {
      timer.cancel();
    }
  }
}

/** A request with one record continues that record's trace (W3C Trace Context). */
function traceHeadersOf([record, ...others]: readonly SinkRecord[]): [name: string, value: string][] {
  return ["traceparent", "tracestate"].flatMap((name): [string, string][] => {
    const value = others.length === 0 ? record?.headers.findLast(({ key }) => key === name)?.value : undefined;
    return typeof value === "string" && /^[ -~]{1,512}$/.test(value) ? [[name, value]] : [];
  });
}

/** Reads a short response to its end, so that its connection can be used again. */
async function startOf({ body }: HttpStreamResponse): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > responseBytesMax) break;
  }
  return Buffer.concat(chunks).toString();
}

/** Ends between words, because a part of a secret would not be recognized and hidden. */
function quoted(text: string): string {
  return text.length <= quotedLengthMax ? text : `${text.slice(0, quotedLengthMax).replace(/[^\s"<>]*$/, "")}…`;
}

/** The header has seconds or a date. A date is compared with the service's own clock, if the response has it. */
function retryAfterMsIn(headers: HttpStreamResponse["headers"], nowMs: number): number | undefined {
  const text = headers["retry-after"] ?? "";
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  // biome-ignore lint/style/noRestrictedGlobals: parsing does not read the clock
  const [untilMs = Number.NaN, sentMs] = [text, headers.date ?? ""].map(Date.parse);
  return Number.isNaN(untilMs) ? undefined : untilMs - (sentMs || nowMs);
}

function headersIn(text: string): [name: string, value: string][] {
  return text
    .split("|")
    .filter((each) => each.trim() !== "")
    .map((each) => {
      const colon = each.indexOf(":");
      return [each.slice(0, Math.max(colon, 0)).trim(), each.slice(colon + 1).trim()];
    });
}

function wrongHeaders(text: string): string | undefined {
  try {
    new Headers(headersIn(text));
    return undefined;
  } catch {
    // The error would show the value, which may be a secret.
    return "The value is not a list of headers, such as Accept: text/plain | X-Tenant: 5.";
  }
}
