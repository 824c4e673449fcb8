/**
 * Encodes the steps that a view's owner has published. Another server asks for them when it cannot read the view's
 * progress topic (`last-steps.ts`).
 */

import { decodeViewProgress, encodeViewProgress, topicEndsOf } from "@samsa/client/internals";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import { tableFieldsOf } from "../../../engine/epochs/table-set-progress.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { EpochEnds } from "../../../engine/views/task/barriers.ts";
import type { DataSource } from "../../../language/sources/source.ts";

export interface PublishedSteps {
  readonly steps: TrackedView["steps"];
  /** The epochs that the owner remembers. */
  readonly epochs: readonly EpochEnds[];
  /** Set if the task can have moved without the owner's knowledge. */
  readonly isCutOff: boolean;
}

/** The encoded epochs contain only the topics behind `sources`, which the user may read. */
export async function encodePublishedSteps(
  view: TrackedView,
  afterStep: number,
  sources: readonly DataSource[],
  epochs: ServiceEpochs,
): Promise<string> {
  await view.lease.wait();
  if (!view.hasLastSteps || !view.isKnown || !view.isRead)
    throw new Error("This server does not have the last steps of the view.");
  const topics = new Set(sources.flatMap((source) => epochs.viewOf(source)?.allSourceTopics ?? []));
  return JSON.stringify({
    steps: view.steps.filter(({ step }) => step > afterStep).map(encodeViewProgress),
    epochs: (sources.length > 1 ? epochs.log.recent : []).map(({ number, clockMs, ends }) => ({
      number,
      clockMs,
      ends: Object.fromEntries([...topics].flatMap((topic) => (ends.has(topic) ? [[topic, ends.get(topic)]] : []))),
    })),
    isCutOff: view.isCutOff,
  });
}

/** Throws if the text has another form. */
export function decodePublishedSteps(text: string): PublishedSteps {
  const { steps, epochs, isCutOff } = JSON.parse(text);
  return {
    steps: (steps as string[]).map((value) => {
      const progress = decodeViewProgress(value);
      if (progress === undefined) throw new TypeError("a step is invalid");
      return { ...progress, ...tableFieldsOf(value), offset: wholeNumberOf(JSON.parse(value).offset) };
    }),
    epochs: (epochs as Record<keyof EpochEnds, object>[]).map(({ number, clockMs, ends }) => ({
      number: wholeNumberOf(number),
      clockMs: wholeNumberOf(clockMs),
      ends: topicEndsOf(ends),
    })),
    isCutOff: isCutOff === true,
  };
}

function wholeNumberOf(value: unknown): number {
  if (!Number.isSafeInteger(value)) throw new TypeError("a number is invalid");
  return value as number;
}
