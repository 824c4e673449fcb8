/** The libraries are tested with PostgreSQL, in the suite `outbox`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { addToOutbox } from "./add-to-outbox.ts";
import { formatOutboxHeaders, parseOutboxHeaders } from "./outbox-headers.ts";

test("an invalid message is refused before it reaches the database", async () => {
  const client = { escapeLiteral: String, query: () => assert.fail("the statement has run") };
  for (const [message, reason] of [
    [{ value: 1 }, /queue|topic/],
    [{ queue: "mails", topic: "paid", value: 1 }, /topic|queue/],
    [{ queue: "__consumer_offsets", value: 1 }, /does not begin with _/],
    [{ topic: "paid orders", value: 1 }, /letters, digits/],
    [{ topic: "paid", value: 1, delayMs: 5 }, /delayMs/],
    [{ topic: "paid", key: 7, value: 1 }, /the key of an event for paid/],
    [{ queue: "mails", value: undefined }, /value/],
    [{ queue: "mails", value: 1, delayMs: Number.NaN }, /delayMs/],
  ] as const)
    await assert.rejects(addToOutbox(client, message as never), { name: "KafkaError", message: reason });
  await assert.rejects(addToOutbox({}, { queue: "mails", value: 1 }), /a transaction of pg, Drizzle, Kysely or Prisma/);
});

test("headers keep their order and their bytes, and other JSON is no headers", () => {
  const headers = ["text", Buffer.of(0, 255), null].map((value) => ({ key: "same", value }));
  assert.deepEqual(parseOutboxHeaders(formatOutboxHeaders(headers)), headers);
  for (const json of ["null", '{"a":"b"}', '[["a"]]', '[["a",1]]', '[[1,"a"]]', "[null]"])
    assert.equal(parseOutboxHeaders(json), undefined, json);
});
