// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The connector `postgresql-sink`: keeps tables equal to the rows in topics. */

import type { ConnectorContext } from "../../connector/index.ts";
import type { FingerprintingSink } from "../../connector/rows/record-fingerprint.ts";
import { requireOnlyWriter } from "../../connector/rows/removable-rows.ts";
import type { StepSink } from "../../connector/rows/step-sink.ts";
import type { DefinableSink, TableDefinition } from "../../connector/rows/table-definition.ts";
import { rowSink } from "../../rows/row-sink.ts";
import { quoteTableName } from "../postgresql/catalog/table-catalog.ts";
import { parsePostgresUrl, withCertificates } from "../postgresql/connections/address.ts";
import { PostgresSession, type SessionSettings, withoutTimeouts } from "../postgresql/connections/session.ts";
import { rowSinkSettings } from "../row-changes/row-settings.ts";
import { mergeTablesSetting } from "../row-names/collisions.ts";
import { openComparedTable } from "./compared-table.ts";
import { DatabaseWriter, type WriterContext } from "./database-writer.ts";
import { openRemovableTable } from "./removable-table.ts";
import { deleteSinkOffsets } from "./stored-offsets.ts";
import { readTableWriters } from "./table-writers.ts";
import { targetTableNameOf } from "./target-tables.ts";

const definitions = {
  url: {
    type: "password",
    importance: "high",
    doc: "The database, as postgres://user:password@host:port/database",
  },
  "database.sslrootcert": {
    type: "string",
    optional: true,
    doc: "The CA of the server's certificate: a PEM file, or its text. The URL's sslmode says what is verified.",
  },
  "table.name.format": {
    type: "string",
    default: "",
    doc: "The table of a record, with ${topic}, ${flatTopic} (with _ for each dot), ${schema} and ${table}. If empty: that of the source database, or the topic.",
  },
  "tables.merge": mergeTablesSetting,
  "schema.evolution": {
    type: "string",
    default: "basic",
    values: ["basic", "none"],
    doc: "Whether missing tables and columns are created, and narrow columns are widened (basic).",
  },
  "session.replication.role": {
    type: "string",
    default: "origin",
    values: ["origin", "replica"],
    doc: "With replica, foreign keys are not checked and triggers do not fire, as in PostgreSQL's own replication.",
  },
  "null.character.replacement": {
    type: "string",
    optional: true,
    doc: "The text that replaces U+0000 in values, which PostgreSQL cannot store. Without it, such a row is refused.",
  },
  ...rowSinkSettings,
} as const;

/** A table is read by one statement. One that stays locked fails, and the next ones are compared. */
const verificationSettings: SessionSettings = { ...withoutTimeouts, lock_timeout: "60s" };

async function connect(
  context: ConnectorContext<typeof definitions>,
  settings: SessionSettings = {},
): Promise<PostgresSession> {
  const { config, name, clock } = context;
  const tls = { sslMode: "prefer", certificates: { ca: config["database.sslrootcert"] } };
  const address = await withCertificates(parsePostgresUrl(config.url, tls), context);
  return PostgresSession.open(address, name, { clock, settings });
}

export const postgresqlSink = rowSink(
  { formatSetting: "table.name.format" },
  {
    config: definitions,
    doc: "Stores and deletes the rows of a PostgreSQL database, each record exactly once.",
    async resetOffsets(context, partitions) {
      await using sql = await connect(context);
      await deleteSinkOffsets(sql, context.name, partitions);
    },
    async openTarget(context) {
      const format = context.config["table.name.format"];
      const sql = await connect(context, verificationSettings);
      return {
        async check() {
          const [found] = await sql.query<{ isAllowed: boolean | null; fix: string }>(
            `SELECT has_schema_privilege(current_schema(), 'CREATE') OR to_regclass('samsa_connect_offsets') IS NOT NULL AS "isAllowed",
                    format('GRANT CREATE ON DATABASE %1$I TO %2$I; GRANT CREATE ON SCHEMA public TO %2$I;', current_database(), current_user) AS fix`,
          );
          if (!found?.isAllowed) throw new Error(`The user may not create tables. Run: ${found?.fix}`);
        },
        comparesKeylessRows: true,
        nameOf: (table) => quoteTableName(targetTableNameOf(format, table)),
        open: (table) => openComparedTable(sql, targetTableNameOf(format, table), table),
        async openRemovable(view) {
          const table = targetTableNameOf(format, { topic: view.topic, source: undefined });
          requireOnlyWriter(await readTableWriters(sql, table), view);
          const isReplica = context.config["session.replication.role"].toLowerCase() === "replica";
          return openRemovableTable(sql, table, { isReplica });
        },
        [Symbol.asyncDispose]: () => sql[Symbol.asyncDispose](),
      };
    },
    async open(context, rows): Promise<FingerprintingSink & DefinableSink & StepSink> {
      await using stack = new AsyncDisposableStack();
      const session = stack.use(await connect(context));
      const writer = new DatabaseWriter(session, context as typeof context & WriterContext, rows);
      await writer.createOwnTables();
      const owned = stack.move();
      return {
        needsFingerprints: true,
        ...(context.config["schema.evolution"] === "basic" && {
          define: (definition: TableDefinition) => writer.define(definition),
        }),
        write: (records) => writer.write(records),
        writeStep: (view, work) => writer.writeStep(view, work),
        offsets: (partitions) => writer.offsets.read(session, partitions),
        onRevoked: (partitions) => writer.offsets.forget(partitions),
        close: () => owned.disposeAsync(),
      };
    },
  },
);
