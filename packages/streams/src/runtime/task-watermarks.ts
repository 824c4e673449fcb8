/**
 * The watermarks of a task's inputs and steps. A step has the smallest watermark of its parents' results.
 *
 * A watermark also advances while a partition is idle, which is only a guess. The *expiry time* travels the same way
 * without that guess, but stays at most `maxPauseMs` behind. A step that emits updates gets it instead of the watermark.
 *
 * Invariants: neither time goes back; a step gets a time only after all results that its parents had for it.
 */
import type { TimePlan } from "../graph/time-plan.ts";
import { parentStepNames, type TopologyStep } from "../graph/topology.ts";
import type { Operator } from "../operators/operator.ts";
import type { TimeRule } from "../operators/time-rule.ts";

/** The watermark of a step that no timed topic reaches. */
const untimedMs = Number.MAX_SAFE_INTEGER;

export interface WatermarkedTask {
  readonly maxPauseMs: number;
  readonly operatorOf: (step: string) => Operator | undefined;
  /** The time of a source topic before its first unfinished record. */
  readonly timeOf: (topic: string) => number;
  /** Whether the step has asynchronous work that belongs to no record, such as the result of a closed window. */
  readonly isWaiting: (step: string) => boolean;
}

interface Upstream {
  outputMs: number;
  outputExpiryMs: number;
}

interface Input extends Upstream {
  raisedMs: number;
  raisedExpiryMs: number;
}

interface StepWatermark extends Upstream {
  readonly name: string;
  readonly operator: Operator | undefined;
  readonly rule: TimeRule | undefined;
  readonly upstream: readonly Upstream[];
  /** The watermark, or the expiry time if the step emits updates. */
  ownMs: number;
  /** The last time that the operator was called with. */
  notifiedMs: number;
}

const unknown: Readonly<Upstream> = { outputMs: -1, outputExpiryMs: -1 };

export class TaskWatermarks {
  readonly #plan: TimePlan;
  readonly #task: WatermarkedTask;
  readonly #inputs = new Map<string, Input>();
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
      for (const topic of part.inputs) this.#inputs.set(topic, { ...unknown, raisedMs: -1, raisedExpiryMs: -1 });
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

  /** How far the expiry time of an input is behind its watermark. */
  pauseOf(topic: string): number {
    const input = this.#inputs.get(topic);
    if (input === undefined) return 0;
    return Math.max(input.outputMs, input.raisedMs) - Math.max(input.outputExpiryMs, input.raisedExpiryMs);
  }

  ofStep(name: string): number {
    const watermarkMs = this.#steps.get(name)?.ownMs ?? -1;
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
  raise(topic: string, watermarkMs: number, pauseMs: number = this.#task.maxPauseMs): boolean {
    const input = this.#inputs.get(topic);
    const expiryMs = watermarkMs - Math.min(pauseMs, this.#task.maxPauseMs);
    if (input === undefined || !this.#isNews(input, watermarkMs, expiryMs)) return false;
    input.raisedMs = Math.max(input.raisedMs, watermarkMs);
    input.raisedExpiryMs = Math.max(input.raisedExpiryMs, expiryMs);
    return true;
  }

  /** For a topic that lacks the task's partition, and so must hold no step back. */
  leaveOut(topic: string): void {
    this.raise(topic, untimedMs, 0);
  }

  #isNews(input: Input, watermarkMs: number, expiryMs: number): boolean {
    if (watermarkMs > Math.max(input.raisedMs, input.outputMs)) return true;
    return expiryMs > Math.max(input.raisedExpiryMs, input.outputExpiryMs);
  }

  /** Computes the watermarks after a restart. The first `advance` passes them to the operators. */
  start(): void {
    this.#readInputs();
    for (const step of this.#steps.values()) {
      step.ownMs = ownTimeOf(step);
      passOn(step);
    }
    for (const step of this.#steps.values()) Object.assign(step, unknown);
  }

  /** True while a watermark waits behind asynchronous work. */
  get isAdvancing(): boolean {
    return this.#remaining.length > 0;
  }

  advance(): void {
    while (this.isAdvancing || this.#readInputs()) {
      for (let step = this.#remaining.at(-1); step !== undefined; step = this.#remaining.at(-1)) {
        step.ownMs = ownTimeOf(step);
        if (step.ownMs > step.notifiedMs && step.ownMs !== untimedMs) {
          step.notifiedMs = step.ownMs;
          step.operator?.advanceWatermark?.(step.ownMs);
        }
        if (this.#task.isWaiting(step.name)) return;
        passOn(step);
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
      const expiryMs = Math.max(ownMs, input.raisedExpiryMs);
      if (watermarkMs <= input.outputMs && expiryMs <= input.outputExpiryMs) continue;
      input.outputMs = watermarkMs;
      input.outputExpiryMs = expiryMs;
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
    this.#steps.set(name, { name, operator, rule, upstream, ...unknown, ownMs: -1, notifiedMs: -1 });
  }
}

function smallestOf(upstream: readonly Upstream[]): number {
  let smallestMs = untimedMs;
  for (const { outputMs } of upstream) smallestMs = Math.min(smallestMs, outputMs);
  return smallestMs;
}

function smallestExpiryOf(upstream: readonly Upstream[]): number {
  let smallestMs = untimedMs;
  for (const { outputExpiryMs } of upstream) smallestMs = Math.min(smallestMs, outputExpiryMs);
  return smallestMs;
}

function ownTimeOf({ rule, upstream }: StepWatermark): number {
  return rule?.emitsUpdates ? smallestExpiryOf(upstream) : smallestOf(upstream);
}

function passOn(step: StepWatermark): void {
  step.outputMs = outputOf(step.rule, smallestOf(step.upstream));
  step.outputExpiryMs = outputOf(step.rule, smallestExpiryOf(step.upstream));
}

function outputOf(rule: TimeRule | undefined, inputMs: number): number {
  if (rule?.resultsFromMs === undefined || inputMs === untimedMs) return inputMs;
  return Math.max(-1, Math.min(inputMs, rule.resultsFromMs(inputMs)));
}
