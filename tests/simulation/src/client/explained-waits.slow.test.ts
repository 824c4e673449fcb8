/** A consumer that waits logs the cause within ten seconds, once, and a healthy one logs nothing. In virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ConsumerOptions, Kafka, silentLogger, text } from "@samsa/client";
import { explainGroupWaits } from "@samsa/client/internals";
import { follow, OneNode } from "./one-node.ts";

// The defaults, which decide how long an ordinary rebalance takes.
const scene = new OneNode({
  "group.initial.rebalance.delay.ms": "3000",
  "group.consumer.heartbeat.interval.ms": "5000",
  "group.consumer.assignment.interval.ms": "1000",
  "connections.max.idle.ms": "600000",
});
const { sleep, until } = scene;
let programs = 0;

before(async () => {
  await scene.start();
  await scene.play(async () => {
    await scene.createTopic("one", 1);
    await scene.createTopic("four", 1, { partitions: 4 });
  });
});
after(() => scene.stop());

type Options = ConsumerOptions<Buffer | null, string>;

function startProgram() {
  const host = `program-${++programs}`;
  const warnings: string[] = [];
  const warn = (message: string, fields?: object): void => {
    warnings.push(fields === undefined ? message : `${message} ${JSON.stringify(fields)}`);
  };
  const logger = { ...silentLogger, warn };
  const { host: node, port } = scene.node.address;
  const kafka = new Kafka({ brokers: `${node}:${port}`, world: scene.simulation.world(host), logger });
  const kill = (): void => scene.simulation.kill(host);
  return { kafka, warnings, kill, [Symbol.asyncDispose]: () => kafka.close() };
}

function startConsumer(options: Options) {
  const program = startProgram();
  const consumer = program.kafka.consumer({ value: text, from: "earliest", ...options });
  follow(consumer);
  return { ...program, consumer };
}

/** Also checks that the description of the group has the same cause. */
async function expectOneWarning(warnings: readonly string[], cause: RegExp, group?: string): Promise<void> {
  await until("the wait is explained", () => warnings.length > 0, 9500);
  assert.match(warnings[0] ?? "", cause);
  if (group !== undefined) {
    const admin = scene.kafka.admin();
    const [described] = await admin.groups.describe([group]);
    assert(described !== undefined && described.error === undefined);
    const [shown = "nothing", ...others] = await explainGroupWaits(admin, described);
    assert(warnings[0]?.endsWith(shown) && others.length === 0, `${shown}, ${others}`);
  }
  await sleep(18_000);
  assert.equal(warnings.length, 1, warnings.join("\n"));
}

const missing = /topic order does not exist|"order-0".*the topic does not exist/;

for (const [name, options] of Object.entries({
  "no group": { topics: "order" },
  "no group and a second topic": { topics: ["one", "order"] },
  "a named partition": { partitions: [{ topic: "order", partition: 0 }] },
  "a named offset": { partitions: [{ topic: "order", partition: 0, offset: 0 }] },
}))
  test(`a consumer with ${name} names a missing topic`, () =>
    scene.play(async () => {
      await using program = startConsumer(options);
      await expectOneWarning(program.warnings, missing);
    }));

test("a share consumer names a missing topic", () =>
  scene.play(async () => {
    await using program = startProgram();
    follow(program.kafka.shareConsumer({ group: "shared", topics: "order", value: text }));
    await expectOneWarning(program.warnings, missing);
  }));

for (const protocol of ["classic", "consumer"] as const) {
  const member = (name: string, topics: Options["topics"] & {}) => ({ protocol, group: `${protocol}-${name}`, topics });

  test(`${protocol}: a member names a missing topic, also beside one that reads another topic`, () =>
    scene.play(async () => {
      await using other = startConsumer(member("missing", "one"));
      await until("the other member reads", () => other.consumer.assignment.length > 0);
      await using program = startConsumer(member("missing", "order"));
      await expectOneWarning(program.warnings, missing, `${protocol}-missing`);
      assert.deepEqual(other.warnings, []);
    }));

  test(`${protocol}: a member names a missing topic of a later subscription`, () =>
    scene.play(async () => {
      await using program = startConsumer(member("later", "one"));
      await sleep(10_000);
      program.consumer.subscribe(["one", "order"]);
      await expectOneWarning(program.warnings, missing);
    }));

  for (const topic of ["one", "four"])
    test(`${protocol}: a restarted member of ${topic} says that it waits for its old session`, () =>
      scene.play(async () => {
        const options = member(`restart-${topic}`, topic);
        const old = startConsumer(options);
        await until("the first process reads", () => old.consumer.assignment.length > 0);
        old.kill();
        await using program = startConsumer(options);
        await expectOneWarning(program.warnings, /without close\(\)/, options.group);
        await until("the second process reads", () => program.consumer.assignment.length > 0);
        assert.equal(program.warnings.length, 1);
      }));

  test(`${protocol}: a member without partitions says so once, also after further rebalances`, () =>
    scene.play(async () => {
      const options = { ...member("spare", "one"), assignors: ["cooperative-sticky"] } as const;
      await using first = startConsumer(options);
      await until("the first member reads", () => first.consumer.assignment.length > 0);
      await using spare = startConsumer(options);
      await expectOneWarning(spare.warnings, /^This member .* gets no records.*others have them all/, options.group);
      await using _third = startConsumer(options);
      await sleep(20_000);
      assert.deepEqual([first.warnings.length, spare.warnings.length], [0, 1]);
    }));

  test(`${protocol}: ordinary rebalances, a late topic and a pattern without a match log nothing`, () =>
    scene.play(async () => {
      const late = `${protocol}-late`;
      const healthy = [startConsumer(member("late", late)), startConsumer(member("pattern", /nothing-.*/))];
      await sleep(3000);
      await scene.createTopic(late, 0);
      for (const delayMs of [0, 4100, 11_000, 700]) {
        await sleep(delayMs);
        healthy.push(startConsumer(member("healthy", "four")));
      }
      await sleep(30_000);
      for (const { kafka } of healthy) await kafka.close();
      assert.deepEqual(
        healthy.flatMap(({ warnings }) => warnings),
        [],
      );
    }));
}

test("a static member says that its old session still has the instance id", () =>
  scene.play(async () => {
    const options = { protocol: "consumer", group: "static", topics: "one", instanceId: "a" } as const;
    const old = startConsumer(options);
    await until("the first process reads", () => old.consumer.assignment.length > 0);
    old.kill();
    await using program = startConsumer(options);
    await expectOneWarning(program.warnings, /still has the instanceId a/);
  }));

test("a queue with more workers than levels of delay logs nothing", () =>
  scene.play(async () => {
    const program = startProgram();
    const working = Array.from({ length: 21 }, () => program.kafka.queue("mails").work(() => {}));
    await sleep(15_000);
    await program.kafka.close();
    await Promise.all(working);
    assert.deepEqual(program.warnings, []);
  }));
