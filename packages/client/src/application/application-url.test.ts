/** The URL of an application. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOptions, formatApplicationUrl, parseApplicationUrl } from "./application-url.ts";

test("a URL keeps its login and its CA, also in the quotes of a variable's file", () => {
  const lines = Buffer.from(Array.from({ length: 100 }, (_, at) => 255 - at))
    .toString("base64")
    .replaceAll(/.{1,64}/g, "$&\n");
  const address = {
    broker: "[::1]:9094",
    sqlUrl: "https://[::1]:8088",
    login: { username: "shop.deploy", password: "a/b#c%@ü" },
    ca: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`,
    isEncrypted: true,
  };
  assert.deepEqual(parseApplicationUrl(` "${formatApplicationUrl(address)}"\r\n`), address);
});

test("without a URL the options reach samsa dev, and with one they use TLS", () => {
  for (const missing of [undefined, ""])
    assert.deepEqual(applicationOptions(missing), {
      kafka: { brokers: "127.0.0.1:9092" },
      sql: { url: "http://127.0.0.1:8088" },
    });
  assert.equal(applicationOptions("samsa://a:b@host:1?sql=https://host:2").kafka.tls, true);
});

test("an invalid URL is refused without its password", () => {
  for (const rest of [
    "host?sql=https://host",
    "host:1",
    "host:1?sql=http://host:2",
    "host:1?sql=https://host&ssl=true",
  ])
    assert.throws(
      () => applicationOptions(`samsa://shop:hunter2@${rest}`),
      (error: Error) => /application's URL/.test(error.message) && !error.message.includes("hunter2"),
      rest,
    );
});
