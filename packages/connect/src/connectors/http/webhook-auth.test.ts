/** The signatures of Stripe and Standard Webhooks, and form bodies. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { parseFormBody } from "./form-body.ts";
import {
  hasValidWebhookSecret,
  type RequestHeaders,
  type WebhookAuthRules,
  webhookSignatureError,
} from "./webhook-auth.ts";

const seconds = 1_614_265_330;
const rules = (scheme: WebhookAuthRules["scheme"], secrets: string[], lateMs = 0): WebhookAuthRules => ({
  ...{ scheme, secrets, secretHeader: "authorization", signatureHeader: "", toleranceMs: 300_000 },
  nowMs: () => seconds * 1000 + lateMs,
});

test("a Standard Webhooks signature covers id, timestamp and body, and expires", () => {
  // The example of the specification's libraries.
  const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
  const body = Buffer.from('{"test": 2432232314}');
  const signature = "v1a,other v1,AAAA v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
  const headersOf = (prefix: string): RequestHeaders => ({
    [`${prefix}-id`]: "msg_p5jXN8AQM9LWM0D4loKWxJek",
    [`${prefix}-timestamp`]: String(seconds),
    [`${prefix}-signature`]: signature,
  });
  const [headers, valid] = [headersOf("webhook"), rules("standard", ["whsec_b3RoZXI=", secret])];
  assert.equal(webhookSignatureError(headers, body, valid), undefined);
  assert.equal(webhookSignatureError(headersOf("svix"), body, valid), undefined);
  for (const changed of [
    { "webhook-id": "msg_2" },
    { "webhook-timestamp": `${seconds + 1}` },
    { "webhook-signature": "" },
  ])
    assert.match(webhookSignatureError({ ...headers, ...changed }, body, valid) ?? "", /no valid signature/);
  assert.match(webhookSignatureError(headers, Buffer.from("{}"), valid) ?? "", /no valid signature/);
  assert.equal(webhookSignatureError(headers, body, rules("standard", [secret], 300_000)), undefined);
  for (const lateMs of [300_001, -300_001])
    assert.match(
      webhookSignatureError(headers, body, rules("standard", [secret], lateMs)) ?? "",
      /signature.tolerance.ms/,
    );
});

test("a Stripe webhook signature is accepted with any configured secret, and only in the signature scheme v1", () => {
  const body = Buffer.from('{"id":"evt_1"}');
  const hex = createHmac("sha256", "whsec_new").update(`${seconds}.${body}`).digest("hex");
  const errorOf = (header: string, given = rules("stripe", ["whsec_old", "whsec_new"])) =>
    webhookSignatureError({ "stripe-signature": header }, body, given);
  assert.equal(errorOf(`t=${seconds},v1=00,v1=${hex},v0=00`), undefined);
  for (const header of ["", `v1=${hex}`, `t=${seconds},v0=${hex}`, `t=${seconds + 1},v1=${hex}`])
    assert.match(errorOf(header) ?? "", /no valid signature/);
  assert.match(errorOf(`t=${seconds},v1=${hex}`, rules("stripe", ["whsec_old"])) ?? "", /no valid signature/);
  assert.match(errorOf(`t=${seconds},v1=${hex}`, rules("stripe", ["whsec_new"], 400_000)) ?? "", /400 s/);
});

test("the webhook source accepts any of its configured secrets in the Authorization header, and rejects others", () => {
  const results = ["a", "b", "c"].map((each) =>
    hasValidWebhookSecret({ authorization: each }, rules("body", ["a", "b"])),
  );
  assert.deepEqual(results, [true, true, false]);
});

test("parseFormBody keeps repeated names and __proto__, and throws for an invalid percent escape", () => {
  const form = parseFormBody("a=1+%2B=%C3%A4&b&c=1&&c=2&__proto__=x");
  assert.equal(JSON.stringify(form), '{"a":"1 +=ä","b":"","c":["1","2"],"__proto__":"x"}');
  assert.throws(() => parseFormBody("a=%E4"), URIError);
});

test("parseFormBody throws for a body of another media type, but not for a form's parameters or plain text", () => {
  for (const type of ["text/xml; charset=utf-8", "application/x-ndjson", "text/csv", "application/yaml", "text/html"])
    assert.throws(() => parseFormBody("a=1", type), /Its Content-Type is/);
  for (const type of ["application/x-www-form-urlencoded; profile=json", "Text/Plain;charset=UTF-8", ""])
    assert.deepEqual(parseFormBody("a=1", type), { a: "1" });
});
