/**
 * OpenTelemetry, dd-trace and Sentry each report one trace from a producer to a handler of `@samsa/kafkajs`, installed
 * by npm and by pnpm. They report only to a mock on this machine.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { after, before, describe, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { type RunningNode, startNode } from "samsa";
import { newExternalDirectory } from "../package/packed-package.ts";
import { startDaemon } from "../processes.ts";
import { installProject, packAdapter, writeFiles } from "./projects.ts";
import { until } from "./scenario.ts";

const dependencies = {
  "@msgpack/msgpack": "3.1.2",
  "@opentelemetry/api": "1.9.0",
  "@opentelemetry/exporter-trace-otlp-http": "0.223.3",
  "@opentelemetry/instrumentation-kafkajs": "0.32.0",
  "@opentelemetry/sdk-trace-node": "2.12.2",
  "@sentry/node": "11.27.0",
  "dd-trace": "6.24.0",
};

/** It runs until the test ends it, so that the tracer has time to report. */
const program = `
const { Kafka } = require("kafkajs");
(async () => {
  const topic = process.env.TOPIC;
  const kafka = new Kafka({ brokers: [process.env.BROKERS], connectionTimeout: 10000 });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic });
  await consumer.run({ eachMessage: async () => {} });
  await producer.send({ topic, messages: [{ value: "traced" }] });
})();`;

interface Tracer {
  readonly name: string;
  /** An ES module that Node loads first. */
  readonly setup: string;
  /** The path of the requests with spans. */
  readonly path: RegExp;
  decode(body: Buffer, project: string): unknown;
  /** The names of the fields of a span. */
  readonly fields: { readonly trace: string; readonly id: string; readonly parent: string };
  /** What the spans of the producer and of the handler contain. */
  readonly producer: RegExp;
  readonly handler: RegExp;
}

const tracers: readonly Tracer[] = [
  {
    name: "OpenTelemetry",
    setup: `import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { KafkaJsInstrumentation } from "@opentelemetry/instrumentation-kafkajs";
import { NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
const exporter = new OTLPTraceExporter({ url: process.env.MOCK + "/v1/traces" });
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
new KafkaJsInstrumentation();`,
    path: /^\/v1\/traces/,
    decode: (body) => JSON.parse(body.toString()),
    fields: { trace: "traceId", id: "spanId", parent: "parentSpanId" },
    producer: /"name":"send /,
    handler: /"name":"process /,
  },
  {
    name: "dd-trace",
    setup: `import tracer from "dd-trace";
tracer.init({ url: process.env.MOCK, flushInterval: 0, plugins: false }).use("kafkajs");`,
    path: /^\/v0\.4\/traces/,
    decode: (body, project) =>
      createRequire(join(project, "any.js"))("@msgpack/msgpack").decode(body, { useBigInt64: true }),
    fields: { trace: "trace_id", id: "span_id", parent: "parent_id" },
    producer: /"name":"kafka\.produce".*"kafka\.cluster_id"/,
    handler: /"name":"kafka\.consume".*"kafka\.cluster_id"/,
  },
  {
    name: "Sentry",
    setup: `import * as Sentry from "@sentry/node";
Sentry.init({
  dsn: process.env.MOCK.replace("//", "//key@") + "/1",
  defaultIntegrations: false,
  integrations: [Sentry.kafkaIntegration(), Sentry.spanStreamingIntegration()],
  tracesSampleRate: 1,
  sendClientReports: false,
  spotlight: false,
});`,
    path: /^\/api\/1\/envelope/,
    decode: (body) =>
      body
        .toString()
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    fields: { trace: "trace_id", id: "span_id", parent: "parent_span_id" },
    producer: /"name":"send /,
    handler: /"name":"process /,
  },
];

/** Switches off everything that a tracer would send besides spans. No setup has a detector of cloud resources. */
const quiet = Object.fromEntries(
  [
    "DD_INSTRUMENTATION_TELEMETRY_ENABLED",
    "DD_REMOTE_CONFIGURATION_ENABLED",
    "DD_CRASHTRACKING_ENABLED",
    "DD_FEATURE_FLAGS_ENABLED",
    "DD_AGENTLESS_ENABLED",
    "DD_RUNTIME_METRICS_ENABLED",
    "DD_PROFILING_ENABLED",
    "DD_TRACE_GIT_METADATA_ENABLED",
    "DD_TRACE_STARTUP_LOGS",
  ].map((name) => [name, "false"]),
);

type Span = Readonly<Record<string, unknown>>;

function spansIn(value: unknown, idField: string): Span[] {
  if (typeof value !== "object" || value === null) return [];
  return idField in value ? [value as Span] : Object.values(value).flatMap((each) => spansIn(each, idField));
}

const textOf = (span: Span) => JSON.stringify(span, (_, value) => (typeof value === "bigint" ? String(value) : value));

const directory = newExternalDirectory();
let adapter: string;
let node: RunningNode;

before(async () => {
  node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  adapter = await packAdapter(directory);
});

after(() => node?.stop());

for (const manager of ["npm", "pnpm"] as const) {
  describe(`installed by ${manager}`, () => {
    const project = join(directory, manager);
    before(() => installProject(project, manager, { dependencies: { ...dependencies, kafkajs: adapter } }));

    for (const { name, setup, path, decode, fields, producer, handler } of tracers) {
      test(`with @samsa/kafkajs, ${name} reports the handler's span as a child of the producer's span`, async () => {
        const spans: Span[] = [];
        await using mock = createServer(async (request, response) => {
          const sent = await buffer(request);
          const body = request.headers["content-encoding"] === "gzip" ? gunzipSync(sent) : sent;
          if (path.test(request.url ?? "")) spans.push(...spansIn(decode(body, project), fields.id));
          response.setHeader("content-type", "application/json").end("{}");
        }).listen(0, "127.0.0.1");
        await once(mock, "listening");
        const url = `http://127.0.0.1:${(mock.address() as AddressInfo).port}`;
        writeFiles(project, { "setup.mjs": setup, "program.cjs": program });
        const env = {
          ...quiet,
          MOCK: url,
          DD_TRACE_AGENT_URL: url,
          BROKERS: node.bootstrapServers,
          TOPIC: `${name}-${manager}`,
        };
        const traced = startDaemon(process.execPath, ["--import", "./setup.mjs", "program.cjs"], { cwd: project, env });
        const matching = (pattern: RegExp) => spans.filter((span) => pattern.test(textOf(span)));
        try {
          await until(
            () => matching(producer).length > 0 && matching(handler).length > 0,
            () => `${spans.map(textOf).join("\n")}\n${traced.output()}`,
          );
        } finally {
          await traced.end("SIGKILL");
        }
        const [[sent], [handled]] = [matching(producer), matching(handler)];
        assert.deepEqual([matching(producer).length, matching(handler).length], [1, 1]);
        assert(sent?.[fields.trace] !== undefined);
        assert.deepEqual([handled?.[fields.trace], handled?.[fields.parent]], [sent[fields.trace], sent[fields.id]]);
      });
    }
  });
}
