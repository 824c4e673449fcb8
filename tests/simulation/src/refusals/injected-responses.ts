/** Applies a refusal to a request and its response. */
import { apiKey, errorCode } from "@samsa/protocol";
import type { Fields, RefusableApi, RefusableName } from "./refusable-apis.ts";
import type { Refusals } from "./refusals.ts";

interface Call {
  readonly name: RefusableName;
  readonly api: RefusableApi;
  readonly fields: Fields;
}

/** The refused partitions of one topic with their errors. */
interface RefusedTopic {
  readonly topic: string;
  readonly errors: Map<number, number>;
}

/**
 * Returns the response to a request that is not forwarded to the broker: for a refused group or transactional id, and
 * for logins, which these brokers do not support.
 */
export function injectedResponse(
  refusals: Refusals,
  request: Call & { readonly broker: string; readonly client: { isKnown: boolean } },
): Fields | undefined {
  const { name, api, fields, broker, client } = request;
  if (name === "SASL_HANDSHAKE") return { errorCode: errorCode.NONE, mechanisms: [fields.mechanism] };
  if (name === "SASL_AUTHENTICATE") {
    // If the first login is refused, the client correctly fails for good, so only later ones are.
    const isRefused = client.isKnown && refusals.isLoginRefused(broker);
    client.isKnown ||= !isRefused;
    return { errorCode: isRefused ? errorCode.SASL_AUTHENTICATION_FAILED : errorCode.NONE };
  }
  if (api.refuse === undefined) return undefined;
  const error = refusals.decide(name, api.owner?.(fields) ?? "producers");
  return error === errorCode.NONE ? undefined : api.refuse(fields, error);
}

/** Removes refused partitions from the request. Returns undefined if nothing is refused. */
export function removeRefusedPartitions(
  refusals: Refusals,
  { name, api, fields }: Call,
): { isAll: boolean; isChanged: boolean; amend: (response: Fields) => void } | undefined {
  if (api.partitions === undefined) return undefined;
  const { request } = api.partitions;
  const refused: RefusedTopic[] = [];
  const after: RefusedTopic[] = [];
  const ofOwner = api.owner === undefined ? errorCode.NONE : refusals.decide(name, api.owner(fields));
  const left: Fields[] = [];
  for (const topic of fields[request.topics] as Fields[]) {
    const topicName = String(topic.name ?? topic.topic);
    const before = { topic: topicName, errors: new Map<number, number>() };
    const later = { topic: topicName, errors: new Map<number, number>() };
    const partitions = (topic[request.partitions] as unknown[]).filter((partition) => {
      const index = Number(request.index === undefined ? partition : (partition as Fields)[request.index]);
      const item = `${topicName}-${index}`;
      const error = ofOwner === errorCode.NONE ? refusals.decide(name, item) : ofOwner;
      if (error !== errorCode.NONE) before.errors.set(index, error);
      else {
        const errorAfter = refusals.decide(name, item, true);
        if (errorAfter !== errorCode.NONE) later.errors.set(index, errorAfter);
      }
      return error === errorCode.NONE;
    });
    if (before.errors.size > 0) refused.push(before);
    if (later.errors.size > 0) after.push(later);
    if (partitions.length > 0) left.push({ ...topic, [request.partitions]: partitions });
  }
  if (refused.length === 0 && after.length === 0) return undefined;
  fields[request.topics] = left;
  // A broker with an error to report does not wait for records.
  if (name === "FETCH") fields.maxWaitMs = 0;
  const amend = (response: Fields): void => {
    for (const topic of refused) addErrors(api, response, topic);
    for (const topic of after) addErrors(api, response, { ...topic, errors: ofDoneWork(api, response, topic) });
  };
  return { isAll: left.length === 0, isChanged: refused.length > 0, amend };
}

/** Keeps an error that the broker itself returned. */
function ofDoneWork(
  { partitions }: RefusableApi,
  response: Fields,
  { topic, errors }: RefusedTopic,
): Map<number, number> {
  if (partitions === undefined) return errors;
  const { response: layout } = partitions;
  const entry = (response[layout.topics] as Fields[]).find((each) => each.name === topic || each.topic === topic);
  const done = (entry?.[layout.partitions] as Fields[] | undefined)?.filter(
    (each) => each[layout.error] === errorCode.NONE,
  );
  const indexes = new Set(done?.map((each) => each[layout.index]));
  return new Map([...errors].filter(([index]) => indexes.has(index)));
}

function addErrors({ partitions }: RefusableApi, response: Fields, { topic, errors }: RefusedTopic): void {
  if (partitions === undefined) return;
  const { response: layout, nothing } = partitions;
  response[layout.topics] ??= [];
  const topics = response[layout.topics] as Fields[];
  let entry = topics.find((each) => each.name === topic || each.topic === topic);
  if (entry === undefined) {
    entry = { name: topic, topic, [layout.partitions]: [] };
    topics.push(entry);
  }
  const others = (entry[layout.partitions] as Fields[]).filter((each) => !errors.has(Number(each[layout.index])));
  const refused = Array.from(errors, ([index, error]) => ({
    [layout.index]: index,
    [layout.error]: error,
    ...nothing,
  }));
  entry[layout.partitions] = [...others, ...refused];
}

/**
 * Changes the metadata in responses while partitions have no leader, and the supported API versions. Returns whether
 * anything was changed.
 */
export function rewriteResponse(refusals: Refusals, name: RefusableName, response: Fields): boolean {
  if (name === "API_VERSIONS") {
    const logins = [apiKey.SASL_HANDSHAKE, apiKey.SASL_AUTHENTICATE];
    const served = response.apiKeys as Fields[];
    served.push(...logins.map((key) => ({ apiKey: key, minVersion: 0, maxVersion: 1 })));
    // The highest versions with topic names, which refusals refer to.
    const byName = new Map<number, number>([
      [apiKey.FETCH, 12],
      [apiKey.OFFSET_COMMIT, 9],
    ]);
    for (const api of served) api.maxVersion = byName.get(Number(api.apiKey)) ?? api.maxVersion;
    const { transactionVersion: level } = refusals;
    for (const feature of response.finalizedFeatures as Fields[])
      if (feature.name === "transaction.version" && level !== undefined) feature.maxVersionLevel = level;
    return true;
  }
  if (name !== "METADATA") return false;
  let isChanged = false;
  for (const topic of response.topics as Fields[]) {
    const ofTopic = refusals.decide(name, topic.name);
    if (ofTopic !== errorCode.NONE) Object.assign(topic, { errorCode: ofTopic, partitions: [] });
    isChanged ||= ofTopic !== errorCode.NONE;
    for (const partition of topic.partitions as Fields[]) {
      const error = refusals.decide(name, `${topic.name}-${partition.partitionIndex}`);
      if (error === errorCode.NONE) continue;
      Object.assign(partition, { errorCode: error, leaderId: -1 });
      isChanged = true;
    }
  }
  return isChanged;
}
