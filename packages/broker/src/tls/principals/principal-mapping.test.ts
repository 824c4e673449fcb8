/** Certificates are mapped to users as in Apache Kafka. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parsePrincipalMappingRules } from "./principal-mapping.ts";

const subjects = [
  "CN=kafka-server1,OU=KafkaUsers,O=x,C=DE",
  "CN=Duke,OU=ServiceUsers,O=Org,C=US",
  "OU=JavaSoft,CN=duke+CN=b",
  "CN=a",
];

test("ssl.principal.mapping.rules give the same results as in Kafka 4.3.1", () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata", "kafka-mapping-rules.jsonl"), "utf8").trimEnd();
  for (const line of lines.split("\n")) {
    const [rules, expected] = JSON.parse(line) as [string, string | (string | null)[]];
    if (typeof expected === "string")
      assert.throws(() => parsePrincipalMappingRules(rules), /ssl\.principal\.mapping\.rules/, rules);
    else
      assert.deepEqual(
        subjects.map((subject) => parsePrincipalMappingRules(rules)(subject) ?? null),
        expected,
        rules,
      );
  }
});

test("an SSL principal mapping rule's reference to a missing capture group stays literal text", () => {
  assert.equal(parsePrincipalMappingRules("RULE:CN=([^,]*),.*/$1 $2/")("CN=a,O=b"), "a $2");
});

test("an SSL principal mapping rule with catastrophic backtracking runs in linear time", () => {
  assert.equal(parsePrincipalMappingRules("RULE:CN=(a+)+/$1/")(`CN=${"a".repeat(2000)}!`), undefined);
  assert.throws(() => parsePrincipalMappingRules("RULE:(?=CN)(.*)/$1/"), /invalid pattern/);
});
