/** The packed `@samsa/kafkajs` with `require`, `import`, Jest, `overrides`, pnpm, and kafkajs's own types. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { type RunningNode, startNode } from "samsa";
import { newExternalDirectory } from "../package/packed-package.ts";
import { run } from "../processes.ts";
import { installProject, packAdapter, writeFiles } from "./projects.ts";

const directory = newExternalDirectory();
const project = join(directory, "npm");
const compiler = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
let adapter: string;
let node: RunningNode;

/** Sends with every codec, and reads. It ends only if `disconnect` leaves nothing behind. */
const roundTrip = `async ({ Kafka, CompressionTypes, logLevel }, topic) => {
  const kafka = new Kafka({ brokers: [process.env.BROKERS], logLevel: logLevel.WARN, connectionTimeout: 10000 });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic });
  const values = [];
  const { promise, resolve } = Promise.withResolvers();
  await consumer.run({ eachMessage: async ({ message }) => void (values.push(String(message.value)) === 5 && resolve()) });
  await Promise.all(Object.entries(CompressionTypes).map(([value, compression]) => producer.send({ topic, compression, messages: [{ value }] })));
  await promise;
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  const failing = kafka.producer({ createPartitioner: () => () => { throw new Error("cause"); } });
  await failing.connect();
  values.push(await failing.send({ topic, messages: [{ value: "" }] }).catch((error) => error.cause.message));
  await failing.disconnect();
  return values.join();
}`;
const expected = "None,GZIP,Snappy,LZ4,ZSTD,cause";

const programs = {
  "required.cjs": `(${roundTrip})(require("kafkajs"), "required" + process.pid).then(console.log);`,
  "imported.mjs": `import all, { Kafka, CompressionTypes, logLevel, KafkaJSError } from "kafkajs";
if (all.KafkaJSError === KafkaJSError) console.log(await (${roundTrip})({ Kafka, CompressionTypes, logLevel }, "imported" + process.pid));`,
  "real.test.js": `test("round trip", async () => expect(await (${roundTrip})(require("kafkajs"), "jest")).toBe("${expected}"), 60000);`,
  "mocked.test.js": `jest.mock("kafkajs");
test("mock", () => expect(jest.isMockFunction(new (require("kafkajs").Kafka)().producer)).toBe(true));`,
};

async function outputOf(cwd: string, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await run(process.execPath, args, { cwd, env: { BROKERS: node.bootstrapServers } });
  return `${stdout}${stderr}`.trim();
}

before(async () => {
  node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  adapter = await packAdapter(directory);
  const dependencies = {
    kafkajs: adapter,
    original: "npm:kafkajs@2.2.4",
    jest: "30.5.2",
    "@types/node": "26.6.13",
  };
  await installProject(project, "npm", { dependencies });
  writeFiles(project, programs);
});

after(() => node?.stop());

test("@samsa/kafkajs loads with require and import, and the process ends after disconnect", async () => {
  for (const program of ["required.cjs", "imported.mjs"]) assert.equal(await outputOf(project, [program]), expected);
});

test("Jest runs and mocks @samsa/kafkajs without any configuration", async () => {
  assert.match(await outputOf(project, ["node_modules/jest/bin/jest.js", "--runInBand"]), /Tests: +2 passed/);
});

test("pnpm installs @samsa/kafkajs", async () => {
  const own = join(directory, "pnpm");
  await installProject(own, "pnpm", { dependencies: { kafkajs: adapter } });
  writeFiles(own, programs);
  assert.equal(await outputOf(own, ["imported.mjs"]), expected);
});

test("npm's overrides replace kafkajs by @samsa/kafkajs in a library that depends on kafkajs", async () => {
  const [library, own] = [join(directory, "library"), join(directory, "overrides")];
  writeFiles(library, {
    "package.json": JSON.stringify({ name: "library", version: "1.0.0", dependencies: { kafkajs: "^2.2.4" } }),
    "index.js": `console.log(require("kafkajs/package.json").name);\n${programs["required.cjs"]}`,
  });
  await run("npm", ["pack"], { cwd: library });
  await installProject(own, "npm", {
    dependencies: { library: `file:${library}/library-1.0.0.tgz` },
    overrides: { kafkajs: adapter },
  });
  assert.equal(await outputOf(own, ["--eval", 'require("library")']), `@samsa/kafkajs\n${expected}`);
});

