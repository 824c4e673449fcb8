/** Runs the steps that have gone longest without passing, as long as their recorded times fit. */
import { hasPassed, type StepResult } from "../steps.ts";
import { longestWithoutPassFirst, type Passes } from "./passes.ts";
import type { RotatedStep } from "./rotated-steps.ts";

interface Rotation {
  readonly steps: readonly RotatedStep[];
  readonly passes: Passes;
  readonly seed: number;
  readonly concurrency: number;
  secondsLeft(): number;
  secondsOf(step: RotatedStep): number;
  run(step: RotatedStep): Promise<StepResult>;
  /** Called at once, because an interrupted run has no outcome. */
  onFailed(result: StepResult, repeat: string): void;
}

interface Outcome {
  readonly results: readonly StepResult[];
  /** A command for each failure, with the seed. */
  readonly repeats: readonly string[];
}

/** A step that has started may finish, also after the time is up. */
export async function rotate(rotation: Rotation): Promise<Outcome> {
  const { seed, concurrency } = rotation;
  const results: StepResult[] = [];
  const repeats: string[] = [];
  const waiting = longestWithoutPassFirst(rotation.steps, rotation.passes).values();
  const work = async (): Promise<void> => {
    for (const step of waiting) {
      if (rotation.secondsOf(step) > rotation.secondsLeft()) continue;
      const result = await rotation.run({ ...step, environment: { ...step.environment, SAMSA_FIRST_SEED: `${seed}` } });
      results.push(result);
      if (!hasPassed(result.status)) {
        const repeat = `SAMSA_FIRST_SEED=${seed} ${step.command}`;
        repeats.push(repeat);
        rotation.onFailed(result, repeat);
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return { results, repeats };
}
