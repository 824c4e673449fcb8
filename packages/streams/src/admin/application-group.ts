/** What the brokers know of an application: the topics of its group, and its description if there is one. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline, permittedTopics, stoppedWriterTagKey } from "@samsa/client/internals";
import { mapConcurrently } from "@samsa/env";
import { descriptionTagKey } from "@samsa/protocol";
import { type ApplicationDescription, decodeDescription } from "../description/description.ts";
import { describeStreamsGroup } from "../group/describe-group.ts";

export interface ApplicationGroup {
  readonly applicationId: string;
  readonly state: string;
  readonly instances: number;
  readonly inputs: readonly string[];
  readonly changelogs: readonly string[];
  /** Those of `changelogs` whose rows expire. */
  readonly windowedChangelogs: readonly string[];
  /** The inputs whose tasks have stores, each with the changelogs of those. */
  readonly storedInputs: ReadonlyMap<string, readonly string[]>;
  readonly repartitionTopics: readonly string[];
  /** The stopped applications for which its final results wait. */
  readonly stoppedWriters: readonly string[];
  /** Undefined if the application publishes none, like Kafka Streams, and on Apache Kafka while no instance runs. */
  readonly description: ApplicationDescription | undefined;
}

/** Each needs a request. */
const applicationsMax = 1000;
const queriesTimeoutMs = 5000;
const concurrentRequestsMax = 50;

export const isSqlQuery = (applicationId: string): boolean => applicationId.startsWith("_samsa-sql-");

export async function fetchApplication(
  kafka: Kafka,
  applicationId: string,
  deadline: Deadline,
): Promise<ApplicationGroup> {
  const group = await describeStreamsGroup(kafka, applicationId, deadline);
  const parts = group?.topology?.subtopologies;
  if (group === undefined || parts == null)
    throw new KafkaError(
      "GROUP_ID_NOT_FOUND",
      `There is no streams group ${applicationId}. An application has one from its first start until its offsets expire; Kafka Streams needs group.protocol=streams.`,
    );
  const inputs = parts.flatMap(({ sourceTopics }) => sourceTopics);
  // The members name these topics, and Kafka Streams can use an input as a changelog.
  const internal = (topics: readonly { readonly name: string }[]): string[] =>
    topics.map(({ name }) => name).filter((name) => name.startsWith(`${applicationId}-`) && !inputs.includes(name));
  const changelogs = parts.flatMap((part) => part.stateChangelogTopics);
  const tags = group.members.flatMap(({ clientTags }) => clientTags);
  const text = group.description ?? tags.find(({ key }) => key === descriptionTagKey)?.value;
  return {
    applicationId,
    state: group.groupState,
    instances: new Set(group.members.map(({ processId }) => processId)).size,
    inputs,
    changelogs: internal(changelogs),
    windowedChangelogs: internal(
      changelogs.filter(({ topicConfigs }) =>
        topicConfigs.some(({ key, value }) => key === "cleanup.policy" && value.includes("delete")),
      ),
    ),
    storedInputs: new Map(
      parts
        .filter((part) => part.stateChangelogTopics.length > 0)
        .flatMap((part) => part.sourceTopics.map((topic) => [topic, internal(part.stateChangelogTopics)] as const)),
    ),
    repartitionTopics: internal(parts.flatMap((part) => part.repartitionSourceTopics)),
    stoppedWriters: [...new Set(tags.filter(({ key }) => key === stoppedWriterTagKey).map(({ value }) => value))],
    description: text === undefined ? undefined : decodeDescription(text),
  };
}

/** Omits SQL's queries, and the applications that the user may not describe. */
export async function fetchApplications(
  kafka: Kafka,
  deadline: Deadline,
  groupIds?: readonly string[],
): Promise<ApplicationGroup[]> {
  const all =
    groupIds ??
    (await kafka.admin().groups.list({ types: ["streams"], ...deadline.remaining })).map(({ groupId }) => groupId);
  return fetchPermitted(
    kafka,
    all.filter((id) => !isSqlQuery(id)),
    deadline,
  );
}

/** Returns what SQL's queries read and write, as far as the user may describe their groups. */
export async function fetchSqlQueries(
  kafka: Kafka,
): Promise<{ groupId: string; inputs: readonly string[]; outputs: string[] }[]> {
  const deadline = new Deadline(kafka.cluster.world.clock, queriesTimeoutMs);
  const groups = await kafka.admin().groups.list(deadline.remaining);
  const ids = groups.flatMap(({ groupId, type }) =>
    type.toLowerCase() === "streams" && isSqlQuery(groupId) ? groupId : [],
  );
  return (await fetchPermitted(kafka, ids, deadline)).map(({ applicationId, inputs, description }) => ({
    groupId: applicationId,
    inputs,
    outputs: description?.outputs.map(({ topic }) => topic) ?? [],
  }));
}

async function fetchPermitted(kafka: Kafka, ids: readonly string[], deadline: Deadline): Promise<ApplicationGroup[]> {
  const found = await mapConcurrently(ids.slice(0, applicationsMax), concurrentRequestsMax, (id) =>
    fetchApplication(kafka, id, deadline).catch((error: unknown) => {
      if (KafkaError.is(error) && /_AUTHORIZATION_FAILED$|^GROUP_ID_NOT_FOUND$/.test(error.code)) return [];
      throw error;
    }),
  );
  return found.flat();
}

/** Replaces the topics that the user may not describe. The brokers have checked only those of the group. */
export async function withoutHiddenTopics(kafka: Kafka, application: ApplicationGroup): Promise<ApplicationGroup> {
  const { description } = application;
  if (description === undefined) return application;
  const { steps, stores, outputs, globalTopics } = description;
  const names = [...globalTopics, ...outputs.map(({ topic }) => topic)];
  if (names.length === 0) return application;
  const visible = await permittedTopics(kafka, names, "DESCRIBE", { includeMissing: true });
  const hidden = names.filter((name) => !visible.has(name));
  const shown = (topic: string): string =>
    hidden.includes(topic) ? `hidden topic ${hidden.indexOf(topic) + 1}` : topic;
  const hiddenStores = stores.filter(({ topic = "" }) => hidden.includes(topic)).map(({ name }) => name);
  return {
    ...application,
    description: {
      ...description,
      steps: steps.map((step) => ({
        ...step,
        reads: step.reads.map(shown),
        writes: step.writes.map(shown),
        stores: step.stores.filter((name) => !hiddenStores.includes(name)),
      })),
      stores: stores.filter(({ name }) => !hiddenStores.includes(name)),
      outputs: outputs.map((output) => ({ ...output, topic: shown(output.topic) })),
      globalTopics: globalTopics.map(shown),
    },
  };
}
