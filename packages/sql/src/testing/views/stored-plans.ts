/**
 * Each line of `testdata/plans-RELEASE.tsv` has an optional dialect, a number of tasks or `consistent`, the fingerprint
 * of that release's plan, a digest of what the plan stored for the input below, and the query.
 */
import { hash } from "node:crypto";
import { createSimulation } from "@samsa/env/simulated";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";
import { type SimulatedInput, SimulatedView } from "./simulated-view.ts";
import { SimulatedWholeView } from "./simulated-whole-view.ts";

const { random } = createSimulation({ seed: 1 }).world("views");
const sources = `
  CREATE STREAM s (a INT, b INT, c VARCHAR, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '3' SECOND) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
  CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');
  CREATE TABLE u (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 'u', FORMAT = 'JSON');`;
const typedSources = `
  CREATE TYPE mood AS ENUM ('x', 'y', 'é');
  CREATE TABLE w (id bigint PRIMARY KEY, a numeric(10,2), b smallint, c mood, at timestamptz, due date, ref uuid, doc jsonb, tags text[])
    WITH (KAFKA_TOPIC = 'w', FORMAT = 'JSON');`;
const nowMs = 14_000;

const inputs = ["s", "t", "u", "w"].flatMap((topic, index) =>
  Array.from({ length: 6 }, (_, id): SimulatedInput => {
    const row = { a: (id + index) % 3, b: id % 5, c: ["x", "y", "é", null][id % 4], ts: 10_000 + 1500 * id };
    const typed = {
      at: `1970-01-01T00:00:${(row.ts / 1000).toFixed(3)}Z`,
      due: `1970-01-0${id + 1}`,
      ref: `0000000${id % 4}-0000-4000-8000-000000000000`,
      doc: { n: id % 2, list: [id, row.c] },
      tags: ["p", row.c],
    };
    const value = JSON.stringify(topic === "w" ? { ...row, ...typed } : row);
    return { topic, partition: id % 3, key: String(id), value, timestamp: 1 };
  }),
);

export function parseStoredPlans(text: string): string[][] {
  return text
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split("\t"));
}

/** Returns a service with the sources, whose further statements have the version that those releases gave the dialect. */
export function openStoredPlanService(dialect: string): TestService {
  const service = openTestService();
  service.version = 3;
  runStatements(service, `${sources} SET 'samsa.test.now' = '1970-01-01 00:00:14';`);
  service.set("samsa.sql.dialect", dialect);
  if (dialect === "postgresql") {
    service.version = 4;
    runStatements(service, typedSources);
  }
  return service;
}

export async function recordPlan(
  dialect: string,
  tasks: number | "consistent",
  query: string,
): Promise<[fingerprint: string | undefined, digest: string]> {
  const service = openStoredPlanService(dialect);
  const view =
    tasks === "consistent"
      ? new SimulatedWholeView(`CREATE MATERIALIZED VIEW v WITH (TASKS = 1) AS ${query};`, service)
      : new SimulatedView(`CREATE MATERIALIZED VIEW v AS ${query};`, random, tasks, service);
  if (view instanceof SimulatedWholeView) await view.step(inputs, nowMs);
  else {
    for (const input of inputs) view.send(input);
    view.settle();
  }
  const stored = JSON.stringify(view.storedData, (_, value) => (typeof value === "bigint" ? `${value}n` : value));
  return [view.fingerprint, hash("sha256", stored).slice(0, 8)];
}
