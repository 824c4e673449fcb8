/** Which clients share a quota, and that the number of remembered names is bounded. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ClientQuotas } from "./client-quotas.ts";
import { buildTestQuotasImage, type ClientQuotaEntry } from "./test-quotas.ts";

const mia = { user: "mia", clientId: "shop" };

/** The throttle times of clients that have each produced 20 seconds' worth of the first one's quota. */
function waits(entries: readonly ClientQuotaEntry[], ...clients: readonly (typeof mia)[]): number[] {
  const quotas = new ClientQuotas();
  quotas.update(buildTestQuotasImage(entries));
  return clients.map((client) => quotas.produce(client, 20_000, 0));
}

const key = "producer_byte_rate";

test("a client gets the most specific of the quotas that match its user and client id", () => {
  const entries: readonly ClientQuotaEntry[] = [
    [{ user: "mia", "client-id": "shop" }, key, 1000],
    [{ user: "mia", "client-id": null }, key, 1100],
    [{ user: "mia" }, key, 1200],
    [{ user: null, "client-id": "shop" }, key, 1300],
    [{ user: null, "client-id": null }, key, 1400],
    [{ user: null }, key, 1500],
    [{ "client-id": "shop" }, key, 1600],
    [{ "client-id": null }, key, 1700],
  ];
  const waited = entries.map((_, index) => waits(entries.slice(index), mia)[0]);
  const worked = entries.map(([, , limit]) => Math.round(((2000 - limit) / limit) * 10_000));
  assert.deepEqual(waited, worked);
  assert.deepEqual(waits([], mia), [0]);
  assert.deepEqual(waits([[{ user: "joe" }, key, 1000]], mia), [0]);
});

test("a user's clients share the user's quota, and a default quota applies to each name separately", () => {
  const other = { ...mia, clientId: "stock" };
  assert.deepEqual(waits([[{ user: "mia" }, key, 1000]], mia, other), [10_000, 30_000]);
  assert.deepEqual(waits([[{ "client-id": null }, key, 1000]], mia, other), [10_000, 10_000]);
  assert.deepEqual(waits([[{ user: null }, key, 1000]], mia, other, { ...mia, user: "joe" }), [10_000, 30_000, 10_000]);
});

test("a changed client quota keeps the usage that was already recorded", () => {
  const quotas = new ClientQuotas();
  quotas.update(buildTestQuotasImage([[{ user: "mia" }, key, 1000]]));
  quotas.produce(mia, 20_000, 0);
  quotas.update(buildTestQuotasImage([[{ user: "mia" }, key, 2000]]));
  assert.equal(quotas.produce(mia, 0, 0), 0);
  assert.equal(quotas.produce(mia, 2000, 0), 1000);
  quotas.update(buildTestQuotasImage([]));
  assert.equal(quotas.isUsed, false);
});

test("clients with a quota are listed with their rate and throttle time", () => {
  const quotas = new ClientQuotas();
  quotas.update(
    buildTestQuotasImage([
      [{ user: "mia" }, key, 1000],
      [{ "client-id": "stock" }, "consumer_byte_rate", 1000],
    ]),
  );
  quotas.produce(mia, 20_000, 0);
  quotas.fetch({ user: "joe", clientId: "stock" }, 500, 0);
  assert.deepEqual(quotas.held(0), [
    { resource: "Produce", user: "mia", clientId: undefined, perSecond: 2000, throttleMs: 10_000 },
    { resource: "Fetch", user: undefined, clientId: "stock", perSecond: 50, throttleMs: 0 },
  ]);
});

test("request_percentage measures event loop time, and its throttle time is capped", () => {
  const quotas = new ClientQuotas();
  quotas.update(buildTestQuotasImage([[{ user: "mia" }, "request_percentage", 1]]));
  assert.equal(quotas.work(mia, 100, 0), 0);
  assert.equal(quotas.work(mia, 1, 0), 100);
  assert.equal(quotas.work(mia, 5000, 0), 1000);
});

test("a fetch returns at most ten seconds' worth of the client's byte rate quota, and nothing while the client is throttled", () => {
  const quotas = new ClientQuotas();
  assert.equal(quotas.fetchBytesMax(mia, 0), Number.POSITIVE_INFINITY);
  quotas.update(buildTestQuotasImage([[{ user: "mia" }, "consumer_byte_rate", 1000]]));
  assert.equal(quotas.fetchBytesMax(mia, 0), 10_000);
  assert.equal(quotas.fetch(mia, 10_500, 0), 500);
  assert.equal(quotas.fetchBytesMax(mia, 400), 0);
  assert.equal(quotas.fetchBytesMax(mia, 500), 10_000);
});
