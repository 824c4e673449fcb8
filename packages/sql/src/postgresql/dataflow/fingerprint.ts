/**
 * A view is planned again from its text at each start, and its stores have rows by position. So its statement has the
 * fingerprint of the plan that writes them. Texts for EXPLAIN are no part of it.
 */
import { hash } from "node:crypto";
import { formatSqlType } from "../../values/sql-type.ts";
import type { TimeIndex } from "../operators/operator.ts";
import type { Column, IndexOf, Scalar } from "../relations/scalar.ts";
import type { ViewDataflow } from "./build-dataflow.ts";
import type { DataflowStep, Signature } from "./steps.ts";

export function fingerprintOf({ root, key }: ViewDataflow): string {
  return hash("sha256", JSON.stringify([stepSignature(root), key])).slice(0, 16);
}

function stepSignature(step: DataflowStep): Signature {
  return [step.type === "operator" ? step.state?.kind : step.type, step.signature, step.inputs.map(stepSignature)];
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
