/** A controller can be unregistered if the cluster's metadata.version has a record for that. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { bootstrapRecordsAtLevel, committedImage, createControllerTestBed } from "../controller/controller-test-bed.ts";

async function unregister(metadataVersion: number, controllerId: number): Promise<readonly [number, boolean]> {
  const bed = createControllerTestBed({
    bootstrapRecords: bootstrapRecordsAtLevel("metadata.version", metadataVersion),
  });
  const registration = { controllerId: 7, incarnationId: "AAAAAAAAAAAAAAAAAAAABw", zkMigrationReady: false };
  const { requests } = bed.controller;
  await bed.committed(requests.registerController({ ...registration, listeners: [], features: [] }, { apiVersion: 0 }));
  const response = await bed.committed(requests.unregisterController({ controllerId }, { apiVersion: 0 }));
  return [response.errorCode, committedImage(bed).cluster.controllers.has(7)];
}

test("UnregisterController removes the controller's registration", async () => {
  assert.deepEqual(await unregister(33, 7), [errorCode.NONE, false]);
});

test("UnregisterController rejects an unknown controller, the active controller, and an old metadata.version", async () => {
  assert.deepEqual(await unregister(33, 8), [errorCode.CONTROLLER_ID_NOT_REGISTERED, true]);
  assert.deepEqual(await unregister(33, 1), [errorCode.INVALID_REQUEST, true]);
  assert.deepEqual(await unregister(30, 7), [errorCode.UNSUPPORTED_VERSION, true]);
});
