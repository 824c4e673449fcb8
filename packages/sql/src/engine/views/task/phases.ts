/** The phases of a view's step, and the order in which they follow. */
import assert from "node:assert";
import type { Barrier } from "./barriers.ts";

export type Phase =
  | { readonly name: "published" }
  /** `barrier` is undefined after a restart, or when the inputs were read beyond the last barrier. */
  | { readonly name: "reading"; readonly barrier: Barrier | undefined }
  | { readonly name: "publishing"; readonly barrier: Barrier; readonly afterKey: string };

export function assertFollows(before: Phase, after: Phase): void {
  if (!follows(before, after)) assert.fail(`a view cannot go from ${describe(before)} to ${describe(after)}`);
}

function follows(before: Phase, after: Phase): boolean {
  switch (after.name) {
    case "reading":
      // Further input would change rows that the step has published.
      if (before.name === "publishing" && before.afterKey !== "") return false;
      return (
        before.name === "published" ||
        (after.barrier?.epoch ?? Number.POSITIVE_INFINITY) >= (before.barrier?.epoch ?? 0)
      );
    case "publishing":
      if (before.name === "published" || before.barrier !== after.barrier) return false;
      return before.name === "reading" ? after.afterKey === "" : after.afterKey >= before.afterKey;
    case "published":
      return before.name === "publishing";
  }
}

function describe(phase: Phase): string {
  return phase.name === "published" || phase.barrier === undefined
    ? phase.name
    : `${phase.name} epoch ${phase.barrier.epoch}`;
}
