// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * Writes each batch, or each step of a view, with its offsets in one transaction.
 *
 * The first attempt assumes that the tables and the stored offsets are as the last batch has left them, so it takes one
 * round trip. PostgreSQL checks that. A second attempt reads them first.
 */

import type { Problem } from "@samsa/health/problems";
import type { SettingDefinitions, SinkContext, SinkRecord } from "../../connector/index.ts";
import type { StepWork } from "../../connector/rows/step-sink.ts";
import type { TableDefinition } from "../../connector/rows/table-definition.ts";
import { isTopicCompacted } from "../../connector/topics/topic-records.ts";
import type { SinkRows } from "../../rows/row-writer.ts";
import type { PostgresSession } from "../postgresql/connections/session.ts";
import {
  AssumptionFailed,
  type PipelinedQueries,
  type PostgresTransaction,
} from "../postgresql/connections/transaction.ts";
import { withoutOutdated } from "../row-changes/defined-rows.ts";
import { withoutNullCharacters } from "../row-changes/null-characters.ts";
import { defineTable } from "./define-table.ts";
import type { SinkTopicAccess } from "./lost-records.ts";
import { withTruncatedColumnNames } from "./stored-names.ts";
import { SinkOffsetsTable } from "./stored-offsets.ts";
import { TableWriters } from "./table-writers.ts";
import type { TargetTable } from "./target-table.ts";
import { TargetTables, targetTableNameOf } from "./target-tables.ts";
import { asTableError, asWriteError, isConcurrentCreation, isLockTimeout } from "./write-errors.ts";

export type WriterContext = SinkTopicAccess &
  Pick<SinkContext<SettingDefinitions>, "name" | "clock"> & {
    readonly config: {
      readonly "table.name.format": string;
      readonly "tables.merge": boolean;
      readonly "decode.keys": boolean;
      readonly "schema.evolution": string;
      readonly "session.replication.role": string;
      readonly "null.character.replacement"?: string | undefined;
    };
  };

/**
 * The open transaction of a frozen or lost worker blocks the next owner of its partitions. The server ends it if it is
 * idle, but not in the middle of a statement, so the wait has a limit, too. Limits that the database has are kept.
 */
const transactionLimits = `SELECT FROM (VALUES ('idle_in_transaction_session_timeout', '45s'), ('lock_timeout', '60s')) AS limits (name, value)
  WHERE CASE WHEN current_setting(name) = '0' THEN set_config(name, value, true) IS NULL END`;
const shorterLockTimeout = `SELECT set_config('lock_timeout', $1::text, true) WHERE current_setting('lock_timeout')::interval > $1::text::interval`;

/** For a table that fails alone, since the other tables wait meanwhile. Autovacuum gives way after one second. */
const lockTimeouts = { definition: "3s", batch: "2s", afterTimeout: "100ms" };
/** So long after a timeout the table counts as locked, also for the other partitions of its topic. */
const lockedMs = 10_000;

type Attempt = "optimistic" | "careful" | "after concurrent creation";

interface OpenStep {
  readonly transaction: PostgresTransaction;
  readonly tables: Set<TargetTable>;
  /** By partition. */
  readonly lastRecords: Map<number, SinkRecord>;
}

export class DatabaseWriter {
  readonly offsets: SinkOffsetsTable;
  readonly #session: PostgresSession;
  readonly #context: WriterContext;
  readonly #rows: SinkRows;
  readonly #writers: TableWriters;
  readonly #tables: TargetTables;
  /** The definitions that the tables have got, by topic. */
  readonly #defined = new Map<string, TableDefinition>();
  /** By topic. */
  readonly #lockedUntilMs = new Map<string, number>();
  /** Those of the current attempt. They count only if it commits. */
  #problems: Problem[] = [];
  #step: OpenStep | undefined;

