/** `samsa/opentelemetry` with OpenTelemetry's SDK, which is registered after the import. */
import "@samsa/client/opentelemetry";
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import { context, metrics, propagation, SpanStatusCode, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { W3CTraceContextPropagator } from "@opentelemetry/core";
import { MeterProvider, MetricReader } from "@opentelemetry/sdk-metrics";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { Kafka, silentLogger, text } from "@samsa/client";
import { openTestWorker, waitUntil } from "@samsa/connect/testing";
import { Builder, run } from "@samsa/streams";
import { startNode } from "samsa";

class ManualReader extends MetricReader {
  protected async onShutdown(): Promise<void> {}
  protected async onForceFlush(): Promise<void> {}
}

const exporter = new InMemorySpanExporter();
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
const reader = new ManualReader();
metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));
const tracer = trace.getTracer("test");

const node = await startNode({
  topics: { orders: 1, prices: 1, loop: 1, failing: 1 },
  properties: { "group.streams.initial.rebalance.delay.ms": "0", "group.initial.rebalance.delay.ms": "0" },
});
const brokers = node.bootstrapServers;
const kafka = new Kafka({ brokers, logger: silentLogger });
const producer = kafka.producer();
after(async () => {
  await kafka.close();
  await node.stop();
});

const spansNamed = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);

/** For each span with this name, the names from the root of its trace down to it. */
function pathsTo(name: string): string[] {
  const byId = new Map(exporter.getFinishedSpans().map((span) => [span.spanContext().spanId, span]));
  const pathTo = (id: string | undefined): string[] => {
    const span = byId.get(id ?? "");
    return span === undefined ? [] : [...pathTo(span.parentSpanContext?.spanId), span.name];
  };
  return spansNamed(name).map((span) => pathTo(span.spanContext().spanId).join(" > "));
}

function sendInSpan(name: string, topic: string): Promise<void> {
  return tracer.startActiveSpan(name, async (span) => {
    await producer.send(topic, { key: "same", value: name });
    span.end();
  });
}

test("each record has one trace through the client, a stream with mapAsync and the HTTP sink", async () => {
  const received: string[] = [];
  await using service = createServer((request, response) => {
    received.push(String(request.headers.traceparent));
    response.setHeader("connection", "close").end();
  });
  await once(service.listen(0, "127.0.0.1"), "listening");
  await sendInSpan("first", "orders");
  await sendInSpan("second", "orders");
  const builder = new Builder({ key: text, value: text });
  const lookUp = async (order: string) => {
    await Promise.resolve();
    tracer.startSpan("look up").end();
    return order;
  };
  builder.stream("orders").mapAsync(lookUp, { concurrency: 2, value: text }).to("prices");
  await using _application = await run(builder, { applicationId: "pricing", brokers, logger: silentLogger });
  await using connect = await openTestWorker(brokers);
  const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
  await connect.worker.configure("notify", { "connector.class": "http", topics: "prices", url });
  await waitUntil(kafka, () => spansNamed("process prices").length === 2);

  const inStream = ["first", "second"].map((root) => `${root} > send orders > process orders`);
  assert.deepEqual(
    pathsTo("look up"),
    inStream.map((path) => `${path} > look up`),
  );
  assert.deepEqual(
    pathsTo("process prices"),
    inStream.map((path) => `${path} > send prices > process prices`),
  );
  const sent = spansNamed("send prices").map((span) => span.spanContext());
  assert.deepEqual(
    received,
    sent.map(({ traceId, spanId }) => `00-${traceId}-${spanId}-01`),
  );
  assert.deepEqual(spansNamed("process orders")[1]?.attributes, {
    "messaging.system": "kafka",
    "messaging.operation.name": "process",
    "messaging.operation.type": "process",
    "messaging.destination.name": "orders",
    "messaging.destination.partition.id": "0",
    "messaging.consumer.group.name": "pricing",
    "messaging.kafka.offset": 1,
  });
});

test("the body of a consumer's loop runs in the record's trace span, and the code after break does not", async () => {
  await sendInSpan("a", "loop");
  await sendInSpan("b", "loop");
  await using consumer = kafka.consumer({ topics: "loop", from: "earliest" });
  await tracer.startActiveSpan("around", async (span) => {
    for await (const { offset } of consumer) {
      await Promise.resolve();
      tracer.startSpan("body").end();
      if (offset === 1) break;
    }
    tracer.startSpan("after").end();
    span.end();
  });
  assert.deepEqual(pathsTo("body"), ["a > send loop > process loop > body", "b > send loop > process loop > body"]);
  assert.deepEqual(pathsTo("after"), ["around > after"]);
});

