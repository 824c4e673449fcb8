/** The connectors of `samsa connect copy`, also when it is repeated. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { planCopy, withStoredSettings } from "./copy-plan.ts";

const planOf = (...targets: string[]) =>
  planCopy({ name: "shop", url: "postgres://app:secret@db/shop", targets, settings: {} });

test("a target that is the database itself is refused, also with another login, options or the default port", () => {
  for (const url of ["postgres://app:secret@db/shop", "postgresql://admin:a/b?c@DB:5432/shop?sslmode=require"])
    assert.throws(() => planOf(url), /names the database itself/);
  assert.equal(planOf("postgres://app:secret@db/copy", "far=postgres://app:secret@db:5433/shop").sinks.length, 2);
});

test("a repetition takes a new password and keeps added settings, but does not move a connector to another address", () => {
  const [sink] = planOf("redis://:new@cache").sinks;
  assert(sink);
  const stored = { ...sink.config, url: "redis://:old@cache:6379", "value.type": "hash" };
  assert.deepEqual(withStoredSettings(sink, stored).config, { ...stored, url: "redis://:new@cache" });
  for (const url of ["redis://:old@other", "redis://:old@cache/1"])
    assert.throws(() => withStoredSettings(sink, { ...stored, url }), /shop-redis exists already.*--to NAME=URL/);
  const { source } = planOf();
  assert.throws(() => withStoredSettings(source, { ...source.config, url: "postgres://db/crm" }), /another name/);
});
