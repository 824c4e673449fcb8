/**
 * Two instances of a service move from kafkajs to `@samsa/kafkajs` and back, one at a time. Each has a NestJS server, a
 * NestJS client and a plain producer and consumer. So each library leads mixed groups once.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { newExternalDirectory } from "../package/packed-package.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { installProject, packAdapter, writeFiles } from "./projects.ts";
import { until } from "./scenario.ts";

const partitions = 4;
const requestsPerStep = 8;
/** The groups with their topics. NestJS adds the suffixes. */
const groups = { plain: ["orders"], "nest-server": ["double", "event"], "nest-client": ["double.reply"] };

/** It sends until its input ends, and makes requests for each line of its input. */
const service = `
import "reflect-metadata";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ClientKafka, EventPattern, MessagePattern, Transport } from "@nestjs/microservices";
import { Kafka } from "kafkajs";
import { firstValueFrom } from "rxjs";

const [name, broker] = process.argv.slice(2);
const client = { brokers: [broker], clientId: name, connectionTimeout: 10000, logLevel: 1 };
const consumer = { heartbeatInterval: 300, maxWaitTimeInMs: 200 };
const options = { client, consumer: { ...consumer, groupId: "nest" }, subscribe: { fromBeginning: true } };

class Handlers {
  double({ number }) { return { doubled: 2 * number }; }
  event({ id }) { console.log("event", id); }
}
for (const [method, decorator] of [["double", MessagePattern], ["event", EventPattern]])
  decorator(method)(Handlers.prototype, method, Object.getOwnPropertyDescriptor(Handlers.prototype, method));
Controller()(Handlers);
class Service {}
Module({ controllers: [Handlers] })(Service);
const server = await NestFactory.createMicroservice(Service, { transport: Transport.KAFKA, options, logger: ["error"] });
const nest = new ClientKafka(options);
nest.subscribeToResponseOf("double");

const kafka = new Kafka(client);
const [producer, reader] = [kafka.producer(), kafka.consumer({ ...consumer, groupId: "plain" })];
await Promise.all([server.listen(), nest.connect(), producer.connect(), reader.connect()]);
await reader.subscribe({ topic: "orders", fromBeginning: true });
await reader.run({ eachMessage: async ({ partition, message }) => console.log("read", String(message.value), String(message.key), partition) });

let isRunning = true;
const sending = (async () => {
  for (let count = 0; isRunning; count++) {
    const id = name + "-" + count;
    await producer.send({ topic: "orders", messages: [{ key: "key" + (count % 16), value: id }] });
    await firstValueFrom(nest.emit("event", { id }));
    console.log("sent", id);
    await setTimeout(50);
  }
})();
for await (const step of createInterface({ input: process.stdin })) {
  const numbers = Array.from({ length: ${requestsPerStep} }, (_, number) => number);
  const replies = await Promise.all(numbers.map((number) => firstValueFrom(nest.send("double", { number }))));
  console.log("replies", step, replies.map(({ doubled }) => doubled).join());
}
isRunning = false;
await sending;
await Promise.all([server.close(), nest.close(), producer.disconnect(), reader.disconnect()]);
`;

const directory = newExternalDirectory();
const instances = new Map<string, Daemon>();
let setup: NodeSetup;
let broker: RunningBroker;
let kafka: Kafka;

before(async () => {
  const nest = {
    "@nestjs/common": "12.7.2",
    "@nestjs/core": "12.7.0",
    "@nestjs/microservices": "12.6.3",
    "reflect-metadata": "0.2.2",
    rxjs: "7.8.2",
  };
  for (const [library, kafkajs] of [
    ["old", "2.2.4"],
    ["new", await packAdapter(directory)],
  ] as const) {
    await installProject(join(directory, library), "npm", { dependencies: { ...nest, kafkajs } });
    writeFiles(join(directory, library), { "service.mjs": service });
  }
  setup = await setUpNode({ properties: { "offsets.topic.num.partitions": "1" } });
  broker = await startBroker(brokerUnderTest, setup);
  kafka = new Kafka({ brokers: setup.bootstrap });
  await kafka.admin().topics.create(
    Object.values(groups)
      .flat()
      .map((name) => ({ name, partitions })),
  );
  await kafka.admin().groups.offsets("plain");
});

