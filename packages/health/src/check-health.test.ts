/** The rule for stopping nodes, and findings that no simulated fault causes, on states written by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError } from "@samsa/client";
import { checkHealth } from "./check-health.ts";
import { checkNodeErase, checkNodeStop } from "./checks/node-stop.ts";
import { withoutRepeatedNotices } from "./checks/workloads.ts";
import { createProblem, type Problem, silentSourceProblem } from "./problems/problem.ts";
import { ownedBy } from "./problems/problem-source.ts";
import type {
  BrokerState,
  ClusterState,
  ConfigEntry,
  PartitionState,
  QuorumDescription,
} from "./state/cluster-state.ts";

const nowMs = 1_000_000;

function replica(id: number, lagMs = 0, directoryId = `directory-${id}`) {
  return { id, directoryId, logEndOffset: 9, lastFetchTimestamp: nowMs - lagMs, lastCaughtUpTimestamp: nowMs - lagMs };
}

function quorumOf(
  voters: QuorumDescription["voters"],
  observers: QuorumDescription["observers"] = [],
): QuorumDescription {
  return { leaderId: 1, leaderEpoch: 1, highWatermark: 9, voters, observers, nodes: [] };
}

function stateWith(changes: Partial<ClusterState>, unreachable = 0): ClusterState {
  return {
    ...{ clusterId: null, nowMs, partitions: [], reassignments: [], hangingTransactions: [], failedRequests: [] },
    ...{ topicConfigs: new Map(), brokerConfigs: new Map(), clusterConfigs: new Map(), logDirectories: new Map() },
    brokers: [1, 2, 3, 4].map((id) => ({ id, address: undefined, status: id === unreachable ? "unreachable" : "up" })),
    quorum: quorumOf([replica(1), replica(2), replica(3)]),
    ...changes,
  };
}

function withPartition(replicas: number[], inSyncReplicas: number[], minInSyncReplicas?: number, unreachable = 0) {
  const partition: PartitionState = {
    ...{ topic: "t", partition: 0, leader: inSyncReplicas[0] ?? -1, offlineReplicas: [] },
    ...{ replicas, inSyncReplicas, minInSyncReplicas },
  };
  return stateWith({ partitions: [partition] }, unreachable);
}

function verdict(state: ClusterState, ...nodeIds: number[]): string {
  const { mayStop, obstacles } = checkNodeStop(state, nodeIds);
  return [mayStop ? "may stop" : "wait", ...obstacles.map(({ kind }) => kind)].join(" ");
}

const healthy = {
  disks: [],
  diskLatencies: [],
  failedLinks: [],
  certificates: [],
  remoteStorage: null,
  clientState: [],
  truncatedRecords: [],
  endedTransactions: [],
  ineffectiveSettings: [],
};

test("the health check forbids stopping a node until another replica has caught up enough to keep min.insync.replicas", () => {
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2, 3], 2), 4), "may stop");
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2], 2), 4), "wait below-min-insync-replicas");
  assert.equal(verdict(withPartition([4, 2, 3], [2, 3], 2), 4), "may stop");
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2, 3], 2, 3), 4), "wait below-min-insync-replicas");
  assert.equal(verdict(withPartition([4, 2], [4], 2), 4), "wait no-leader");
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2, 3]), 4), "wait unknown");
});

test("the health check allows stopping a node, but names the partitions that have too few replicas to stay available", () => {
  assert.equal(verdict(withPartition([4], [4], 1), 4), "may stop no-leader");
  assert.equal(verdict(withPartition([4, 2], [4, 2], 2), 4), "may stop below-min-insync-replicas");
});

test("the health check forbids stopping a quorum voter until the other running, caught-up voters form a majority", () => {
  const lagging = stateWith({ quorum: quorumOf([replica(1), replica(2), replica(3, 5000)]) });
  assert.deepEqual(
    [1, 2, 3, 4].map((id) => verdict(lagging, id)),
    ["wait quorum", "wait quorum", "may stop", "may stop"],
  );
  assert.equal(verdict(stateWith({}, 3), 2), "wait quorum");
  assert.equal(
    verdict(stateWith({ quorum: new KafkaError("TIMED_OUT", "no response", { retriable: true }) }), 4),
    "wait quorum",
  );
  assert.equal(verdict(stateWith({ quorum: quorumOf([replica(1)]) }), 1), "may stop quorum");
});

test("the health check forbids stopping several nodes together if that would break the quorum or min.insync.replicas", () => {
  assert.equal(verdict(stateWith({}), 1, 2), "wait quorum");
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2, 3], 2), 4, 2), "wait below-min-insync-replicas");
});

test("the health check reports a voter as replaced if its node id fetches with another directory id", () => {
  const quorum = quorumOf([replica(1), replica(2), replica(3, 60_000, "old")], [replica(3, 0, "new")]);
  assert.deepEqual(
    checkHealth(stateWith({ quorum })).map(({ code, command }) => [code, command]),
    [["voter-replaced", "samsa quorum remove-controller 3 --controller-directory-id=old"]],
  );
});

test("the health check reports a diskless node that refuses records as critical", () => {
  const health = { ...healthy, journalProblem: "The store is unavailable." };
  const brokers = [{ id: 1, address: undefined, status: "up", health, servers: [] } as const];
  assert.deepEqual(
    checkHealth(stateWith({ brokers })).map(({ code, severity, cause }) => [code, severity, cause]),
    [["journal-stalled", "critical", "Node 1 is diskless and refuses records: The store is unavailable."]],
  );
});

test("the health check reports an expired certificate and a failed SQL server as critical, but not a failed console", () => {
  const health = { ...healthy, certificates: [{ listener: "USERS", expiresMs: nowMs - 60_000 }] };
  const servers = ["console", "sql"].map(
    (name) => ({ name, state: "failed", url: null, requiresLogin: false }) as const,
  );
  const brokers = [{ id: 1, address: undefined, status: "up", health, servers } as const];
  assert.deepEqual(
    checkHealth(stateWith({ brokers })).map(({ severity, cause }) => `${severity}: ${cause}`),
    [
      "critical: The certificate of USERS on node 1 expired 1 min ago, so new connections fail.",
      "critical: The server sql of node 1 has failed.",
    ],
  );
});

test("the health check forbids stopping an unresponsive, unfenced node if a partition would fall below min.insync.replicas", () => {
  assert.equal(verdict(withPartition([4, 2, 3], [4, 2], 2, 4), 4), "wait below-min-insync-replicas");
});

test("the health check's advice for low disk space states the size of the topic's largest partition", () => {
  const directory = (partition: number, sizeInBytes: number) => {
    const replicas = [{ topic: "t", partition, sizeInBytes, offsetLag: 0, isFuture: false }];
    return [{ path: "/data", totalBytes: 2 ** 40, usableBytes: partition * 2 ** 39, isCordoned: false, replicas }];
  };
  const logDirectories = new Map([
    [1, directory(0, 2 * 2 ** 30)],
    [2, directory(1, 100 * 2 ** 30)],
  ]);
  const configs = new Map(Object.entries({ "cleanup.policy": "delete", "segment.bytes": "1048576" }));
  const [low] = checkHealth(stateWith({ logDirectories, topicConfigs: new Map([["t", configs]]) }));
  assert.match(low?.advice ?? "", /newest 1(\.0)? GiB of each partition, of which the largest has 100(\.0)? GiB/);
});

test("a node may not be erased if it has the last in-sync replica or a vote that the quorum needs, also while it is down", () => {
  const mayErase = (state: ClusterState) => checkNodeErase(state, [2]).mayStop;
  assert.equal(verdict(withPartition([2], [2], 1), 2), "may stop no-leader");
  assert.equal(mayErase(withPartition([2], [2], 1)), false);
  assert.equal(mayErase(withPartition([2], [], 1, 2)), false);
  assert.equal(mayErase(withPartition([1, 2], [2], 1)), false);
  assert.equal(mayErase(withPartition([1, 2], [1, 2], 1, 1)), false);
  assert.equal(mayErase(stateWith({ quorum: quorumOf([replica(1), replica(2)]) })), false);
  assert.equal(mayErase(withPartition([1, 2], [1, 2], 2)), true);
  assert.equal(mayErase(withPartition([1, 2], [1], 1, 2)), true);
  assert.equal(mayErase(withPartition([1], [1], 1)), true);
});

test("a full disk with partitions below two segments gets a retention that frees one, or the reason why none can", () => {
  const findingFor = (sizeInBytes: number) => {
    const replicas = [{ topic: "t", partition: 0, sizeInBytes, offsetLag: 0, isFuture: false }];
    const logDirectories = new Map([
      [1, [{ path: "/d", totalBytes: 2000, usableBytes: 1, isCordoned: false, replicas }]],
    ]);
    const configs = new Map(Object.entries({ "cleanup.policy": "delete", "segment.bytes": "1000" }));
    const state = stateWith({ logDirectories, topicConfigs: new Map([["t", configs]]) });
    return checkHealth(state).find(({ code }) => code === "disk-low");
  };
  assert.equal(findingFor(1500)?.command, "samsa configs alter --topic=t retention.bytes=500");
  assert.match(findingFor(900)?.advice ?? "", /only whole segments.*samsa delete-records/);
});

function findingsWithSlowDisk(writeMs: number, inSyncReplicas: number[]): string {
  const disk = { path: "/d", writeMs, syncMs: 900, slowMs: 900, unsyncedBytes: 0, isDelayed: true, isHanging: false };
  const state = withPartition([1, 2, 3], inSyncReplicas, 2);
  const health = { ...healthy, diskLatencies: [disk] };
  const brokers = state.brokers.map((broker) => (broker.id === 3 ? { ...broker, health } : broker));
  return checkHealth({ ...state, brokers })
    .map(({ severity, code, cause }) => `${severity} ${code}: ${cause}`)
    .join("\n");
}

test("a slow disk is a warning with its node, directory and latency, and a notice if only its syncs are slow", () => {
  assert.match(
    findingsWithSlowDisk(900, [1, 2, 3]),
    /^warning disk-slow: The disk of \/d on node 3 is slow.* 900 ms.$/,
  );
  assert.match(findingsWithSlowDisk(1, [1, 2, 3]), /^notice disk-slow: .*$/);
});

test("a slow disk does not hide that its replica is out of sync", () => {
  assert.match(
    findingsWithSlowDisk(900, [1]),
    /critical replicas-out-of-sync: Node 3.*disk-slow.*1 of its 1 partitions/s,
  );
});

test("tables in different folders are a warning, in one path on several machines a notice, and in a bucket nothing", () => {
  const severityOf = (hosts: string[], folders: (string | null)[], table = "orders") =>
    checkHealth(
      stateWith({
        brokers: hosts.map((host, id) => ({ id, address: `${host}:909${id}`, status: "up" })),
        brokerConfigs: new Map(
          folders.map((value, id) => [
            id,
            [{ name: "samsa.tables.location", value, source: "STATIC_BROKER_CONFIG" } as ConfigEntry],
          ]),
        ),
        topicConfigs: new Map([["orders", new Map<string, string>([["samsa.table.name", table]])]]),
      }),
    ).find(({ code }) => code === "tables-not-shared")?.severity;
  assert.equal(severityOf(["a", "a"], ["/one", "/two"]), "warning");
  assert.equal(severityOf(["a", "b"], ["/one", "/one"]), "notice");
  assert.equal(severityOf(["a", "a"], ["/one", "/one"]), undefined);
  assert.equal(severityOf(["a", "b"], [null, null]), undefined);
  assert.equal(severityOf(["a", "b"], ["/one", "/two"], ""), undefined);
});

test("min.insync.replicas=1 is corrected for each topic once the cluster's default is higher", () => {
  const partitions = withPartition([1, 2, 3], [1, 2, 3], 1).partitions.flatMap((each) => [
    each,
    { ...each, topic: "u" },
  ]);
  const commandWith = (value: string) =>
    checkHealth(stateWith({ partitions, clusterConfigs: new Map([["min.insync.replicas", value]]) })).find(
      ({ code }) => code === "min-insync-replicas-1",
    )?.command;
  assert.equal(commandWith("1"), "samsa configs alter --broker-defaults min.insync.replicas=2");
  assert.equal(commandWith("2"), "samsa configs alter --topic=t min.insync.replicas=2");
});

test("a failed link is a finding unless its target is down", () => {
  const failedLinks = [{ brokerId: 3, address: "c:9092", reason: "timeout", durationMs: 4000 }];
  const health = { ...healthy, failedLinks };
  const codesWith = (quorumLagMs: number): string[] => {
    const state = stateWith({ quorum: quorumOf([replica(1), replica(2), replica(3, quorumLagMs)]) }, 3);
    const brokers = state.brokers.map((broker) => (broker.id === 1 ? { ...broker, health } : broker));
    return checkHealth({ ...state, brokers }).map(({ code }) => code);
  };
  assert.deepEqual(codesWith(100), ["node-down", "link-failed"]);
  assert.deepEqual(codesWith(5000), ["node-down"]);
});

test("the stored tables behind one silent connector share their notices, and each view keeps its own", () => {
  const problemsOf = (name: string, connector: string) =>
    ownedBy({ kind: "query", name }, [silentSourceProblem(connector), createProblem("view-stale", "", "It is old.")]);
  const tables = Array.from({ length: 50 }, (_, at) => problemsOf(`TABLE_T${at}_${at}`, "shop")).flat();
  const others = [problemsOf("TABLE_X_60", "crm"), problemsOf("CTAS_V_61", "shop")].flat();
  // Each server reports them.
  const findings = checkHealth(stateWith({}), { problems: [...tables, ...others, ...tables] });
  assert.deepEqual(
    findings.map(({ code, problems = [] }) => `${code} ${problems[0]?.owner.name} ${problems.length}`).sort(),
    [
      "source-silent CTAS_V_61 1",
      "source-silent TABLE_T0_0 50",
      "source-silent TABLE_X_60 1",
      "view-stale CTAS_V_61 1",
      "view-stale TABLE_T0_0 51",
    ],
  );
  const { cause = "", problems = [] } = findings.find((each) => each.problems?.length === 50) ?? {};
  assert.match(cause, /^The query TABLE_T0_0: .*\n.*connector shop.*\n.* TABLE_T1_1, .* TABLE_T5_5 and 44 more\b.*$/);
  assert.equal(new Set(problems.map(({ owner }) => owner.name)).size, 50);
});

test("findings name a view, and a silent source explains why that view is not current", () => {
  const ofView = (name: string, ...problems: Problem[]) =>
    ownedBy({ kind: "query", name: `CTAS_${name}_1` }, problems).map((each) => ({
      ...each,
      ownerTitle: `view ${name}`,
    }));
  const stale = createProblem("view-stale", "", "It is old.");
  const findings = checkHealth(stateWith({}), {
    problems: [
      ...ofView("cities", silentSourceProblem("shop"), stale),
      ...ofView("paused", stale),
      ...ofView("broken", createProblem("query-failed", "")),
    ],
    failedQueries: [{ id: "CTAS_broken_1", reason: "No disk." }],
  });
  const titlesOf = (shown: typeof findings) => shown.map(({ code, cause }) => `${code} ${cause.split(":")[0]}`);
  const expected = [
    "query-failed The view broken has failed",
    "source-silent The view cities",
    "view-stale The view cities",
    "view-stale The view paused",
  ];
  assert.deepEqual(titlesOf(findings), expected);
  assert.deepEqual(titlesOf(withoutRepeatedNotices(findings)), expected.toSpliced(2, 1));
  // With --fail-on view-stale, the notice is the reason for the exit code.
  const raised = findings.map((each) => ({ ...each, severity: "warning" as const }));
  assert.deepEqual(titlesOf(withoutRepeatedNotices(raised)), expected);
});

/** Nodes 1 to 3 have two cores each. The partition is on their second cores. */
function withCores(
  changes: Readonly<Record<number, Partial<BrokerState>>>,
  replicas = [9_000_102, 9_000_202, 9_000_302],
): ClusterState {
  const brokers = [1, 2, 3, 9_000_102, 9_000_202, 9_000_302].map(
    (id): BrokerState => ({ id, address: `host:${id > 3 ? 9192 : 9092}`, status: "up", ...changes[id] }),
  );
  return { ...withPartition(replicas, replicas, 2), brokers };
}

