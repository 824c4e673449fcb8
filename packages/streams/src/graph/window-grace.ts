/** When the windows of a table close. Their totals are final only after that. */
import { timeRuleOf, type WindowClosing } from "../operators/time-rule.ts";
import { stepsBefore, type Topology } from "./topology.ts";

/** Returns the steps with the windows that the rows of a step come from. */
export function windowStepsOf(topology: Topology, name: string): string[] {
  if (timeRuleOf(topology.operators.get(name))?.windows !== undefined) return [name];
  return stepsBefore(topology, name).flatMap((each) => windowStepsOf(topology, each));
}

/** Combines all windows that the rows of a step come from. Returns undefined if some rows come from no window. */
export function windowClosingOf(topology: Topology, name: string): WindowClosing | undefined {
  const own = timeRuleOf(topology.operators.get(name))?.windows;
  if (own !== undefined) return own;
  const before = stepsBefore(topology, name).map((each) => windowClosingOf(topology, each));
  const known = before.filter((each) => each !== undefined);
  if (known.length === 0 || known.length < before.length) return undefined;
  return {
    graceMs: Math.max(...known.map(({ graceMs }) => graceMs)),
    includesEnd: known.some(({ includesEnd }) => includesEnd),
    openFromMs: (closeMs) => Math.min(...known.map(({ openFromMs }) => openFromMs(closeMs))),
  };
}
