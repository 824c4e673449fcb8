/** Clients' own metrics on a whole node: their subscriptions, what they push, and the page for Prometheus. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode, zeroUuid } from "@samsa/protocol";
import { getTelemetrySubscriptionsRequest } from "@samsa/protocol/messages/get-telemetry-subscriptions-request";
import { getTelemetrySubscriptionsResponse } from "@samsa/protocol/messages/get-telemetry-subscriptions-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { type PushTelemetryRequest, pushTelemetryRequest } from "@samsa/protocol/messages/push-telemetry-request";
import { pushTelemetryResponse } from "@samsa/protocol/messages/push-telemetry-response";
import { compress, compression } from "@samsa/protocol/records";
import { type TestClient, type TestNode, withTestNode } from "../node/test-node.ts";

const field = (number: number, ...parts: readonly (Buffer | string)[]): Buffer => {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const length = [];
  let left = bytes.length;
  for (; left > 0x7f; left >>= 7) length.push((left & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from([number * 8 + 2, ...length, left]), bytes]);
};
const attribute = (number: number, key: string, value: string) =>
  field(number, field(1, key), field(2, field(1, value)));
const double = (value: number) => {
  const bytes = Buffer.alloc(9, 4 * 8 + 1);
  bytes.writeDoubleLE(value, 1);
  return bytes;
};

/** A counter and a gauge, as a consumer of the group `shop` pushes them. */
function pushed(records: number, lag: number): Buffer {
  const total = field(7, field(1, double(records), attribute(7, "node.id", "1")), Buffer.from([3 * 8, 1]));
  const gauge = field(5, field(1, double(lag)));
  const metrics = [
    field(2, field(1, "org.apache.kafka.consumer.records.total"), total),
    field(2, field(1, "org.apache.kafka.consumer.lag"), gauge),
  ];
  return field(1, field(1, attribute(1, "group_id", 'sh"op')), field(2, ...metrics));
}

async function subscribe(client: TestClient, configs: Readonly<Record<string, string>>): Promise<void> {
  const altered = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: 16, resourceName: "all", configs: altered }];
  const response = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, { resources });
  assert.equal(response.responses[0]?.errorCode, errorCode.NONE);
}

const send = (client: TestClient, clientInstanceId = zeroUuid) =>
  client.call(getTelemetrySubscriptionsRequest, getTelemetrySubscriptionsResponse, 0, { clientInstanceId });

async function push(client: TestClient, request: Partial<PushTelemetryRequest>): Promise<number> {
  const whole = { terminating: false, compressionType: 0, metrics: pushed(1, 2), ...request };
  return (await client.call(pushTelemetryRequest, pushTelemetryResponse, 0, whole)).errorCode;
}

async function page({ node }: Pick<TestNode, "node">): Promise<string> {
  let text = "";
  for await (const piece of node.clientMetrics() ?? assert.fail("it runs")) text += piece;
  return text;
}

test("a client gets its metrics subscription, and its pushed metrics appear in the broker's metrics", () =>
  withTestNode(async (node) => {
    const client = await node.connect();
    const nothing = await send(client);
    assert.deepEqual([nothing.errorCode, nothing.requestedMetrics, nothing.pushIntervalMs], [0, [], 300_000]);
    await subscribe(client, { metrics: "org.apache.", "interval.ms": "1000", match: "client_id=te.t" });
    const { subscriptionId, requestedMetrics, pushIntervalMs, clientInstanceId } = await send(
      client,
      nothing.clientInstanceId,
    );
    assert.deepEqual([requestedMetrics, pushIntervalMs], [["org.apache."], 1000]);
    const metrics = compress(compression.ZSTD, undefined, [pushed(12, Number.NaN)]);
    const request = { clientInstanceId, subscriptionId, metrics, compressionType: compression.ZSTD };
    assert.equal(await push(client, request), errorCode.NONE);
    const text = await page(node);
    const labels = `client_instance_id="${clientInstanceId}",client_id="test",`;
    assert.match(text, /^# TYPE org_apache_kafka_consumer_records_total counter$/m);
    assert.match(text, /^org_apache_kafka_consumer_records_total\{group_id="sh\\"op",node_id="1",.*\} 12$/m);
    assert.match(text, /^org_apache_kafka_consumer_lag\{.*\} NaN$/m);
    assert(text.includes(labels));
    assert.equal(await push(client, request), errorCode.THROTTLING_QUOTA_EXCEEDED);
    assert.equal(await push(client, { ...request, terminating: true }), errorCode.NONE);
    assert.equal(await push(client, { ...request, terminating: true }), errorCode.INVALID_REQUEST);
  }));

test("PushTelemetry that is too large, malformed or for an outdated subscription gets the matching error", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const outcome = async (request: Partial<PushTelemetryRequest>) => {
      const { clientInstanceId, subscriptionId } = await send(client);
      return push(client, { clientInstanceId, subscriptionId, ...request });
    };
    assert.equal(await outcome({ subscriptionId: 1 }), errorCode.UNKNOWN_SUBSCRIPTION_ID);
    assert.equal(await outcome({ compressionType: 9 }), errorCode.UNSUPPORTED_COMPRESSION_TYPE);
    assert.equal(await outcome({ metrics: Buffer.from("no metrics") }), errorCode.INVALID_RECORD);
    const bomb = compress(compression.GZIP, undefined, [Buffer.alloc(3_000_000)]);
    assert.equal(await outcome({ metrics: bomb, compressionType: compression.GZIP }), errorCode.TELEMETRY_TOO_LARGE);
    const points = Array.from({ length: 10_001 }, () => field(1, double(1)));
    const many = field(1, field(2, field(2, field(1, "many"), field(5, ...points))));
    assert.equal(await outcome({ metrics: many }), errorCode.TELEMETRY_TOO_LARGE);
    assert.equal(await outcome({ clientInstanceId: zeroUuid }), errorCode.INVALID_REQUEST);
  }));
