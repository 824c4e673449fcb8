/** The disk is only measured if a node serves the page, and the temporary file is deleted. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import type { ConsoleContext } from "../../context.ts";
import { canMeasureDisk } from "./can-measure-disk.ts";
import { measureDisk } from "./measure-disk.ts";

test("the console's disk benchmark leaves no file, and is refused for a remote cluster or a user without ALTER permission", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-measured-"));
  const before = process.env.TMPDIR;
  process.env.TMPDIR = directory;
  // No broker is running at this address, and none is contacted.
  const kafka = new Kafka({ brokers: "127.0.0.1:1" });
  const response = { clusterAuthorizedOperations: -1 };
  t.mock.method(kafka.cluster, "send", async () => response);
  t.after(async () => {
    if (before === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = before;
    rmSync(directory, { recursive: true });
    await kafka.close();
  });
  const { clock } = createRealWorld({ logger: silentLogger });
  const elsewhere: ConsoleContext = {
    kafka,
    admin: kafka.admin(),
    clock,
    bootstrapServers: "",
    inside: undefined,
    isReadOnly: false,
  };
  const own = {
    ...elsewhere,
    inside: { segments: async () => new Map(), stored: async () => new Map(), acquired: async () => new Map() },
  };
  assert.deepEqual(await canMeasureDisk.handle(elsewhere, {}), false);
  assert.deepEqual(await canMeasureDisk.handle({ ...own, isReadOnly: true }, {}), false);
  assert.deepEqual(await canMeasureDisk.handle(own, {}), true);
  await assert.rejects(measureDisk.handle(elsewhere, {}), /A standalone console cannot measure/);
  const [times, same] = await Promise.all([measureDisk.handle(own, {}), measureDisk.handle(own, {})]);
  assert.equal(times, same);
  for (const took of Object.values(times)) assert(took > 0);
  assert.deepEqual(readdirSync(directory), []);
  response.clusterAuthorizedOperations = ~(1 << 7);
  assert.equal(await canMeasureDisk.handle(own, {}), false);
  await assert.rejects(measureDisk.handle(own, {}), { code: "CLUSTER_AUTHORIZATION_FAILED" });
});
