/** The connected steps of one task, and the context that they use. An error names the step that has thrown it. */

import { KafkaError } from "@samsa/client";
import { createRecordOrigin, createTypeHeaderAppender, Deadline, stateTypeOf } from "@samsa/client/internals";
import { type Clock, type Logger, messageOf } from "@samsa/env";
import { requireSynchronous } from "../checks/synchronous.ts";
import { isCacheable } from "../graph/cache-plan.ts";
import { isRegrouped } from "../graph/downstream-stores.ts";
import { resolveTopicName } from "../graph/internal-topics.ts";
import type { TimePlan } from "../graph/time-plan.ts";
import { parentStepNames, type TopicNameExtractor, type Topology, type TopologyStep } from "../graph/topology.ts";
import { type Operator, type OperatorContext, OperatorStartError, type Origin } from "../operators/operator.ts";
import type { WaitingSteps } from "../operators/waiting-steps.ts";
import { deserializeValue, serializeValue } from "../records/record-bytes.ts";
import type { RecordTypes, StreamRecord } from "../records/stream-record.ts";
import type { TopicRecord } from "../records/topic-record.ts";
import { WritersHeader, writersOf } from "../records/writers-header.ts";
import { inputHeaderOf } from "./input-times.ts";
import { originalHeadersOf } from "./original-records.ts";
import { RecordEffects } from "./record-effects.ts";
import { StepError } from "./step-error.ts";
import { TaskCache, type TaskCacheContext } from "./task-cache.ts";
import { TaskStores, type TaskStoresContext } from "./task-stores.ts";

export interface TaskTopologyContext extends TaskStoresContext, TaskCacheContext {
  readonly logger: Logger;
  readonly clock: Clock;
  /** See `OperatorContext`. */
  readonly drainMsGoal?: number;
  readonly waitingSteps?: WaitingSteps;
  /** How often steps check for results that are due; once a second by default. */
  readonly emitIntervalMs?: number;
  /** Called when a processor requests an early commit. */
  readonly requestCommit: OperatorContext["requestCommit"];
  /** Required with watermarks. */
  readonly timePlan?: TimePlan;
  /** Called for a result that fails in a watermark's advance or a cache's flush. Throws if the application must end. */
  readonly handleFailure?: (error: StepError) => void;
  /** Whether the application's results can be in another order than its input; undefined in the test driver. */
  readonly mixesRecords?: boolean;
  /** Undefined if results need no limit. */
  readonly outputRoom?: OperatorContext["outputRoom"];
}

/** The parts of the task that its steps can see. */
export interface OperatorTaskContext {
  /** The current record; undefined while a timer runs. */
  readonly record: TopicRecord | undefined;
  readonly streamTimeMs: number;
  readonly watermarkOf: (step: string) => number;
  readonly reportLate: (step: string, reason: string) => void;
  readonly every: OperatorContext["every"];
  readonly hold: (step: string) => ReturnType<OperatorContext["hold"]>;
  readonly defer: (step: string, work: () => void) => void;
  readonly withoutRecord: (work: () => void) => void;
  readonly bindRecord: OperatorContext["bindRecord"];
  readonly processorTimesMs: OperatorContext["processorTimesMs"];
}

type Process = (record: StreamRecord) => void;
type Headers = StreamRecord["headers"];

/** The time limit for closing the steps, because the next owner of the task waits for it. */
const closeMsMax = 30_000;

export class TaskTopology {
  /** Undefined if no step uses the record cache. */
  cache: TaskCache | undefined;
  readonly #topology: Topology;
  readonly #context: TaskTopologyContext;
  readonly #task: OperatorTaskContext;
  /** Undefined if no record can become a dead letter. */
  readonly #effects: RecordEffects | undefined;
  readonly #stores: TaskStores;
  readonly #storeNames: ReadonlySet<string>;
  /** The function that processes the records of each step, by the step's name. */
  readonly #processes = new Map<string, Process>();
  /** Each operator comes after its parents. */
  readonly #operators: { readonly name: string; readonly operator: Operator }[] = [];
  /** The origin of the forwarded record, if it was buffered before. */
  #heldOrigin: Origin | undefined;
  /** True while a result is forwarded that cannot be late. */
  #isOnTime = false;
  #isAdvancing = false;
  /** After it nothing is committed, because that would lose what the step has taken from its buffer. */
  #commitFailure: Error | undefined;
  /** The steps that have logged a record without a timestamp. Both sides of a join have the same label. */
  readonly #warnedLabels = new Set<string>();
  /** The operators that can be full. */
  readonly #bounded: readonly Operator[];
  readonly #flushing: readonly { readonly name: string; readonly operator: Operator }[];

