/** The page of a topic whose oldest records are in remote storage: the picture of its log, and what it says. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { paths } from "@samsa/interop-tests/install";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const store = mkdtempSync(join(tmpdir(), "samsa-console-store-"));
after(() => rmSync(store, { recursive: true }));
const { kafka, kind, openPage } = await openConsole({
  properties: {
    "remote.log.storage.system.enable": "true",
    "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
    "remote.log.storage.manager.class.path": join(paths.tieredPlugInLibs, "*"),
    "remote.log.metadata.manager.listener.name": "PLAINTEXT",
    "rlmm.config.remote.log.metadata.topic.replication.factor": "1",
    "rsm.config.chunk.size": "4194304",
    "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
    "rsm.config.storage.root": store,
    "remote.log.manager.task.interval.ms": "500",
    "log.retention.check.interval.ms": "500",
  },
});

test("the log view shows which records are local and which are in remote storage", async () => {
  const { records, topics } = kafka.admin();
  const configs = {
    ...{ "remote.storage.enable": "true", "retention.ms": "-1" },
    ...{ "segment.bytes": "1048576", "local.retention.bytes": "1048576" },
  };
  await topics.create([{ name: "kept", partitions: 1, configs }]);
  const producer = kafka.producer();
  for (let index = 0; index < 5000; index++) producer.send("kept", { value: "v".repeat(1000) });
  await producer.flush();
  const partitions = [{ topic: "kept", partition: 0 }];
  const offset = async (at: "earliest-local" | "latest-tiered"): Promise<number> =>
    (await records.offsets(partitions, at))[0]?.offset ?? -1;
  // A segment has about 1,000 records. In the end four are copied, and three of them are deleted locally.
  while ((await offset("earliest-local")) < 2500 || (await offset("latest-tiered")) < 3500);
  const [localStart, copied] = [await offset("earliest-local"), (await offset("latest-tiered")) + 1];

  const page = await openPage("/topics/kept?log=open");
  const locations = page.getByRole("list", { name: "Where the records are" });
  await locations.waitFor();
  const numbers = (await locations.textContent())?.replaceAll(",", "") ?? "";
  assert(numbers.includes(`On the brokers: ${5000 - localStart} records`), numbers);
  assert(numbers.includes(`In remote storage: ${copied} records`), numbers);
  assert(numbers.includes(`Not copied yet: ${5000 - copied} records`), numbers);
  // Only a node of Samsa that serves the page itself knows the sizes.
  assert.equal(/ MB/.test(numbers), kind === "samsa", numbers);
  const strip = page.getByRole("list", { name: "Partitions" }).getByRole("listitem");
  assert.match((await strip.textContent()) ?? "", /records are only in remote storage/);
  await checkAccessibility(page);
  await page.close();
});
