/** The same requests leave the same records in the coordinators' logs of Samsa and of Apache Kafka. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import {
  type BrokerKind,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import {
  oneCoordinatorPartition,
  writeGroupsAndTransactions,
  writeShareGroup,
  writeStreamsGroup,
} from "./coordinator-history.ts";

const logs = [
  ["__consumer_offsets", "--offsets-decoder"],
  ["__transaction_state", "--transaction-log-decoder"],
  ["__share_group_state", "--share-group-state-decoder"],
] as const;
const topic = "orders";
const properties = { ...oneCoordinatorPartition, "share.coordinator.snapshot.update.records.per.snapshot": "3" };

const setups: NodeSetup[] = [];
const running: RunningBroker[] = [];
after(async () => {
  for (const broker of running) await broker.kill();
  for (const setup of setups) removeSetup(setup);
});

/** Replaces values that differ in every run: times, random ids, and hashes of them. */
function settled(value: string): string {
  return value
    .replace(/\b1[789]\d{11}\b/g, "TIME")
    .replace(/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, "UUID")
    .replace(/"topicId":"[^"]{22}"/g, '"topicId":"ID"')
    .replace(/"metadataHash":-?\d+/, '"metadataHash":HASH')
    .replace(/("topics":\["[^\]]*"\],"version":)\d+/, "$1METADATA");
}

/**
 * Key → its values in order. For the assignments of a consumer group's members only the last value is kept, because the
 * steps to it depend on timing.
 */
function byKey(dump: string): Map<string, string[]> {
  const values = new Map<string, string[]>();
  for (const [, writtenKey = "", value = ""] of dump.matchAll(/^\| key: (.*) payload: (.*)$/gm)) {
    const key = settled(writtenKey);
    const isStep = key.startsWith('{"type":"8"');
    const before = isStep ? [] : (values.get(key) ?? []);
    values.set(key, [...before, settled(value).replace(/"previousMemberEpoch":\d+,/, "")]);
  }
  return values;
}

/** Kafka 4.3 stores the offsets of a transaction without a topic id. Samsa stores it, as Kafka 4.4 does. */
const withTopicIds = (dump: string): string => dump.replace(/("commitTimestamp":\d+)}}$/gm, '$1,"topicId":"ID"}}');

async function history(kind: BrokerKind): Promise<Record<string, Map<string, string[]>>> {
  const setup = await setUpNode({ formatBy: kind, properties });
  setups.push(setup);
  const broker = await startBroker(kind, setup);
  running.push(broker);
  await createTopics(setup.bootstrap, [{ name: topic, partitions: 2 }]);
  await writeGroupsAndTransactions(setup.bootstrap, topic);
  await writeStreamsGroup(setup.bootstrap, topic);
  await writeShareGroup(setup.bootstrap, topic);
  await broker.stop();
  running.pop();
  const written: Record<string, Map<string, string[]>> = {};
  for (const [name, decoder] of logs) {
    const file = join(setup.logDirectory, `${name}-0`, "00000000000000000000.log");
    // dump-log.interop.test.ts compares this command with Kafka's own tool.
    const [command, args] = samsaCommand(["dump-log", "--files", file, decoder, "--skip-record-metadata"]);
    const dump = (await run(command, args)).stdout.toString();
    written[name] = byKey(kind === "apache-kafka" ? withTopicIds(dump) : dump);
  }
  return written;
}

test("the coordinators write the same records to the internal topics as Apache Kafka's", async () => {
  const theirs = await history("apache-kafka");
  assert(logs.every(([name]) => (theirs[name]?.size ?? 0) > 0));
  assert.deepEqual(await history("samsa"), theirs);
});