  constructor(session: PostgresSession, context: WriterContext, rows: SinkRows) {
    const { config, name, kafka } = context;
    const { report, isPlaceholder } = rows;
    const format = config["table.name.format"];
    this.#session = session;
    this.#context = context;
    this.#rows = rows;
    this.offsets = new SinkOffsetsTable(name, context, report);
    this.#writers = new TableWriters(kafka, {
      format: format || "${schema}.${table}",
      isMerged: config["tables.merge"],
    });
    this.#tables = new TargetTables(format, {
      isPlaceholder,
      decodesKeys: config["decode.keys"],
      isCompacted: (topic) => isTopicCompacted(kafka, topic),
      filterWritten: (sql, targets) => this.#writers.filterWritten(sql, targets),
      isEvolving: config["schema.evolution"] === "basic",
      report: (problem) => void this.#problems.push(problem),
    });
  }

  async createOwnTables(): Promise<void> {
    for (const own of [this.offsets, this.#writers])
      await own
        .create(this.#session)
        .catch((error) => (isConcurrentCreation(error) ? own.create(this.#session) : Promise.reject(error)));
  }

  async define(definition: TableDefinition): Promise<void> {
    const { topic, columns } = definition;
    const table = targetTableNameOf(this.#context.config["table.name.format"], { source: undefined, ...definition });
    this.#defined.delete(topic);
    if (columns.length === 0 || (await this.#writers.otherTopicOf(this.#session, table, topic)) !== undefined) return;
    this.#tables.forgetCatalog(table);
    try {
      await this.#session.transaction({}, (transaction) => {
        this.#limit(transaction, topic, lockTimeouts.definition);
        return defineTable(transaction, table, definition);
      });
    } catch (error) {
      this.#noteLock(topic, error);
      throw asTableError(error);
    }
    this.#defined.set(topic, definition);
  }

  async writeStep(view: { readonly topic: string; readonly topicId: string }, work: StepWork): Promise<boolean> {
    const tables = new Set<TargetTable>();
    const lastRecords = new Map<number, SinkRecord>();
    try {
      const isWritten = await this.#session.transaction({}, async (transaction) => {
        transaction.send(transactionLimits);
        const stored = await this.offsets.lockTopic(transaction, view);
        if (stored === undefined) return false;
        await this.offsets.requireAcknowledged(transaction);
        this.#step = { transaction, tables, lastRecords };
        for (const [partition, offset] of await work(stored))
          if (lastRecords.get(partition)?.offset !== offset - 1)
            this.offsets.skipTo(transaction, { ...view, partition, offset });
        return true;
      });
      this.offsets.onCommitted([...lastRecords.values()]);
      return isWritten;
    } catch (error) {
      this.#rollBack(tables);
      throw asWriteError(error, []);
    } finally {
      this.#step = undefined;
    }
  }

  async write(records: readonly SinkRecord[], attempt: Attempt = "optimistic"): Promise<void> {
    const begun: TargetTable[] = [];
    this.#problems = [];
    const step = this.#step;
    const isOptimistic = attempt === "optimistic";
    try {
      if (step) await step.transaction.savepoint(isOptimistic, () => this.#apply(step.transaction, records, begun));
      else await this.#session.transaction({ isOptimistic }, (transaction) => this.#apply(transaction, records, begun));
    } catch (error) {
      this.#rollBack(begun);
      if (error instanceof AssumptionFailed) return this.write(records, "careful");
      if (isConcurrentCreation(error) && attempt !== "after concurrent creation")
        return this.write(records, "after concurrent creation");
      this.#noteLock(topicOf(records), error);
      throw asWriteError(error, records);
    }
    if (step === undefined) this.offsets.onCommitted(records);
    for (const table of begun) step?.tables.add(table);
    for (const last of records.slice(-1)) step?.lastRecords.set(last.partition, last);
    for (const problem of this.#problems.splice(0)) this.#rows.report(problem);
  }

  #rollBack(tables: Iterable<TargetTable>): void {
    for (const table of tables) {
      table.rollBack();
      this.#writers.forget(table.name);
    }
  }

  /** Adds the tables that it changes to `begun`. */
  async #apply(transaction: PipelinedQueries, records: readonly SinkRecord[], begun: TargetTable[]): Promise<void> {
    const { config } = this.#context;
    this.#limit(transaction, topicOf(records), lockTimeouts.batch);
    if (config["session.replication.role"].toLowerCase() === "replica")
      transaction.send("SET LOCAL session_replication_role = replica");
    if (this.#step === undefined) await this.offsets.requireAcknowledged(transaction);
    const given = this.#rows.changesOf(await this.offsets.unwritten(transaction, records));
    const changes = withoutNullCharacters(withoutOutdated(given, this.#defined), config["null.character.replacement"]);
    for (const [table, ofTable] of this.#tables.group(withTruncatedColumnNames(changes))) {
      table.begin();
      begun.push(table);
      await this.#writers.admit(transaction, table.name, ofTable);
      await table.apply(transaction, ofTable, this.#session.moneyScale);
    }
    this.offsets.store(transaction, records);
  }

  #limit(transaction: PipelinedQueries, topic: string, lockTimeout: string): void {
    transaction.send(transactionLimits);
    if (this.#context.failsAlone(topic))
      transaction.send(shorterLockTimeout, [this.#isLocked(topic) ? lockTimeouts.afterTimeout : lockTimeout]);
  }

  #isLocked(topic: string): boolean {
    return this.#context.clock.monotonicMs() < (this.#lockedUntilMs.get(topic) ?? -Infinity);
  }

  #noteLock(topic: string, error: unknown): void {
    if (isLockTimeout(error) && !this.#isLocked(topic))
      this.#lockedUntilMs.set(topic, this.#context.clock.monotonicMs() + lockedMs);
  }
}

/** A batch has one partition. */
const topicOf = ([first]: readonly SinkRecord[]): string => first?.originalTopic ?? "";
