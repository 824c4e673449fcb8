/** What a rebuild of an application would do. It changes nothing. */
import { type Kafka, KafkaError } from "@samsa/client";
import { type Deadline, readRanges } from "@samsa/client/internals";
import type { DescribedStep } from "../description/description.ts";
import { deciderStepNames } from "../event-sourcing/topics.ts";
import { changelogTopicName } from "../graph/internal-topics.ts";
import { type ApplicationGroup, isSqlQuery } from "./application-group.ts";
import type { RebuildInput, RebuildPlan, RebuildStart } from "./rebuild-plan.ts";

export async function planRebuild(
  kafka: Kafka,
  application: ApplicationGroup,
  start: RebuildStart,
  deadline: Deadline,
): Promise<RebuildPlan> {
  checkRebuildable(application);
  const { applicationId, instances, description, changelogs, repartitionTopics } = application;
  const { fromMs, fromStart = [], fromEnd = [] } = start;
  for (const topic of [...fromStart, ...fromEnd]) {
    if (!application.inputs.includes(topic))
      throw new KafkaError(
        "BAD_OPTION",
        `${topic} is not an input of ${applicationId}: ${application.inputs.join(", ")}.`,
      );
    if (fromStart.includes(topic) && fromEnd.includes(topic))
      throw new KafkaError("BAD_OPTION", `${topic} cannot be read both from its start and from its end.`);
  }
  const planned = await Promise.all(
    application.inputs.map((topic) => planInput(kafka, application, topic, start, deadline)),
  );
  const warnings = planned.flatMap((each) => each.warnings);
  if (fromMs !== undefined && changelogs.length > 0)
    warnings.push("The stores start empty, so totals and windows will lack the records before that time.");
  if (description === undefined)
    warnings.push(
      "The application's steps are unknown. It will write all of its outputs again. With --from, name its tables with --from-start. Name the inputs that it writes itself with --from-end.",
    );
  if (description?.hasWatermarks === false && application.windowedChangelogs.length > 0 && repartitionTopics.length > 0)
    warnings.push(
      "The application has run without watermarks, so its windows can drop records of a backlog as late. Start it without { watermarks: false }.",
    );
  if (description?.hasComputedOutputs) warnings.push("Topics that a function chooses will also be written again.");
  return {
    applicationId,
    instances,
    inputs: planned.flatMap(({ input }) => input ?? []),
    deletedTopics: [...changelogs, ...repartitionTopics],
    outputs: description?.outputs.map(({ topic }) => topic) ?? [],
    warnings,
  };
}

function checkRebuildable({ applicationId, inputs, changelogs }: ApplicationGroup): void {
  if (isSqlQuery(applicationId))
    throw new KafkaError("BAD_OPTION", `${applicationId} is a query of SQL. DROP its result and create it again.`);
  const decider = inputs
    .flatMap((topic) => /^(.+)-commands$/.exec(topic)?.[1] ?? [])
    .find((name) => changelogs.includes(changelogTopicName(applicationId, deciderStepNames(name).responseStore)));
  if (decider !== undefined)
    throw new KafkaError(
      "BAD_OPTION",
      `${applicationId} runs the decider ${decider}, so a rebuild would execute its commands again and store their events twice. A new { version } computes its states from the events. Move projections to an application of their own, which can be rebuilt.`,
    );
}

async function planInput(
  kafka: Kafka,
  { applicationId, description }: ApplicationGroup,
  topic: string,
  { fromMs, fromStart, fromEnd }: RebuildStart,
  deadline: Deadline,
): Promise<{ readonly input?: RebuildInput; readonly warnings: readonly string[] }> {
  const partitions = await readRanges(kafka.admin(), topic, deadline.remaining);
  if (partitions.length === 0)
    return { warnings: [`The input ${topic} no longer exists, so what the stores have from it is lost.`] };
  const { steps = [], tableTopics = [], outputs = [] } = description ?? {};
  const isOutput = outputs.some((output) => output.topic === topic);
  const isIntermediate = isOutput && steps.length > 0 && !leadsToItself(topic, steps);
  const usual = tableTopics.includes(topic)
    ? "start"
    : isIntermediate
      ? "end"
      : fromMs === undefined
        ? "start"
        : "time";
  const from = fromStart?.includes(topic) ? "start" : fromEnd?.includes(topic) ? "end" : usual;
  const goal = ({ start: { to: "earliest" }, end: { to: "latest" }, time: { time: fromMs ?? 0 } } as const)[from];
  const outcomes = await kafka.admin().groups.planOffsets(applicationId, goal, { partitions, ...deadline.remaining });
  const planned = outcomes.map((outcome) => {
    if (outcome.error !== undefined) throw outcome.error;
    return outcome;
  });
  const deleted = planned.reduce((sum, { offset, startOffset }) => sum + (offset === startOffset ? startOffset : 0), 0);
  const warnings: string[] = [];
  if (isOutput && from === "end")
    warnings.push(
      `The application fills ${topic} itself, so its present records are skipped, also those of other producers.`,
    );
  else if (isOutput)
    warnings.push(`The application reads its own output ${topic}, so it will also read its earlier results.`);
  if (from !== "end" && deleted > 0)
    warnings.push(`${topic} has deleted its first ${deleted} records, so the new results will lack them.`);
  const records = planned.reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0);
  const offsets = planned.map(({ partition, offset }) => ({ topic, partition, offset }));
  return { input: { topic, from, records, offsets }, warnings };
}

/** The first records of such a loop come from other producers. */
function leadsToItself(topic: string, steps: readonly DescribedStep[]): boolean {
  const reached = new Set(steps.filter(({ reads }) => reads.includes(topic)));
  // The set grows during the iteration.
  for (const step of reached) {
    if (step.writes.includes(topic)) return true;
    for (const next of steps)
      if (next.parents.some((index) => steps[index] === step) || next.reads.some((each) => step.writes.includes(each)))
        reached.add(next);
  }
  return false;
}
