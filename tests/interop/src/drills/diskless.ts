/** The drills of docs/operate/diskless.md. */
import assert from "node:assert/strict";
import { eventuallyEquals } from "../connect/conditions.ts";
import { freePorts } from "../targets.ts";
import { drill } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

const inBucket = { "./events": "s3://lake/events" };

drill("diskless", "a node outlasts an outage, and one with an empty directory takes its place", async (drill) => {
  const [port] = await freePorts(2);
  const brokers = `127.0.0.1:${port}`;
  const start = [...drill.stated("samsa start --remote-storage ./events --diskless", inBucket), "--port", `${port}`];
  drill.bucket.failOnce();
  const first = await drill.startNode(start);
  const producer = await drill.startProducer(brokers, "orders");
  drill.bucket.failure = () => 503;
  const health = () => drill.samsa(["health", "--bootstrap-server", brokers], { exitCodes: [0, 1] });
  let findings = "";
  await eventuallyEquals(async () => {
    findings = await health();
    return findings.includes("journal-stalled");
  }, true);
  assert.doesNotMatch(findings, /check-failed/);
  drill.bucket.failOnce();
  await producer.progress();
  await first.end("SIGKILL");
  drill.bucket.failOnce();
  const second = await drill.startNode([...start, "--override", "log.dirs=empty"]);
  await producer.progress();
  const end = await producer.stop();
  drill.bucket.failOnce(/^PUT/);
  assert.equal(await second.end("SIGTERM"), 0, second.output());
  drill.bucket.failOnce();
  await drill.samsa(["remote-storage", "restore", "s3://lake/events", "ordinary"]);
  await drill.startNode([
    "start",
    "--port",
    `${port}`,
    "--remote-storage",
    "s3://lake/events",
    "--override",
    "log.dirs=ordinary",
  ]);
  assertKeys(await readKeys(brokers, "orders"), 0, end);
});

drill(
  "diskless",
  "a store without conditional writes is refused, and one write a second for a key is enough",
  async (drill) => {
    const [port] = await freePorts(2);
    const start = [...drill.stated("samsa start --remote-storage ./events --diskless", inBucket), "--port", `${port}`];
    drill.bucket.failure = ({ headers }) => ("if-none-match" in headers ? 501 : undefined);
    const refused = drill.spawn([...start, "--override", "samsa.console.port=-1"]);
    assert.equal(await refused.ended(), 1);
    assert.match(refused.output(), /no conditional writes/);
    const writtenMs = new Map<string | undefined, number>();
    drill.bucket.failure = ({ method, url }) => {
      if (method !== "PUT") return undefined;
      if (Date.now() - (writtenMs.get(url) ?? 0) < 1000) return 429;
      writtenMs.set(url, Date.now());
      return undefined;
    };
    await drill.startNode(start);
    const producer = await drill.startProducer(`127.0.0.1:${port}`, "orders");
    const end = await producer.stop();
    assertKeys(await readKeys(`127.0.0.1:${port}`, "orders"), 0, end);
  },
);
