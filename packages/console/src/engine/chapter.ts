/** What a chapter defines for the engine: a cluster, a scenario, and the user's actions. */
import type { SimulatedClusterOptions } from "@samsa/broker/simulated";
import type { MessageSnapshot } from "./frame.ts";
import type { SimulationEnvironment } from "./stage.ts";

export interface ChapterScenario<State> {
  /** The user's actions by name. If one rejects, its message is shown, and the run continues. */
  readonly actions: Readonly<Record<string, (argument: string) => Promise<void>>>;
  /** Plain data, created for each frame. */
  readonly state: () => State;
  /** Whether something is going on without the user. Otherwise time stops until the next action. */
  readonly isBusy?: () => boolean;
}

export interface TutorialChapter<State> {
  readonly cluster: SimulatedClusterOptions;
  /** Which messages are drawn; all by default. */
  readonly shows?: (message: MessageSnapshot) => boolean;
  /** Resolves when the scenario is set up. */
  readonly begin: (stage: SimulationEnvironment) => Promise<ChapterScenario<State>>;
}