/** It compiles with kafkajs's types. The lines with expected errors show that ours are not just `any`. */
const typedProgram = `
import { AssignerProtocol, CompressionCodecs, CompressionTypes, ConfigResourceTypes, Kafka, KafkaJSError, KafkaJSProtocolError, logLevel, Partitioners } from "LIBRARY";
import type { Consumer, ConsumerCrashEvent, EachBatchPayload, InstrumentationEvent, KafkaMessage, PartitionAssigner, SASLOptions } from "LIBRARY";
const sasl: SASLOptions = { mechanism: "scram-sha-256", username: "a", password: "b" };
const level: logLevel.WARN = logLevel.WARN;
const kafka = new Kafka({ brokers: async () => ["a:1"], sasl, ssl: { ca: ["x"] }, logLevel: Number(level), logCreator: (all) => ({ log }) => console.log(logLevel[all], log.any) });
CompressionCodecs[CompressionTypes.Snappy] = () => ({});
const assigner: PartitionAssigner = ({ cluster }) => ({
  name: "own", version: 1,
  async assign({ members, topics }) {
    const assignment = { [topics[0]]: cluster.findTopicPartitionMetadata(topics[0]).map((each) => each.partitionId) };
    return members.map(({ memberId }) => ({ memberId, memberAssignment: AssignerProtocol.MemberAssignment.encode({ version: this.version, assignment, userData: Buffer.alloc(0) }) }));
  },
  protocol: () => ({ name: "own", metadata: Buffer.alloc(0) }),
});
class Failure extends KafkaJSError { constructor() { super("own", { retriable: false }); } }
export async function main(consumer: Consumer = kafka.consumer({ groupId: "g", partitionAssigners: [assigner] })) {
  consumer.on(consumer.events.GROUP_JOIN, (event) => event.payload.memberAssignment.orders.length);
  consumer.on("consumer.crash", (event: ConsumerCrashEvent) => event.payload.restart);
  for (const name of Object.values(consumer.events)) consumer.on(name, (event) => event.payload.anything)();
  consumer.on(consumer.events.STOP, (event: InstrumentationEvent<any>) => event.id);
  // @ts-expect-error
  consumer.on(consumer.events.HEARTBEAT, (event) => event.payload.other);
  await consumer.run({ eachBatch: async ({ batch, resolveOffset }: EachBatchPayload) => batch.messages.forEach((each: KafkaMessage) => resolveOffset(each.offset + each.headers?.trace)) });
  const transaction = await kafka.producer({ createPartitioner: Partitioners.LegacyPartitioner }).transaction();
  // @ts-expect-error
  await transaction.send({ topic: "t", messages: [{ value: 1 }] });
  const { resources } = await kafka.admin().describeConfigs({ includeSynonyms: false, resources: [{ type: ConfigResourceTypes.TOPIC, name: "t" }] });
  await transaction.commit().catch((error) => (error instanceof KafkaJSProtocolError ? error.type + resources[0].configEntries[0].configValue : new Failure().cause?.message));
}
`;

test("programs that compile with kafkajs's types compile with @samsa/kafkajs, which has a counterpart of each type", async () => {
  const original = readFileSync(join(project, "node_modules/original/types/index.d.ts"), "utf8");
  const types = [...original.matchAll(/^export (?:type|interface|class|enum) (\w+)(<)?/gm)];
  const values = [...original.matchAll(/^export (?:const|var|enum) (\w+)/gm)];
  assert(types.length > 150);
  const pairs = [
    ...types.map(([, name, generic]) =>
      ["ours", "theirs"].map((side) => `${side}.${name}${generic ? "<string>" : ""}`),
    ),
    ...values.map(([, name]) => ["ours", "theirs"].map((side) => `typeof ${side}.${name}`)),
  ];
  const assignments = pairs.flatMap(([ours, theirs]) => [
    `(value: ${ours}): ${theirs} => value;`,
    `(value: ${theirs}): ${ours} => value;`,
  ]);
  const compilerOptions = { strict: true, noEmit: true, module: "node16", target: "es2020", types: ["node"] };
  writeFiles(project, {
    "ours.ts": typedProgram.replaceAll("LIBRARY", "kafkajs"),
    "theirs.ts": typedProgram.replaceAll("LIBRARY", "original"),
    "pairs.ts": `import type * as ours from "kafkajs";\nimport type * as theirs from "original";\n${assignments.join("\n")}`,
    "tsconfig.json": JSON.stringify({ compilerOptions, files: ["ours.ts", "theirs.ts", "pairs.ts"] }),
  });
  const { stdout } = await run(process.execPath, [compiler, "-p", ".", "--pretty", "false"], {
    cwd: project,
    exitCodes: [0, 1, 2],
  });
  assert.equal(stdout.toString(), "");
});
