/**
 * One directory is used in turn by Samsa and two releases of Apache Kafka, and every broker reads what the others
 * wrote. Each release formats it differently.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { kafkaVersion, newerKafkaVersion } from "../install.ts";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { type BrokerKind, type NodeSetup, removeSetup, type SetupOptions, setUpNode, startBroker } from "../targets.ts";

const topic = "moving";

interface Stay {
  readonly kind: BrokerKind;
  readonly kafkaVersion?: string;
}

const samsa: Stay = { kind: "samsa" };
const older: Stay = { kind: "apache-kafka", kafkaVersion };
const newer: Stay = { kind: "apache-kafka", kafkaVersion: newerKafkaVersion };

const nameOf = ({ kind, kafkaVersion: version }: Stay): string => (version === undefined ? kind : `${kind} ${version}`);

/** Each broker writes a line and creates a topic, and reads what the previous ones wrote. */
async function goRound(setup: NodeSetup, stays: readonly Stay[]): Promise<void> {
  const lines: string[] = [];
  for (const [index, stay] of stays.entries()) {
    const broker = await startBroker(stay.kind, { ...setup, ...stay });
    try {
      const created = index === 0 ? [{ name: topic }] : [];
      await createTopics(setup.bootstrap, [...created, { name: `by-${index}` }]);
      lines.push(`${index} ${nameOf(stay)}`);
      const to = ["-b", setup.bootstrap, "-t", topic, "-p", "0"];
      await run("kcat", ["-P", ...to], { input: `${lines.at(-1)}\n` });
      const { stdout } = await run("kcat", ["-C", ...to, "-o", "beginning", "-e", "-q"]);
      assert.deepEqual(stdout.toString().trim().split("\n"), lines);
    } finally {
      await broker.stop();
    }
  }
}

const journeys: readonly (readonly [formatted: Stay & SetupOptions, stays: readonly Stay[]])[] = [
  [{ ...newer, quorum: "static" }, [samsa, newer, samsa]],
  [{ ...newer, quorum: "standalone" }, [newer, samsa, newer]],
  [{ ...samsa, quorum: "standalone" }, [older, samsa, newer]],
];

for (const [{ kind, ...options }, stays] of journeys) {
  const road = stays.map(nameOf).join(", ");
  test(`a directory formatted by ${nameOf({ kind, ...options })} (${options.quorum}) is usable by ${road}`, async () => {
    const setup = await setUpNode({ ...options, formatBy: kind });
    try {
      await goRound(setup, stays);
    } finally {
      removeSetup(setup);
    }
  });
}
