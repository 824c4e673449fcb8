/** Scenarios that call every method of the admin client. */
import { type Scenario, until } from "./scenario.ts";

export const adminScenarios: readonly Scenario[] = [
  {
    title: "topics are created, described, extended, reassigned and deleted",
    isCore: true,
    async run({ admin, topic, note, attempt, createTopic }) {
      await createTopic(2);
      const [other, missing] = [`${topic}-other`, `${topic}-missing`];
      await attempt("exists", () => admin.createTopics({ topics: [{ topic }] }));
      await attempt("validated", () =>
        admin.createTopics({ topics: [{ topic: other }], validateOnly: true, waitForLeaders: false }),
      );
      await attempt("replicas", () =>
        admin.createTopics({ topics: [{ topic: other, replicationFactor: 9 }, { topic }] }),
      );
      for (const topics of [
        undefined,
        [{ topic: 1 }],
        [{ topic }, { topic }],
        [{ topic, configEntries: [{ name: "a" }] }],
      ])
        await attempt("invalid", () => admin.createTopics({ topics } as never));
      await attempt("fewer", () => admin.createPartitions({ topicPartitions: [{ topic, count: 1 }] }));
      await attempt("none", () => admin.createPartitions({ topicPartitions: [] }));
      await attempt("more", () =>
        admin.createPartitions({ topicPartitions: [{ topic, count: 3, assignments: [[1]] }] }),
      );
      const describe = async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!;
      await until(async () => (await describe()).partitions.length === 3);
      note(
        (await describe()).partitions.sort((a, b) => a.partitionId - b.partitionId),
        await admin.describeCluster(),
      );
      note((await admin.listTopics()).filter((name) => name.startsWith(topic)));
      await attempt("missing", () => admin.fetchTopicMetadata({ topics: [missing] }));
      for (const replicas of [[1], [7], [-1]])
        await attempt("reassign", () =>
          admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment: [{ partition: 0, replicas }] }] }),
        );
      await attempt("reassignments", () => admin.listPartitionReassignments({}));
      await attempt("invalid", () => admin.listPartitionReassignments({ topics: [{ topic } as never] }));
      await attempt("invalid", () => admin.deleteTopics({ topics: [1 as never] }));
      await attempt("delete", () => admin.deleteTopics({ topics: [topic] }));
    },
  },
  {
    title: "admin calls for missing topics fail with the same errors",
    async run({ kafka, topic, attempt }) {
      const admin = kafka.admin({ retry: { retries: 1, initialRetryTime: 50 } });
      await admin.connect();
      await attempt("delete", () => admin.deleteTopics({ topics: [topic] }));
      await attempt("offsets", () => admin.fetchTopicOffsets(topic));
      await attempt("by timestamp", () => admin.fetchTopicOffsetsByTimestamp(topic, 1));
      await attempt("partitions", () => admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] }));
      await admin.disconnect();
    },
  },
  {
    title: "topic offsets are listed, and records are deleted",
    async run({ admin, topic, attempt, createTopic, producer }) {
      await createTopic();
      const messages = [1, 2, 3].map((time) => ({ value: "v", timestamp: String(time * 1000) }));
      await (await producer()).send({ topic, messages });
      for (const timestamp of [1500, 9000, undefined])
        await attempt("by timestamp", () => admin.fetchTopicOffsetsByTimestamp(topic, timestamp));
      for (const entry of [
        { partition: 0, offset: "1" },
        { partition: 0, offset: "9" },
        { partition: 5, offset: "1" },
        { partition: 0, offset: "-1" },
      ]) {
        await attempt("delete", () => admin.deleteTopicRecords({ topic, partitions: [entry] }));
        await attempt("offsets", () => admin.fetchTopicOffsets(topic));
      }
      await attempt("invalid", () => admin.fetchTopicOffsets(""));
      await attempt("invalid", () => admin.deleteTopicRecords({ topic, partitions: [] }));
    },
  },
  {
    title: "offsets of groups are set, reset and resolved, and groups are listed, described and deleted",
    async run({ admin, topic, note, attempt, fill, noteOffsets, consumer: subscribe }) {
      const groupId = topic;
      await fill(3);
      await attempt("unknown", () => admin.describeGroups([groupId]));
      await attempt("unknown", () => admin.deleteGroups([groupId]));
      await attempt("none", () => admin.fetchOffsets({ groupId }));
      await noteOffsets();
      await attempt("set", () => admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: "2" }] }));
      await attempt("all", () => admin.fetchOffsets({ groupId }));
      await attempt("reset", () => admin.resetOffsets({ groupId, topic, earliest: true }));
      await noteOffsets();
      await attempt("resolved", () => admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true }));
      await noteOffsets();
      const consumer = await subscribe({}, { events: [] });
      await consumer.run({ eachMessage: async () => {} });
      note((await admin.listGroups()).groups.filter((group) => group.groupId === groupId));
      note((await admin.describeGroups([groupId])).groups.map(({ members, ...group }) => [group, members.length]));
      await attempt("running", () => admin.resetOffsets({ groupId, topic, earliest: false }));
      await attempt("running", () => admin.deleteGroups([groupId]));
      await consumer.disconnect();
      await attempt("delete", () => admin.deleteGroups([groupId]));
      await attempt("invalid", () => admin.fetchOffsets({ groupId: "" }));
      await attempt("invalid", () => admin.setOffsets({ groupId, topic, partitions: [] }));
      await attempt("invalid", () => admin.deleteGroups([1 as never]));
    },
  },
  {
    title: "configurations are described and replaced",
    async run({ library, admin, topic: name, attempt, createTopic }) {
      const { TOPIC: type, BROKER } = library.ConfigResourceTypes;
      await createTopic(1, name, [{ name: "segment.ms", value: "9000000" }]);
      const configNames = ["segment.ms", "cleanup.policy"];
      const describe = () => admin.describeConfigs({ resources: [{ type, name, configNames }], includeSynonyms: true });
      const alter = (value: string) =>
        admin.alterConfigs({
          resources: [{ type, name, configEntries: [{ name: "cleanup.policy", value }] }],
          validateOnly: false,
        });
      await attempt("describe", describe);
      await attempt("refused", () => alter("other"));
      await attempt("invalid", () => alter(1 as never));
      await attempt("alter", () => alter("compact"));
      await until(async () => JSON.stringify(await describe()).includes("compact"));
      await attempt("describe", describe);
      await attempt("broker", () =>
        admin.describeConfigs({
          resources: [{ type: BROKER, name: "1", configNames: ["node.id"] }],
          includeSynonyms: false,
        }),
      );
      for (const resources of [[], [{ type: 77, name }], [{ type }], [{ type, name: `${name}-missing` }]])
        await attempt("invalid", () => admin.describeConfigs({ resources } as never));
    },
  },
  {
    title: "ACLs are created, described and deleted",
    async run({ library, admin, topic, attempt }) {
      const filter = {
        resourceType: library.AclResourceTypes.TOPIC,
        resourceName: topic,
        resourcePatternType: library.ResourcePatternTypes.LITERAL,
        operation: library.AclOperationTypes.READ,
        permissionType: library.AclPermissionTypes.ALLOW,
      };
      const acl = { ...filter, principal: "User:other", host: "*" };
      await attempt("create", () => admin.createAcls({ acl: [acl] }));
      await attempt("refused", () => admin.createAcls({ acl: [{ ...acl, operation: library.AclOperationTypes.ANY }] }));
      await until(async () => (await admin.describeAcls(filter)).resources.length > 0);
      await attempt("describe", () => admin.describeAcls(filter));
      await attempt("delete", () => admin.deleteAcls({ filters: [filter] }));
      await attempt("invalid", () => admin.createAcls({ acl: [filter as never] }));
      await attempt("invalid", () => admin.describeAcls({ ...filter, operation: 77 as never }));
      await attempt("invalid", () => admin.deleteAcls({ filters: [] }));
    },
  },
];
