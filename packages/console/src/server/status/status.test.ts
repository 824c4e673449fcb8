/** How states and the problems of `samsa health` become one status. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createProblem, type Problem } from "@samsa/health/problems";
import type { ConnectorSummary } from "../context.ts";
import { connectorStatus } from "./connector-status.ts";
import { withQueryStatuses } from "./sql-status.ts";
import type { KnownProblems } from "./status.ts";

const known = (byOwner: Readonly<Record<string, readonly Problem[]>>): KnownProblems => ({
  of: (owner) => byOwner[owner] ?? [],
});

const view = (name: string, input: string) => ({
  ...{ id: name, view: name, statement: "", state: "RUNNING", groupId: name, lag: 0, completeMs: 1 },
  ...{ inputTopics: [input], outputTopics: [name], failure: null, rowErrors: [] },
});

test("a stopped view fails the reads of all views on top of it, and of no other", () => {
  const views = [view("top", "middle"), view("middle", "base"), view("base", "orders"), view("other", "orders")];
  const labels = (problems: KnownProblems) => withQueryStatuses(views, problems).map(({ status }) => status.label);
  const stopped = createProblem("view-stopped", "", "The column city is gone.");
  assert.deepEqual(labels(known({ base: [stopped] })), ["Reads fail", "Reads fail", "Stopped", "Running"]);
  assert.deepEqual(labels(known({ base: [createProblem("view-stale", "")] })), [
    "Running",
    "Running",
    "Not current",
    "Running",
  ]);
  assert.deepEqual(labels({ failure: "No response." }), ["Unknown", "Unknown", "Unknown", "Unknown"]);
});

test("a source is not current after three heartbeats, unless it reads tables, and a repair is named", () => {
  const source = { name: "shop", type: "source", state: "RUNNING", isStalled: false, completeMs: 1000, progress: null };
  const snapshot = { progress: { snapshot: { rows: 1 } } };
  const label = (nowMs: number, fields = {}, problems: readonly Problem[] = []) =>
    connectorStatus({ ...source, ...fields } as ConnectorSummary, known({ shop: problems }), nowMs).label;
  assert.deepEqual([label(15_999), label(16_000)], ["Running", "Not current"]);
  assert.equal(label(99_000, { completeMs: undefined }), "Running");
  assert.equal(label(99_000, snapshot), "Running");
  assert.equal(label(99_000, snapshot, [createProblem("rows-outdated", "orders")]), "Repairing");
  assert.equal(label(1000, {}, [createProblem("rows-outdated", "orders")]), "Warning");
  assert.equal(label(1000, {}, [createProblem("risky-setting", ""), createProblem("connector-failed", "")]), "Running");
});
