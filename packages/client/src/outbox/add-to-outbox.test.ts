/** The libraries are tested with PostgreSQL, in the suite `outbox`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { addToOutbox } from "./add-to-outbox.ts";
import { formatOutboxHeaders, parseOutboxHeaders } from "./outbox-headers.ts";

test("an invalid message is refused before it reaches the database", async () => {
  const client = () => assert.fail("the statement has run");
  for (const [message, reason] of [
    [{ value: 1 }, /queue|topic/],
    [{ queue: "mails", topic: "paid", value: 1 }, /topic|queue/],
    [{ queue: "__consumer_offsets", value: 1 }, /does not begin with _/],
    [{ topic: "paid orders", value: 1 }, /letters, digits/],
    [{ topic: "paid", value: 1, delayMs: 5 }, /delayMs/],
    [{ topic: "paid", key: 7, value: 1 }, /the key of an event for paid/],
    [{ queue: "mails", value: undefined }, /value/],
    [{ queue: "mails", value: 1, delayMs: Number.NaN }, /delayMs/],
    [{ queue: "mails", value: 1, replace: true }, /replace needs the id/],
    [{ queue: "mails", value: 1, id: "" }, /id/],
    [{ queue: "mails", value: 1, headers: { "samsa.job.id": "7" } }, /the header samsa.job.id is refused/],
    [{ queue: "mails", cancel: undefined }, /cancel|value/],
    [{ queue: "mails", cancel: "7", value: 1 }, /value|cancel/],
    [{ topic: "paid", value: 1, group: "a" }, /group/],
  ] as const)
    await assert.rejects(addToOutbox(client, message as never), { name: "KafkaError", message: reason });
  await assert.rejects(addToOutbox({}, { queue: "mails", value: 1 }), /a transaction of pg, .* or a function/);
});

test("the id of a plain job is a UUID, which its queue refuses in a cancellation and as an own id", async () => {
  const client = () => Promise.resolve();
  const id = await addToOutbox(client, { queue: "mails", value: 1 });
  // Applications keep such ids, so the end must stay the same in all releases.
  assert.match(id, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-aeb7996f144b$/);
  const remedy = /is the id of a plain job of mails.*an id of your own/;
  await assert.rejects(addToOutbox(client, { queue: "mails", cancel: id }), remedy);
  await assert.rejects(addToOutbox(client, { queue: "mails", value: 2, id, replace: true }), remedy);
  assert.match(String(parseOutboxHeaders(JSON.stringify({ cancel: id }), "mails")), remedy);
  const grouped = await addToOutbox(client, { queue: "mails", value: 1, group: "acme" });
  for (const cancel of [grouped, `after-${id}`]) await addToOutbox(client, { queue: "mails", cancel });
  await addToOutbox(client, { queue: "receipts", value: 1, id });
});

test("MySQL's syntax error is explained, and an error that an application retries stays as it is", async () => {
  const add = (error: object) => addToOutbox(() => Promise.reject(error), { queue: "mails", value: 1 });
  await assert.rejects(add({ cause: { errno: 1064 } }), /needs PostgreSQL. With MySQL or MariaDB/);
  const conflict = { code: "40001" };
  await assert.rejects(add(conflict), (error) => error === conflict);
});

test("headers keep their order and their bytes, and other JSON is no headers", () => {
  const headers = ["text", Buffer.of(0, 255), null].map((value) => ({ key: "same", value }));
  assert.deepEqual(parseOutboxHeaders(formatOutboxHeaders({ headers }), "mails"), { headers });
  for (const scheduling of [{ id: "7", replace: true, group: "a", priority: -1 }, { cancel: "7" }]) {
    const json = formatOutboxHeaders({ headers, scheduling });
    assert.deepEqual(parseOutboxHeaders(json, "mails"), { headers, scheduling });
    // A connector of 0.13 would deliver a list as a plain job.
    assert(!Array.isArray(JSON.parse(String(json))));
  }
  for (const json of ['{"id":7}', '{"cancel":""}', '{"replace":true}', '{"priority":0.5}', '{"__proto__":1}'])
    assert.equal(typeof parseOutboxHeaders(json, "mails"), "string", json);
  for (const json of ["null", '{"a":"b"}', '[["a"]]', '[["a",1]]', '[[1,"a"]]', "[null]"])
    assert.equal(typeof parseOutboxHeaders(json, "mails"), "string", json);
});
