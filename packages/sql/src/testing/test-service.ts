/** Runs statements and their queries without a broker: when `write` returns, all queries have processed the record. */

import { bytes, type TestDriver, test, type ValueType } from "@samsa/streams";
import { toBufferView } from "@samsa/values";
import { runAtOnce } from "../common/parser/incremental-work.ts";
import type { SyntaxNode } from "../common/parser/tree.ts";
import { StatementError } from "../common/statement-error.ts";
import { floorMs } from "../common/values/microseconds.ts";
import type { Row } from "../common/values/sql-value.ts";
import { applyStatement, createPlanContext, isCatalogueStatement } from "../engine/catalogue/apply-statement.ts";
import { type Catalogue, emptyCatalogue, findSource } from "../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions, StatementOutcome } from "../engine/catalogue/catalogue-statement.ts";
import { newRulesOf } from "../engine/catalogue/constraints/new-rules.ts";
import { sourcesReadByPlan } from "../engine/catalogue/new-query.ts";
import type { PersistentQuery } from "../engine/catalogue/persistent-query.ts";
import { splitDrop } from "../engine/catalogue/split-drop.ts";
import { buildViewDataflow } from "../engine/dataflow/build-dataflow.ts";
import { hasClock } from "../engine/dataflow/nodes.ts";
import type { ProcessingError } from "../engine/records/graph-context.ts";
import { observeScales } from "../engine/records/record-scales.ts";
import { keyWithoutWindow } from "../engine/records/row-reader.ts";
import { SourceChangeDecoder } from "../engine/records/source-changes.ts";
import { buildQueryTopology } from "../engine/running/query-graph.ts";
import type { SampleRecord } from "../engine/topics/newest-records.ts";
import type { FunctionRegistry } from "../language/expressions/calls/registry.ts";
import type { CompilerContext } from "../language/expressions/compiler.ts";
import type { PlanContext } from "../language/planning/plan-context.ts";
import { refusingAt } from "../language/postgresql/expressions/evaluation.ts";
import { timestampOfText } from "../language/postgresql/expressions/times.ts";
import { defaultFormats } from "../language/settings/settings.ts";
import {
  defaultSqlSemanticsVersion,
  hasDialectOfSession,
  type SqlSemanticsVersion,
  versionOfSession,
} from "../language/settings/statement-version.ts";
import { timeZoneOf, withStoredTimeZone } from "../language/settings/time-zone.ts";
import { checksWrites, type DataSource } from "../language/sources/source.ts";
import { fetchWriterSchemas } from "../language/sources/writer-schemas.ts";
import { insertOfValues } from "../language/statements/postgresql/write-rows.ts";
import { applySetting } from "../language/statements/settings.ts";
import type { Statement } from "../language/statements/statement.ts";
import { inferSourceColumns } from "../serving/service/schemas/infer-source.ts";
import { registerSchemas } from "../serving/service/schemas/register-schemas.ts";
import {
  evaluateInsertedValues,
  insertStatementToRecord,
  type RecordToInsert,
} from "../serving/writes/insert-values.ts";
import { planWrite, resolveInsert } from "../serving/writes/plan-write.ts";
import { MemoryRegistry } from "./memory-registry.ts";
import { checkNewRules, runWrite, type TableWrite } from "./run-write.ts";

export interface TestTopicRecord extends Pick<RecordToInsert, "key" | "value"> {
  readonly timestamp: number;
  readonly headers?: readonly { readonly key: string; readonly value: string | Uint8Array | null }[];
}

interface RunningQuery {
  readonly driver: TestDriver;
  readonly reads: ReadonlySet<string>;
  readonly writes: readonly string[];
}

const raw = { key: bytes as ValueType<Uint8Array>, value: bytes as ValueType<Uint8Array> };

const testClockSetting = "samsa.test.now";

export class TestService {
  catalogue: Catalogue = emptyCatalogue;
  /** Rows that could not be read or written. */
  readonly problems: ProcessingError[] = [];
  /** Further statements count as logged by Samsa 0.13. */
  keepsInexactValues = false;
  #version: SqlSemanticsVersion = defaultSqlSemanticsVersion;
  readonly registry: MemoryRegistry = new MemoryRegistry();
  readonly #functions: FunctionRegistry;
  readonly #queries = new Map<string, RunningQuery>();
  readonly #topics = new Map<string, TestTopicRecord[]>();
  readonly properties: Map<string, string> = new Map();
  #number = 0;
  /** Undefined until a test sets its clock. */
  #nowMs: number | undefined;

  constructor(functions: FunctionRegistry) {
    this.#functions = functions;
  }

