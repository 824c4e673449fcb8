/** The assigners of kafkajs: its format for members' data, its default assigner, and their use by the client. */
import type { CustomAssignor } from "@samsa/client";
import { Reader, Writer } from "@samsa/protocol";
import type {
  Assigner,
  Assignment,
  ISerializer,
  MemberAssignment,
  MemberMetadata,
  PartitionAssigner,
} from "../api/consumer.ts";
import { checkArgument } from "../common/arguments.ts";

const noBytes = Buffer.alloc(0);

/** Both formats are a version, a list and the user data. Later versions add fields at the end, which are ignored. */
function encoded(
  { version, userData = noBytes }: { version: number; userData?: Buffer },
  writeList: (writer: Writer) => void,
): Buffer {
  const writer = new Writer();
  writer.int16(version);
  writeList(writer);
  writer.nullableBytes(userData === null ? null : Buffer.from(userData));
  return writer.toBuffer();
}

function listIn<Item>(reader: Reader, readItem: () => Item): Item[] {
  return Array.from({ length: Math.max(0, reader.nullableArrayLength(1)) }, readItem);
}

const memberMetadata: ISerializer<MemberMetadata> = {
  encode: (metadata) =>
    encoded(metadata, (writer) => {
      writer.arrayLength(metadata.topics.length);
      writer.stringElements(metadata.topics);
    }),
  decode(bytes) {
    const reader = new Reader(bytes);
    return {
      version: reader.int16(),
      topics: listIn(reader, () => reader.string()),
      userData: reader.nullableBytes() as Buffer,
    };
  },
};

const memberAssignment: ISerializer<MemberAssignment> = {
  encode: (value) =>
    encoded(value, (writer) => {
      const topics = Object.entries(value.assignment);
      writer.arrayLength(topics.length);
      for (const [topic, partitions] of topics) {
        writer.string(topic);
        writer.arrayLength(partitions.length);
        writer.int32Elements(partitions);
      }
    }),
  decode(bytes) {
    if (bytes.length < 2) return null;
    const reader = new Reader(bytes);
    const version = reader.int16();
    const topics = listIn(reader, () => [reader.string(), listIn(reader, () => reader.int32())] as const);
    return { version, assignment: Object.fromEntries(topics), userData: reader.nullableBytes() as Buffer };
  },
};

export const AssignerProtocol = { MemberMetadata: memberMetadata, MemberAssignment: memberAssignment };

/** Gives the partitions of the leader's topics to all members in turn. Programs copy the result and rename it. */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: "RoundRobinAssigner",
  version: 0,
  protocol({ topics }) {
    return { name: this.name, metadata: memberMetadata.encode({ version: this.version, topics, userData: noBytes }) };
  },
  async assign({ members, topics }) {
    const partitions = topics.flatMap((topic) =>
      cluster.findTopicPartitionMetadata(topic).map(({ partitionId }) => ({ topic, partitionId })),
    );
    const memberIds = members.map(({ memberId }) => memberId).sort();
    return memberIds.slice(0, partitions.length).map((memberId, index) => {
      const own = partitions.filter((_, turn) => turn % memberIds.length === index);
      const assignment = toKafkaJSAssignment(own.map(({ topic, partitionId }) => ({ topic, partition: partitionId })));
      return {
        memberId,
        memberAssignment: memberAssignment.encode({ version: this.version, assignment, userData: noBytes }),
      };
    });
  },
});

export const PartitionAssigners = { roundRobin };

export function toKafkaJSAssignment(
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): Assignment {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  return Object.fromEntries(Array.from(byTopic, ([topic, own]) => [topic, own.map(({ partition }) => partition)]));
}

export function checkAssigner(assigner: Assigner): Assigner {
  const isValid = assigner?.name && typeof assigner.assign === "function" && typeof assigner.protocol === "function";
  checkArgument(isValid, "each of partitionAssigners must return { name, protocol, assign }");
  return assigner;
}

/** `topics` are in the order of their subscription, on which assignments depend. Each join waits for `beforeJoin`. */
export function toSamsaAssignor(
  assigner: Assigner,
  topics: readonly string[],
  beforeJoin: () => Promise<void>,
): CustomAssignor {
  return {
    name: assigner.name,
    async subscription() {
      await beforeJoin();
      return assigner.protocol({ topics: [...topics] }).metadata;
    },
    async assign(group) {
      const members = group.members.map(({ memberId, subscription }) => ({ memberId, memberMetadata: subscription }));
      const assigned = await assigner.assign({ members, topics: [...topics] });
      return new Map(assigned.map((each) => [each.memberId, each.memberAssignment]));
    },
  };
}
