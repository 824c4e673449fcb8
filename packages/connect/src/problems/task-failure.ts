/** A failure whose cause has a code. The status of the task has that problem until the task runs again. */
import { createProblem, type Problem, type ProblemCode } from "@samsa/health/problems";

export class TaskFailure extends Error {
  override readonly name = "TaskFailure";
  readonly problem: Problem;

  constructor(code: ProblemCode, message: string) {
    super(message);
    this.problem = createProblem(code, "", message);
  }
}
