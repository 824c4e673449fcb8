/** A running Kafka Connect goes on with the topics of Samsa's worker, and Samsa's with those of Kafka Connect. */
import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type ConnectWorker, openConnectFixture, textConverter } from "./workers.ts";

const arriveMsMax = 60_000;

/** Resolves when the file has exactly these lines. A line that came twice never passes. */
async function arrived(file: string, lines: readonly string[]): Promise<void> {
  const endMs = Date.now() + arriveMsMax;
  const expected = lines.map((line) => `${line}\n`).join("");
  while (readFileSync(file, "utf8") !== expected) {
    if (Date.now() > endMs) assert.equal(readFileSync(file, "utf8"), expected);
    await sleep(50);
  }
}

test("Samsa's and Apache Kafka's Connect workers resume from each other's offsets", async (context) => {
  const fixture = await openConnectFixture(context);
  const { folder } = fixture;
  const [input, output] = [join(folder, "in.txt"), join(folder, "out.txt")];
  const lines: string[] = [];
  const write = (...more: string[]) => {
    lines.push(...more);
    appendFileSync(input, more.map((line) => `${line}\n`).join(""));
  };
  writeFileSync(output, "");
  write("one", "two");
  const add = (worker: ConnectWorker, name: string, config: object) =>
    worker.call("POST", "/connectors", { name, config: { "value.converter": textConverter, ...config } });
  const classes = "org.apache.kafka.connect.file.FileStream";
  const samsa = await fixture.startSamsa();
  await add(samsa, "in", { "connector.class": `${classes}SourceConnector`, file: input, topic: "lines" });
  await add(samsa, "out", { "connector.class": `${classes}SinkConnector`, file: output, topics: "lines" });
  await arrived(output, lines);
  assert.equal(await samsa.daemon.end("SIGTERM"), 0);

  write("three", "four");
  const kafka = await fixture.startKafka();
  await arrived(output, lines);
  await kafka.call("PUT", "/connectors/in/stop");
  await add(kafka, "again", { "connector.class": "FileStreamSource", file: input, topic: "again" });
  const topics = (worker: ConnectWorker) => worker.call("GET", "/connectors/again/topics");
  while (JSON.stringify(await topics(kafka)) !== '{"again":{"topics":["again"]}}') await sleep(50);
  await assert.rejects(fixture.startSamsa(), /Workers of Kafka Connect run in the group connect-cluster/);
  await kafka.daemon.end("SIGTERM");

  write("five", "six");
  const next = await fixture.startSamsa();
  assert.deepEqual(await next.call("GET", "/connectors"), ["in", "out", "again"]);
  assert.deepEqual(await topics(next), { again: { topics: ["again"] } });
  while (!JSON.stringify(await next.call("GET", "/connectors/in/status")).includes('"STOPPED"')) await sleep(50);
  await next.call("PUT", "/connectors/in/resume");
  await arrived(output, lines);
  assert.equal(await next.daemon.end("SIGTERM"), 0);
});
