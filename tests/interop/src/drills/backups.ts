/** The drills of docs/operate/backups.md. */
import assert from "node:assert/strict";
import { drill, startCluster } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

const location = "s3://lake/shop";
const inBucket = { "./safe": location, LOCATION: location };

drill("backups", "a deleted topic is restored under another name while its producer keeps running", async (drill) => {
  const { brokers, samsa } = await startCluster(drill, "data");
  const backup = drill.stated("samsa backup ./safe --keep 48", inBucket);
  const producer = await drill.startProducer(brokers, "orders");
  const saved = producer.acknowledgedCount;
  drill.bucket.failOnce(/^PUT/);
  await samsa(backup);
  await samsa(["topics", "delete", "orders"]);
  const deleted = producer.acknowledgedCount + 1;
  await producer.progress();
  assert.match(await samsa(backup), /Backup 1 is the last with .*orders/);
  drill.bucket.failOnce();
  const list = await drill.samsa(drill.stated("samsa restore ./safe --list --topics orders", inBucket));
  assert.equal(new Set(list.match(/(?<=orders +)[\w-]{22}/g)).size, 2, list);
  assert.match(await samsa(["restore", location, "--backup", "1"], { exitCodes: [1] }), /--as orders-restored/);
  drill.bucket.failOnce(/records/);
  await samsa(drill.stated("samsa restore ./safe --topics orders --backup 1 --as orders-restored", inBucket));
  const end = await producer.stop();
  const [restored, current] = [await readKeys(brokers, "orders-restored"), await readKeys(brokers, "orders")];
  assertKeys(restored, 0, Math.max(saved, restored.length));
  assertKeys(current, Math.min(deleted, current[0] ?? deleted), end);
  assert.equal(drill.bucket.failedCount, 3);
});

drill("backups", "a lost cluster is restored from a store without conditional writes and CRC-32C", async (drill) => {
  const old = await startCluster(drill, "old");
  const producer = await drill.startProducer(old.brokers, "orders");
  await old.samsa(["topics", "create", "logs-web"]);
  drill.bucket.failure = ({ headers }) =>
    "if-none-match" in headers || "x-amz-checksum-crc32c" in headers ? 501 : undefined;
  const saved = producer.acknowledgedCount;
  assert.match(await old.samsa(["backup", location, "--exclude-topics", "logs-*"]), /Topics: 1,.*Excluded: logs-web/);
  await producer.stop();
  await old.node.end("SIGKILL");
  const { brokers, samsa } = await startCluster(drill, "new");
  drill.bucket.failOnce(/records/);
  assert.match(await drill.samsa(drill.stated("samsa restore ./safe --check", inBucket)), /is intact/);
  drill.bucket.failOnce(/manifests/);
  assert.match(await samsa(drill.stated("samsa restore LOCATION", inBucket)), /without these topics: logs-web/);
  await samsa(drill.stated("samsa backup LOCATION --force", inBucket));
  const keys = await readKeys(brokers, "orders");
  assertKeys(keys, 0, Math.max(saved, keys.length));
});

drill("backups", "a backup shows an outage, names its cause, and the next one continues", async (drill) => {
  const { brokers, samsa } = await startCluster(drill, "data");
  const count = 400;
  const lines = Array.from({ length: count }, (_, key) => `${key}\t${"x".repeat(100_000)}\n`);
  await samsa(["produce", "orders", "--property", "parse.key=true"], { input: lines.join("") });
  let puts = 0;
  drill.bucket.failure = ({ method }) => (method === "PUT" && ++puts > 3 ? 503 : undefined);
  const failed = await samsa(["backup", location, "--store-timeout", "2500"], { exitCodes: [1] });
  assert.match(failed, /unavailable; retrying.*\n.*was unavailable for .*HTTP 503/s);
  drill.bucket.failOnce();
  const { copiedBytes, sizeInBytes } = JSON.parse(await samsa(["backup", location, "--json"]));
  assert(copiedBytes < sizeInBytes * 0.9, `${copiedBytes} of ${sizeInBytes} bytes were copied again`);
  await samsa(["restore", location, "--topics", "orders", "--as", "copy"]);
  assertKeys(await readKeys(brokers, "copy"), 0, count);
});
