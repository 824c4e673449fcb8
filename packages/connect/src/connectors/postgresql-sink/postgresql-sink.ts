// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The connector `postgresql-sink`: keeps tables equal to the rows in topics. */

import type { Sql, TransactionSql } from "postgres";
import { type ConnectorContext, RecordRefused, type SinkRecord } from "../../connector/index.ts";
import type { FingerprintingSink } from "../../connector/rows/record-fingerprint.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { type DefinableSink, type TableDefinition, TableRefused } from "../../connector/rows/table-definition.ts";
import { isTopicCompacted } from "../../connector/topics/topic-records.ts";
import { rowSink } from "../../rows/row-sink.ts";
import type { SinkRows } from "../../rows/row-writer.ts";
import { quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import { parsePostgresUrl, postgresConnectionOptions, withCertificates } from "../postgresql/connections/address.ts";
import { createPostgresSilenceProbe } from "../postgresql/connections/silence-probe.ts";
import { withoutOutdated } from "../row-changes/defined-rows.ts";
import { withoutNullCharacters } from "../row-changes/null-characters.ts";
import { rowSinkSettings } from "../row-changes/row-settings.ts";
import { mergeTablesSetting } from "../row-names/collisions.ts";
import { rejectIfSilent } from "../silent-connection.ts";
import { openComparedTable } from "./compared-table.ts";
import { defineTable, featureNotSupported } from "./define-table.ts";
import type { SinkTopicAccess } from "./lost-records.ts";
import { truncatePostgresIdentifier, withTruncatedColumnNames } from "./stored-names.ts";
import { deleteSinkOffsets, SinkOffsetsTable } from "./stored-offsets.ts";
import { TableWriters } from "./table-writers.ts";
import type { TargetTableOptions } from "./target-columns.ts";
import { TargetTable } from "./target-table.ts";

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

/** Classes of PostgreSQL's errors that speak of the data: two rows with equal keys, data exception, constraint violation. */
const dataErrors = /^2[123]/;
/** The parsers of these types report a wrong value as an error of the statement, or as an internal one. */
const valueParserFiles = /^(?:hstore_io|ltree_io|tsquery|tsvector(?:_parser)?|jsonpath_(?:scan|gram))\./;
const limitExceeded = "54000";
/** The limits of an index entry, a row and a value. Others have the same code, such as that of transaction ids. */
const valueLimitFiles = /^(?:nbtutils|indextuple|ginentrypage|gist|spgdoinsert|hio|arrayfuncs|to_tsany|tsvector)\./;
const stackDepthExceeded = "54001";
const tooManyColumns = "54011";
const uniqueViolation = "23505";
const foreignKeyViolation = "23503";
const foreignKeyHint =
  "Records of different topics are not ordered: set session.replication.role=replica, or drop the foreign key";

const untranslatableCharacter = "22P05";
const hints = new Map<unknown, string>([
  [foreignKeyViolation, foreignKeyHint],
  [untranslatableCharacter, "For U+0000, set null.character.replacement"],
]);
const lockNotAvailable = "55P03";
/**
 * The open transaction of a frozen or lost worker blocks the next owner of its partitions. The server ends it if it is
 * idle, but not in the middle of a statement, so the wait has a limit, too. Limits that the database has are kept.
 */
const transactionLimits = `SELECT set_config(name, value, true)
  FROM (VALUES ('idle_in_transaction_session_timeout', '45s'), ('lock_timeout', '60s')) AS limits (name, value)
  WHERE current_setting(name) = '0'`;
const lockHint =
  "Another session holds a lock, for example that of a frozen or lost worker. Find it in pg_stat_activity, and end it with pg_terminate_backend.";

async function connect(context: ConnectorContext<typeof definitions>): Promise<Sql> {
  const { config, name } = context;
  const { default: postgres } = await import("postgres");
  const tls = { sslMode: "prefer", certificates: { ca: config["database.sslrootcert"] } };
  const options = postgresConnectionOptions(await withCertificates(parsePostgresUrl(config.url, tls), context), name);
  const { lc_monetary: _, ...connection } = options.connection ?? {};
  return postgres({ ...options, connection, max: 1 });
}

/** Returns the decimal places of money in the user's own locale. The transaction then reads amounts in the locale C. */
async function configureTransaction(transaction: TransactionSql): Promise<number> {
  const [[money]] = await transaction.unsafe<[[{ scale: number }]]>(
    `SELECT scale(0::pg_catalog.money::numeric); SET LOCAL lc_monetary = 'C'; ${transactionLimits}`,
  );
  return money.scale;
}

/** IF NOT EXISTS violates a key of the catalog if another task creates the same table or schema at the same time. */
function isConcurrentCreation(error: unknown): boolean {
  const { code, schema_name: schema } = error as { readonly code?: unknown; readonly schema_name?: unknown };
  return code === uniqueViolation && schema === "pg_catalog";
}

interface WriteError {
  readonly message: string;
  readonly code?: unknown;
  readonly detail?: string;
  readonly file?: string;
  readonly where?: string;
}

function isCausedByRecord({ message, code, file = "", where = "" }: WriteError): boolean {
  if (typeof code !== "string") return message === "Maximum call stack size exceeded";
  if (code === limitExceeded) return valueLimitFiles.test(file);
  // A recursive trigger fails for every record. Its context has a line for each call.
  if (code === stackDepthExceeded) return !where.includes("\n");
  if (/^(?:42601|XX000)$/.test(code)) return valueParserFiles.test(file);
  return code === tooManyColumns || dataErrors.test(code);
}

interface Target {
  readonly offsets: SinkOffsetsTable;
  readonly writers: TableWriters;
  readonly tables: Tables;
  readonly isReplica: boolean;
  readonly nullReplacement: string | undefined;
  readonly rows: SinkRows;
  /** The definitions that the tables have got, by topic. */
  readonly defined: Map<string, TableDefinition>;
}

export const postgresqlSink = rowSink(
  { formatSetting: "table.name.format" },
  {
    config: definitions,
    doc: "Stores and deletes the rows of a PostgreSQL database, each record exactly once.",
    async resetOffsets(context, partitions) {
      const sql = await connect(context);
      await deleteSinkOffsets(sql, context.name, partitions).finally(() => sql.end({ timeout: 0 }));
    },
    async openTarget(context) {
      const format = context.config["table.name.format"];
      const sql = await connect(context);
      return {
        async check() {
          const [found] = await sql.unsafe<{ isAllowed: boolean | null; fix: string }[]>(
            `SELECT has_schema_privilege(current_schema(), 'CREATE') OR to_regclass('samsa_connect_offsets') IS NOT NULL AS "isAllowed",
                    format('GRANT CREATE ON DATABASE %1$I TO %2$I; GRANT CREATE ON SCHEMA public TO %2$I;', current_database(), current_user) AS fix`,
          );
          if (!found?.isAllowed) throw new Error(`The user may not create tables. Run: ${found?.fix}`);
        },
        comparesKeylessRows: true,
        nameOf: (table) => quoteTableName(targetTableNameOf(format, table)),
        open: (table) => openComparedTable(sql, targetTableNameOf(format, table), table),
        [Symbol.asyncDispose]: () => sql.end({ timeout: 0 }),
      };
    },
    async open(context, rows): Promise<FingerprintingSink & DefinableSink> {
      const { config, name } = context;
      const sql = await connect(context);
      const probe = createPostgresSilenceProbe(sql, () => connect(context), context.clock);
      const { report, isPlaceholder } = rows;
      const offsets = new SinkOffsetsTable(name, context as typeof context & SinkTopicAccess, report);
      const format = config["table.name.format"] || "${schema}.${table}";
      const writers = new TableWriters(context.kafka, { format, isMerged: config["tables.merge"], report });
      try {
        for (const own of [offsets, writers])
          await own
            .create(sql)
            .catch((error) => (isConcurrentCreation(error) ? own.create(sql) : Promise.reject(error)));
      } catch (error) {
        await sql.end({ timeout: 0 });
        throw error;
      }
      const options: TargetTableOptions = {
        isPlaceholder,
        decodesKeys: config["decode.keys"],
        isCompacted: (topic) => isTopicCompacted(context.kafka, topic),
        filterWritten: (transaction, targets) => writers.filterWritten(transaction, targets),
        isEvolving: config["schema.evolution"] === "basic",
        report,
      };
      const tables = new Tables(config["table.name.format"], options);
      const isReplica = config["session.replication.role"].toLowerCase() === "replica";
      const target: Target = {
        offsets,
        writers,
        tables,
        isReplica,
        rows,
        defined: new Map(),
        nullReplacement: config["null.character.replacement"],
      };
      return {
        needsFingerprints: true,
        ...(options.isEvolving && {
          define: (definition: TableDefinition) =>
            rejectIfSilent(
              define(
                sql,
                targetTableNameOf(config["table.name.format"], { source: undefined, ...definition }),
                definition,
                target,
              ),
              probe,
            ),
        }),
        write: (records) => rejectIfSilent(write(sql, records, target), probe),
        offsets: (partitions) => rejectIfSilent(offsets.read(sql, partitions), probe),
        onRevoked: (partitions) => offsets.forget(partitions),
        close: () => sql.end({ timeout: 0 }),
      };
    },
  },
);

/** Errors of data, dependent objects, privileges, statements, locks and triggers. */
const tableErrors = /^(?:0A|2[123B]|4[24]|54011|55P03|P0)/;

function asTableError(error: unknown): unknown {
  const { code, message, detail } = error as WriteError;
  // This detail names a view. Others can have the values of a row.
  if (code === featureNotSupported && detail) return new TableRefused(`${message}: ${detail}`);
  return tableErrors.test(String(code)) ? new TableRefused(message) : error;
}

async function define(
  sql: Sql,
  table: TableName,
  definition: TableDefinition,
  { writers, defined }: Target,
): Promise<void> {
  const { topic, columns } = definition;
  defined.delete(topic);
  if (columns.length === 0 || (await writers.otherTopicOf(sql, table, topic)) !== undefined) return;
  await sql
    .begin(async (transaction) => {
      await configureTransaction(transaction);
      await defineTable(transaction, table, definition);
    })
    .catch((error) => Promise.reject(asTableError(error)));
  defined.set(topic, definition);
}

async function write(sql: Sql, records: readonly SinkRecord[], target: Target, isRetry = false): Promise<void> {
  const { offsets, writers, tables, isReplica, rows } = target;
  try {
    await sql.begin(async (transaction) => {
      const moneyScale = await configureTransaction(transaction);
      if (isReplica) await transaction.unsafe("SET LOCAL session_replication_role = replica");
      await offsets.requireAcknowledged(transaction);
      const given = rows.changesOf(await offsets.unwritten(transaction, records));
      const changes = withoutNullCharacters(withoutOutdated(given, target.defined), target.nullReplacement);
      for (const [table, ofTable] of tables.group(withTruncatedColumnNames(changes))) {
        await writers.admit(transaction, table.name, ofTable);
        await table.apply(transaction, ofTable, moneyScale);
      }
      await offsets.store(transaction, records);
    });
    offsets.onCommitted(records);
  } catch (error) {
    // Tables may have changed, and what this transaction created is gone.
    tables.forget();
    writers.forget();
    if (isConcurrentCreation(error) && !isRetry) return write(sql, records, target, true);
    if (error instanceof RecordRefused || isConcurrentCreation(error)) throw error;
    const { code, message } = error as WriteError;
    if (code === lockNotAvailable) throw new TableRefused(`${lockHint} PostgreSQL reports`, { cause: error });
    if (!isCausedByRecord(error as WriteError)) throw asTableError(error);
    const hint = hints.get(code);
    const reason = hint === undefined ? message : `${message}. ${hint}`;
    throw new RecordRefused(records.length === 1 ? records[0] : undefined, reason, { cause: error });
  }
}

class Tables {
  readonly #format: string;
  readonly #options: TargetTableOptions;
  #known = new Map<string, TargetTable>();
  /** Where the rows of a topic came from, for deletes without a value. */
  readonly #sourceOf = new Map<string, TableName>();

  constructor(format: string, options: TargetTableOptions) {
    this.#format = format;
    this.#options = options;
  }

  forget(): void {
    this.#known = new Map();
  }

  group(changes: readonly RowChange[]): Map<TargetTable, RowChange[]> {
    const groups = new Map<TargetTable, RowChange[]>();
    for (const change of changes) {
      const table = this.#tableOf(change);
      const group = groups.get(table) ?? [];
      groups.set(table, group);
      group.push(change);
    }
    return groups;
  }

  #tableOf({ topic, source }: RowChange): TargetTable {
    if (source !== undefined) this.#sourceOf.set(topic, source);
    const name = targetTableNameOf(this.#format, { topic, source: this.#sourceOf.get(topic) });
    const known = this.#known.get(quoteTableName(name)) ?? new TargetTable(name, this.#options);
    this.#known.set(quoteTableName(name), known);
    return known;
  }
}

function targetTableNameOf(format: string, { topic, source }: Pick<RowChange, "topic" | "source">): TableName {
  const own = source ?? tableIn(topic);
  const words: Readonly<Record<string, string>> = {
    topic,
    schema: own.schema,
    table: own.table,
    flatTopic: topic.replaceAll(".", "_"),
  };
  const text = format.replaceAll(/\$\{(\w+)\}/g, (all, word: string) => words[word] ?? all);
  const { schema, table } = format === "" ? own : tableIn(text, 2);
  return { schema: truncatePostgresIdentifier(schema), table: truncatePostgresIdentifier(table) };
}

/** "prefix.schema.table" and "schema.table"; any other name is a table of the schema public. */
function tableIn(text: string, partsMin = 3): TableName {
  const parts = text.split(".");
  const [schema, table] = parts.slice(-2);
  return parts.length >= partsMin && schema && table ? { schema, table } : { schema: "public", table: text };
}
