/** Every setting that brokers describe has a sentence of documentation, and there are none for unknown settings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ConfigScope, configKeysOfScope } from "../keys/config-definition.ts";
import { brokerConfigDocs } from "./broker-configs.ts";
import { configDocumentation } from "./config-documentation.ts";
import { clientMetricsConfigDocs, groupConfigDocs } from "./group-configs.ts";
import { securityConfigDocs } from "./security-configs.ts";
import { topicConfigDocs } from "./topic-configs.ts";

const scopes: readonly ConfigScope[] = ["topic", "group", "client-metrics", "broker"];

test("every config key that DescribeConfigs returns has a description of one sentence", () => {
  for (const scope of scopes) {
    const keys = [...configKeysOfScope(scope).values()].filter(({ internal }) => !internal);
    assert.deepEqual(
      keys.filter(({ name }) => !/^[A-Z].*\.$/.test(configDocumentation(scope, name) ?? "")).map(({ name }) => name),
      [],
      scope,
    );
  }
});

test("every config description belongs to an existing key", () => {
  const tables = [
    ["topic", topicConfigDocs],
    ["group", groupConfigDocs],
    ["client-metrics", clientMetricsConfigDocs],
    ["broker", { ...brokerConfigDocs, ...securityConfigDocs }],
  ] as const;
  for (const [scope, configDocs] of tables)
    assert.deepEqual(
      Object.keys(configDocs).filter((name) => !configKeysOfScope(scope).has(name)),
      [],
    );
});
