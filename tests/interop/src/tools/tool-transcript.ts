/**
 * Transcripts of Apache Kafka's tools: a call in a line that begins with `$ `, followed by its output and exit code.
 * All calls run in one JVM. Values that change between runs are written as `BROKER`, `<uuid>`, `<time>`, `<duration>`;
 * rows of tables are sorted, and repeated spaces are merged. `SAMSA_RECORD=1` records the current output, which must be
 * done with Apache Kafka.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { run } from "../processes.ts";
import { type BrokerKind, javaClient } from "../targets.ts";

const mainClasses: { readonly [tool: string]: string } = {
  "kafka-client-metrics": "org.apache.kafka.tools.ClientMetricsCommand",
  "kafka-cluster": "org.apache.kafka.tools.ClusterTool",
  "kafka-configs": "kafka.admin.ConfigCommand",
  "kafka-consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
  "kafka-features": "org.apache.kafka.tools.FeatureCommand",
  "kafka-get-offsets": "org.apache.kafka.tools.GetOffsetShell",
  "kafka-console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
  "kafka-groups": "org.apache.kafka.tools.GroupsCommand",
  "kafka-leader-election": "org.apache.kafka.tools.LeaderElectionCommand",
  "kafka-log-dirs": "org.apache.kafka.tools.LogDirsCommand",
  "kafka-metadata-quorum": "org.apache.kafka.tools.MetadataQuorumCommand",
  "kafka-reassign-partitions": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
  "kafka-share-groups": "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
  "kafka-streams-groups": "org.apache.kafka.tools.streams.StreamsGroupCommand",
  "kafka-topics": "org.apache.kafka.tools.TopicCommand",
  "kafka-transactions": "org.apache.kafka.tools.TransactionsCommand",
};
const callMark = "$ ";
/**
 * For an invalid group setting, the error message of Kafka 4.3.1 contains the name of the broker setting that limits
 * it, and that of Kafka 4.4 contains its value.
 */
const outOfBounds = /must be (greater than or equal to|less than or equal to|in the range) (group\.|\d)[^\n]*/g;

export interface TranscriptOptions {
  readonly broker: BrokerKind;
  readonly bootstrap: string;
  /** Replaces `DIRECTORY` in a call. */
  readonly directory: string;
}

export async function followTranscript(path: string, options: TranscriptOptions): Promise<void> {
  const recorded = readFileSync(path, "utf8");
  const calls = recorded.split("\n").filter((line) => line.startsWith(callMark));
  const outputs = await runTools(
    calls.map((call) => call.slice(callMark.length)),
    options,
  );
  const [head = ""] = recorded.split(/^\$ /m, 1);
  const transcript = head + calls.map((call, index) => `${call}\n${outputs[index]}`).join("\n");
  if (process.env.SAMSA_RECORD === "1" && options.broker === "apache-kafka") writeFileSync(path, transcript);
  assert.equal(transcript, readFileSync(path, "utf8"));
}

/** The output of each call, with the exit code in the last line. */
export async function runTools(
  calls: readonly string[],
  { bootstrap, directory }: Omit<TranscriptOptions, "broker">,
): Promise<string[]> {
  const lines = calls.map((call) => {
    const [tool = "", ...args] = call.replaceAll("DIRECTORY", directory).split(" ");
    return [mainClasses[tool], "--bootstrap-server", bootstrap, ...args].join("\t");
  });
  const [command, args] = javaClient("Tools", []);
  const { stdout, stderr } = await run(command, args, { input: `${lines.join("\n")}\n`, timeoutMs: 300_000 });
  const outputs = [...stdout.toString().matchAll(/([^\0]*)\0(exit \d+\n)/g)];
  assert.equal(outputs.length, calls.length, stderr);
  return outputs.map(([, text = "", exit = ""]) => normalizeToolOutput(text.replaceAll(bootstrap, "BROKER")) + exit);
}

/** Replaces values that change between runs. */
export function normalizeToolOutput(output: string): string {
  const lines = output
    .replace(/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, "<uuid>")
    .replace(/\b1[6-9]\d{11}\b/g, "<time>")
    .replace(outOfBounds, "must be <within bounds>")
    .split("\n")
    .map((line) => line.replace(/\s+/g, " ").trim())
    // Offsets can follow a time too, but here they have fewer digits.
    .map((line) => line.replace(/(<time>) \d{3,}\b/, "$1 <duration>"))
    .filter((line) => line !== "" && !/^(at |\.\.\. \d+ more)/.test(line));
  const [first = "", ...rows] = lines;
  return lines.length === 0 ? "" : `${[first, ...rows.sort()].join("\n")}\n`;
}
