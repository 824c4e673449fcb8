/**
 * Finds the running view or stored table that a live query reads, checks that it still runs, and says how current it
 * is.
 */
import type { ViewProgress } from "@samsa/client/internals";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import { type DataSource, kindInWords } from "../../language/sources/source.ts";

/** Subscribers without changes learn this often how current they are. */
export const progressIntervalMs = 1000;

/** Throws unless the server runs the version of the view that a plan has. A table's copy can have other columns. */
export function viewOf(source: DataSource, epochs: ServiceEpochs): TrackedView {
  const view = epochs.viewOf(source);
  if (view && (source.stored || JSON.stringify(view.running.target.columns) === JSON.stringify(source.columns)))
    return view;
  throw new Error(`The ${kindInWords(source)} ${source.name} is starting on this server.`);
}

/** Throws unless the server still has this version of the view. */
export function requireCurrent(view: TrackedView, epochs: ServiceEpochs): void {
  const { target } = view.running;
  if (epochs.views.get(view.topic) !== view)
    throw new Error(`The ${kindInWords(target)} ${target.name} was replaced or dropped, or this server is stopping.`);
}

export function completeMsOf(view: TrackedView, { step, completeMs }: ViewProgress): number {
  const ofStep = Math.max(completeMs, (view.steps.at(-1)?.step === step && view.completeMs) || 0);
  // A view in stages that feeds this view can be further behind.
  return Math.min(ofStep, view.running.completeness.lastCompleteMs);
}
