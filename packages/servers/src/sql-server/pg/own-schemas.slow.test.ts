/** Tables that CREATE TABLE puts into a schema, as Drizzle's migrator does. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { query, RawPgClient } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const ports = await startPgPorts();
const client = await RawPgClient.open((await ports.open()).port);
after(async () => {
  client[Symbol.dispose]();
  await ports.close();
});

const run = async (text: string): Promise<string> =>
  (await client.send(query(text))).match(/(?<=\b[DE]:)\S+/g)?.join(" ") ?? "";

test("a table in a schema is kept apart from its namesake in public", async () => {
  const columns = "(id serial PRIMARY KEY, email text UNIQUE)";
  for (const [text, expected] of [
    [`CREATE SCHEMA auth; CREATE TABLE auth.users ${columns}; CREATE TABLE users ${columns}`, ""],
    ["SELECT schemaname FROM pg_indexes WHERE indexname = 'users_email_key' ORDER BY 1", "auth public"],
    ["SELECT setval('auth.users_id_seq', 10)", "10"],
    ["INSERT INTO auth.users (email) VALUES ('a'), ('b') RETURNING users.id", "11 12"],
    ["INSERT INTO users (email) VALUES ('a') RETURNING id", "1"],
    ["UPDATE auth.users SET email = 'a' WHERE users.id = 12", "23505"],
    ["DELETE FROM auth.users WHERE EXISTS (SELECT FROM users WHERE users.email = auth.users.email) RETURNING id", "11"],
    ["SET search_path = auth, public; SELECT id FROM users", "12"],
    ["DELETE FROM users", "0A000"],
    ["COPY users FROM STDIN", "0A000"],
    ["BEGIN; DROP TABLE users", "0A000"],
    ["ROLLBACK; RESET search_path; SELECT id FROM users", "1"],
  ] as const)
    assert.equal(await run(text), expected, text);
});
