/** Scenarios of consumers: their commits and events when handlers throw, pause, seek and stop. */
import { setTimeout } from "node:timers/promises";
import { Kafka as Client } from "@samsa/client";
import type { Consumer, EachBatchPayload, EachMessagePayload, PartitionAssigner } from "kafkajs";
import { type Scenario, type ScenarioContext, until } from "./scenario.ts";

/** Returns a handler that notes each offset, and then runs `act` with the number of earlier deliveries of that offset. */
function noting(
  { note }: ScenarioContext,
  act: (offset: number, before: number, payload: EachMessagePayload) => unknown = () => {},
) {
  const deliveries = new Map<string, number>();
  return async (payload: EachMessagePayload): Promise<void> => {
    const { offset } = payload.message;
    const before = deliveries.get(offset) ?? 0;
    deliveries.set(offset, before + 1);
    note("message", offset);
    await act(Number(offset), before, payload);
  };
}

async function end(context: ScenarioContext, consumer: Consumer): Promise<void> {
  await consumer.disconnect();
  await context.noteOffsets();
}

/** Resolves when the consumer has noticed its removal, and has had the time to join again. */
async function removeFromGroup({ config, topic }: ScenarioContext, heartbeat: () => Promise<void>): Promise<void> {
  const { username, password } = config.sasl as { username: string; password: string };
  await using client = new Client({
    brokers: config.brokers as string[],
    sasl: { mechanism: "PLAIN", username, password },
  });
  await client.admin().groups.removeMembers(topic);
  await until(() => heartbeat().catch(() => true));
  await setTimeout(500);
}

const quickRetries = { retries: 2, initialRetryTime: 20 };

/** The coordinator of a new group may not be ready, which would use up the few retries of a scenario. */
async function withFewRetries(context: ScenarioContext, restartOnFailure?: (error: Error) => Promise<boolean>) {
  await context.noteOffsets();
  return context.consumer({ retry: { ...quickRetries, ...(restartOnFailure && { restartOnFailure }) } });
}

