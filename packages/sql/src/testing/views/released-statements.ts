/**
 * Plans and runs the statements of `testdata/statements-RELEASE.tsv`. Its lines have these forms:
 *
 * - `setup`, and the statements that precede each later one. It also forgets the inputs.
 * - `input`, a topic, a key and a value.
 * - The results and a statement. A result is `VERSION/RUNTIME=FINGERPRINT/DIGEST`. The digest is that of the declared
 *   columns and formats, and of what the plan has stored and written for the inputs.
 */
import assert from "node:assert";
import { hash } from "node:crypto";
import { createSimulation } from "@samsa/env/simulated";
import { bytes, test, type ValueType } from "@samsa/streams";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { PersistentQuery } from "../../engine/catalogue/persistent-query.ts";
import { viewFingerprintOf } from "../../engine/catalogue/plan-fingerprint.ts";
import { sharedTablesOf } from "../../engine/catalogue/view-sharing.ts";
import { buildQueryTopology } from "../../engine/running/query-graph.ts";
import { type SqlSemanticsVersion, versionOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { executeStatements, openTestService } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";
import { SharedCircuits } from "./shared-circuits.ts";
import { type SimulatedInput, SimulatedView, sourcePartitions } from "./simulated-view.ts";
import { SimulatedWholeView } from "./simulated-whole-view.ts";

export interface ReleasedStatement {
  readonly setup: string;
  readonly inputs: readonly SimulatedInput[];
  readonly statement: string;
  readonly results: readonly string[];
}

type Outcome = readonly [fingerprint: string | undefined, stored: unknown];
type Runtime = (service: TestService, text: string, inputs: readonly SimulatedInput[]) => Promise<Outcome>;

const { random } = createSimulation({ seed: 1 }).world("views");
const raw = { key: bytes as ValueType<Uint8Array | null>, value: bytes as ValueType<Uint8Array | null> };
const nowMs = 14_000;

export function parseReleasedStatements(text: string): ReleasedStatement[] {
  const statements: ReleasedStatement[] = [];
  let [setup, inputs]: [string, SimulatedInput[]] = ["", []];
  for (const line of text.trim().split(/\r?\n/)) {
    const [first = "", second = "", key = "", value = ""] = line.split("\t");
    if (first === "setup") [setup, inputs] = [second, []];
    else if (first === "input") {
      const place = { topic: second, partition: Number(key) % sourcePartitions, timestamp: 500 * inputs.length };
      inputs.push({ ...place, key, value: value === "null" ? null : value });
    } else statements.push({ setup, inputs, statement: second, results: first.split(" ") });
  }
  return statements;
}

/** Returns today's result for the version and the runtime with which `result` begins. */
export async function resultOf({ setup, inputs, statement }: ReleasedStatement, result: string): Promise<string> {
  const [version, runtime = ""] = result.split(/[/=]/);
  const service = openTestService();
  service.version = Number(version) as SqlSemanticsVersion;
  service.set("samsa.sql.dialect", versionOf(service).dialect);
  // The log of a release lacks the mark for exact values.
  service.keepsInexactValues = true;
  // Today's defaults keep late rows and the state for a paused partition, which adds headers and rows but changes none.
  service.set("samsa.late.rows.keep", "false");
  service.set("samsa.watermarks.max.pause.ms", "0");
  const run = runtimes[runtime] ?? assert.fail(`There is no runtime ${runtime}.`);
  const [fingerprint, stored] = await run(service, `${setup} ${statement};`, inputs);
  const declared = [...service.catalogue.sources.values()].map(declarationOf);
  await service.close();
  return `${version}/${runtime}=${fingerprint}/${digestOf([declared, stored])}`;
}

const runtimes: Readonly<Record<string, Runtime>> = {
  ksql: runKsqlStatement,
  async stages(service, text, inputs) {
    const view = new SimulatedView(text, random, 2, service);
    for (const input of inputs) view.send(input);
    view.settle();
    return [view.fingerprint, view.storedData];
  },
  async consistent(service, text, inputs) {
    const view = new SimulatedWholeView(withOneTask(text), service);
    for (const step of halvesOf(inputs)) await view.step(step, nowMs);
    return [view.fingerprint, view.storedData];
  },
  async shared(service, text, inputs) {
    const circuits = new SharedCircuits(withOneTask(text), service);
    const query = lastQueryOf(service) as PersistentQuery;
    assert(sharedTablesOf(query).length > 0, "The view does not share the task of its tables.");
    for (const step of halvesOf(inputs)) {
      const changes: Record<string, Row[]> = {};
      for (const { topic, key, value } of step)
        changes[topic] = [...(changes[topic] ?? []), [Number(key), ...Object.values<number>(JSON.parse(value ?? ""))]];
      circuits.write(changes);
      await circuits.catchUp();
    }
    const { stores = [], result } = circuits.views.get(query.into) ?? {};
    // The first value of a result's entry is its time.
    const entries = Array.from(stores, ([name, store]) => [
      name,
      Array.from(store.scan("\0", ""), ([key, row]) => [key, store === result ? row.slice(1) : row]),
    ]);
    return [viewFingerprintOf({ catalogue: service.catalogue, queryId: query.id }), entries];
  },
};

/** A query of ksqlDB's dialect stores no fingerprint, so it gets one from its steps and the names of its stores. */
async function runKsqlStatement(...[service, text, inputs]: Parameters<Runtime>): Promise<Outcome> {
  await executeStatements(service, text);
  const query = lastQueryOf(service);
  if (query === undefined) return ["", []];
  const target = service.catalogue.sources.get(query.into) as DataSource;
  const { builder } = buildQueryTopology(query, target, () => {});
  const { steps, stores, repartitionTopics } = builder.topology;
  const read = steps.flatMap((step) => (step.kind === "source" ? step.topics : []));
  const driver = test(builder, { applicationId: query.id });
  const bytesOf = (given: string | null): Buffer | null => (given === null ? null : Buffer.from(given));
  for (const { topic, key, value, timestamp } of inputs)
    if (read.includes(topic)) driver.topic(topic, raw).send({ key: bytesOf(key), value: bytesOf(value), timestamp });
  const written = driver.topics.map((topic) => [
    topic,
    driver
      .read(topic, raw)
      .map(({ key, value, timestamp, headers }) => [key, value, timestamp, headers.map(withoutSourceLocation)]),
  ]);
  const names = [query.id, steps.map(({ kind, name }) => [kind, name]), [...stores.keys()], [...repartitionTopics]];
  const { storedBytes } = driver;
  await driver.close();
  return [digestOf(names), [written, storedBytes]];
}

/** A late row names its step as `outerJoin (join-rows.ts:150)`, and any edit of that file moves the line. */
function withoutSourceLocation<Header extends { readonly key: string; readonly value: unknown }>(
  header: Header,
): Header {
  return header.key === "samsa.late.step"
    ? { ...header, value: String(header.value).replace(/ \(.+:\d+\)$/, "") }
    : header;
}

function declarationOf({ name, kind, topic, columns, keyFormat, valueFormat, window }: DataSource): unknown[] {
  const formats = [keyFormat, valueFormat].map((format) => [format.name, format.isWrapped, format.fieldNames]);
  return [name, kind, topic, columns.map((each) => [each.name, formatSqlType(each.type), each.role]), formats, window];
}

const lastQueryOf = ({ catalogue }: TestService): PersistentQuery | undefined => [...catalogue.queries.values()].at(-1);

const withOneTask = (text: string): string => text.replace("VIEW v AS", "VIEW v WITH (TASKS = 1) AS");

const halvesOf = <Item>(items: readonly Item[]): Item[][] => [
  items.slice(0, items.length >> 1),
  items.slice(items.length >> 1),
];

function digestOf(data: unknown): string {
  const text = JSON.stringify(data, (_, value) => {
    if (typeof value === "bigint") return `${value}n`;
    if (value instanceof Map) return [...value];
    // Buffer and Uint8Array have different forms in JSON.
    return value?.type === "Buffer" ? value.data : ArrayBuffer.isView(value) ? [...(value as Uint8Array)] : value;
  });
  return hash("sha256", text).slice(0, 8);
}
