/** Reads the property TASKS of a materialized view: 1 makes a consistent view, and more a view in stages. */

import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { findOnlyProperty, wholeNumberOf, withDefaultProperties } from "../../language/sources/source-properties.ts";
import type { CreateView } from "../../language/statements/views.ts";
import { type Catalogue, upstreamNamesOf } from "./catalogue.ts";

/** Each stage has a topic with that many partitions. */
const tasksMax = 1000;

/** Returns undefined for a logged statement without TASKS, whose view runs in stages. */
export function declaredTasksOf({ properties }: CreateView): number | undefined {
  const property = findOnlyProperty(properties, "TASKS");
  if (property === undefined) return undefined;
  const tasks = wholeNumberOf(property, 1);
  if (tasks > tasksMax) throw new StatementError(property, `A view can have at most ${tasksMax} tasks.`);
  return tasks;
}

/** A new statement is logged with its one task, because a logged one without TASKS runs in stages. */
export function withDefaultTasks(create: CreateView): CreateView {
  const { at } = create.name;
  const tasks: WithClauseProperty = { at, name: { name: "TASKS", at }, value: { type: "number", digits: "1", at } };
  return { ...create, properties: withDefaultProperties(create.properties, [tasks]) };
}

/** Returns the sentence with which CREATE and DESCRIBE say whether the view is consistent. */
export function guaranteeOf(view: DataSource, catalogue: Catalogue): string {
  const inputs = upstreamNamesOf([view.name], catalogue).slice(1);
  const staged = [view, ...inputs.map((name) => catalogue.sources.get(name))].find(
    (each) => each?.view?.hasEpochs === false,
  );
  if (staged === undefined)
    return "The view is consistent: each of its states is its query's result at one epoch of its sources.";
  const cause = staged === view ? "it runs in stages" : `it reads ${staged.name}, which runs in stages`;
  return `The view is eventually consistent, because ${cause}: it is right once it has caught up.`;
}
