/** A service of tests in the dialect `postgresql`, with a connector `shop` whose tables the test defines. */
import assert from "node:assert";
import { createSimulation } from "@samsa/env/simulated";
import { problemsPath } from "@samsa/health/problems";
import { rowToJson } from "../common/values/json-text.ts";
import { formatPostgresqlType } from "../common/values/postgresql-types.ts";
import { applyStatement } from "../engine/catalogue/apply-statement.ts";
import type { ApplyStatementOptions, CatalogueStatement } from "../engine/catalogue/catalogue-statement.ts";
import { createFunctionRegistry } from "../language/expressions/calls/registry.ts";
import { postgresqlVersion, syntaxOf } from "../language/settings/statement-version.ts";
import { printStatement } from "../language/statements/print-statement.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { planChanges } from "../serving/service/apply/plan-changes.ts";
import { declareConnectorTables } from "../serving/service/schemas/connector-tables.ts";
import type { ConnectorTable, DatabaseLocale, OtherRelation } from "../serving/service/statements/connect-api.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService } from "./open-test-service.ts";

const world = createSimulation({ seed: 1 }).world("sql");
const { clock } = world;
const functions = createFunctionRegistry(world, []);
export const recordOf = (value: string) => ({ key: null, value: Buffer.from(value), timestamp: 0, headers: [] });
const valueTypes: Readonly<Record<string, string>> = { integer: "int32", bigint: "int64" };

export function openImportService({ createsTopics = false } = {}) {
  const service = openTestService();
  service.version = postgresqlVersion;
  const tables = new Map<string, ConnectorTable>();
  const otherRelations: OtherRelation[] = [];
  let locale: DatabaseLocale | undefined;
  const sendToConnect = async (_: string, path: string): Promise<unknown> => {
    if (path.startsWith("/connectors?planned=")) return ["shop"];
    if (path === problemsPath) return [];
    if (!path.includes("/tables")) return { shop: { info: { name: "shop", config: {} } } };
    return {
      key_format: "plain",
      value_format: "plain",
      creates_topics: createsTopics,
      locale,
      tables: [...tables.values()],
      other_relations: otherRelations,
    };
  };
  const listTopics = async () => [...tables.values()].flatMap(({ topic, unread }) => (unread ? [] : { name: topic }));
  const applyOptions: ApplyStatementOptions = {
    functions,
    number: 1000,
    formats: { key: "KAFKA" },
    properties: service.properties,
    version: service.version,
  };
  return {
    service,
    otherRelations,
    setLocale(own: DatabaseLocale | undefined): void {
      locale = own;
    },
    /** The service of tests replaces no views. */
    plan: (text: string) =>
      applyStatement(
        parseStatements(text, syntaxOf(service))[0] as CatalogueStatement,
        service.catalogue,
        applyOptions,
      ),
    define(table: string, types: Record<string, string>, key = ["id"], notNull: string[] = []): void {
      const columns = Object.entries(types).map(([name, sqlType]) => ({
        name,
        sqlType,
        type: valueTypes[sqlType] ?? "string",
      }));
      tables.set(table, { table, topic: `shop.${table}`, columns, key, not_null: notNull });
    },
    /** Writes a change event for each row. */
    insert(table: string, ...rows: readonly Record<string, unknown>[]): void {
      const { topic, key } = tables.get(table) as ConnectorTable;
      for (const after of rows) {
        const keyText = JSON.stringify(Object.fromEntries(key.map((name) => [name, after[name]])));
        service.write(topic, {
          ...recordOf(JSON.stringify({ op: "c", source: {}, after })),
          key: Buffer.from(keyText),
        });
      }
    },
    alter(table: string, change: Partial<ConnectorTable>): void {
      tables.set(table, { ...(tables.get(table) as ConnectorTable), ...change });
    },
    write(...values: string[]): void {
      for (const value of values) service.write("s", recordOf(value));
    },
    /** Returns the statements that `samsa sql apply` would run. */
    async planFile(text: string, drop = false): Promise<string[]> {
      const { catalogue, properties } = service;
      const context = { catalogue, applyOptions, sendToConnect, clock, listTopics };
      const parsed = parseStatements(text, syntaxOf(service));
      const all = (await Promise.all(parsed.map((each) => declareConnectorTables(each, context)))).flat();
      return planChanges(
        all.map((statement) => ({ statement, properties: new Map(properties) })),
        { catalogue, optionsOf: () => applyOptions, isStopped: () => false, drop, principal: undefined },
      ).map(({ statement }) => printStatement(statement));
    },
    /** Returns the notices. */
    async run(text: string): Promise<string> {
      const notices: string[] = [];
      for (const given of parseStatements(text, syntaxOf(service))) {
        const context = { catalogue: service.catalogue, applyOptions, sendToConnect, clock, listTopics };
        for (const statement of await declareConnectorTables(given, context)) {
          const logged = printStatement(statement);
          assert.deepStrictEqual(parseStatements(logged, syntaxOf(service)).map(printStatement), [logged]);
          await service.execute(statement);
          if ("notices" in statement) notices.push(...statement.notices);
          if (statement.type === "without effect" && statement.failure) notices.push(`Failed: ${statement.failure}`);
        }
      }
      return notices.join("\n");
    },
    async select(text: string): Promise<string> {
      const { columns, rows } = await queryFinalRows(service, text);
      const types = columns.map(({ type }) => type);
      return rows.map((row) => rowToJson(row, types)).join(" ");
    },
    async columnsOf(source: string): Promise<string> {
      const { columns } = await queryFinalRows(service, `SELECT * FROM ${source}`);
      return columns.map(({ name, type }) => `${name} ${formatPostgresqlType(type)}`).join(", ");
    },
  };
}
