/** What the search finds in today's manual. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { renderManual, searchTextsOf } from "../../../tools/manual/build.mjs";
import { createSearch, describeOutcome } from "./search.ts";

const { pages, chapters } = renderManual(new Map());
const find = await createSearch(searchTextsOf(pages, chapters));

/** Returns the queries whose expected address does not begin any of their first results, each with those results. */
function missesOf(expected: Readonly<Record<string, string>>, count: number): string[] {
  return Object.entries(expected).flatMap(([query, start]) => {
    const first = find(query)
      .matches.slice(0, count)
      .map(({ path, anchor }) => `${path}#${anchor}`);
    return first.some((address) => address.startsWith(start)) ? [] : `${query}: ${first.join(" ")}`;
  });
}

test("a search for a familiar term has the right page among its first three results", () => {
  const rightPages = {
    CDC: "develop/postgresql.html",
    "dead letter": "develop/dead-letters.html",
    "exactly once": "start/concepts.html#exactly-once",
    retention: "start/concepts.html#retention-and-compaction",
    NestJS: "develop/frameworks.html",
    "connection refused": "operate/troubleshooting.html#connection-refused",
    KStream: "start/glossary.html",
    "how do I restore a topic": "operate/backups.html",
    "min.insync.replicas": "operate/clusters.html",
    mTLS: "operate/authentication.html#tls",
    "graceful shutdown": "develop/client.html#shutting-down",
    "increase partitions": "start/concepts.html#partitions",
    "max.poll.interval.ms": "start/glossary.html#settings-of-kafkas-clients",
    "duplicate messages": "develop/duplicates.html",
    "a batch for invoices-3 failed with MESSAGE_TOO_LARGE": "operate/troubleshooting.html#producing-and-consuming",
    "connect ECONNREFUSED 172.18.0.2:9092": "operate/troubleshooting.html#connection-refused",
    "compacted topic": "start/concepts.html#retention-and-compaction",
    "broker down": "operate/clusters.html#when-a-broker-is-down",
    kuberntes: "operate/production.html#kubernetes",
  };
  assert.deepEqual(missesOf(rightPages, 3), []);
});

test("a search for a task or a symptom has its guide as the first result", () => {
  const guides = {
    "consumer not receiving messages": "develop/no-records.html",
    "late events": "develop/event-time.html",
    "rebuild projection": "develop/replay.html",
    "schema evolution": "develop/schema-changes.html",
    "inspect state store": "develop/streams-debugging.html",
    "retry failed messages": "develop/retries.html",
    "reprocess from beginning": "develop/replay.html",
    "message headers": "develop/producing.html",
    "idempotent consumer": "develop/duplicates.html",
    "my window doesn't close": "develop/event-time.html",
    "committed manual offset": "develop/commits.html",
    upcas: "develop/schema-changes.html",
  };
  assert.deepEqual(missesOf(guides, 1), []);
});

test("a search for an operator's task has the section that does it as the first result", () => {
  const sections = {
    "add a node": "operate/clusters.html#adding-a-broker",
    "replace a broker": "operate/clusters.html#replacing-a-node",
    "remove a broker": "operate/clusters.html#removing-a-node",
    "add partitions": "start/topics.html#adding-partitions",
    "purge a topic": "start/topics.html#emptying",
    "reset password": "operate/authentication.html#changing-or-resetting",
    "remove a user": "reference/logins.html#removing-a-user",
    "rotate certificates": "operate/security.html#renewing",
    "restart a connector": "reference/commands.html#samsa-connect-restart",
    "rebuild a table": "reference/commands.html#samsa-tables-rebuild",
    "delete a group": "reference/commands.html#samsa-groups-delete",
    console: "start/console.html",
  };
  assert.deepEqual(missesOf(sections, 1), []);
});

test("a setting, a flag, a metric or a code is found at its row", () => {
  for (const name of ["samsa.scrub.enable", "--move-keys", "samsa_table_lag_records", "voter-lagging", "jobs-dead"]) {
    const { path, anchor, excerpt = "" } = find(name).matches[0] ?? {};
    assert(excerpt.startsWith(name), `${name}: ${excerpt}`);
    const html = pages
      .find(({ source }) => source === `docs/${path?.replace(/html$/, "md")}`)
      ?.sections.map((each) => each.html);
    assert(html?.join("").split(`<tr id="${anchor}">`)[1]?.split("</tr>")[0]?.includes(name), `${path}#${anchor}`);
  }
});

test("a search says which words and pages it has left out", () => {
  const statusOf = (query: string): string => describeOutcome(query, find(query));
  assert.match(statusOf("topic"), /^The best 20 of \d+ pages for “topic”, each with its best place\.$/);
  assert.match(statusOf("xqzw kuberntes"), /no page has it: ‘xqzw’\. Similar words stand for ‘kuberntes’\.$/);
  assert.match(statusOf("how to"), /^Nothing was searched/);
  assert.equal(statusOf("xqzw"), "No page has “xqzw”.");
});
