/** Whether a webhook's sender knows the secret. */
import { createHash, createHmac, timingSafeEqual } from "node:crypto";
import { isUtf8 } from "@samsa/values";

/** In small letters, as Node has them. */
export type RequestHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

export interface WebhookAuthRules {
  /** Each is valid, so that senders can change to a new one. */
  readonly secrets: readonly string[];
  /** `body`: the HMAC-SHA256 of only the body, in hexadecimal digits or base64, with or without `sha256=`. */
  readonly scheme: "body" | "stripe" | "standard";
  /** The header with the secret itself, in small letters. */
  readonly secretHeader: string;
  /** The header with the signature, in small letters. Empty for that of the scheme; `body` has none. */
  readonly signatureHeader: string;
  /** A signed timestamp may differ this much from the clock, which limits replays. */
  readonly toleranceMs: number;
  nowMs(): number;
}

/** Node reads headers as Latin-1, but most senders write UTF-8. */
export function decodeHeaderValue(value: RequestHeaders[string] = ""): string {
  const bytes = Buffer.from(String(value), "latin1");
  return bytes.toString(isUtf8(bytes) ? "utf8" : "latin1");
}

/** Takes the secret as it is, after `Bearer`, and as the password of HTTP Basic. */
export function hasValidWebhookSecret(headers: RequestHeaders, { secrets, secretHeader }: WebhookAuthRules): boolean {
  const written = decodeHeaderValue(headers[secretHeader]);
  const [, scheme, rest = ""] = /^(bearer|basic) +(.*)$/i.exec(written) ?? [];
  const given = scheme === undefined ? written : scheme.toLowerCase() === "basic" ? passwordIn(rest) : rest;
  // Texts of different lengths cannot be compared in constant time, and their hashes can.
  return secrets.some((secret) => timingSafeEqual(hashOf(given), hashOf(secret)));
}

/** Whether senders sign their requests, instead of sending the secret. */
export const requiresWebhookSignature = ({ scheme, signatureHeader }: WebhookAuthRules): boolean =>
  scheme !== "body" || signatureHeader !== "";

interface SignedRequest {
  readonly header: string;
  /** The signed text before the body. */
  readonly prefix: string;
  /** In seconds; undefined if the scheme has none. */
  readonly timestamp: string | undefined;
  readonly signatures: readonly Buffer[];
}

function signedRequestOf(headers: RequestHeaders, { scheme, signatureHeader }: WebhookAuthRules): SignedRequest {
  const textOf = (name: string): string => String(headers[name] ?? "");
  const after = (start: string, parts: readonly string[]): string[] =>
    parts.filter((part) => part.startsWith(start)).map((part) => part.slice(start.length));
  if (scheme === "stripe") {
    const header = signatureHeader || "stripe-signature";
    const parts = textOf(header).split(/ *, */);
    const [timestamp = ""] = after("t=", parts);
    const signatures = after("v1=", parts).map((each) => Buffer.from(each, "hex"));
    return { header, prefix: `${timestamp}.`, timestamp, signatures };
  }
  if (scheme === "standard") {
    // Svix, from which the standard comes, has its own names.
    const start = "svix-signature" in headers ? "svix" : "webhook";
    const [header, timestamp] = [signatureHeader || `${start}-signature`, textOf(`${start}-timestamp`)];
    const signatures = after("v1,", textOf(header).split(" ")).map((each) => Buffer.from(each, "base64"));
    return { header, prefix: `${textOf(`${start}-id`)}.${timestamp}.`, timestamp, signatures };
  }
  const written = textOf(signatureHeader).replace(/^sha256=/i, "");
  const signatures = [Buffer.from(written, /^[\da-f]{64}$/i.test(written) ? "hex" : "base64")];
  return { header: signatureHeader, prefix: "", timestamp: undefined, signatures };
}

/** Returns undefined if the secret is not base64, with or without `whsec_` before it. */
export function parseStandardWebhooksKey(secret: string): Buffer | undefined {
  const [, base64] = /^(?:whsec_)?([A-Za-z\d+/]{2,}={0,2})$/.exec(secret) ?? [];
  return base64 === undefined ? undefined : Buffer.from(base64, "base64");
}

/** Returns why the request is refused. One valid signature with one of the secrets is enough. */
export function webhookSignatureError(
  headers: RequestHeaders,
  body: Buffer,
  rules: WebhookAuthRules,
): string | undefined {
  const { header, prefix, timestamp, signatures } = signedRequestOf(headers, rules);
  const isValid = rules.secrets.some((secret) => {
    const key = rules.scheme === "standard" ? parseStandardWebhooksKey(secret) : secret;
    if (key === undefined) return false;
    const expected = createHmac("sha256", key).update(prefix, "latin1").update(body).digest();
    return signatures.some((given) => given.length === expected.length && timingSafeEqual(given, expected));
  });
  if (!isValid || !/^\d+$/.test(timestamp ?? "0")) return `The header ${header} has no valid signature.`;
  const differenceMs = timestamp === undefined ? 0 : Math.abs(rules.nowMs() - Number(timestamp) * 1000);
  if (differenceMs <= rules.toleranceMs) return undefined;
  return `The timestamp differs from the worker's clock by ${Math.round(differenceMs / 1000)} s, more than signature.tolerance.ms.`;
}

function passwordIn(encoded: string): string {
  const text = Buffer.from(encoded, "base64").toString();
  return text.slice(text.indexOf(":") + 1);
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
