/** A client that cannot connect to the brokers directly uses WebSockets, in Node as in a web page. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { FakeGateway } from "../testing/fake-gateway.ts";
import { text } from "../values/value-type.ts";
import { brokerAddressViaGateway, formatBrokerAddress, parseBrokerAddresses } from "./broker-address.ts";

let node: RunningNode;
let gateway: FakeGateway;

before(async () => {
  node = await startNode({ topics: { orders: 2 }, properties: { "group.initial.rebalance.delay.ms": "0" } });
  gateway = await FakeGateway.open({ brokers: new Map([[1, node.bootstrapServers]]), pieceBytes: 7 });
});

after(async () => {
  await gateway?.close();
  await node?.stop();
});

test("a gateway URL without a broker id connects to any broker, and one with a broker id connects to that broker", () => {
  const [any] = parseBrokerAddresses("wss://shop.example.org/kafka/?via=eu", undefined);
  assert.deepEqual(any, { host: "shop.example.org", port: 443, url: "wss://shop.example.org/kafka/?via=eu" });
  const third = brokerAddressViaGateway(any?.url ?? "", 3, { host: "10.0.0.3", port: 9092 });
  assert.deepEqual(third, { host: "10.0.0.3", port: 9092, url: "wss://shop.example.org/kafka/3?via=eu" });
  assert.equal(formatBrokerAddress(third), "wss://shop.example.org/kafka/3");
  assert.equal(brokerAddressViaGateway("ws://[::1]:8080", 0, third).url, "ws://[::1]:8080/0");
});

for (const { brokers, tls, expected } of [
  { brokers: "wss://a.example/kafka,wss://b.example/kafka", expected: /only address/ },
  { brokers: ["localhost:9092", "ws://a.example/kafka?key=1"], expected: /^"ws:\/\/a.example\/kafka" .*only address/ },
  { brokers: "ws://", expected: /not a URL/ },
  { brokers: "wss://ada:secret@a.example/kafka", expected: /^"wss:\/\/a.example\/kafka" .* sasl/ },
  { brokers: "ws://a.example/kafka", tls: true, expected: /wss:\/\// },
  { brokers: "wss://a.example/kafka", tls: { ca: "-----BEGIN" }, expected: /NODE_EXTRA_CA_CERTS/ },
  { brokers: "https://a.example/kafka", expected: /wss:\/\/ address of a gateway/ },
]) {
  test(`the broker address ${String(brokers)}${tls === undefined ? "" : " with TLS"} is refused with the reason`, () => {
    assert.throws(() => new Kafka({ brokers, ...(tls === undefined ? {} : { tls }) }), {
      code: "BAD_OPTION",
      message: expected,
    });
  });
}

test("producing and consuming through a gateway work however the WebSocket messages are fragmented", async () => {
  await using kafka = new Kafka({ brokers: gateway.url });
  const producer = kafka.producer();
  const large = "x".repeat(300_000);
  for (const value of ["1", large, "3"]) producer.send("orders", { value, partition: 0 });
  await producer.flush();
  const values: unknown[] = [];
  for await (const { value } of kafka.consumer({ topics: "orders", group: "g", from: "earliest", value: text })) {
    values.push(value);
    if (values.length === 3) break;
  }
  assert.deepEqual(values, ["1", large, "3"]);
  assert(gateway.paths.includes("/kafka") && gateway.paths.includes("/kafka/1"), gateway.paths.join(" "));
  const [group] = await kafka.admin().groups.describe(["g"]);
  assert(group?.coordinator !== undefined);
  assert.equal(group.coordinator.id, 1);
  assert.equal(`${group.coordinator.host}:${group.coordinator.port}`, node.bootstrapServers);
});

test("through a gateway, a send with acks 0 completes when its bytes are sent, and close() leaves no connection open", async () => {
  const kafka = new Kafka({ brokers: gateway.url });
  await kafka.producer({ acks: 0 }).send("orders", { value: "4" });
  await kafka.close();
  while (gateway.openCount > 0) await new Promise((resolve) => setImmediate(resolve));
});

test("a connection error names the gateway if the gateway is unreachable or does not know the broker", async () => {
  const fails = async (brokers: string): Promise<string> => {
    await using kafka = new Kafka({ brokers, timeoutMs: 500 });
    return await kafka.connect().then(String, (error: Error) => error.message);
  };
  assert.match(await fails("ws://127.0.0.1:1/kafka"), /^cannot connect to ws:\/\/127.0.0.1:1\/kafka: .*not opened/);
  assert.match(await fails(`${gateway.url}/9`), /no such broker/);
});