test("a failed send and a failed handler are recorded as errors in OpenTelemetry spans and metrics", async () => {
  const limited = kafka.producer();
  await kafka.admin().configs.alter([{ type: "topic", name: "failing", set: { "max.message.bytes": "500" } }]);
  void limited.send("failing", { value: "x".repeat(1000) });
  await assert.rejects(limited.flush(), { code: "MESSAGE_TOO_LARGE" });
  await sendInSpan("c", "failing");
  await using consumer = kafka.consumer({ topics: "failing", from: "earliest" });
  await assert.rejects(
    consumer.run(() => Promise.reject(new RangeError("invalid order"))),
    RangeError,
  );

  assert.deepEqual(spansNamed("process failing")[0]?.status, { code: SpanStatusCode.ERROR, message: "invalid order" });
  const { resourceMetrics } = await reader.collect();
  const errors = resourceMetrics.scopeMetrics[0]?.metrics.flatMap(({ descriptor, dataPoints }) =>
    dataPoints.flatMap(({ attributes }) =>
      attributes["error.type"] ? [`${descriptor.name} ${attributes["error.type"]}`] : [],
    ),
  );
  assert.deepEqual(errors?.sort(), [
    "messaging.client.consumed.messages RangeError",
    "messaging.client.operation.duration MESSAGE_TOO_LARGE",
    "messaging.client.sent.messages MESSAGE_TOO_LARGE",
    "messaging.process.duration RangeError",
  ]);
});

test("a trace follows a job through its retries, and has the error of each failed attempt", async () => {
  const queue = kafka.queue("mails");
  const traceId = await tracer.startActiveSpan("sign up", async (span) => {
    await queue.add("mail");
    span.end();
    return span.spanContext().traceId;
  });
  await queue.work(({ attempt }) => (attempt < 3 ? Promise.reject(new Error("later")) : queue.close()), {
    backoffMs: 10,
  });
  assert.deepEqual(
    spansNamed("process mails").map((span) => [span.spanContext().traceId, span.status.code]),
    [SpanStatusCode.ERROR, SpanStatusCode.ERROR, SpanStatusCode.UNSET].map((code) => [traceId, code]),
  );
});

test("retries, delayed jobs and dead letters stay in their record's trace if the worker was started in a span", async () => {
  await kafka
    .admin()
    .topics.create(["payments", "dead-of-run", "dead-of-loop", "dead-of-stream"].map((name) => ({ name })));
  await using queue = kafka.queue("reports");
  const refuse = (): never => assert.fail("bad record");
  const options = { topics: "payments", from: "earliest" } as const;
  await using running = kafka.consumer({ ...options, onBadRecord: { deadLetterTopic: "dead-of-run" } });
  const value = { ...text, decode: refuse };
  await using looping = kafka.consumer({ ...options, value, onBadRecord: { deadLetterTopic: "dead-of-loop" } });
  const builder = new Builder({ key: text, value: text });
  builder.stream("payments").forEach(refuse);
  const onBadRecord = { deadLetterTopic: "dead-of-stream" };
  await using _application = await tracer.startActiveSpan("start", (span) => {
    void queue.work(refuse, { attempts: 2, backoffMs: 300 });
    void running.run(refuse);
    void (async () => {
      for await (const _ of looping);
    })();
    span.end();
    return run(builder, { applicationId: "paying", brokers, logger: silentLogger, onBadRecord });
  });
  await tracer.startActiveSpan("request", async (span) => {
    await Promise.all([queue.add("job"), producer.send("payments", { key: "ann", value: "1" })]);
    span.end();
  });
  const copies = ["reports.dead", "reports.delayed", "dead-of-run", "dead-of-loop", "dead-of-stream"];
  await waitUntil(kafka, () => copies.every((topic) => spansNamed(`send ${topic}`).length > 0));
  for (const topic of copies) for (const path of pathsTo(`send ${topic}`)) assert.match(path, /^request > /, topic);
});
