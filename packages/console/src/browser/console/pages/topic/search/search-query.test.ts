/** Conditions on fields are distinguished from a text to find. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { looksLikeFieldFilter } from "./search-query.ts";

test("the console's search box tells a filter condition from plain search text", () => {
  for (const text of [
    'total > 100 and city = "Oslo"',
    "total>100",
    "key=C-2345",
    "headers.source=shop",
    "customer.id = 42",
    "not (city = Oslo)",
    "lines[0].count >= 2",
    "city in (Oslo, Lima)",
    'key.startsWith("de")',
    'json.price == 5 || key == "a"',
  ])
    assert(looksLikeFieldFilter(text), text);
  for (const text of [
    "ORD-012345",
    '"orderId":"ORD-012345"',
    '{"total":100}',
    "GET /a?id=42",
    "status=500",
    "a -> b",
    "<b>bold</b>",
    "made in Oslo?",
    "the user is null",
    "=1+1",
    "the file contains errors",
  ])
    assert(!looksLikeFieldFilter(text), text);
});
