/** An unregistered broker leads nothing and is in no ISR; its id can be used again. */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  committedPartition,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
  trackAppendedRecords,
} from "../controller/controller-test-bed.ts";

test("UnregisterBroker removes a live or dead broker, which may register again", async () => {
  const bed = createControllerTestBed();
  for (const id of [1, 2, 3]) await bed.addBroker(id);
  const topicId = await createTopic(bed, "t", [[1, 2]]);
  const unregister = (brokerId: number) =>
    bed.committed(bed.controller.requests.unregisterBroker({ brokerId }, { apiVersion: 0 }));
  const records = trackAppendedRecords(bed);
  assert.deepStrictEqual(await unregister(1), { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: "" });
  assert.deepStrictEqual(records(), ["change v2 0: isr=[2] leader=2 elr=[null] last=[null]", "UnregisterBrokerRecord"]);
  assert.deepStrictEqual(await unregister(1), {
    throttleTimeMs: 0,
    errorCode: errorCode.BROKER_ID_NOT_REGISTERED,
    errorMessage: "Broker ID 1 is not currently registered",
  });
  assert.strictEqual((await sendHeartbeat(bed, 1)).errorCode, errorCode.STALE_BROKER_EPOCH);
  assert.deepStrictEqual(committedPartition(bed, topicId).replicas, [1, 2]);
  await bed.addBroker(1);
  assert.strictEqual((await sendHeartbeat(bed, 1)).errorCode, errorCode.NONE);
});
