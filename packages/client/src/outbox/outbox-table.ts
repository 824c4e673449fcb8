/** The outbox in an application's PostgreSQL database. Its name and its columns are a stored format. */
import { quoteIdentifier } from "@samsa/env";

/** The table has a schema of its own, because ORMs drop the tables in `public` that their models lack. */
export const outboxSchema = "samsa_outbox";
export const outboxTable: string = `${outboxSchema}.messages`;

/** The statements that create the table of `addToOutbox`, for a migration. They can be repeated. */
export const outboxStatements: readonly string[] = [
  `CREATE SCHEMA IF NOT EXISTS ${outboxSchema};`,
  `CREATE TABLE IF NOT EXISTS ${outboxTable} (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  kind text NOT NULL CHECK (kind IN ('event', 'job')),
  topic text NOT NULL,
  key bytea,
  value bytea,
  headers json,
  due_at timestamptz,
  created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  number bigint GENERATED ALWAYS AS IDENTITY,
  -- The connector writes the other columns.
  position bigint,
  delivered_at timestamptz,
  removed boolean NOT NULL DEFAULT false,
  refusals jsonb
);`,
  `CREATE INDEX IF NOT EXISTS messages_order ON ${outboxTable} (position, number);`,
  `CREATE INDEX IF NOT EXISTS messages_refused ON ${outboxTable} (position) WHERE refusals IS NOT NULL;`,
];

/** What the connector's role needs. The table need not be in the publication. `role` is the name without quotes. */
export function outboxGrants(role: string): string[] {
  const quoted = quoteIdentifier(role);
  return [
    `GRANT USAGE ON SCHEMA ${outboxSchema} TO ${quoted};`,
    `GRANT SELECT, UPDATE, DELETE ON ${outboxTable} TO ${quoted};`,
  ];
}