export const consumerScenarios: readonly Scenario[] = [
  {
    title: "eachMessage commits at autoCommitThreshold and after the batch",
    isCore: true,
    async run(context) {
      await context.fill(5);
      const consumer = await context.consumer();
      await consumer.run({ autoCommitThreshold: 2, eachMessage: noting(context) });
      await context.committed(5);
      await end(context, consumer);
    },
  },
  {
    title: "a handler that throws is retried, then the consumer crashes and restarts at the same record",
    isCore: true,
    async run(context) {
      await context.fill(4);
      const consumer = await withFewRetries(context);
      await consumer.run({
        eachMessage: noting(context, (offset, before) => offset === 2 && before < 4 && Promise.reject(new Error("no"))),
      });
      await context.committed(4);
      await end(context, consumer);
    },
  },
  {
    title: "a TypeError stops the consumer without a restart, until run is called again",
    isCore: true,
    async run(context) {
      await context.fill(3);
      const consumer = await context.consumer();
      const eachMessage = noting(
        context,
        (offset, before) => offset === 1 && before === 0 && Promise.reject(new TypeError("bug")),
      );
      await consumer.run({ eachMessage });
      await context.noted("consumer.crash");
      await context.attempt("pause", () => consumer.pause([{ topic: context.topic }]));
      await consumer.run({ eachMessage });
      await context.committed(3);
      await end(context, consumer);
    },
  },
  {
    title: "restartOnFailure prevents the restart",
    async run(context) {
      await context.fill(2);
      const consumer = await withFewRetries(context, async (error) => Boolean(context.note("restartOnFailure", error)));
      await consumer.run({ eachMessage: noting(context, (offset) => offset === 1 && Promise.reject(new Error("no"))) });
      await context.noted("consumer.crash");
      await end(context, consumer);
    },
  },
  {
    title: "a partition that a handler pauses continues after resume, at the record that has failed",
    isCore: true,
    async run(context) {
      await context.fill(5);
      const consumer = await context.consumer();
      let resume = () => {};
      const eachMessage = noting(context, (offset, before, { pause }) => {
        if (before > 0 || (offset !== 1 && offset !== 3)) return;
        resume = pause();
        if (offset === 3) throw new Error("later");
      });
      await consumer.run({ eachMessage });
      for (const offset of [2, 3]) {
        await context.committed(offset);
        await context.noteOffsets();
        context.note(consumer.paused());
        resume();
      }
      await context.committed(5);
      await end(context, consumer);
    },
  },
  {
    title: "a seek in a handler ends the batch, and a seek right after run applies to the first record",
    isCore: true,
    async run(context) {
      const { topic } = context;
      await context.fill(8);
      const consumer = await context.consumer();
      const targets = new Map([
        [3, "1"],
        [4, "7"],
      ]);
      const eachMessage = noting(context, (offset, before) => {
        const target = before === 0 ? targets.get(offset) : undefined;
        if (target !== undefined) consumer.seek({ topic, partition: 0, offset: target });
      });
      const running = consumer.run({ eachMessage });
      consumer.seek({ topic, partition: 0, offset: "2" });
      await running;
      await context.committed(8);
      await end(context, consumer);
    },
  },
  {
    title: "a seek of a paused partition is committed, and offsets outside the log start as fromBeginning says",
    async run(context) {
      const { topic, admin } = context;
      await context.fill(3);
      const consumer = await context.consumer();
      const running = consumer.run({ eachMessage: noting(context) });
      consumer.pause([{ topic }]);
      consumer.seek({ topic, partition: 0, offset: "2" });
      await running;
      await until(async () => (await admin.fetchOffsets({ groupId: topic }))[0]?.partitions[0]?.offset === "2");
      consumer.resume([{ topic, partitions: [0] }]);
      for (const [round, offset] of ["-2", "99"].entries()) {
        await context.noted("commit_offsets", round + 1);
        consumer.seek({ topic, partition: 0, offset });
      }
      await context.noted("commit_offsets", 3);
      await end(context, consumer);
    },
  },
  {
    title: "a committed offset after the end of the log is reset in the group, so a restart skips nothing",
    async run(context) {
      const { topic, admin } = context;
      await context.createTopic();
      await admin.setOffsets({ groupId: topic, topic, partitions: [{ partition: 0, offset: "2" }] });
      const consumer = await context.consumer({}, { events: [] });
      let fetches = 0;
      consumer.on(consumer.events.FETCH, () => fetches++);
      await consumer.run({ eachMessage: noting(context) });
      await until(() => fetches > 5);
      await end(context, consumer);
      await (await context.producer()).send({ topic, messages: ["a", "b", "c"].map((value) => ({ value })) });
      await consumer.run({ eachMessage: noting(context) });
      await context.noted(['"message","2"']);
    },
  },
  ...[false, true].map((rebalances) => ({
    title: `a batch that is resolved after its handler has paused and returned is not delivered again${rebalances ? ", even after a rebalance" : ""}`,
    async run(context: ScenarioContext) {
      const { topic, note } = context;
      const producer = await context.fill(3);
      const consumer = await context.consumer({}, { events: [] });
      const payloads: EachBatchPayload[] = [];
      await consumer.run({
        eachBatchAutoResolve: false,
        async eachBatch(payload) {
          payload.pause();
          payloads.push(payload);
          note(payload.batch.messages.map(({ offset }) => offset));
        },
      });
      await until(() => payloads.length === 1);
      if (rebalances) {
        let joins = 0;
        consumer.on(consumer.events.GROUP_JOIN, () => joins++);
        const other = await context.consumer({}, { events: [] });
        await other.run();
        await until(() => joins === 1);
        await other.disconnect();
        await until(() => joins === 2);
      }
      const { heartbeat, resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets } = payloads[0]!;
      await context.attempt("heartbeat", heartbeat);
      resolveOffset("2");
      await context.attempt("commit", () => commitOffsetsIfNecessary(uncommittedOffsets()));
      await producer.send({ topic, messages: [{ value: "next" }] });
      consumer.resume([{ topic }]);
      await until(() => payloads.length === 2);
      await end(context, consumer);
      await context.attempt("heartbeat", heartbeat);
    },
  })),
  {
    title: "a late resolveOffset that goes backwards moves the next fetch, but not the fetch in flight",
    async run(context) {
      await context.fill(3);
      const consumer = await context.consumer({ maxWaitTimeInMs: 2000 }, { events: [] });
      const payloads: EachBatchPayload[] = [];
      let fetches = 0;
      consumer.on(consumer.events.FETCH_START, () => payloads.length > 0 && fetches++);
      await consumer.run({
        async eachBatch(payload) {
          payloads.push(payload);
          context.note(payload.batch.messages.map(({ offset }) => offset));
        },
      });
      await until(() => fetches > 0);
      const { resolveOffset } = payloads[0]!;
      resolveOffset("0");
      // This wakes the fetcher.
      consumer.resume([{ topic: context.topic }]);
      await context.noteOffsets();
      resolveOffset("1");
      await until(() => payloads.length > 1 || fetches > 3);
      await end(context, consumer);
    },
  },
  {
    title: "after a rebalance a partition begins at the offset that a GROUP_JOIN listener commits",
    async run(context) {
      const { topic } = context;
      await context.fill(4);
      const consumer = await context.consumer({}, { events: [] });
      await consumer.run({ eachMessage: noting(context) });
      await context.noted(['"message","3"']);
      let joins = 0;
      let committing: Promise<void> | undefined;
      consumer.on(consumer.events.GROUP_JOIN, () => {
        if (++joins === 2) committing = consumer.commitOffsets([{ topic, partition: 0, offset: "1" }]);
      });
      const other = await context.consumer({}, { events: [] });
      await other.run();
      await until(() => joins === 1);
      await other.disconnect();
      await until(() => joins === 2);
      await committing;
      let fetches = 0;
      consumer.on(consumer.events.FETCH, () => fetches++);
      await until(() => fetches > 3);
      await end(context, consumer);
    },
  },
  ...["the program", "a transaction", "an aborted transaction"].map((committer) => ({
    title: `a partition that is paused from the start begins at the offset that ${committer} sends`,
    async run(context: ScenarioContext) {
      const { topic, admin } = context;
      await context.fill(4);
      await admin.setOffsets({ groupId: topic, topic, partitions: [{ partition: 0, offset: "3" }] });
      const consumer = await context.consumer({}, { events: [] });
      const running = consumer.run({ eachMessage: noting(context) });
      consumer.pause([{ topic }]);
      await running;
      await new Promise((resolve) => consumer.on(consumer.events.HEARTBEAT, resolve));
      const offset = { partition: 0, offset: "1" };
      if (committer === "the program") await consumer.commitOffsets([{ topic, ...offset }]);
      else {
        const transaction = await (await context.producer({ transactionalId: topic })).transaction();
        await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions: [offset] }] });
        await transaction[committer === "a transaction" ? "commit" : "abort"]();
      }
      consumer.resume([{ topic }]);
      await context.noted(['"message","3"']);
      await end(context, consumer);
    },
  })),
  {
    title: "stop in a handler commits its record, and the next run continues after it",
    isCore: true,
    async run(context) {
      await context.fill(4);
      const consumer = await context.consumer();
      const eachMessage = noting(context, (offset) => void (offset === 1 && consumer.stop()));
      await consumer.run({ eachMessage });
      await context.noted("consumer.stop");
      await consumer.run({ eachMessage });
      await context.committed(4);
      await end(context, consumer);
    },
  },
  {
    title: "without autoCommit only commitOffsets commits, and a seek does not",
    isCore: true,
    async run(context) {
      const { topic } = context;
      await context.fill(4);
      const consumer = await context.consumer();
      const eachMessage = noting(context, async (offset, before) => {
        if (offset === 0) await consumer.commitOffsets([{ topic, partition: 0, offset: "1", metadata: "own" }]);
        if (offset === 2 && before === 0) consumer.seek({ topic, partition: 0, offset: "2" });
      });
      await consumer.run({ autoCommit: false, eachMessage });
      await context.noted("end_batch_process", 2);
      await end(context, consumer);
    },
  },
  {
    title: "eachBatch gets unresolved records again, and commits what it has resolved before it throws",
    isCore: true,
    async run(context) {
      await context.fill(6);
      const consumer = await context.consumer();
      let calls = 0;
      await consumer.run({
        eachBatchAutoResolve: false,
        async eachBatch({
          batch,
          resolveOffset,
          uncommittedOffsets,
          commitOffsetsIfNecessary,
          heartbeat,
          isRunning,
          isStale,
        }) {
          const offsets = batch.messages.map(({ offset }) => offset);
          context.note(
            offsets,
            batch.isEmpty(),
            batch.firstOffset(),
            batch.lastOffset(),
            batch.offsetLag(),
            batch.offsetLagLow(),
            isRunning(),
            isStale(),
          );
          if (++calls === 1) return;
          resolveOffset(offsets[1]!);
          await heartbeat();
          await commitOffsetsIfNecessary();
          context.note(uncommittedOffsets());
          if (calls === 3) throw new Error("no");
          if (calls === 4) await commitOffsetsIfNecessary(uncommittedOffsets());
          context.note(uncommittedOffsets());
        },
      });
      await context.noted("end_batch_process", 3);
      await end(context, consumer);
    },
  },
  {
    title: "an eachBatch handler that throws resolves no offset, and a seek makes the batch stale",
    async run(context) {
      await context.fill(3);
      const consumer = await context.consumer();
      let calls = 0;
      await consumer.run({
        async eachBatch({ batch, isStale }) {
          if (++calls === 1) throw new Error("no");
          if (calls === 2) consumer.seek({ topic: batch.topic, partition: 0, offset: "1" });
          context.note(batch.firstOffset(), isStale());
        },
      });
      await context.noted("commit_offsets", 2);
      await end(context, consumer);
    },
  },
  {
    title: "a consumer that commits in transactions reads the records of an aborted transaction again",
    isCore: true,
    async run(context) {
      const { topic, note } = context;
      await context.fill(3);
      await context.createTopic(1, `${topic}-out`);
      const producer = await context.producer({ transactionalId: topic, idempotent: true });
      const consumer = await context.consumer();
      const eachMessage = noting(context, async (offset, before) => {
        const transaction = await producer.transaction();
        await transaction.send({ topic: `${topic}-out`, messages: [{ value: String(offset) }] });
        await transaction.sendOffsets({
          consumerGroupId: topic,
          topics: [{ topic, partitions: [{ partition: 0, offset: String(offset + 1) }] }],
        });
        if (offset !== 1 || before > 0) return transaction.commit();
        await transaction.abort();
        throw new Error("aborted");
      });
      await consumer.run({ eachMessage });
      await context.noted("end_batch_process");
      await end(context, consumer);
      const output = await context.consumer({ groupId: `${topic}-out` }, { events: [] });
      await output.subscribe({ topic: `${topic}-out`, fromBeginning: true });
      const values: string[] = [];
      await output.run({
        eachMessage: async (each) => void (each.topic !== topic && values.push(String(each.message.value))),
      });
      await until(() => values.includes("2"));
      note(values);
    },
  },
  ...(["abort", "commit"] as const).map((decision) => ({
    title: `a member that was removed before the ${decision} of its transaction continues at the group's offset`,
    async run(context: ScenarioContext) {
      const { topic } = context;
      await context.fill(3);
      const producer = await context.producer({ transactionalId: topic });
      const consumer = await context.consumer({}, { events: [] });
      const eachMessage = noting(context, async (offset, before, { heartbeat }) => {
        const isRemoved = offset === 1 && before === 0;
        if (isRemoved) await removeFromGroup(context, heartbeat);
        const transaction = await producer.transaction();
        const partitions = [{ partition: 0, offset: String(offset + 1) }];
        await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions }] });
        await transaction[isRemoved ? decision : "commit"]();
        if (isRemoved && decision === "abort") throw new Error("aborted");
      });
      await consumer.run({ autoCommit: false, eachMessage });
      await context.noted(['"message","2"']);
      await end(context, consumer);
    },
  })),
  {
    title: "commitOffsets in a handler is refused after its member was removed",
    async run(context) {
      const { topic } = context;
      await context.fill(2);
      const consumer = await context.consumer({}, { events: ["GROUP_JOIN"] });
      const eachMessage = noting(context, async (offset, before, { heartbeat }) => {
        if (offset > 0 || before > 0) return;
        await removeFromGroup(context, heartbeat);
        await context.attempt("commit", () => consumer.commitOffsets([{ topic, partition: 0, offset: "1" }]));
      });
      await consumer.run({ autoCommit: false, eachMessage });
      await context.noted(['"message","1"']);
      await end(context, consumer);
    },
  },
  {
    title: "transaction markers after the last message are resolved with that message",
    async run(context) {
      const { topic, admin } = context;
      await context.createTopic();
      const transaction = await (await context.producer({ transactionalId: topic })).transaction();
      await transaction.send({ topic, messages: [{ value: "a" }, { value: "b" }] });
      await transaction.commit();
      await until(async () => (await admin.fetchTopicOffsets(topic))[0]?.high === "3");
      const consumer = await context.consumer();
      await consumer.run({ eachBatchAutoResolve: false, eachBatch: async ({ resolveOffset }) => resolveOffset("1") });
      await context.committed(3);
      await end(context, consumer);
      const other = await context.consumer({ groupId: `${topic}-other` });
      await other.run({ eachMessage: noting(context) });
      await context.noted("end_batch_process", 3);
      await other.disconnect();
    },
  },
  {
    title: "partitionsConsumedConcurrently limits the handlers, and a failing partition does not stop the others",
    async run(context) {
      await context.fill(3, 4);
      const consumer = await context.consumer(
        { retry: { retries: 1000, initialRetryTime: 20, maxRetryTime: 20 } },
        { events: [] },
      );
      const seen: string[][] = [[], [], [], []];
      const two = Promise.withResolvers<void>();
      let [running, runningMax] = [0, 0];
      await consumer.run({
        partitionsConsumedConcurrently: 2,
        async eachMessage({ partition, message }) {
          if (partition === 0 && message.offset === "1") throw new Error("always");
          runningMax = Math.max(runningMax, ++running);
          if (running === 2) two.resolve();
          await two.promise;
          seen[partition]?.push(message.offset);
          running--;
        },
      });
      await until(() => seen.flat().length === 10);
      await end(context, consumer);
      context.note(seen, runningMax);
    },
  },
  {
    title: "a rebalance ends the batch at heartbeat, commits what is resolved, and keeps partitions paused",
    async run(context) {
      const { topic, note } = context;
      await context.fill(3);
      const first = await context.consumer({}, { events: ["COMMIT_OFFSETS"] });
      const counts = { joins: 0, rebalancing: 0 };
      first.on(first.events.GROUP_JOIN, () => counts.joins++);
      first.on(first.events.REBALANCING, () => counts.rebalancing++);
      await first.run({
        async eachBatch({ batch, resolveOffset, heartbeat }) {
          if (batch.firstOffset() !== "0") return;
          first.pause([{ topic }]);
          resolveOffset("0");
          note("resolved");
          await until(() => heartbeat().then(() => false)).catch((error) => {
            note(error);
            throw error;
          });
        },
      });
      await context.noted("resolved");
      const second = await context.consumer({}, { events: [] });
      await second.run();
      await until(() => counts.joins === 2);
      await second.disconnect();
      await until(() => counts.joins === 3);
      note(first.paused(), counts);
      first.resume([{ topic }]);
      await context.committed(3);
      await end(context, first);
    },
  },
  {
    title: "a custom assigner gets the members and the cluster, and topics that are not subscribed are reported",
    async run(context) {
      const { library, topic, note } = context;
      const { MemberMetadata, MemberAssignment } = library.AssignerProtocol;
      await context.fill(1, 2);
      const assigner: PartitionAssigner = ({ cluster, groupId }) => ({
        name: "own",
        version: 7,
        protocol: ({ topics }) => ({
          name: "own",
          metadata: MemberMetadata.encode({ version: 1, topics, userData: Buffer.from("x") }),
        }),
        async assign({ members, topics }) {
          note(
            groupId,
            topics,
            members.map((each) => MemberMetadata.decode(each.memberMetadata)),
            cluster.findTopicPartitionMetadata(topic).length,
          );
          const memberAssignment = MemberAssignment.encode({
            version: 1,
            assignment: { [topic]: [1], other: [0] },
            userData: Buffer.alloc(0),
          });
          return members.map(({ memberId }) => ({ memberId, memberAssignment }));
        },
      });
      const consumer = await context.consumer({ partitionAssigners: [assigner] });
      await consumer.run({ eachMessage: noting(context) });
      await context.committed(1);
      const { members, ...description } = await consumer.describeGroup();
      note(
        description,
        members.map(({ memberMetadata, memberAssignment, ...member }) => [
          member,
          MemberMetadata.decode(memberMetadata),
          MemberAssignment.decode(memberAssignment),
        ]),
      );
      await end(context, consumer);
    },
  },
  {
    title: "a pattern matches parts of names, each topic has its own fromBeginning, and a consumer runs without topics",
    async run(context) {
      const { kafka, topic, note } = context;
      const producer = await context.fill(1);
      await context.createTopic(1, `${topic}-old`);
      await producer.send({ topic: `${topic}-old`, messages: [{ value: "old" }] });
      const consumer = await context.consumer({}, { fromBeginning: false, events: ["GROUP_JOIN"] });
      await consumer.subscribe({ topics: [new RegExp(`${topic}-ol`)], fromBeginning: true });
      await consumer.run({ eachMessage: async (each) => note("message", each.topic, each.message.value) });
      await context.noted("<old>");
      await producer.send({ topic, messages: [{ value: "new" }] });
      await context.noted("<new>");
      const empty = kafka.consumer({ groupId: `${topic}-empty`, maxWaitTimeInMs: 100 });
      empty.on(empty.events.GROUP_JOIN, ({ payload }) => note(payload));
      await empty.run({ eachMessage: async () => {} });
      await empty.disconnect();
    },
  },
  {
    title: "subscribe takes effect even if the program does not await it",
    async run(context) {
      const { kafka, topic } = context;
      await context.fill(1);
      const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
      await consumer.connect();
      await Promise.all([
        consumer.subscribe({ topic, fromBeginning: true }),
        consumer.run({ eachMessage: noting(context) }),
      ]);
      await context.noted("message");
      await end(context, consumer);
    },
  },
  {
    title: "invalid calls of a consumer get the same errors",
    isCore: true,
    async run(context) {
      const { kafka, topic, attempt } = context;
      await context.createTopic();
      await attempt("no group", () => kafka.consumer({} as never));
      await attempt("heartbeat", () => kafka.consumer({ groupId: "g", heartbeatInterval: 30_000 }));
      const consumer = await context.consumer({ allowAutoTopicCreation: false }, { events: [] });
      const position = { topic, partition: 0, offset: "0" };
      for (const subscription of [{}, { topics: topic }, { topics: [1] }, { topic: `${topic}-missing` }])
        await attempt("subscribe", () => consumer.subscribe(subscription as never));
      await attempt("seek before run", () => consumer.seek(position));
      await attempt("commit before run", () => consumer.commitOffsets([position]));
      await attempt("resume before run", () => consumer.resume([{ topic }]));
      await attempt("paused before run", () => consumer.paused());
      await consumer.run({ eachMessage: async () => {} });
      await attempt("run twice", () => consumer.run());
      await attempt("subscribe while running", () => consumer.subscribe({ topic }));
      for (const invalid of [{ topic: "" }, { partition: "x" }, { offset: "x" }, { offset: "-3" }]) {
        await attempt("seek", () => consumer.seek({ ...position, ...invalid } as never));
        await attempt("commit", () => consumer.commitOffsets([{ ...position, ...invalid } as never]));
      }
      await attempt("metadata", () => consumer.commitOffsets([{ ...position, metadata: 1 as never }]));
      await attempt("large metadata", () => consumer.commitOffsets([{ ...position, metadata: "x".repeat(5000) }]));
      for (const invalid of [{}, { topic, partitions: 1 }, { topic, partitions: ["x"] }])
        await attempt("pause", () => consumer.pause([invalid as never]));
    },
  },
  {
    title: "a refused group join crashes the consumer, and run resolves",
    async run(context) {
      await context.createTopic();
      const consumer = await context.consumer({ sessionTimeout: 2, heartbeatInterval: 1 }, { events: ["CRASH"] });
      await context.attempt("run", () => consumer.run({ eachMessage: async () => {} }));
    },
  },
];
