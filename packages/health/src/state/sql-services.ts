/** What the brokers know of SQL services: the groups of their queries, and the reports of servers outside the nodes. */
import type { Kafka } from "@samsa/client";
import { Deadline, fetchOnce, nextFetchOffset, permittedTopics } from "@samsa/client/internals";
import { isProblemCode } from "../problems/catalogue.ts";
import { canAcknowledge, createProblem } from "../problems/problem.ts";
import type { OwnedProblem } from "../problems/problem-source.ts";
import {
  type AcknowledgeRequest,
  parseSqlStatus,
  sqlQueryPrefix,
  sqlReportAgeMsMax,
  sqlStatusKey,
  sqlStatusNames,
  sqlStatusTopic,
} from "../problems/sql-status.ts";

export interface SqlServiceState {
  readonly id: string;
  /** Undefined if the user may not read them. */
  readonly problems: readonly OwnedProblem[] | undefined;
  /** The ids of its queries if no server runs, and otherwise none. */
  readonly stoppedQueries: readonly string[];
  /** Whether one of those has stored tables or is a view with unread records, and not only programs have run it. */
  readonly hasOutdatedView: boolean;
}

/** The offsets of each take two requests. */
const comparedViewsMax = 100;
const fetchBytes = 1024 * 1024;
const acknowledging = { timeoutMs: 30_000, pollMs: 100 };

const serviceIdsOf = (topics: readonly string[]): string[] =>
  topics.flatMap((topic) => /^_samsa-sql-(.*)-statements$/.exec(topic)?.[1] ?? []);

export async function readSqlServices(
  kafka: Kafka,
  topics: readonly string[],
  deadline: Deadline,
): Promise<SqlServiceState[]> {
  const ids = serviceIdsOf(topics);
  if (ids.length === 0) return [];
  const groups = await kafka.admin().groups.list(deadline.remaining);
  const services = ids.map(async (id): Promise<SqlServiceState> => {
    const prefix = sqlQueryPrefix(id);
    const hasStatus = topics.includes(sqlStatusTopic(id));
    const problems = hasStatus ? await readReports(kafka, id, deadline) : [];
    const own = groups.filter(({ groupId }) => groupId.startsWith(prefix));
    // A failed query leaves its group too.
    const isRunning =
      own.some(({ state }) => state !== "Empty") || problems?.some(({ code }) => code === "query-failed");
    const stoppedQueries = isRunning ? [] : own.map(({ groupId }) => groupId.slice(prefix.length)).sort();
    const views = stoppedQueries.filter((query) => query.startsWith("VIEW_")).slice(0, comparedViewsMax);
    const areBehind = await Promise.all(views.map((view) => hasUnreadInput(kafka, prefix + view, deadline)));
    // The group of stored tables and of their views has no offsets of their topics, so it may always be behind.
    const hasTables = stoppedQueries.some((query) => query.startsWith("TABLES_"));
    const servers =
      hasStatus && (hasTables || areBehind.includes(true))
        ? await readEntries(kafka, id, sqlStatusNames.server, 0, deadline)
        : undefined;
    return { id, problems, stoppedQueries, hasOutdatedView: servers?.includes(true) === true };
  });
  return Promise.all(services);
}

/** Returns the problems that have ended on servers outside the nodes. */
export async function acknowledgeInSqlServices(kafka: Kafka, request: AcknowledgeRequest): Promise<OwnedProblem[]> {
  const deadline = new Deadline(kafka.cluster.world.clock, acknowledging.timeoutMs);
  const topics = (await kafka.admin().topics.list()).map(({ name }) => name);
  const names = [request.queryId, request.queryId.toUpperCase()];
  const ended: OwnedProblem[] = [];
  for (const id of serviceIdsOf(topics).filter((each) => topics.includes(sqlStatusTopic(each)))) {
    const matching = async (): Promise<OwnedProblem[]> =>
      ((await readReports(kafka, id, deadline)) ?? []).filter(
        (problem) => names.includes(problem.owner.name) && canAcknowledge(problem, request),
      );
    const found = await matching();
    if (found.length === 0) continue;
    await using producer = kafka.producer();
    const key = sqlStatusKey("", sqlStatusNames.acknowledge);
    await producer.send(sqlStatusTopic(id), { partition: 0, key, value: JSON.stringify(request) });
    while ((await matching()).length > 0) {
      await deadline.sleep(acknowledging.pollMs);
      deadline.throwIfEnded(`waiting for the SQL service ${id} to end the problem`);
    }
    ended.push(...found);
  }
  return ended;
}

async function hasUnreadInput(kafka: Kafka, groupId: string, deadline: Deadline): Promise<boolean> {
  const { groups, records } = kafka.admin();
  const inputs = (await groups.offsets(groupId, deadline.remaining)).filter(({ topic }) => !topic.startsWith(groupId));
  const partitions = inputs.map(({ topic, partition }) => ({ topic, partition }));
  const ends = partitions.length === 0 ? [] : await records.offsets(partitions, "latest", deadline.remaining);
  return inputs.some(({ offset }, index) => offset < (ends[index]?.offset ?? 0));
}

/** Returns each owner's last value since the timestamp, or undefined if the user may not read them. */
async function readEntries(
  kafka: Kafka,
  service: string,
  name: string,
  timestamp: number,
  deadline: Deadline,
): Promise<unknown[] | undefined> {
  const { cluster } = kafka;
  const log = { topic: sqlStatusTopic(service), partition: 0 };
  if ((await permittedTopics(kafka, [log.topic], "READ")).size === 0) return undefined;
  const [first] = await kafka.admin().records.offsets([log], timestamp, deadline.remaining);
  if (first?.error !== undefined) throw first.error;
  const values = new Map<string, unknown>();
  for (let offset = first?.offset ?? -1; offset >= 0;) {
    const options = { deadline, isReadCommitted: false, bytesMax: fetchBytes };
    const { bytes, records } = await fetchOnce(cluster, { ...log, offset }, options);
    if (bytes.length === 0) break;
    for (let batch = records.take(); batch.length > 0; batch = records.take())
      for (const record of batch) {
        const entry = parseSqlStatus(record);
        if (entry?.name === name) values.set(entry.owner, entry.value);
      }
    offset = nextFetchOffset(bytes, offset);
  }
  return [...values.values()];
}

async function readReports(kafka: Kafka, service: string, deadline: Deadline): Promise<OwnedProblem[] | undefined> {
  const timestamp = Math.max(0, Math.floor(kafka.cluster.world.clock.nowMs()) - sqlReportAgeMsMax);
  const reports = await readEntries(kafka, service, sqlStatusNames.report, timestamp, deadline);
  return reports?.flat().flatMap((json) => {
    const { owner, ownerTitle, code = "other", subject = "", details }: Partial<OwnedProblem> = json ?? {};
    if (typeof owner?.name !== "string" || !Array.isArray(details)) return [];
    // Later releases can have other codes.
    const problem = createProblem(isProblemCode(code) ? code : "other", subject, ...details.map(String));
    return { owner, ...(typeof ownerTitle === "string" && { ownerTitle }), service, ...problem };
  });
}
