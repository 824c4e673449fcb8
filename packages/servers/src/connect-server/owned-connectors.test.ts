/** Which topics decide about the owner of a connector. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { topicsOfConnector } from "./owned-connectors.ts";

test("topics.regex counts with the text that starts all of its matches", () => {
  for (const [regex, prefix] of [
    ["shop\\..*", "shop."],
    ["^shop[.](a|b)", "shop."],
    ["shop.*", "shop"],
    ["shop\\.?.*", "shop"],
    ["shop\\.a|bank\\.b", ""],
  ] as const)
    assert.deepEqual(topicsOfConnector("out", { "topics.regex": regex }, []), [prefix]);
});

test("a source counts with its prefix and the topics that it has written", () => {
  assert.deepEqual(topicsOfConnector("in", { "topic.prefix": "shop" }, ["routed"]), ["routed", "shop."]);
  assert.deepEqual(topicsOfConnector("shop", {}, []), ["shop."]);
});

test("an unescaped dot counts as a dot once the used topics decide too", () => {
  const config = { "topics.regex": "shop.public.*" };
  assert.deepEqual(topicsOfConnector("out", config, []), ["shop"]);
  assert.deepEqual(topicsOfConnector("out", config, ["shop.public.a"]), ["shop.public.a", "shop.public"]);
});

test("a mirror's topics count as expressions, so a choice between two prefixes has no owner", () => {
  assert.deepEqual(topicsOfConnector("in", { topics: "shop.a|bank.b, shop.c" }, []), ["", "shop.c"]);
});
