/** An application from outside: its steps, and from its committed offsets its lag, watermark and late records. */
import type { Kafka } from "@samsa/client";
import { type Deadline, eventTimeOfOffset, explainStoppedWriter } from "@samsa/client/internals";
import type { DescribedOutput, DescribedStep } from "../description/description.ts";
import { fetchApplication, withoutHiddenTopics } from "./application-group.ts";
import { describeOfflineTopics } from "./offline-topics.ts";
import { lookupRefusalOf, storesOf } from "./store-lookup.ts";

export interface InputProgress {
  /** In offsets; null if it is unknown. */
  readonly lag: number | null;
  /** The smallest, with the partition that has it. Null without watermarks; `timeMs` is -1 while it is unknown. */
  readonly watermark: { readonly timeMs: number; readonly topic: string; readonly partition: number } | null;
  readonly lateRecords: number;
}

export interface ApplicationStatus extends InputProgress {
  readonly applicationId: string;
  readonly state: string;
  readonly instances: number;
  readonly guarantee: string | null;
  readonly inputs: readonly (InputProgress & { readonly topic: string; readonly kind: string })[];
  readonly steps: readonly DescribedStep[];
  /** `refusal` is why it has no lookups. */
  readonly stores: readonly { readonly name: string; readonly topic: string | null; readonly refusal: string | null }[];
  readonly outputs: readonly Omit<DescribedOutput, "key">[];
  /** The topics that it cannot read or write now. */
  readonly warnings: readonly string[];
  /** Why the watermark stands still, or why steps or outputs are missing. */
  readonly notes: readonly string[];
}

const noDescription =
  "The steps and outputs are unknown. Applications describe them from Samsa 0.9 on, and Apache Kafka has them only while an instance runs.";

export async function fetchApplicationStatus(
  kafka: Kafka,
  applicationId: string,
  deadline: Deadline,
): Promise<ApplicationStatus> {
  const application = await withoutHiddenTopics(kafka, await fetchApplication(kafka, applicationId, deadline));
  const { state, instances, description } = application;
  const offsets = await kafka.admin().groups.offsets(applicationId, deadline.remaining);
  const progressOf = (topics: readonly string[]): InputProgress => {
    const own = offsets
      .filter(({ topic }) => topics.includes(topic))
      .map((each) => ({ ...each, ...eventTimeOfOffset(each.metadata) }));
    const marks = own.flatMap(({ watermarkMs: timeMs, topic, partition }) =>
      timeMs === undefined ? [] : { timeMs, topic, partition },
    );
    const isKnown = own.length > 0 && own.every(({ error }) => error === undefined);
    return {
      lag: isKnown ? own.reduce((sum, { lag = 0 }) => sum + lag, 0) : null,
      // A repartition topic only follows the input that holds it back.
      watermark:
        marks.toSorted((a, b) => a.timeMs - b.timeMs || topics.indexOf(a.topic) - topics.indexOf(b.topic))[0] ?? null,
      lateRecords: own.reduce((sum, { lateRecords }) => sum + lateRecords, 0),
    };
  };
  const inputs = [
    ...application.inputs.map((topic) => ({
      topic,
      kind: description === undefined ? "input" : description.tableTopics.includes(topic) ? "table" : "stream",
    })),
    ...(description?.globalTopics ?? []).map((topic) => ({ topic, kind: "global table" })),
    ...application.repartitionTopics.map((topic) => ({ topic, kind: "repartition" })),
  ];
  const outputs = (description?.outputs ?? []).map(({ topic, role }) => ({ topic, role }));
  const topics = [...application.changelogs, ...[...inputs, ...outputs].map(({ topic }) => topic)];
  return {
    applicationId,
    state,
    instances,
    guarantee: description?.guarantee ?? null,
    ...progressOf(inputs.map(({ topic }) => topic)),
    inputs: inputs.map((input) => ({ ...input, ...progressOf([input.topic]) })),
    steps: description?.steps ?? [],
    stores: storesOf(application).map((store) => ({
      name: store.name,
      topic: store.topic ?? null,
      refusal: lookupRefusalOf(store) ?? null,
    })),
    outputs,
    warnings: await describeOfflineTopics(kafka, topics, deadline),
    notes: [
      ...application.stoppedWriters.map(explainStoppedWriter),
      ...(description === undefined ? [noDescription] : []),
      ...(description?.steps.length === 0 ? ["The application has too many steps to describe them."] : []),
      ...(description?.hasComputedOutputs ? ["Topics that a function chooses are missing among the outputs."] : []),
    ],
  };
}
