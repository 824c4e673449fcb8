/**
 * Our controller gives the same responses and writes the same records as Apache Kafka 4.4.0. Recorded by
 * tools/record-scenario.ts. Topic ids are random, so ids at the same position are paired at first sight. Kafka iterates
 * over hash maps where we follow the request's order, so the order is not compared.
 */
import assert from "node:assert";
import { readFileSync } from "node:fs";
import test from "node:test";
import { silentLogger } from "@samsa/env";
import { decodeMessage, encodeMessage } from "@samsa/protocol";
import { preprocessIncrementalAlterConfigs } from "../configuration-changes/alter-configs-preprocess.ts";
import { MetadataLoader } from "../loading/metadata-loader.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { type ControllerTestBed, createControllerTestBed, testControllerConfig } from "./controller-test-bed.ts";
import {
  convertBuffersToText,
  type RecordedControllerExchange,
  type RecordedControllerScenario,
  recordedControllerApiCodecs,
} from "./scenario.ts";

const scenario: RecordedControllerScenario = JSON.parse(
  readFileSync(new URL("./testdata/controller-scenario.json", import.meta.url), "utf8"),
);

type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

test("a sequence of controller requests gets the same responses and metadata records as in Apache Kafka", async (t) => {
  const bed = createControllerTestBed();
  const loader = new MetadataLoader(silentLogger);
  bed.raft.register(loader);
  for (const batch of bed.raft.batches) loader.handleCommit(batch);
  const directory = recordedDirectory();
  await bed.addBroker(1, { directories: [directory] });
  const pairs = new Map<string, string>();
  for (const step of scenario.steps) {
    const before = bed.raft.records().length;
    const response = await send(bed, loader, step);
    const records = bed.raft.records().slice(before).map(withoutOwnFields);
    await t.test(`the controller's response and records equal Kafka's: ${step.about}`, () => {
      const severalChanges = Object.values(step.request).some((value) => Array.isArray(value) && value.length > 1);
      const [ours, theirs] = [
        { response: response as Json, records: convertBuffersToText(records) as Json },
        { response: step.response as Json, records: step.records as Json },
      ].map((side) => (severalChanges ? sortedLists(side, withoutIds) : side));
      pairIds(ours as Json, theirs as Json, pairs);
      const compared = [renamed(ours as Json, pairs), theirs as Json].map((side) =>
        severalChanges ? sortedLists(side, (text) => text) : side,
      );
      assert.deepStrictEqual(compared[0], compared[1]);
    });
  }
});

/** Apache Kafka skips Samsa's own tagged field. */
function withoutOwnFields(record: MetadataRecord): unknown {
  if (record.type !== "TopicRecord") return record;
  const { hasDefaultReplicas: _, ...message } = record.message;
  return { ...record, message };
}

/**
 * Encodes and decodes the messages at the requested version, so that fields which that version lacks are not compared.
 */
async function send(
  bed: ControllerTestBed,
  loader: MetadataLoader,
  step: RecordedControllerExchange,
): Promise<unknown> {
  const codecs = recordedControllerApiCodecs[step.api];
  const request = decodeMessage(
    codecs.request,
    step.version,
    encodeMessage(codecs.request, step.version, step.request),
  );
  const context = { apiVersion: step.version };
  if (step.api === "incrementalAlterConfigs") {
    const preprocessed = preprocessIncrementalAlterConfigs(
      request as never,
      loader.image.configurations,
      testControllerConfig,
    );
    const response = await bed.committed(
      bed.controller.requests.incrementalAlterConfigs(preprocessed.request, context),
    );
    return throughBytes(step, preprocessed.merge(response));
  }
  const response: Promise<object> = bed.controller.requests[step.api](request as never, context);
  return throughBytes(step, await bed.committed(response));
}

function throughBytes(step: RecordedControllerExchange, response: object): unknown {
  const codec = recordedControllerApiCodecs[step.api].response;
  const bytes = encodeMessage(codec, step.version, response as Record<string, unknown>);
  return convertBuffersToText(decodeMessage(codec, step.version, bytes));
}

function recordedDirectory(): string {
  const text = JSON.stringify(scenario.steps[0]?.records);
  return /"directories":\["([^"]{22})"\]/.exec(text)?.[1] ?? assert.fail("the recording names its directory");
}

const withoutIds = (text: string) => text.replaceAll(/"[\w-]{22}"/g, '""');

/** Sorts every list by the content of its elements. */
function sortedLists(value: Json, sortKey: (text: string) => string): Json {
  if (Array.isArray(value)) {
    const key = (each: Json) => sortKey(JSON.stringify(each));
    return value.map((each) => sortedLists(each, sortKey)).sort((a, b) => (key(a) < key(b) ? -1 : 1));
  }
  if (value === null || typeof value !== "object") return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, sortedLists(each, sortKey)]));
}

/** Adds our topic id → theirs for ids at the same position that are not paired yet. */
function pairIds(ours: Json, theirs: Json, pairs: Map<string, string>): void {
  if (ours === null || theirs === null || typeof ours !== "object" || typeof theirs !== "object") return;
  for (const [name, value] of Object.entries(ours)) {
    const other = (theirs as { [key: string]: Json })[name];
    if (name === "topicId" && typeof value === "string" && typeof other === "string") {
      if (!pairs.has(value) && ![...pairs.values()].includes(other)) pairs.set(value, other);
    } else if (other !== undefined) {
      pairIds(value, other, pairs);
    }
  }
}

function renamed(value: Json, pairs: ReadonlyMap<string, string>): Json {
  if (typeof value === "string") return pairs.get(value) ?? value;
  if (Array.isArray(value)) return value.map((each) => renamed(each, pairs));
  if (value === null || typeof value !== "object") return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, renamed(each, pairs)]));
}