  /** The version of further statements. */
  get version(): SqlSemanticsVersion {
    const ofSession = versionOfSession(this.properties);
    const isKept =
      ofSession === defaultSqlSemanticsVersion || hasDialectOfSession({ version: this.#version }, this.properties);
    return isKept ? this.#version : ofSession;
  }

  set version(version: SqlSemanticsVersion) {
    this.#version = version;
  }

  /** The context for planning statements. */
  get context(): PlanContext & Pick<CompilerContext, "nowMs"> {
    return {
      ...createPlanContext(this.catalogue, this.#functions, this.version),
      timeZone: timeZoneOf(this.properties),
      hasOwnZone: this.properties.has("timezone"),
      nowMs: this.#nowMs,
    };
  }

  set(name: string, value: string): void {
    this.properties.set(name, value);
  }

  /** Like `run`, but also infers columns and uses the registry, as a server does. */
  async execute(given: Statement): Promise<void> {
    const { catalogue } = this;
    const recordsOf = async (topic: string) => this.#newestRecords(topic);
    const statement = await inferSourceColumns(given, {
      catalogue,
      formats: this.#formats,
      version: this.version,
      recordsOf,
    });
    const isInsert =
      statement.type === "insert values" || statement.type === "insert select" || statement.type === "write rows";
    if (isInsert) await fetchWriterSchemas(findSource(statement.into, catalogue));
    const { queryId, deletedSubjects = [] } = this.run(statement) ?? {};
    for (const subject of deletedSubjects) await this.registry.delete(subject);
    for (const source of this.catalogue.sources.values()) {
      const old = catalogue.sources.get(source.name);
      if (old === source) continue;
      await registerSchemas(source, { old, isResult: queryId !== undefined, mayWrite: async () => true });
      if (queryId !== undefined) await fetchWriterSchemas(source);
    }
  }

  /** Throws StatementError if the statement is invalid. */
  run(given: Statement): StatementOutcome | undefined {
    const statement = resolveInsert(given, this.catalogue);
    if (statement.type === "drop source")
      return splitDrop(statement, this.catalogue, this.#options)
        .map((each) => this.#apply(each))
        .at(-1);
    if (isCatalogueStatement(statement)) return this.#apply(statement);
    if (statement.type === "set" && statement.name.value.toLowerCase() === testClockSetting)
      this.#moveClock(statement.value);
    else if (statement.type === "set" || statement.type === "unset") applySetting(statement, this.properties);
    else if (statement.type === "insert values") {
      const source = findSource(statement.into, this.catalogue);
      if (checksWrites(source))
        this.run(insertOfValues(statement.into, [evaluateInsertedValues(statement, source, this.context).given]));
      else this.#insert(source, insertStatementToRecord(statement, source, this.context));
    } else if (statement.type === "write rows") {
      const { catalogue, properties, context } = this;
      const text = " ".repeat(statement.at.start) + statement.text;
      const selectContext = { text, catalogue, properties, plan: context };
      const plan = runAtOnce(planWrite(statement, selectContext));
      const run = (): TableWrite[] =>
        runWrite(plan, { statement, selectContext }, (source, own) => this.#rowsOf(source, own));
      for (const { source, record } of plan.isLock ? [] : refusingAt(statement, run)) this.#insert(source, record);
    } else if (
      statement.type !== "without effect" &&
      !(statement.type === "session control" && ["BEGIN", "START TRANSACTION", "COMMIT"].includes(statement.command))
    )
      throw new StatementError(statement, "This statement is not allowed in a test.");
    return undefined;
  }

  /** All records of the topic so far. */
  records(topic: string): readonly TestTopicRecord[] {
    return this.#topics.get(topic) ?? [];
  }

  write(topic: string, record: TestTopicRecord): void {
    const records = this.#topics.get(topic);
    if (records === undefined) this.#topics.set(topic, [record]);
    else records.push(record);
    for (const query of [...this.#queries.values()]) {
      if (!query.reads.has(topic)) continue;
      query.driver.topic(topic, raw).send({ headers: [], ...record });
      this.#writeResults(query);
    }
  }

  async close(): Promise<void> {
    for (const { driver } of this.#queries.values()) await driver.close();
  }

  get #formats(): ApplyStatementOptions["formats"] {
    return { ...defaultFormats(this.properties), registry: this.registry };
  }

  #insert({ topic }: DataSource, { key, value, timestamp, losses }: RecordToInsert): void {
    for (const reason of losses) this.problems.push({ doing: `writing a row to ${topic}`, reason });
    this.write(topic, { key, value, timestamp: timestamp ?? this.#nowMs ?? 0 });
  }

  #moveClock(given: SyntaxNode & { readonly value: string }): void {
    const timeMs = floorMs(refusingAt(given, () => timestampOfText(given.value, "applied", 3)));
    if (timeMs < (this.#nowMs ?? 0)) throw new StatementError(given, "The clock of a test cannot go back.");
    this.#nowMs = timeMs;
    for (const [id, query] of this.#queries) {
      if (!("relation" in (this.catalogue.queries.get(id)?.plan ?? {}))) continue;
      query.driver.advance(0);
      this.#writeResults(query);
    }
  }

  /** `own` are those of the running statement. */
  #rowsOf(source: DataSource, own: readonly TableWrite[] = []): Row[] {
    const { source: observed, scales, begin } = observeScales(source);
    const decoder = new SourceChangeDecoder({ source: observed }, () => {});
    const rows = new Map<string, Row | null>();
    const added = own.flatMap((each) =>
      each.source.topic === source.topic ? { key: each.record.key, value: each.record.value, timestamp: 0 } : [],
    );
    for (const [offset, record] of [...this.records(source.topic), ...added].entries()) {
      begin(record.value);
      const change = decoder.changeOf({ headers: [], ...record }, { partition: 0, offset });
      if (typeof change !== "object") continue;
      const row = change.row && [...change.row, ...scales];
      if (source.kind === "STREAM") rows.set(String(offset), row);
      else if (change.key) rows.set(keyWithoutWindow(change.key).join(), row);
    }
    return [...rows.values()].filter((row) => row !== null);
  }

  #newestRecords(topic: string): SampleRecord[] {
    const samples = this.records(topic).flatMap(({ key, value, headers = [] }) =>
      value === null ? [] : [{ key: key && toBufferView(key), value: toBufferView(value), headers }],
    );
    return samples.reverse();
  }

  get #options(): ApplyStatementOptions {
    return {
      functions: this.#functions,
      number: this.#number,
      formats: this.#formats,
      properties: withStoredTimeZone(this.properties),
      keepsInexactValues: this.keepsInexactValues,
      version: this.version,
    };
  }

  #apply(statement: Parameters<typeof applyStatement>[0]): StatementOutcome {
    const options = this.#options;
    let applied = applyStatement(statement, this.catalogue, options);
    if (applied.emptyTopic !== undefined && this.records(applied.emptyTopic).length > 0)
      applied = applyStatement(statement, this.catalogue, { ...options, hasRecords: true });
    if (applied.catalogue.queries.get(applied.queryId ?? "")?.replacement !== undefined)
      throw new StatementError(statement, "A test cannot replace or refresh a view. DROP it and create it again.");
    const { plan } = applied.catalogue.queries.get(applied.queryId ?? "") ?? {};
    // With the real time, a test would pass today and fail next week.
    if (this.#nowMs === undefined && plan && "relation" in plan && hasClock(buildViewDataflow(plan, 1).root))
      throw new StatementError(
        statement,
        `This view reads the clock. Set it first, as in SET '${testClockSetting}' = '2026-03-01 12:00';`,
      );
    const checking = { catalogue: applied.catalogue, plan: this.context };
    for (const rules of newRulesOf(statement, applied, this.catalogue))
      refusingAt(statement, () => checkNewRules(rules, checking, (source) => this.#rowsOf(source)));
    this.#number++;
    for (const topic of applied.cascadedTopics ?? []) this.#topics.delete(topic);
    if (applied.deletedTopic !== undefined) this.#topics.delete(applied.deletedTopic);
    const before = this.catalogue.queries;
    this.catalogue = applied.catalogue;
    for (const [id, query] of applied.catalogue.queries) if (before.get(id) !== query) this.#start(query);
    for (const id of before.keys()) if (!applied.catalogue.queries.has(id)) this.#queries.delete(id);
    return applied;
  }

  #start(query: PersistentQuery): void {
    const target = this.catalogue.sources.get(query.into);
    if (target === undefined) throw new Error(`${query.id} writes to ${query.into}, which does not exist`);
    const { builder } = buildQueryTopology(query, target, (problem) => this.problems.push(problem), {
      nowMs: () => this.#nowMs ?? 0,
    });
    const reads = new Set(sourcesReadByPlan(query.plan).map(({ topic }) => topic));
    const old = this.#queries.get(query.id)?.driver;
    const driver = test(builder, { applicationId: query.id, ...(old === undefined ? {} : { continues: old }) });
    const running = { driver, reads, writes: [target.topic, builder.topology.lateRecordsTopic || []].flat() };
    this.#queries.set(query.id, running);
    if (target.view === undefined || old !== undefined) return;
    // A view reads its sources from their start, and can have a row without any input.
    driver.advance(0);
    for (const topic of reads)
      for (const record of this.records(topic)) driver.topic(topic, raw).send({ headers: [], ...record });
    this.#writeResults(running);
  }

  #writeResults({ driver, writes }: RunningQuery): void {
    for (const topic of writes)
      for (const result of driver.read<Uint8Array, Uint8Array>(topic, raw)) this.write(topic, result);
  }
}
