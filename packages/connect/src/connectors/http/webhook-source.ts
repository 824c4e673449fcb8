/**
 * The connector `webhook`: other systems send it records by HTTP.
 *
 * A request gets its response when its record is committed. A sender without a response sends again, so a record may
 * come twice.
 */

import { parseLosslessJson } from "@samsa/values";
import { messageWithCauses } from "../../connect-error.ts";
import { type Header, type Schema, type Settings, type SourceRecord, source } from "../../connector/index.ts";
import { withKeyFromField } from "../record-key.ts";
import { parseFormBody } from "./form-body.ts";
import { decodeHeaderValue, parseStandardWebhooksKey } from "./webhook-auth.ts";
import { type WebhookRequest, type WebhookRules, WebhookServer } from "./webhook-server.ts";

const text: Schema = { type: "string", optional: false };
const bytes: Schema = { type: "bytes", optional: false };
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

const formats = ["json", "text", "bytes", "form"] as const;
type Format = (typeof formats)[number];

const definitions = {
  port: {
    type: "int",
    min: 1,
    max: 65_535,
    importance: "high",
    doc: "The port to listen on, which --webhooks has named.",
  },
  path: {
    type: "string",
    default: "/",
    importance: "medium",
    doc: "The path of the requests.",
    check: (path: string) =>
      /^\/[^\s?#]*$/.test(path) ? undefined : "The path must begin with / and must not contain spaces, ? or #.",
  },
  topic: { type: "string", importance: "high", doc: "The topic to write to." },
  secret: {
    type: "password",
    importance: "high",
    doc: "The shared secret. Senders send it, or sign their requests with it.",
  },
  "secret.alternatives": {
    type: "password",
    optional: true,
    importance: "low",
    doc: "Further valid secrets, separated by commas, such as the old one while senders change to a new one.",
  },
  "secret.header": {
    type: "string",
    default: "Authorization",
    importance: "medium",
    doc: "The header with the secret: alone, after Bearer, or as the password of HTTP Basic.",
    check: wrongHeaderName,
  },
  "signature.header": {
    type: "string",
    default: "",
    importance: "medium",
    doc: "The header with the HMAC-SHA256 of the body, such as X-Hub-Signature-256, for senders that sign instead.",
    check: (name: string) => (name === "" ? undefined : wrongHeaderName(name)),
  },
  "signature.scheme": {
    type: "string",
    default: "body",
    values: ["body", "stripe", "standard"],
    importance: "medium",
    doc: "What senders sign: only the body (in signature.header), or also a timestamp, as Stripe and Standard Webhooks do.",
  },
  "signature.tolerance.ms": {
    type: "long",
    default: 300_000,
    min: 1000,
    importance: "low",
    doc: "How much a signed timestamp may differ from the worker's clock.",
  },
  format: {
    type: "string",
    default: "json",
    values: formats,
    importance: "medium",
    doc: "The format of request bodies. A form becomes an object of texts.",
  },
  key: { type: "string", default: "", importance: "medium", doc: "The field that becomes the key." },
  headers: {
    type: "list",
    default: [],
    importance: "low",
    doc: "Headers of the requests that the records get, too, such as X-GitHub-Event.",
  },
  "body.bytes.max": {
    type: "int",
    default: 1_000_000,
    min: 1,
    max: 32 * 1024 * 1024,
    importance: "low",
    doc: "The maximum size of a request body, in bytes.",
  },
} as const;

export const webhookSource = source({
  config: definitions,
  doc: "Writes HTTP requests from other systems to a topic.",
  check({ config, allowedAddress }) {
    if (/^standard$/i.test(config["signature.scheme"]) && !secretsOf(config).every(parseStandardWebhooksKey))
      return [
        { setting: "secret", message: "A Standard Webhooks secret must be base64, optionally with the prefix whsec_." },
      ];
    try {
      allowedAddress(config.port);
      return [];
    } catch (error) {
      return [{ setting: "port", message: messageWithCauses(error) }];
    }
  },
  async *read({ config, offset, signal, clock, allowedAddress, onCommitted }) {
    const address = allowedAddress(config.port);
    const format = config.format.toLowerCase() as Format;
    const rules: WebhookRules = {
      path: config.path,
      bodyBytesMax: config["body.bytes.max"],
      secrets: secretsOf(config),
      scheme: config["signature.scheme"].toLowerCase() as WebhookRules["scheme"],
      toleranceMs: config["signature.tolerance.ms"],
      nowMs: () => clock.nowMs(),
      secretHeader: config["secret.header"].toLowerCase(),
      signatureHeader: config["signature.header"].toLowerCase(),
    };
    const server = new WebhookServer(rules, signal);
    let count = Number(offset?.requests ?? 0);
    const waiting: { readonly number: number; readonly request: WebhookRequest }[] = [];
    onCommitted(({ requests }) => {
      while (waiting[0] !== undefined && waiting[0].number <= Number(requests)) waiting.shift()?.request.respond(200);
    });
    await server.listen(address);
    try {
      while (!signal.aborted) {
        const received = await server.next();
        if (received.length === 0) return;
        for (const request of received) waiting.push({ number: ++count, request });
        const records = received.map((request) => recordOf(request, { ...config, format }));
        yield { records, offset: { requests: count } };
      }
    } finally {
      await server.close();
    }
  },
});

function secretsOf({ secret, "secret.alternatives": others = "" }: Settings<typeof definitions>): string[] {
  return [secret, ...others.split(",").flatMap((each) => each.trim() || [])];
}

const formatNames: Readonly<Partial<Record<Format, string>>> = { json: "JSON", form: "a URL-encoded form" };

interface RecordRules {
  readonly format: Format;
  readonly key: string;
  readonly headers: readonly string[];
}

function recordOf(request: WebhookRequest, { format, key, headers: names }: RecordRules): SourceRecord {
  const { body } = request;
  const headers = names.flatMap((name): Header[] => {
    const value = request.headers[name.toLowerCase()];
    return value === undefined ? [] : [{ key: name, schema: text, value: decodeHeaderValue(value) }];
  });
  const common = { headers, onRefused: (reason: string) => request.respond(400, reason) };
  if (format === "bytes") return { ...common, value: { schema: bytes, value: body } };
  try {
    const content = utf8.decode(body);
    if (format === "text") return { ...common, value: { schema: text, value: content } };
    const unmarked = content.replace(/^\ufeff/, "");
    const value =
      format === "form"
        ? parseFormBody(unmarked, request.headers["content-type"]?.toString())
        : parseLosslessJson(unmarked);
    return withKeyFromField({ ...common, value: { value } }, key);
  } catch (error) {
    const refused = `The body is not ${formatNames[format] ?? "UTF-8"}: ${messageWithCauses(error)}`;
    return { ...common, value: { schema: bytes, value: body }, refused };
  }
}

function wrongHeaderName(name: string): string | undefined {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(name) ? undefined : "The value is not a valid HTTP header name.";
}
