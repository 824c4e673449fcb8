/** A topic stays strict only among brokers that enforce it. */
import assert from "node:assert";
import test from "node:test";
import {
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  createControllerTestBed,
} from "../controller/controller-test-bed.ts";
import { strictKeysFeature } from "./strict-keys.ts";

test("strict topics become indexed ones when a broker registers that would accept misplaced keys", async () => {
  const bed = createControllerTestBed();
  const { requests } = bed.controller;
  const register = async (id: number, isStrict: boolean): Promise<void> => {
    const plain = buildBrokerRegistration(id);
    const request = { ...plain, features: [...plain.features, ...(isStrict ? [strictKeysFeature] : [])] };
    const epoch = Number((await bed.committed(requests.registerBroker(request, { apiVersion: 5 }))).brokerEpoch);
    await bed.committed(requests.brokerHeartbeat(buildBrokerHeartbeat(id, epoch, epoch), { apiVersion: 2 }));
  };
  const create = (name: string): Promise<unknown> => {
    const configs = [{ name: "samsa.key.index", value: "strict" }];
    const topics = [{ name, numPartitions: 2, replicationFactor: 1, assignments: [], configs }];
    return bed.committed(requests.createTopics({ topics, timeoutMs: 1000, validateOnly: false }, { apiVersion: 7 }));
  };
  await register(1, true);
  await create("early");
  await register(2, true);
  await create("middle");
  await register(3, false);
  await create("late");
  const settings = bed.raft
    .records()
    .flatMap((record) =>
      record.type === "ConfigRecord" && record.message.name === "samsa.key.index"
        ? `${record.message.resourceName} ${record.message.value}`
        : [],
    );
  assert.deepStrictEqual(settings, ["early strict", "middle strict", "early on", "middle on", "late on"]);
});
