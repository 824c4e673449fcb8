/**
 * The watermarks of a task's inputs and steps. A step has the smallest watermark of its parents' results.
 *
 * Invariants: no watermark goes back; a step gets one only after all results that its parents had for it.
 */
import type { TimePlan } from "../graph/time-plan.ts";
import { parentStepNames, type TopologyStep } from "../graph/topology.ts";
import type { Operator } from "../operators/operator.ts";
import type { TimeRule } from "../operators/time-rule.ts";

/** The watermark of a step that no timed topic reaches. */
const untimedMs = Number.MAX_SAFE_INTEGER;

export interface WatermarkedTask {
  readonly operatorOf: (step: string) => Operator | undefined;
  /** The time of a source topic before its first unfinished record. */
  readonly timeOf: (topic: string) => number;
  /** Whether the step has asynchronous work that belongs to no record, such as the result of a closed window. */
  readonly isWaiting: (step: string) => boolean;
}

interface Upstream {
  outputMs: number;
}

interface StepWatermark extends Upstream {
  readonly name: string;
  readonly operator: Operator | undefined;
  readonly rule: TimeRule | undefined;
  readonly upstream: readonly Upstream[];
  inputMs: number;
  /** The last watermark that the operator was called with. */
  notifiedMs: number;
}

export class TaskWatermarks {
  readonly #plan: TimePlan;
  readonly #task: WatermarkedTask;
  readonly #inputs = new Map<string, Upstream & { raisedMs: number }>();
  /** Parents come first. */
  readonly #steps = new Map<string, StepWatermark>();
  /** The sinks of each repartition topic, and the operators that can hold its watermark back. */
  readonly #outputs: { readonly topic: string; readonly sinks: Upstream[]; readonly holders: Operator[] }[] = [];
  /** The steps that the current watermarks of the inputs have not passed yet, the next one last. */
  #remaining: StepWatermark[] = [];

  constructor(plan: TimePlan, steps: readonly TopologyStep[], task: WatermarkedTask) {
    this.#plan = plan;
    this.#task = task;
    const names = new Set(steps.map(({ name }) => name));
    for (const part of plan.subTopologies.filter((each) => each.steps.some(({ name }) => names.has(name)))) {
      for (const topic of part.inputs) this.#inputs.set(topic, { outputMs: -1, raisedMs: -1 });
      const shared = plan.independentInputsOf(part);
      for (const step of part.steps) this.#addStep(step, part.steps, shared);
      const holders = part.steps.flatMap(({ name }) => task.operatorOf(name) ?? []);
      for (const topic of part.outputs) {
        const sinks = part.steps.filter((step) => plan.topicWrittenBy(step) === topic);
        this.#outputs.push({ topic, sinks: sinks.flatMap(({ name }) => this.#steps.get(name) ?? []), holders });
      }
    }
  }

  /** Returns undefined for an untimed topic. */
  ofInput(topic: string): number | undefined {
    const input = this.#inputs.get(topic);
    // A task can commit before it has started, and must keep its restored watermark then.
    return input && Math.max(input.outputMs, input.raisedMs);
  }

  ofStep(name: string): number {
    const watermarkMs = this.#steps.get(name)?.inputMs ?? -1;
    return watermarkMs === untimedMs ? -1 : watermarkMs;
  }

  /** The watermark behind the records that were written to each repartition topic. */
  ofOutputs(): Map<string, number> {
    const all = new Map<string, number>();
    for (const { topic, sinks, holders } of this.#outputs) {
      const holds = holders.map(({ watermarkHoldMs = untimedMs }) => watermarkHoldMs);
      all.set(topic, Math.max(-1, Math.min(smallestOf(sinks), all.get(topic) ?? untimedMs, ...holds)));
    }
    return all;
  }

  /** Sets a watermark that does not come from the topic's own records. Returns false if it already has that. */
  raise(topic: string, watermarkMs: number): boolean {
    const input = this.#inputs.get(topic);
    if (input === undefined || watermarkMs <= Math.max(input.raisedMs, input.outputMs)) return false;
    input.raisedMs = watermarkMs;
    return true;
  }

  /** For a topic that lacks the task's partition, and so must hold no step back. */
  leaveOut(topic: string): void {
    this.raise(topic, untimedMs);
  }

  /** Computes the watermarks after a restart. The first `advance` passes them to the operators. */
  start(): void {
    this.#readInputs();
    for (const step of this.#steps.values()) {
      step.inputMs = smallestOf(step.upstream);
      step.outputMs = outputOf(step);
    }
    for (const step of this.#steps.values()) step.outputMs = -1;
  }

  /** True while a watermark waits behind asynchronous work. */
  get isAdvancing(): boolean {
    return this.#remaining.length > 0;
  }

  advance(): void {
    while (this.isAdvancing || this.#readInputs()) {
      for (let step = this.#remaining.at(-1); step !== undefined; step = this.#remaining.at(-1)) {
        step.inputMs = smallestOf(step.upstream);
        if (step.inputMs > step.notifiedMs && step.inputMs !== untimedMs) {
          step.notifiedMs = step.inputMs;
          step.operator?.advanceWatermark?.(step.inputMs);
        }
        if (this.#task.isWaiting(step.name)) return;
        step.outputMs = outputOf(step);
        this.#remaining.pop();
      }
      for (const { operator, notifiedMs } of this.#steps.values()) operator?.expireState?.(notifiedMs);
    }
  }

  /** Returns true if an input has advanced. */
  #readInputs(): boolean {
    for (const [topic, input] of this.#inputs) {
      const ownMs = this.#plan.repartitionTopics.has(topic) ? -1 : this.#task.timeOf(topic);
      const watermarkMs = Math.max(ownMs, input.raisedMs);
      if (watermarkMs <= input.outputMs) continue;
      input.outputMs = watermarkMs;
      this.#remaining = [...this.#steps.values()].reverse();
    }
    return this.isAdvancing;
  }

  #addStep(step: TopologyStep, all: readonly TopologyStep[], sharedTopics: readonly string[]): void {
    const { name } = step;
    const { rules, resolve } = this.#plan;
    const rule = rules.get(name);
    const group = rule === undefined ? [step] : all.filter((each) => rules.get(each.name)?.group === rule.group);
    const upstream: Upstream[] =
      step.kind === "source"
        ? [...step.topics.map(resolve), ...sharedTopics].flatMap((topic) => this.#inputs.get(topic) ?? [])
        : group.flatMap(parentStepNames).flatMap((parent) => this.#steps.get(parent) ?? []);
    const operator = this.#task.operatorOf(name);
    this.#steps.set(name, { name, operator, rule, upstream, inputMs: -1, outputMs: -1, notifiedMs: -1 });
  }
}

function smallestOf(upstream: readonly Upstream[]): number {
  let smallestMs = untimedMs;
  for (const { outputMs } of upstream) smallestMs = Math.min(smallestMs, outputMs);
  return smallestMs;
}

function outputOf({ rule, inputMs }: StepWatermark): number {
  if (rule?.resultsFromMs === undefined || inputMs === untimedMs) return inputMs;
  return Math.max(-1, Math.min(inputMs, rule.resultsFromMs(inputMs)));
}
