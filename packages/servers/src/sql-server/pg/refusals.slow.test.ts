/** Statements that would succeed with another result than in PostgreSQL. */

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

async function assertRefusals(cases: readonly (readonly [text: string, reason: RegExp | "accepted"])[]): Promise<void> {
  for (const [text, reason] of cases) {
    const responses = await client.send(query(text));
    assert.equal(responses.includes("E:"), reason !== "accepted", `${text}: ${client.reports.at(-1)}`);
    if (reason !== "accepted") assert.match(String(client.reports.at(-1)), reason, text);
  }
}

test("a sequence is refused unless it counts from 1 for one column", () =>
  assertRefusals([
    ["CREATE SEQUENCE numbers AS integer START WITH 1 INCREMENT BY 1 NO MINVALUE NO MAXVALUE CACHE 1", "accepted"],
    ["CREATE SEQUENCE wide MINVALUE 1 MAXVALUE 9223372036854775807 NO CYCLE OWNED BY a.start", "accepted"],
    ["CREATE SEQUENCE late START 1000", /START of a sequence/],
    ["CREATE SEQUENCE ring MAXVALUE 9", /MAXVALUE of a sequence/],
    ["ALTER SEQUENCE numbers INCREMENT BY -1", /INCREMENT of a sequence/],
    ["ALTER SEQUENCE numbers RESTART WITH 5 CYCLE", /CYCLE of a sequence/],
    ["ALTER SEQUENCE numbers RESTART WITH 5", /No serial column has the sequence numbers/],
    ["ALTER SEQUENCE IF EXISTS numbers RESTART WITH 5", "accepted"],
    ["SELECT setval('numbers', 5)", /No serial column has the sequence numbers/],
    ["CREATE TABLE invoices (id int PRIMARY KEY DEFAULT nextval('numbers'))", "accepted"],
    ["SELECT setval('numbers', -5)", /from 1 to 2\^53/],
    ["CREATE TABLE credits (id int PRIMARY KEY DEFAULT nextval('numbers'))", /sequence numbers/],
    ["ALTER TABLE invoices RENAME id TO number", "accepted"],
  ]));

test("what would be ignored or lost is refused", () =>
  assertRefusals([
    ['CREATE TABLE people (id int PRIMARY KEY, name text COLLATE "en-x-icu")', /COLLATE/],
    ['CREATE TABLE people (id int PRIMARY KEY, name text COLLATE pg_catalog."C", body jsonb)', "accepted"],
    ['ALTER TABLE people ADD city text COLLATE "de_DE"', /COLLATE/],
    ["INSERT INTO people VALUES (1, 'a', 'null')", /JSON's null/],
    ["INSERT INTO people VALUES (1, 'null', '[null]')", "accepted"],
    ["CREATE TABLE others (id int PRIMARY KEY, name text) WITH (KAFKA_TOPIC = 'people', FORMAT = 'JSON')", "accepted"],
    ["ALTER TABLE others ADD n int DEFAULT 1", /existing rows would have NULL/],
    ["ALTER TABLE others ADD n int, ALTER n SET DEFAULT 1", "accepted"],
    ["REVOKE ALL ON SCHEMA public FROM guest", /REVOKE/],
    ["ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM guest", /REVOKE/],
  ]));
