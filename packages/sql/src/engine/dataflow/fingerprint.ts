/**
 * A view is planned again from its text at each start, and its stores have rows by position. So its statement has the
 * fingerprint of the plan that writes them. It hashes the `name` of columns and the `text` of expressions. EXPLAIN shows
 * their `label` and the `text` of steps, which are no part of it.
 */
import { hash } from "node:crypto";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { Column, IndexOf, Scalar } from "../../language/postgresql/relations/scalar.ts";
import type { TimeIndex } from "./operators/operator.ts";
import type { DataflowStep, Signature } from "./steps.ts";

export function fingerprintOf({ root, key }: { readonly root: DataflowStep; readonly key: readonly number[] }): string {
  return hash("sha256", JSON.stringify([stepSignature(root, new Map()), key])).slice(0, 16);
}

/** A further use of a shared step is its number. */
function stepSignature(step: DataflowStep, numbers: Map<DataflowStep, number>): Signature {
  if (numbers.has(step)) return numbers.get(step);
  numbers.set(step, numbers.size);
  const inputs = step.inputs.map((input) => stepSignature(input, numbers));
  return [step.type === "operator" ? step.state?.kind : step.type, step.signature, inputs];
}

export function layoutSignature(layout: readonly Column[]): Signature {
  return layout.map(({ name, type }) => [name, formatSqlType(type)]);
}

export function scalarSignature({ text, inputs }: Scalar, indexOf: IndexOf): Signature {
  return [text, inputs.map(indexOf)];
}

export function timeSignature(time: TimeIndex | undefined): Signature {
  return time && [time.index, time.lagMs];
}
