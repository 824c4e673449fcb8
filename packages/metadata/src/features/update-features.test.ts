/** Feature levels change only as far as every node supports them; one invalid change refuses the whole request. */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  buildBrokerRegistration,
  type ControllerTestBed,
  committedImage,
  createControllerTestBed,
  setTestConfig,
  trackAppendedRecords,
} from "../controller/controller-test-bed.ts";

const [upgrade, safeDowngrade, unsafeDowngrade] = [1, 2, 3];

async function update(
  bed: ControllerTestBed,
  updates: readonly (readonly [feature: string, maxVersionLevel: number, upgradeType: number])[],
  { validateOnly = false, apiVersion = 2 } = {},
) {
  const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType]) => ({
    feature,
    maxVersionLevel,
    upgradeType,
    allowDowngrade: false,
  }));
  const request = { timeoutMs: 1000, featureUpdates, validateOnly };
  const response = bed.controller.requests.updateFeatures(request, { apiVersion });
  let hasResponse = false;
  void response.then(() => {
    hasResponse = true;
  });
  // A change of kraft.version takes more than one commit.
  for (; !hasResponse; await Promise.resolve()) bed.raft.commit();
  return response;
}

test("UpdateFeatures downgrades and upgrades a feature, and writes nothing with validateOnly", async () => {
  const bed = createControllerTestBed();
  const records = trackAppendedRecords(bed);
  const down = [["group.version", 0, safeDowngrade]] as const;
  const good = { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: null, results: [] };
  assert.deepStrictEqual(await update(bed, down, { validateOnly: true }), good);
  assert.deepStrictEqual(records(), []);
  assert.deepStrictEqual(await update(bed, down), good);
  assert.strictEqual(committedImage(bed).features.level("group.version"), 0);
  const results = [{ feature: "group.version", errorCode: errorCode.NONE, errorMessage: "NONE" }];
  assert.deepStrictEqual(await update(bed, [["group.version", 1, upgrade]], { apiVersion: 1 }), { ...good, results });
  assert.deepStrictEqual(records(), ["group.version=0", "group.version=1"]);
});

test("one invalid feature update is reported by name and fails the whole request", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const { features, ...rest } = buildBrokerRegistration(2);
  const old = features.map((each) =>
    each.name === "transaction.version" ? { ...each, maxSupportedVersion: 2 } : each,
  );
  const without = old.filter(({ name }) => name !== "streams.version");
  await update(bed, [["streams.version", 0, unsafeDowngrade]]);
  await bed.committed(bed.controller.requests.registerBroker({ ...rest, features: without }, { apiVersion: 4 }));
  const records = trackAppendedRecords(bed);
  const cases: readonly (readonly [string, number, number, RegExp])[] = [
    ["no.such.feature", 1, upgrade, /Local controller 1 does not support this feature\.$/],
    ["transaction.version", 9, upgrade, /Local controller 1 only supports versions 0-2$/],
    ["streams.version", 1, upgrade, /Broker 2 does not support this feature\.$/],
    ["transaction.version", -1, upgrade, /A feature version cannot be less than 0\.$/],
    ["transaction.version", 1, upgrade, /Can't downgrade the version of this feature without /],
    ["transaction.version", 1, 0, /does not support the given upgrade type\.$/],
    ["metadata.version", 29, safeDowngrade, /: Unsupported metadata\.version downgrade from 30 to 29\. /],
  ];
  for (const [feature, level, type, message] of cases) {
    const response = await update(bed, [
      ["group.version", 0, safeDowngrade],
      [feature, level, type],
    ]);
    assert.strictEqual(response.errorCode, errorCode.INVALID_UPDATE_VERSION, feature);
    assert.match(response.errorMessage ?? "", message);
  }
  assert.deepStrictEqual(records(), []);
});

test("metadata.version can be upgraded to Kafka 4.4's, and downgraded only without loss of metadata", async () => {
  const bed = createControllerTestBed();
  const to = async (level: number, type: number) => (await update(bed, [["metadata.version", level, type]])).errorCode;
  assert.equal(await to(31, upgrade), errorCode.NONE);
  assert.equal(await to(30, unsafeDowngrade), errorCode.INVALID_UPDATE_VERSION);
  assert.equal(await to(30, safeDowngrade), errorCode.NONE);
  assert.equal(await to(33, upgrade), errorCode.NONE);
  assert.equal(await to(32, safeDowngrade), errorCode.INVALID_UPDATE_VERSION);
  assert.equal(committedImage(bed).features.level("metadata.version"), 33);
});

test("UpdateFeatures changes kraft.version through Raft before the other features", async () => {
  const bed = createControllerTestBed();
  const updates = [
    ["kraft.version", 1, upgrade],
    ["group.version", 0, safeDowngrade],
  ] as const;
  for (const validateOnly of [true, false]) {
    const response = await update(bed, updates, { validateOnly });
    assert.deepStrictEqual([response.errorCode, response.errorMessage], [errorCode.NONE, null]);
    assert.strictEqual(bed.raft.kraftVersion, validateOnly ? 0 : 1);
    assert.strictEqual(committedImage(bed).features.level("group.version"), validateOnly ? 1 : 0);
  }
  const back = await update(bed, [["kraft.version", 0, unsafeDowngrade]]);
  assert.match(back.errorMessage ?? "", /Can't downgrade the version of this feature\.$/);
});

test("enabling eligible leader replicas removes per-broker overrides of min.insync.replicas", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await update(bed, [["eligible.leader.replicas.version", 0, safeDowngrade]]);
  const configs = [{ name: "min.insync.replicas", configOperation: 0, value: "3" }];
  const resources = [{ resourceType: 4, resourceName: "1", configs }];
  await bed.committed(
    bed.controller.requests.incrementalAlterConfigs({ resources, validateOnly: false }, { apiVersion: 1 }),
  );
  await setTestConfig(bed, "min.insync.replicas", null);
  const records = trackAppendedRecords(bed);
  await update(bed, [["eligible.leader.replicas.version", 1, upgrade]]);
  assert.deepStrictEqual(records(), [
    "eligible.leader.replicas.version=1",
    "config 4 min.insync.replicas=1",
    "config 4 min.insync.replicas=null",
  ]);
});
