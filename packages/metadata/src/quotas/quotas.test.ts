/** Quotas of users, client ids and IP addresses: set, refused, removed and described. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { type ControllerTestBed, committedImage, createControllerTestBed } from "../controller/controller-test-bed.ts";
import { ClientStateCache, cachedClientsMax } from "./client-state-cache.ts";
import { describeClientQuotas } from "./describe-client-quotas.ts";
import { ControllerMutationQuotas } from "./mutation-quotas.ts";

type Names = Readonly<Record<string, string | null>>;

async function alter(bed: ControllerTestBed, names: Names, values: Readonly<Record<string, number | null>>) {
  const entity = Object.entries(names).map(([entityType, entityName]) => ({ entityType, entityName }));
  const ops = Object.entries(values).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
  const request = { entries: [{ entity, ops }], validateOnly: false };
  const { entries } = await bed.committed(bed.controller.requests.alterClientQuotas(request, { apiVersion: 1 }));
  return entries.map(({ errorCode: code, errorMessage }) => [code, errorMessage]);
}

const done = [[errorCode.NONE, null]];

function described(bed: ControllerTestBed, strict = false, ...components: { entityType: string; match: string }[]) {
  const filter = components.map((component) => ({ ...component, matchType: 0 }));
  const { entries } = describeClientQuotas(committedImage(bed).clientQuotas, { components: filter, strict });
  return entries?.map(({ entity, values }) => [
    entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`).join(" "),
    Object.fromEntries(values.map(({ key, value }) => [key, value])),
  ]);
}

test("the controller sets, changes, describes and removes client quotas", async () => {
  const bed = createControllerTestBed();
  assert.deepEqual(await alter(bed, { user: "mia" }, { producer_byte_rate: 1000, request_percentage: 0.5 }), done);
  assert.deepEqual(await alter(bed, { "client-id": "shop", user: "mia" }, { consumer_byte_rate: 5 }), done);
  assert.deepEqual(await alter(bed, { ip: "10.0.0.1" }, { connection_creation_rate: 5 }), done);
  assert.deepEqual(described(bed, true, { entityType: "user", match: "mia" }), [
    ["user=mia", { producer_byte_rate: 1000, request_percentage: 0.5 }],
  ]);
  assert.equal(described(bed, false, { entityType: "user", match: "mia" })?.length, 2);
  const before = bed.raft.records().length;
  assert.deepEqual(await alter(bed, { user: "mia" }, { producer_byte_rate: 1000, consumer_byte_rate: null }), done);
  assert.equal(bed.raft.records().length, before, "what is so already is not written again");
  await alter(bed, { user: "mia" }, { producer_byte_rate: null, request_percentage: null });
  assert.equal(described(bed)?.length, 2);
});

test("AlterClientQuotas rejects an invalid entity", async () => {
  const bed = createControllerTestBed();
  const rate = { producer_byte_rate: 1 };
  for (const [names, values] of [
    [{}, rate],
    [{ user: "" }, rate],
    [{ topic: "t" }, rate],
    [{ user: "mia", ip: "10.0.0.1" }, { connection_creation_rate: 1 }],
    [{ ip: "no address" }, { connection_creation_rate: 1 }],
    [{ ip: "10.0.0.1" }, rate],
    [{ user: "mia" }, { connection_creation_rate: 1 }],
    [{ user: "mia" }, { producer_byte_rate: 0 }],
    [{ user: "mia" }, { producer_byte_rate: 1.5 }],
  ] as const) {
    const [[code] = []] = await alter(bed, names, values);
    assert.equal(code, errorCode.INVALID_REQUEST, JSON.stringify([names, values]));
  }
  assert.deepEqual(described(bed), []);
});

test("controller_mutation_rate allows a burst of eleven seconds' quota, and throttles later requests", async () => {
  const bed = createControllerTestBed();
  await alter(bed, { user: null }, { controller_mutation_rate: 2 });
  const image = committedImage(bed);
  const quotas = new ControllerMutationQuotas();
  const client = { principal: { type: "User", name: "mia" }, remoteAddress: "10.0.0.1" };
  const at = (nowMs: number, apiVersion: number) => quotas.ofRequest({ image, nowMs }, { client, apiVersion }, 6);
  const first = at(0, 6);
  assert.equal(first.take(21), undefined);
  assert.equal(first.take(11), undefined);
  assert.equal(first.throttleTimeMs, 0);
  assert.equal(first.take(1)?.code, errorCode.THROTTLING_QUOTA_EXCEEDED);
  assert.equal(first.throttleTimeMs, 5000);
  const older = at(1000, 5);
  assert.equal(older.take(2), undefined);
  assert.equal(older.throttleTimeMs, 5000);
  assert.equal(at(6000, 6).take(1), undefined);
  assert.equal(quotas.ofRequest({ image, nowMs: 0 }, { apiVersion: 6 }, 6).take(1000), undefined, "the node itself");
});

test("the controller's quota state is evicted for idle clients, and when too many clients are cached", () => {
  const names = new ClientStateCache<{ readonly made: number }>();
  let made = 0;
  const get = (name: string, nowMs: number) => names.get(name, nowMs, () => ({ made: ++made })).made;
  assert.equal(get("mia", 0), 1);
  for (let hour = 1; hour < 5; hour++) assert.equal(get("mia", hour * 3_600_000), 1);
  assert.equal(get("mia", 7 * 3_600_000), 1);
  get("joe", 8 * 3_600_000);
  get("joe", 9 * 3_600_000);
  assert.equal(get("mia", 9 * 3_600_000), 3);
  for (let count = 0; count < 2 * cachedClientsMax; count++) get(`client-${count}`, 9 * 3_600_000);
  assert(names.size <= cachedClientsMax);
});
