/** Which web pages may connect, by the texts that users write into a configuration. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isOriginAllowed, parseAllowedOrigins } from "./allowed-origins.ts";

for (const { written, origin, isAllowed } of [
  { written: "https://shop.example", origin: "https://shop.example", isAllowed: true },
  { written: "https://Shop.example:443/", origin: "https://shop.example", isAllowed: true },
  { written: "https://shop.example", origin: "http://shop.example", isAllowed: false },
  { written: "https://shop.example", origin: "https://shop.example:8443", isAllowed: false },
  { written: "https://shop.example", origin: "https://shop.example.evil.example", isAllowed: false },
  { written: "https://*.shop.example", origin: "https://new.shop.example", isAllowed: true },
  { written: "https://*.shop.example", origin: "https://shop.example", isAllowed: false },
  { written: "https://*.shop.example", origin: "https://evil.example/.shop.example", isAllowed: false },
  { written: "https://*.shop.example", origin: "https://evilshop.example", isAllowed: false },
  { written: "capacitor://localhost", origin: "capacitor://localhost", isAllowed: true },
  { written: "https://shop.example", origin: "null", isAllowed: false },
  { written: "*", origin: "null", isAllowed: true },
]) {
  test(`the allowed origins entry ${written} ${isAllowed ? "allows" : "rejects"} the origin ${origin}`, () => {
    assert.equal(isOriginAllowed(parseAllowedOrigins([written]), origin), isAllowed);
  });
}

for (const written of ["shop.example", "https://shop.example/page", "https://", "https:// a"]) {
  test(`the allowed origins entry ${written} is rejected as invalid`, () => {
    assert.throws(
      () => parseAllowedOrigins([written]),
      /is not the origin of a web page, such as https:\/\/shop\.example/,
    );
  });
}
