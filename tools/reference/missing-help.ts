/** Finds the exports whose doc comments lack a description, a default or an example. */
import type { Export, LibraryExports } from "./library-exports.ts";

/** The most used calls, by entry point. */
const needExample: Readonly<Record<string, readonly string[]>> = {
  client: [
    ...["Kafka", "Kafka.topic", "Kafka.producer", "Kafka.consumer", "Kafka.table", "Kafka.queue", "Kafka.close"],
    ...["Topic.send", "Topic.consumer", "Topic.table", "Producer.send", "Producer.transaction"],
    ...["Consumer.run", "Consumer.batches", "Consumer.commit", "Queue.add", "Queue.work"],
    ...["TopicsAdmin.create", "KafkaError.is", "json"],
  ],
  streams: [
    ...["run", "test", "Builder.stream", "Builder.table", "Builder.decider"],
    ...["Stream.mapValues", "Stream.groupBy", "Stream.to", "Application.read", "Application.send"],
  ],
  sql: ["openSql"],
  registry: ["Registry.avro"],
  index: ["startNode"],
};

const promiseMethods = new Set(["then", "catch", "finally"]);

function missingInMembers({ name: owner, kind, members }: Export): string[] {
  const isOptions = owner.endsWith("Options");
  return members.flatMap(({ name, description, isMethod, needsDefault }) => {
    const needsDescription = isOptions || (kind === "class" && isMethod && !promiseMethods.has(name));
    if (needsDescription && description === "") return [`${owner}.${name} has no description`];
    if (isOptions && needsDefault && !/default/i.test(description))
      return [`${owner}.${name} does not state its default`];
    return [];
  });
}

/** Returns a line for each gap. */
export function findMissingHelp(entry: string, { exports }: LibraryExports): string[] {
  const withExample = exports.flatMap((item) => [
    ...(item.examples.length > 0 ? [item.name] : []),
    ...item.members.filter(({ examples }) => examples.length > 0).map(({ name }) => `${item.name}.${name}`),
  ]);
  return [
    ...exports.filter(({ description }) => description === "").map(({ name }) => `${name} has no description`),
    ...exports.flatMap(missingInMembers),
    ...(needExample[entry] ?? [])
      .filter((name) => !withExample.includes(name))
      .map((name) => `${name} has no @example`),
  ].map((gap) => `${entry}: ${gap} in its doc comment`);
}
