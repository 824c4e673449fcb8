/**
 * Java's client and librdkafka push their metrics to a node (KIP-714), and Prometheus' own checker accepts the
 * resulting page.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { paths } from "../install.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { freePorts, javaClient, kafkaTool, removeSetup, setUpNode, startBroker } from "../targets.ts";

const timeoutMs = 90_000;
const clients = join(import.meta.dirname, "..", "..", "clients");

test("a Java and a librdkafka consumer push exactly the subscribed metrics", async () => {
  const [port = 0] = await freePorts(1);
  const setup = await setUpNode({ properties: { "samsa.metrics.port": String(port) } });
  const broker = await startBroker("samsa", setup);
  const consumers: Daemon[] = [];
  try {
    await createTopics(setup.bootstrap, [{ name: "watched" }]);
    await kafkaTool("org.apache.kafka.tools.ClientMetricsCommand", [
      ...["--bootstrap-server", setup.bootstrap, "--alter", "--name", "consumers", "--interval", "1000"],
      ...["--metrics", "org.apache.kafka.consumer."],
    ]);
    const member = (group: string) => [setup.bootstrap, group, "watched", "consumer", "6000"];
    consumers.push(startDaemon(...javaClient("Member", member("java"))));
    consumers.push(startDaemon(paths.python, [join(clients, "member.py"), ...member("python")]));
    const page = () => fetch(`http://127.0.0.1:${port}/metrics/clients`).then((response) => response.text());
    let text = await page();
    for (
      const endMs = Date.now() + timeoutMs;
      !isReported(text, "apache-kafka-java") || !isReported(text, "confluent-kafka-python");
    ) {
      assert(
        Date.now() < endMs,
        `${[...new Set(text.match(/client_software_name="[^"]*"/g))]}\n${consumers.map((each) => each.output()).join("\n──\n")}`,
      );
      await sleep(250);
      text = await page();
    }
    const names = [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name = ""]) => name);
    assert.deepEqual(
      names.filter((name) => !name.startsWith("org_apache_kafka_consumer_")),
      [],
    );
    // Exit code 3 means that it would prefer other names.
    const checked = await run("promtool", ["check", "metrics"], { input: text, exitCodes: [0, 3] });
    assert.doesNotMatch(checked.stderr, /error while linting/);
  } finally {
    for (const consumer of consumers) await consumer.end("SIGKILL");
    await broker.stop();
    removeSetup(setup);
  }
});

const isReported = (text: string, software: string): boolean => text.includes(`client_software_name="${software}`);
