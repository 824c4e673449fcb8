/** What a chapter defines for its figure: the speed of time, the scene, and the tasks. */
import type { SimulationFrame } from "../../../engine/index.ts";

/** The operations of a figure for its scene and tasks. */
export interface TutorialFigureControls<State> {
  /** Runs one of the chapter's actions at the shown time. */
  act(name: string, argument?: string): void;
  /** Calls `show` for each frame, and for each redraw while time passes. */
  whenShown(show: (frame: SimulationFrame<State>, nowMs: number) => void): void;
}

export interface TutorialExercise {
  /** The name with which the chapter's engine marks the task as done. */
  readonly name: string;
  /** Short enough for one line. */
  readonly title: string;
  /** What to do, in a sentence or two. */
  readonly text?: string;
  /** The task breaks something on purpose. */
  readonly isBreak?: boolean;
  /** Comes before the controls. */
  readonly guess?: QuizQuestion;
  /** Buttons and fields, directly below the title. */
  readonly controls: readonly HTMLElement[];
}

/** A question that the user answers before it happens. */
export interface QuizQuestion {
  readonly question: string;
  /** The possible answers, by the outcome that the chapter's engine reports. */
  readonly answers: Readonly<Record<string, string>>;
}

export interface TutorialFigureDefinition<State> {
  /** Virtual milliseconds for each real second while messages travel. Each takes 40 to 60; 45 by default. */
  readonly pace?: number;
  /** The same while there is no message to watch; 200 by default. */
  readonly idlePace?: number;
  readonly scene: (figure: TutorialFigureControls<State>) => HTMLElement;
  readonly tasks: (figure: TutorialFigureControls<State>) => readonly TutorialExercise[];
}
