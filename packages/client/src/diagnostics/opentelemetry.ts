/**
 * `import "samsa/opentelemetry"`: turns the tracing channels into spans and metrics, by OpenTelemetry's conventions for
 * messaging. The application installs `@opentelemetry/api` and an SDK.
 */
import diagnostics from "node:diagnostics_channel";
import {
  type Attributes,
  type Context,
  context,
  type MeterProvider,
  metrics,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  type TextMapGetter,
  trace,
} from "@opentelemetry/api";
import { createRealWorld, silentLogger, toError } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { ProcessTraceEvent, SendTraceEvent } from "./tracing.ts";

interface Operation {
  readonly span: Span;
  readonly startedMs: number;
  /** Those with few values, for metrics too. */
  readonly attributes: Attributes;
}

const scope = "samsa";
const tracer = trace.getTracer(scope);
const { clock } = createRealWorld({ logger: silentLogger });
const operations = new WeakMap<object, Operation>();
const durationOptions = {
  unit: "s",
  advice: { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10] },
};

const headerGetter: TextMapGetter<readonly HeaderToWrite[]> = {
  keys: (headers) => headers.map(({ key }) => key),
  get(headers, name) {
    const value = headers.findLast(({ key }) => key.toLowerCase() === name)?.value ?? undefined;
    return value === undefined || typeof value === "string" ? value : Buffer.from(value).toString();
  },
};

function createInstruments(provider: MeterProvider) {
  const meter = provider.getMeter(scope);
  return {
    provider,
    sent: meter.createCounter("messaging.client.sent.messages", { unit: "{message}" }),
    consumed: meter.createCounter("messaging.client.consumed.messages", { unit: "{message}" }),
    sendDuration: meter.createHistogram("messaging.client.operation.duration", durationOptions),
    processDuration: meter.createHistogram("messaging.process.duration", durationOptions),
  };
}

let instruments = createInstruments(metrics.getMeterProvider());

/** Unlike a tracer, a meter does not follow an SDK that is registered after this import. */
function currentInstruments(): typeof instruments {
  const provider = metrics.getMeterProvider();
  if (instruments.provider !== provider) instruments = createInstruments(provider);
  return instruments;
}

function startSpan(event: SendTraceEvent | ProcessTraceEvent, parent: Context): Span {
  const name = "group" in event ? "process" : "send";
  const attributes: Attributes = {
    "messaging.system": "kafka",
    "messaging.operation.name": name,
    "messaging.operation.type": name,
    "messaging.destination.name": event.topic,
    ...("group" in event && event.group !== undefined && { "messaging.consumer.group.name": event.group }),
  };
  const kind = name === "send" ? SpanKind.PRODUCER : SpanKind.CONSUMER;
  const span = tracer.startSpan(`${name} ${event.topic}`, { kind, attributes }, parent);
  operations.set(event, { span, attributes, startedMs: clock.monotonicMs() });
  return span;
}

/** Returns undefined for an operation that began before this import. */
function endSpan(
  event: SendTraceEvent | ProcessTraceEvent,
  position: { readonly partition: number; readonly offset: number } | undefined,
): { readonly seconds: number; readonly attributes: Attributes } | undefined {
  const operation = operations.get(event);
  if (operation === undefined) return undefined;
  operations.delete(event);
  const { span, attributes, startedMs } = operation;
  if (position !== undefined) attributes["messaging.destination.partition.id"] = String(position.partition);
  if (position !== undefined && position.offset >= 0) span.setAttribute("messaging.kafka.offset", position.offset);
  if ("error" in event) {
    const error = toError(event.error);
    attributes["error.type"] = "code" in error && typeof error.code === "string" ? error.code : error.name;
    span.recordException(error);
    span.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
  }
  span.setAttributes(attributes).end();
  return { seconds: (clock.monotonicMs() - startedMs) / 1000, attributes };
}

function startSend(event: SendTraceEvent): void {
  // The active span of a copy is that in which its worker was started.
  const active = event.isCopy ? ROOT_CONTEXT : context.active();
  const forwarded = propagation.extract(active, event.headers, headerGetter);
  // A record that is only passed on, as by a mirror, stays in its trace and keeps its headers.
  const isForwarded = trace.getSpan(active) === undefined && trace.getSpan(forwarded) !== undefined;
  const span = startSpan(event, isForwarded ? forwarded : active);
  span.setAttribute("messaging.client.id", event.clientId);
  if (event.isTombstone) span.setAttribute("messaging.kafka.message.tombstone", true);
  if (isForwarded) return;
  const injected = new Map<string, string>();
  propagation.inject(trace.setSpan(active, span), injected, { set: (map, name, value) => void map.set(name, value) });
  const others = event.headers.filter(({ key }) => !injected.has(key.toLowerCase()));
  event.headers = [...others, ...Array.from(injected, ([key, value]) => ({ key, value }))];
}

function endSend(event: SendTraceEvent): void {
  const ended = endSpan(event, event.result);
  if (ended === undefined) return;
  const { sent, sendDuration } = currentInstruments();
  sent.add(1, ended.attributes);
  sendDuration.record(ended.seconds, ended.attributes);
}

function startProcess(event: ProcessTraceEvent): void {
  const parent = propagation.extract(ROOT_CONTEXT, event.headers, headerGetter);
  const inSpan = trace.setSpan(parent, startSpan(event, parent));
  event.run = (work) => context.with(inSpan, work);
  event.enter = () => contextStorage()?.enterWith(new LoopBodyContext(event, inSpan, context.active()));
}

function endProcess(event: ProcessTraceEvent): void {
  const ended = endSpan(event, event);
  if (ended === undefined) return;
  const { consumed, processDuration } = currentInstruments();
  consumed.add(1, ended.attributes);
  processDuration.record(ended.seconds, ended.attributes);
}

/**
 * OpenTelemetry's API activates a context only for a function, and the body of a loop is none. With another context
 * manager than the SDK's default, the record still has its span, but spans in the body are not its children.
 */
function contextStorage(): { enterWith(context: Context): void } | undefined {
  type WithManager = { _getContextManager?(): { _asyncLocalStorage?: { enterWith(context: Context): void } } };
  return (context as unknown as WithManager)._getContextManager?.()._asyncLocalStorage;
}

/** The context of a record while it is processed, and afterwards that around the loop, because `break` runs no code. */
class LoopBodyContext implements Context {
  readonly #event: ProcessTraceEvent;
  readonly #inner: Context;
  readonly #outer: Context;

  constructor(event: ProcessTraceEvent, inner: Context, outer: Context) {
    this.#event = event;
    this.#inner = inner;
    // Otherwise each record's context would retain that of the record before.
    this.#outer = #outer in outer ? outer.#current : outer;
  }

  get #current(): Context {
    return operations.has(this.#event) ? this.#inner : this.#outer;
  }

  getValue(key: symbol): unknown {
    return this.#current.getValue(key);
  }

  setValue(key: symbol, value: unknown): Context {
    return this.#current.setValue(key, value);
  }

  deleteValue(key: symbol): Context {
    return this.#current.deleteValue(key);
  }
}

diagnostics.subscribe("tracing:samsa:send:start", (event) => startSend(event as SendTraceEvent));
diagnostics.subscribe("tracing:samsa:send:asyncEnd", (event) => endSend(event as SendTraceEvent));
diagnostics.subscribe("tracing:samsa:process:start", (event) => startProcess(event as ProcessTraceEvent));
diagnostics.subscribe("tracing:samsa:process:asyncEnd", (event) => endProcess(event as ProcessTraceEvent));
