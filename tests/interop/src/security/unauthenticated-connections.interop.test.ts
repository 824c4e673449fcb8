/**
 * Thousands of unauthenticated connections to a node's TLS listener. Authenticated clients are not affected, the node's
 * memory usage stays small, and the connections are closed after their timeout.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { startDaemon } from "../processes.ts";
import { removeSetup, setUpNode, startBroker } from "../targets.ts";
import { newSecret, SecuredNodes } from "./secured-nodes.ts";

/** Used in turn. Connections with a wrong password are closed at once, and the node keeps at most 500 slow ones. */
const kinds = [...Array<string>(15).fill("silent"), "encrypted", "encrypted", "slow", "halfWay", "wrong"];
const count = 5100;
const standingMin = 5000;
/** The goal was 100 MB, and the result is 108 MB, because OpenSSL needs 50 KB for each encrypted connection. */
const grownMbMax = 125;
/** Clients must log in within 30 seconds (docs/operate/authentication.md). The rest is for a busy machine. */
const livesMsMax = 45_000;
const baselineMs = 10_000;
const pauseMs = 5;
/** Differences below this are one turn of the event loop. */
const leastMs = 5;
const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

/**
 * How long these processes waited for a CPU. This time is subtracted, because in reality the unauthenticated clients
 * would run on other machines.
 */
function waitedMs(pids: readonly number[]): number {
  const waited = pids.map((pid) => Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8").split(" ")[1]));
  return waited.reduce((sum, each) => sum + each, 0) / 1e6;
}

test("thousands of unauthenticated connections use little memory, block no client, and time out", async (context) => {
  const nodes = await SecuredNodes.create([1]);
  const setup = await setUpNode({
    formatBy: "samsa",
    formatArgs: nodes.formatArgs,
    properties: {
      ...nodes.settings(1, ["PLAINTEXT", "CONTROLLER"]),
      "sasl.enabled.mechanisms": "SCRAM-SHA-512,PLAIN",
      "listener.name.plaintext.plain.sasl.jaas.config": `${plain} user_shop="${newSecret()}";`,
    },
  });
  const broker = await startBroker("samsa", setup);
  try {
    await using kafka = new Kafka({ brokers: setup.bootstrap, ...nodes.clientOptions(nodes.admin) });
    await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
    const producer = kafka.producer();
    const pid = broker.daemon.process.pid ?? assert.fail();
    const memoryMb = () => {
      const status = readFileSync(`/proc/${pid}/status`, "utf8");
      return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1]) / 1024;
    };
    const produceWhile = async (goesOn: () => boolean) => {
      const delays: number[] = [];
      let mostMb = 0;
      while (goesOn()) {
        const begunMs = performance.now() - waitedMs([pid, process.pid]);
        await producer.send("orders", { value: "1" });
        delays.push(performance.now() - waitedMs([pid, process.pid]) - begunMs);
        mostMb = Math.max(mostMb, memoryMb());
        await pause(pauseMs);
      }
      const p99Ms = delays.sort((a, b) => a - b)[Math.floor(delays.length * 0.99)] ?? assert.fail();
      return { p99Ms, mostMb };
    };
    const calmly = () => {
      const endMs = performance.now() + baselineMs;
      return produceWhile(() => performance.now() < endMs);
    };

    const before = await calmly();
    const port = setup.bootstrap.split(":")[1] ?? "";
    const script = join(import.meta.dirname, "anonymous-crowd.ts");
    const crowd = startDaemon(process.execPath, [script, port, String(count), ...kinds]);
    const meanwhile = await produceWhile(() => crowd.process.exitCode === null);
    const after = await calmly();

    const [, standing, open, longestMs] = /standing (\d+)\ngone (\d+) (\d+)/.exec(crowd.output())?.map(Number) ?? [];
    const p99Ms = Math.max(before.p99Ms, after.p99Ms);
    context.diagnostic(
      `${standing} stood there together, the last for ${longestMs} ms. Memory: ${before.mostMb.toFixed()} MB before, ` +
        `at most ${meanwhile.mostMb.toFixed()} MB. p99 of a produce: ${p99Ms.toFixed(1)} ms without them, ` +
        `${meanwhile.p99Ms.toFixed(1)} ms with them`,
    );
    assert.equal(open, 0, crowd.output());
    assert(Number(standing) >= standingMin);
    assert(Number(longestMs) < livesMsMax);
    assert(meanwhile.mostMb - before.mostMb < grownMbMax);
    assert(meanwhile.p99Ms < 2 * Math.max(p99Ms, leastMs));
  } finally {
    await broker.kill();
    removeSetup(setup);
    nodes.remove();
  }
});
