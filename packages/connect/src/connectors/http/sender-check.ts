/** Whether a webhook's sender knows the secret. */
import { createHash, createHmac, timingSafeEqual } from "node:crypto";

/** In small letters, as Node has them. */
export type RequestHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

export interface WebhookAuthRules {
  readonly secret: string;
  /** The header with the secret itself, in small letters. */
  readonly secretHeader: string;
  /** The header with the HMAC-SHA256 of the body, in small letters. Empty if senders send the secret itself. */
  readonly signatureHeader: string;
}

/** Takes the secret as it is, after `Bearer`, and as the password of HTTP Basic. */
export function hasSecret(headers: RequestHeaders, { secret, secretHeader }: WebhookAuthRules): boolean {
  const written = String(headers[secretHeader] ?? "");
  const [, scheme, rest = ""] = /^(bearer|basic) +(.*)$/i.exec(written) ?? [];
  const given = scheme === undefined ? written : scheme.toLowerCase() === "basic" ? passwordIn(rest) : rest;
  // Texts of different lengths cannot be compared in constant time, and their hashes can.
  return timingSafeEqual(hashOf(given), hashOf(secret));
}

/** Takes hexadecimal digits and base64, with `sha256=` before them or without. */
export function hasSignature(headers: RequestHeaders, body: Buffer, rules: WebhookAuthRules): boolean {
  const written = String(headers[rules.signatureHeader] ?? "").replace(/^sha256=/i, "");
  const given = Buffer.from(written, /^[\da-f]{64}$/i.test(written) ? "hex" : "base64");
  const expected = createHmac("sha256", rules.secret).update(body).digest();
  return given.length === expected.length && timingSafeEqual(given, expected);
}

function passwordIn(encoded: string): string {
  const text = Buffer.from(encoded, "base64").toString();
  return text.slice(text.indexOf(":") + 1);
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
