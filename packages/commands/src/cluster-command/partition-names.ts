/** Parses and formats partitions: `orders` for all partitions of a topic, `orders:0,2` for some. */
import type { Admin, TopicPartition } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { listTopicsIncluding, selectRequestedTopics } from "./topic-names.ts";

export async function resolvePartitionArguments(
  admin: Pick<Admin, "topics">,
  texts: readonly string[],
): Promise<TopicPartition[]> {
  const all = await listTopicsIncluding(
    admin,
    texts.map((text) => text.replace(/:.*/s, "")),
  );
  return texts.flatMap((text) => {
    const colon = text.indexOf(":");
    const [topic] = selectRequestedTopics(all, [colon < 0 ? text : text.slice(0, colon)]);
    if (topic === undefined) return [];
    const existing = topic.partitions.map(({ partition }) => partition);
    const requested = colon < 0 ? existing : parsePartitionNumbers(text.slice(colon + 1));
    const missing = requested.find((partition) => !existing.includes(partition));
    if (missing !== undefined)
      throw new StartError(
        `Topic ${topic.name} has no partition ${missing}: its partitions are 0 to ${existing.length - 1}.`,
      );
    return requested.map((partition) => ({ topic: topic.name, partition }));
  });
}

/** Parses `0,2`. Throws `StartError`. */
export function parsePartitionNumbers(text: string): number[] {
  return parseNumberList(text) ?? refuse(`"${text}" is not a list of partitions: expected numbers such as 0,2`);
}

/** Parses `1,2`, also with spaces after the commas. Returns undefined for anything else. */
export function parseNumberList(text: string): number[] | undefined {
  return /^\s*\d+\s*(,\s*\d+\s*)*$/.test(text) ? text.split(",").map(Number) : undefined;
}

function refuse(reason: string): never {
  throw new StartError(reason);
}

interface Topic {
  readonly name: string;
  readonly partitions: readonly { readonly partition: number }[];
}

/** A topic pattern, optionally followed by a colon and a number or a range. */
const ruleForm = /^(?<topic>[^:]*)(?::(?:(?<only>\d+)|(?<from>\d*)-(?<to>\d*)))?$/;

/**
 * Returns the partitions that match Kafka's patterns: `orders:0-3,paid:1,:7`. The end of a range is exclusive. Throws
 * `StartError` if none matches.
 */
export function findMatchingPartitions(topics: readonly Topic[], patterns: string): TopicPartition[] {
  const rules = patterns.split(",").map((text) => {
    const { topic, only, from, to } = ruleForm.exec(text)?.groups ?? {};
    if (topic === undefined) throw new StartError(`${text}: expected topic:partition or topic:from-to`);
    const first = Number(only ?? from ?? 0);
    const end = only !== undefined ? first + 1 : to === undefined || to === "" ? Number.POSITIVE_INFINITY : Number(to);
    return { topics: topic === "" ? topics : selectRequestedTopics(topics, [topic]), first, end };
  });
  const found = topics.flatMap((topic) =>
    topic.partitions
      .filter(({ partition }) =>
        rules.some((rule) => rule.topics.includes(topic) && partition >= rule.first && partition < rule.end),
      )
      .map(({ partition }) => ({ topic: topic.name, partition })),
  );
  if (found.length === 0) throw new StartError(`No partition matches ${patterns}.`);
  return found;
}

/** Formats partitions as `orders:0,1;paid:2`. */
export function formatAssignment(
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): string {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  const texts = Array.from(byTopic, ([topic, all]) => `${topic}:${all.map(({ partition }) => partition).join(",")}`);
  return texts.length === 0 ? "-" : texts.join(";");
}