after(async () => {
  for (const instance of instances.values()) await instance.end("SIGKILL");
  await kafka?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

const outputs = () => Array.from(instances.values(), (instance) => instance.output()).join("\n");
const linesOf = (word: string) =>
  outputs()
    .split("\n")
    .filter((line) => line.startsWith(`${word} `))
    .map((line) => line.split(" ").slice(1));

function start(name: string): string {
  const cwd = join(directory, name.startsWith("old") ? "old" : "new");
  instances.set(name, startDaemon(process.execPath, ["service.mjs", name, setup.bootstrap], { cwd, keepsInput: true }));
  return name;
}

async function stop(name: string): Promise<void> {
  instances.get(name)?.process.stdin?.end();
  assert.equal(await instances.get(name)?.ended(), 0, outputs());
}

/** Waits until the groups have exactly these instances, and checks the assignments and the replies. */
async function check(step: string, names: readonly string[]): Promise<void> {
  for (const name of names) await instances.get(name)?.printed(/^sent /m);
  for (const [groupId, topics] of Object.entries(groups)) {
    const describe = async () => (await kafka.admin().groups.describe([groupId]))[0];
    await until(async () => {
      const { state, members = [] } = (await describe()) ?? {};
      return (
        state === "Stable" &&
        members
          .map(({ clientId }) => clientId.split("-")[0])
          .sort()
          .join() === names.toSorted().join()
      );
    }, outputs);
    const members = (await describe())?.members ?? [];
    const assigned = members.flatMap((member) =>
      member.partitions.map(({ topic, partition }) => `${topic} ${partition}`),
    );
    const all = topics.flatMap((topic) =>
      Array.from({ length: partitions }, (_, partition) => `${topic} ${partition}`),
    );
    assert.deepEqual(assigned.sort(), all.sort(), `${groupId} after ${step}`);
    assert(members.every((member) => member.partitions.length > 0));
  }
  for (const name of names) instances.get(name)?.process.stdin?.write(`${step}\n`);
  await until(() => linesOf(`replies ${step}`).length === names.length, outputs);
  const doubled = Array.from({ length: requestsPerStep }, (_, number) => 2 * number).join();
  assert.deepEqual(
    linesOf(`replies ${step}`),
    names.map(() => [step, doubled]),
  );
}

test("a rolling deploy from kafkajs to @samsa/kafkajs and its rollback lose no record and no reply, and each partition has one reader", async () => {
  const running = [start("old1"), start("old2")];
  await check("start", running);
  for (const next of ["new1", "new2", "old3", "old4"]) {
    await stop(running.shift() ?? "");
    running.push(start(next));
    await check(next, running);
  }
  await stop(running[0] ?? "");
  const sent = linesOf("sent").map(([id]) => id);
  for (const word of ["read", "event"]) {
    const received = () => linesOf(word).map(([id]) => id);
    const lost = (all = new Set(received())) => sent.filter((id) => !all.has(id));
    await until(
      () => lost().length === 0,
      () => `lost: ${word} ${lost()}`,
    );
    assert.deepEqual(
      received().filter((id, index, all) => all.indexOf(id) !== index),
      [],
      `doubled: ${word}`,
    );
  }
  const placements = new Set(linesOf("read").map(([, key, partition]) => `${key} ${partition}`));
  assert.equal(placements.size, new Set(linesOf("read").map(([, key]) => key)).size, "each key has one partition");
  for (const name of ["new1", "new2"])
    for (const word of ["read", "event"]) assert.match(instances.get(name)?.output() ?? "", RegExp(`^${word} `, "m"));
});
