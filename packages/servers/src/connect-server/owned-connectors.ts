/** What the owner of a prefix may do without permissions on the cluster: see and operate the connectors of its topics. */
import { asJsonObject, type StringMap, type Worker } from "@samsa/connect";
import { splitCommaList } from "@samsa/env";
import { problemsPath } from "@samsa/health/problems";

/** Returns those of the names that start with a prefix of the user. */
export type OwnedNamesLookup = (names: readonly string[]) => Promise<ReadonlySet<string>>;

/** None of them changes a configuration, an offset or a copy. */
const ownerRoutes: ReadonlySet<string> = new Set([
  "GET /",
  "GET /connectors",
  "GET /connector-plugins",
  `GET ${problemsPath}`,
  "PUT /connectors/:name/pause",
  "PUT /connectors/:name/resume",
  "PUT /connectors/:name/stop",
  "POST /connectors/:name/restart",
  "POST /connectors/:name/tasks/:task/restart",
]);

export function isOwnerRequest(route: string, body: unknown): boolean {
  if (route === "POST /connectors/:name/verifications") return asJsonObject(body).repair !== true;
  return ownerRoutes.has(route) || route.startsWith("GET /connectors/:name");
}

/** Returns the connectors whose topics all belong to the user. */
export async function findOwnedConnectors(
  { storage }: Worker,
  names: readonly string[],
  ownedNames: OwnedNamesLookup,
): Promise<readonly string[]> {
  const connectors = names.flatMap((name) => {
    const config = storage.configurations.get(name)?.config;
    return config === undefined
      ? []
      : [{ name, topics: topicsOfConnector(name, config, storage.statuses.topics(name)) }];
  });
  const owned = await ownedNames(connectors.flatMap(({ topics }) => topics));
  return connectors.filter(({ topics }) => topics.every((topic) => owned.has(topic))).map(({ name }) => name);
}

/** Returns the configured and the used topics, or the starts of their names. The result is never empty. */
export function topicsOfConnector(name: string, config: StringMap, used: readonly string[]): readonly string[] {
  const {
    topics = "",
    topic = "",
    "kafka.topic": kafkaTopic = "",
    "topics.regex": regex,
    "topic.prefix": prefix,
  } = config;
  // Few people escape dots. If one has matched another character, a used topic shows that.
  const startOf = (text: string): string =>
    literalPrefixOf(used.length > 0 ? text.replace(/(?<=\w)\.(?!\+)/g, "\\.") : text);
  const listed = [topics, topic, kafkaTopic].flatMap((list) => splitCommaList(list));
  // The list of a mirror has expressions.
  const all = [...used, ...listed.map((each) => (/^[\w.-]+$/.test(each) ? each : startOf(each)))];
  if (regex) all.push(startOf(regex));
  // Database sources name their topics after the connector by default.
  if (prefix || all.length === 0) all.push(`${prefix || name}.`);
  return all;
}

/** Returns a text with which all matches start. */
function literalPrefixOf(regex: string): string {
  const hasTopLevelChoice = regex
    .replace(/\\.|\[[^\]]*\]/g, "")
    .replace(/\([^()]*\)/g, "")
    .includes("|");
  const [literal = ""] = /^\^?(?:(?:[\w-]|\\[.-]|\[\.\])(?![?*{]))*/.exec(regex) ?? [];
  return hasTopLevelChoice ? "" : literal.replace(/[\\^[\]]/g, "");
}
