/** Streams groups by raw frames: threads join and leave, and invalid requests are refused. */
import type { Encodable } from "@samsa/protocol";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import { streamsGroupDescribeResponse } from "@samsa/protocol/messages/streams-group-describe-response";
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatRequestSubtopology,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { streamsGroupTopologyDescriptionUpdateRequest } from "@samsa/protocol/messages/streams-group-topology-description-update-request";
import { streamsGroupTopologyDescriptionUpdateResponse } from "@samsa/protocol/messages/streams-group-topology-description-update-response";
import { define } from "./raw-case.ts";

type Message = Encodable<StreamsGroupHeartbeatRequest>;
type Subtopology = Encodable<StreamsGroupHeartbeatRequestSubtopology>;

const tasks = (...partitions: number[]) => ({
  activeTasks: partitions.length === 0 ? [] : [{ subtopologyId: "0", partitions }],
  standbyTasks: [],
  warmupTasks: [],
});
const reads = (topic: string): Subtopology => ({ subtopologyId: "0", sourceTopics: [topic] });
const graph = (subtopologies: readonly Subtopology[], epoch = 0) => ({ topology: { epoch, subtopologies } });

const beat = (memberId: string, memberEpoch: number, extra: Message = {}): Message => ({
  ...{ groupId: "threads", memberId, memberEpoch, ...extra },
});
const join = (memberId: string, extra: Message = {}): Message =>
  beat(memberId, 0, {
    ...{ rebalanceTimeoutMs: 60_000, processId: `process of ${memberId}`, endpointInformationEpoch: -1 },
    ...tasks(),
    ...graph([reads("raw")]),
    ...extra,
  });

/** Topologies with different problems, each for its own group. The response lists the problems. */
const graphs: Record<string, Message> = {
  missingSource: graph([reads("missing"), { ...reads("also-missing"), subtopologyId: "1" }]),
  missingTopics: graph([
    { ...reads("raw"), repartitionSinkTopics: ["r-1", "r-2"] },
    {
      subtopologyId: "1",
      repartitionSourceTopics: [{ name: "r-1" }, { name: "r-2", partitions: 3 }],
      stateChangelogTopics: [{ name: "r-3" }, { name: "r-4" }],
    },
  ]),
  fixedApart: graph([
    { ...reads("raw"), repartitionSinkTopics: ["r-5"] },
    {
      subtopologyId: "1",
      sourceTopics: ["raw"],
      repartitionSourceTopics: [{ name: "r-5", partitions: 3 }],
      copartitionGroups: [{ sourceTopics: [0], repartitionSourceTopics: [0] }],
    },
  ]),
  writtenByNobody: graph([{ subtopologyId: "0", repartitionSourceTopics: [{ name: "r-6" }] }]),
  inCircles: graph([
    { subtopologyId: "0", repartitionSourceTopics: [{ name: "r-7" }], repartitionSinkTopics: ["r-8"] },
    { subtopologyId: "1", repartitionSourceTopics: [{ name: "r-8" }], repartitionSinkTopics: ["r-7"] },
  ]),
  readsNothing: graph([{ subtopologyId: "0", stateChangelogTopics: [{ name: "r-9" }] }]),
  internalTopic: graph([reads("__consumer_offsets")]),
  badTopic: graph([reads("a b"), { ...reads("?"), subtopologyId: "1" }]),
  countedChangelog: graph([{ ...reads("raw"), stateChangelogTopics: [{ name: "r-10", partitions: 2 }] }]),
  byRegex: graph([{ subtopologyId: "0", sourceTopicRegex: ["r.*"] }]),
  nothing: graph([]),
  negativeEpoch: graph([reads("raw")], -1),
  sameIds: graph([reads("raw"), reads("raw")]),
  joinedWithNothing: graph([{ ...reads("raw"), copartitionGroups: [{ sourceTopics: [5] }] }]),
};

const heartbeat = define({
  request: streamsGroupHeartbeatRequest,
  response: streamsGroupHeartbeatResponse,
  messages: () => ({
    noGroup: beat("one", 1),
    leavesNoGroup: beat("one", -1),
    ofConsumers: join("one", { groupId: "beats-0" }),
    ofClassicMembers: join("one", { groupId: "joins-0" }),
    emptyGroup: join("one", { groupId: "" }),
    emptyMember: join(""),
    emptyRack: join("one", { rackId: "" }),
    withoutTimeout: join("one", { rebalanceTimeoutMs: -1 }),
    withTasks: join("one", tasks(0)),
    withoutTasks: join("one", { activeTasks: null }),
    withoutGraph: join("one", { topology: null }),
    someTasks: beat("one", 1, { activeTasks: [] }),
    graphLater: beat("one", 1, graph([reads("raw")])),
    badEpoch: beat("one", -3),
    goesForAWhile: beat("one", -2),
    ...Object.fromEntries(
      Object.entries(graphs).map(([name, each]) => [name, join("one", { ...each, groupId: name })]),
    ),
    endpointWithoutSource: join("one", {
      ...{ ...graphs.missingSource, groupId: "endpoint", userEndpoint: { host: "one", port: 1 } },
    }),
    first: join("one", { userEndpoint: { host: "one", port: 1 }, clientTags: [{ key: "zone", value: "a" }] }),
    firstAgain: beat("one", 2),
    second: join("two", { userEndpoint: { host: "two", port: 2 }, rackId: "r" }),
    otherGraph: join("three", graph([reads("missing")])),
    newerGraph: join("three", graph([reads("raw")], 1)),
    firstReceives: beat("one", 2, { endpointInformationEpoch: 1 }),
    firstLetsGo: beat("one", 2, tasks(0)),
    firstMissedIt: beat("one", 2, tasks(0)),
    secondGets: beat("two", 3),
    secondSendsAll: beat("two", 3, { ...tasks(1), rebalanceTimeoutMs: 60_000 }),
    unknownTask: beat("two", 3, tasks(7)),
    unknownSubtopology: beat("two", 3, { ...tasks(), activeTasks: [{ subtopologyId: "9", partitions: [0] }] }),
    behind: beat("one", 1),
    ahead: beat("one", 9),
    unknownMember: beat("four", 3),
    unknownLeaves: beat("four", -1),
    shutdown: beat("one", 3, { shutdownApplication: true }),
    secondReceivesIt: beat("two", 3),
    secondLeaves: beat("two", -1),
    firstGetsAll: beat("one", 3, tasks(0)),
  }),
});

const describe = define({
  request: streamsGroupDescribeRequest,
  response: streamsGroupDescribeResponse,
  arrange: (response) => {
    response.groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
    for (const group of response.groups) group.members.sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
  },
  messages: () => ({
    known: { groupIds: ["threads"] },
    notReady: { groupIds: ["missingSource", "nothing"] },
    operations: { groupIds: ["threads", "missing", "beats-0"], includeAuthorizedOperations: true },
    unnamed: { groupIds: [""] },
    none: { groupIds: [] },
  }),
});

const describeGraph = define({
  request: streamsGroupTopologyDescriptionUpdateRequest,
  response: streamsGroupTopologyDescriptionUpdateResponse,
  messages: () => ({ nobodyKeepsIt: { groupId: "threads", memberId: "one" }, unnamed: { groupId: "" } }),
});

export const streamsGroupCases = [heartbeat, describe, describeGraph];