  /** In `steps`, each step comes after its parents. */
  constructor(
    topology: Topology,
    steps: readonly TopologyStep[],
    context: TaskTopologyContext,
    task: OperatorTaskContext,
  ) {
    this.#topology = topology;
    this.#context = context;
    this.#task = task;
    this.#effects = context.stopsAtBadRecord === false ? new RecordEffects(topology, task) : undefined;
    this.#stores = new TaskStores(topology, context, task, this.#effects);
    this.#storeNames = new Set(steps.flatMap((step) => (step.kind === "processor" ? step.stores : [])));
    for (const step of steps.toReversed()) {
      const children = steps.filter((child) => parentStepNames(child).includes(step.name)).map(({ name }) => name);
      this.#processes.set(step.name, this.#processOf(step, children));
    }
    this.#flushing = this.#operators.filter(({ operator }) => operator.flush !== undefined);
    this.#bounded = this.#operators.map(({ operator }) => operator).filter(({ isFull }) => isFull !== undefined);
  }

  /** Returns undefined if no step uses the store. */
  store(name: string): unknown {
    return this.#storeNames.has(name) ? this.#stores.get(name) : undefined;
  }

  get areFull(): boolean {
    for (const operator of this.#bounded) if (operator.isFull) return true;
    return false;
  }

  /** Without all of its steps the task cannot work. So an error here is no StepError, which could be skipped. */
  start(): void {
    for (const { name, operator } of this.#operators) {
      try {
        operator.start?.();
      } catch (error) {
        throw failure(this.#topology.labels.of(name), "start", error);
      }
    }
  }

  flush(): void {
    for (const { name, operator } of this.#flushing) this.inStep(name, () => operator.flush?.());
  }

  operatorOf(step: string): Operator | undefined {
    return this.#operators.find(({ name }) => name === step)?.operator;
  }

  get buffersUntilCommit(): boolean {
    return this.#operators.some(({ operator }) => operator.beforeCommit !== undefined);
  }

  advance(watermarks: { advance(): void }): void {
    if (this.#commitFailure !== undefined) throw this.#commitFailure;
    this.#isAdvancing = true;
    try {
      watermarks.advance();
    } catch (error) {
      this.#commitFailure = failure("the watermark", "advance", error);
      throw this.#commitFailure;
    } finally {
      this.#isAdvancing = false;
    }
  }

  beforeCommit(): void {
    if (this.#commitFailure !== undefined) throw this.#commitFailure;
    for (const { name, operator } of this.#operators) {
      try {
        operator.beforeCommit?.();
      } catch (error) {
        this.#commitFailure = failure(name, "commit", error);
        throw this.#commitFailure;
      }
    }
    this.cache?.flush();
    this.flush();
  }

  /** A failed row belongs to no record. If it ends the application, the rows after it are lost, so no commit may follow. */
  #flushCachedRow(step: string, flush: () => void): void {
    try {
      try {
        this.#task.withoutRecord(() => this.inStep(step, flush));
      } catch (error) {
        if (!(error instanceof StepError) || this.#context.handleFailure === undefined) throw error;
        error.message = `${error.label} failed for a cached result: ${messageOf(error.cause)}`;
        this.#context.handleFailure(error);
      }
    } catch (error) {
      this.#commitFailure = failure(this.#topology.labels.of(step), "flush its cache", error);
      throw this.#commitFailure;
    }
  }

  /** Closes all steps, even if one throws. */
  async close(): Promise<void> {
    const closings = this.#operators.map(async ({ name, operator }) => {
      try {
        const closing = Promise.resolve(operator.close?.());
        await new Deadline(this.#context.clock, closeMsMax).within(closing, "it did not end");
      } catch (error) {
        throw failure(this.#topology.labels.of(name), "close", error);
      }
    });
    const outcomes = await Promise.allSettled(closings);
    this.#stores.close();
    for (const closing of outcomes) if (closing.status === "rejected") throw closing.reason;
  }

  /** Returns the function that processes the records of a source's topics. */
  sourceProcess(source: string): (record: TopicRecord) => void {
    const process = this.#processNamed(source);
    const types = this.typesOf(source);
    return ({ topic, key, value, timestamp, headers }) => {
      try {
        const ofKey = createRecordOrigin(types.key as never, "key", { headers });
        const ofValue = createRecordOrigin(types.value as never, "value", { headers });
        process({
          key: key === null ? null : deserializeValue(types.key, key, () => `a key of the topic ${topic}`, ofKey),
          value:
            value === null
              ? null
              : deserializeValue(types.value, value, () => `a value of the topic ${topic}`, ofValue),
          timestamp,
          headers,
        });
      } catch (error) {
        throw this.#errorIn(source, error);
      }
    };
  }

  /** Runs `work` and throws its errors as StepErrors of this step. */
  inStep(name: string, work: () => void): void {
    try {
      work();
    } catch (error) {
      throw this.#errorIn(name, error);
    }
  }

  #processOf(step: TopologyStep, children: readonly string[]): Process {
    const processes = new Map(children.map((child) => [child, this.#processNamed(child)]));
    switch (step.kind) {
      case "source":
        return toAll(processes);
      case "sink":
        return this.#sinkProcess(step.name, step.topic);
      case "global":
        throw new Error(`${step.name} is a global source, which cannot run in a task`);
      case "processor": {
        const process = this.#operatorProcess(step.name, processes);
        const needsTime = step.stores.some((name) => this.#topology.stores.get(name)?.isOrderedByTime);
        return needsTime ? this.#withDefaultTimestamp(step.name, process) : process;
      }
    }
  }

  /** A record without a timestamp has -1. Its producer usually sets none at all, so only the first one is logged. */
  #withDefaultTimestamp(step: string, process: Process): Process {
    const label = this.#topology.labels.of(step);
    return (record) => {
      if (record.timestamp >= 0) return process(record);
      if (!this.#warnedLabels.has(label))
        this.#context.logger.warn(`${label} uses the time 0 for records without a timestamp`);
      this.#warnedLabels.add(label);
      process({ ...record, timestamp: 0 });
    };
  }

  #operatorProcess(name: string, children: ReadonlyMap<string, Process>): Process {
    const create = found(this.#topology.operators.get(name), name);
    const operator = create(this.#operatorContext(name, children));
    this.#operators.unshift({ name, operator });
    return (record) => {
      try {
        operator.process(record);
      } catch (error) {
        throw this.#errorIn(name, error);
      }
    };
  }

  #operatorContext(step: string, children: ReadonlyMap<string, Process>): OperatorContext {
    const { partition, clock, drainMsGoal = Number.POSITIVE_INFINITY, emitIntervalMs = 1000 } = this.#context;
    const { logger, requestCommit, outputRoom = () => undefined } = this.#context;
    const task = this.#task;
    const steps = this;
    const hasWatermarks = this.#topology.watermarks !== undefined;
    const forward = toAll(children);
    return {
      partition,
      clock,
      logger,
      drainMsGoal,
      noteCall: (waits) => this.#context.waitingSteps?.note(step, waits),
      hasStrictGrace: hasWatermarks && this.#topology.hasStrictGrace,
      emitIntervalMs,
      get origin() {
        return steps.#heldOrigin ?? task.record;
      },
      get streamTimeMs() {
        return task.streamTimeMs;
      },
      hasWatermarks,
      isRegrouped: () => isRegrouped(this.#topology, step),
      get watermarkMs() {
        return task.watermarkOf(step);
      },
      get inputTimeMs() {
        return steps.#inputTimeMs;
      },
      get nowMs() {
        return clock.nowMs();
      },
      forward,
      forwardFrom: (origin, record) => this.#forwardFrom(origin, record, forward),
      forwardOnTime: hasWatermarks ? (record) => this.#runOnTime(() => forward(record)) : forward,
      emitResult: (emit) => this.#emitResult(step, emit),
      forwardTo(child, record) {
        const process = children.get(child);
        if (process === undefined) throw new KafkaError("BAD_OPTION", `${step} has no child step ${child}`);
        process(record);
      },
      task,
      forwardToSink: (sink, record) => this.#processNamed(sink)(record),
      store: (name) => this.#stores.get(name),
      cache: (store, create, forwardsUpdates = true) => {
        const { cacheBytes } = this.#topology;
        if (cacheBytes === 0 || !isCacheable(this.#topology, step, store, forwardsUpdates)) return undefined;
        this.cache ??= new TaskCache(cacheBytes, this.#context);
        return this.cache.open(
          step,
          store,
          create,
          (flush) => this.#flushCachedRow(step, flush),
          this.#effects?.ofStore(store),
        );
      },
      print: (text, label = step) => logger.info(`[${label}]: ${text}`),
      skip: (reason) => logger.warn(`${this.#topology.labels.of(step)} skips a record: ${reason}`),
      reportLate: (reason) => task.reportLate(this.#topology.labels.of(step), reason),
      every: (timer) => task.every({ ...timer, run: (timeMs) => this.inStep(step, () => timer.run(timeMs)) }),
      hold: () => this.#hold(step),
      defer: (work) => task.defer(step, work),
      bindRecord: task.bindRecord,
      outputRoom,
      requestCommit,
      processorTimesMs: task.processorTimesMs,
    };
  }

  get #inputTimeMs(): number {
    return this.#isOnTime ? -1 : (this.#task.record?.inputTimeMs ?? -1);
  }

  #runOnTime(work: () => void): void {
    const before = this.#isOnTime;
    this.#isOnTime = true;
    try {
      work();
    } finally {
      this.#isOnTime = before;
    }
  }

  #hold(step: string): ReturnType<OperatorContext["hold"]> {
    const end = this.#task.hold(step);
    return this.#isOnTime ? (resume) => end(() => this.#runOnTime(resume)) : end;
  }

  #emitResult(step: string, emit: () => void): void {
    const isAdvancing = this.#isAdvancing;
    // Only the outermost result handles an error.
    this.#isAdvancing = false;
    try {
      emit();
    } catch (error) {
      const failed = this.#errorIn(step, error);
      if (!isAdvancing || !(failed instanceof StepError) || this.#context.handleFailure === undefined) throw failed;
      this.#context.handleFailure(failed);
    } finally {
      this.#isAdvancing = isAdvancing;
    }
  }

  #withInputHeader(sink: string, { timestamp, headers }: StreamRecord): StreamRecord["headers"] {
    const { record } = this.#task;
    if (record === undefined) return headers;
    const { watermarks, keepsOriginals } = this.#topology;
    const isLateAt = (timeMs: number): boolean =>
      this.#context.timePlan?.isLate(Math.max(0, timestamp), timeMs) === true;
    // No later task has a watermark beyond that of the sink when it reads the record.
    const needsOriginal =
      keepsOriginals && (!watermarks || isLateAt(Math.max(this.#inputTimeMs, this.#task.watermarkOf(sink))));
    const kept = needsOriginal ? [...headers, ...originalHeadersOf(record)] : headers;
    return watermarks && isLateAt(this.#inputTimeMs) ? [...kept, inputHeaderOf(record)] : kept;
  }

  #forwardFrom(origin: Origin, record: StreamRecord, forward: Process): void {
    const before = this.#heldOrigin;
    this.#heldOrigin = origin;
    try {
      forward(record);
    } finally {
      this.#heldOrigin = before;
    }
  }

  #sinkProcess(name: string, to: string | TopicNameExtractor): Process {
    const types = this.typesOf(name);
    const fixedTopic =
      typeof to === "string" ? resolveTopicName(this.#topology, this.#context.applicationId, to) : undefined;
    const isTimed =
      this.#context.timePlan?.domains.flat().some((topic) => topic === fixedTopic) &&
      this.#topology.repartitionTopics.has(to as string);
    const noteEffect = this.#effects?.ofSink(name);
    const partitionOf = this.#topology.partitioners.get(name);
    const completeHeaders = createTypeHeaderAppender<StreamRecord["headers"]>(types as never);
    const isRepartition = typeof to === "string" && this.#topology.repartitionTopics.has(to);
    const addWriter = isRepartition ? undefined : this.#writerAdderOf(fixedTopic);
    const valueType = isRepartition ? stateTypeOf(types.value) : types.value;
    return (record) => {
      const { key, value, timestamp, headers } = record;
      try {
        const topic = fixedTopic ?? topicOf(to as TopicNameExtractor, record);
        const result = {
          topic,
          partition:
            partitionOf &&
            ((partitionCount: number) => requireSynchronous(partitionOf(record, partitionCount)) ?? undefined),
          key: key === null ? null : serializeValue(types.key, key, () => `a key for the topic ${topic}`),
          value: value === null ? null : serializeValue(valueType, value, () => `a value for the topic ${topic}`),
          timestamp,
          headers: completeHeaders(isTimed ? this.#withInputHeader(name, record) : (addWriter?.(headers) ?? headers)),
        };
        this.#context.send(result, name, this.#task.record);
        noteEffect?.();
      } catch (error) {
        throw this.#errorIn(name, error);
      }
    };
  }

  /** The topics of a decider get no header, because each of their partitions has the order of its commands. */
  #writerAdderOf(topic: string | undefined): ((headers: Headers) => Headers) | undefined {
    const { namesWriter, topicsToCreate } = this.#topology;
    const { mixesRecords, applicationId } = this.#context;
    if (!namesWriter || mixesRecords === undefined || topicsToCreate.some(({ name }) => name === topic))
      return undefined;
    const header = new WritersHeader(applicationId);
    return (headers) => {
      const earlier = headers.length === 0 ? undefined : writersOf(headers);
      return mixesRecords || earlier !== undefined ? header.addTo(headers, earlier) : headers;
    };
  }

  /** An error from a child step is already a `StepError` and is not changed. */
  #errorIn(step: string, error: unknown): Error {
    const label = this.#topology.labels.of(step);
    if (this.#commitFailure !== undefined && error === this.#commitFailure) return this.#commitFailure;
    if (error instanceof OperatorStartError) return failure(label, "start", error.cause);
    return error instanceof StepError ? error : new StepError(step, this.#task.record, error, "", label);
  }

  #processNamed(step: string): Process {
    return found(this.#processes.get(step), step);
  }

  /** Returns the types with which a source reads or a sink writes. */
  typesOf(step: string): RecordTypes {
    return found(this.#topology.types.get(step), step);
  }
}

function topicOf(to: TopicNameExtractor, record: StreamRecord): string {
  const topic: unknown = requireSynchronous(to(record));
  if (typeof topic === "string" && topic !== "") return topic;
  throw new KafkaError("BAD_VALUE", `invalid topic name for the record: ${JSON.stringify(topic)}`);
}

function failure(
  step: string,
  what: "start" | "advance" | "commit" | "flush its cache" | "close",
  error: unknown,
): Error {
  const reason = messageOf(error);
  return new Error(`${step} cannot ${what}: ${reason}`, { cause: error });
}

function toAll(steps: ReadonlyMap<string, Process>): Process {
  const processes = [...steps.values()];
  if (processes.length === 1) return processes[0] as Process;
  return (record) => {
    for (const process of processes) process(record);
  };
}

/** The topology always has what its steps need, so a missing value is a bug. */
function found<Value>(value: Value | undefined, name: string): Value {
  if (value === undefined) throw new Error(`internal error: the topology lacks a definition for ${name}`);
  return value;
}