const codesOf = (state: ClusterState) => checkHealth(state).map(({ code, nodes }) => `${code} ${nodes}`.trim());

test("a node that is down has one finding for all its cores, and a single core has a finding of its own", () => {
  assert.deepEqual(codesOf(withCores({})), []);
  assert.deepEqual(codesOf(withCores({ 3: { status: "fenced" }, 9000302: { status: "fenced" } })), ["node-down 3"]);
  assert.deepEqual(codesOf(withCores({ 9000302: { status: "fenced" } })), ["core-down 3"]);
  const [unreachable, ...others] = checkHealth(withCores({ 9000302: { status: "unreachable" } }));
  assert.deepEqual([unreachable?.code, others], ["core-unreachable", []]);
  assert.match(unreachable?.cause ?? "", /Node 3 runs, but does not respond at host:9192/);
  assert.deepEqual(codesOf(withCores({}, [1, 9_000_102, 2])), ["replicas-on-one-node"]);
});

test("the check of a node's stop includes the partitions of all its cores", () => {
  assert.equal(verdict(withCores({}), 3), "may stop");
  assert.equal(verdict(withCores({ 9000202: { status: "fenced" } }), 3), "wait below-min-insync-replicas");
});

test("more cores are advised only if an event loop is full, cores are idle, and the node could use them", () => {
  const withUsage = (idleCores: number, coresWithoutBroker: number) => {
    const processor = { idleCores, coresWithoutBroker };
    const lists = { disks: [], diskLatencies: [], failedLinks: [], certificates: [], clientState: [] };
    const reports = { truncatedRecords: [], endedTransactions: [], ineffectiveSettings: [] };
    const health = { ...lists, ...reports, remoteStorage: null, processor };
    return codesOf(withCores({ 9000202: { health } }));
  };
  assert.deepEqual([withUsage(3, 2), withUsage(0.1, 2), withUsage(3, 0)], [["cores-unused 2"], [], []]);
});

test("a first backup that has neither ended nor failed is a finding only after two days", () => {
  const begunAgo = (days: number): ClusterState => {
    const state = stateWith({});
    const startMs = state.nowMs - days * 86_400_000;
    return { ...state, clusterConfigs: new Map([["samsa.backup.first.attempt", String(startMs)]]) };
  };
  assert.deepEqual([codesOf(begunAgo(1)), codesOf(begunAgo(3))], [[], ["backup-failed"]]);
});
