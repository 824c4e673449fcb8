/** Applies a refusal to a request and its response. */
import { apiKey, errorCode } from "@samsa/protocol";
import type { Fields, RefusableApi, RefusableName } from "./refusable-apis.ts";
import type { Refusals } from "./refusals.ts";

interface Asked {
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
  asked: Asked & { readonly broker: string; readonly client: { isKnown: boolean } },
): Fields | undefined {
  const { name, api, fields, broker, client } = asked;
  if (name === "SASL_HANDSHAKE") return { errorCode: errorCode.NONE, mechanisms: [fields.mechanism] };
  if (name === "SASL_AUTHENTICATE") {
    // If the first login is refused, the client correctly fails for good, so only later ones are.
    const isRefused = client.isKnown && refusals.isLoginRefused(broker);
    client.isKnown ||= !isRefused;
    return { errorCode: isRefused ? errorCode.SASL_AUTHENTICATION_FAILED : errorCode.NONE };
  }
  if (api.refuse === undefined) return undefined;
  const error = refusals.judge(name, api.owner?.(fields) ?? "producers");
  return error === errorCode.NONE ? undefined : api.refuse(fields, error);
}

/** Removes refused partitions from the request. Returns undefined if nothing is refused. */
export function removeRefusedPartitions(
  refusals: Refusals,
  { name, api, fields }: Asked,
): { isAll: boolean; isChanged: boolean; amend: (answer: Fields) => void } | undefined {
  if (api.partitions === undefined) return undefined;
  const { asked } = api.partitions;
  const refused: RefusedTopic[] = [];
  const after: RefusedTopic[] = [];
  const ofOwner = api.owner === undefined ? errorCode.NONE : refusals.judge(name, api.owner(fields));
  const left: Fields[] = [];
  for (const topic of fields[asked.topics] as Fields[]) {
    const topicName = String(topic.name ?? topic.topic);
    const before = { topic: topicName, errors: new Map<number, number>() };
    const later = { topic: topicName, errors: new Map<number, number>() };
    const partitions = (topic[asked.partitions] as unknown[]).filter((partition) => {
      const index = Number(asked.index === undefined ? partition : (partition as Fields)[asked.index]);
      const place = `${topicName}-${index}`;
      const error = ofOwner === errorCode.NONE ? refusals.judge(name, place) : ofOwner;
      if (error !== errorCode.NONE) before.errors.set(index, error);
      else {
        const errorAfter = refusals.judge(name, place, true);
        if (errorAfter !== errorCode.NONE) later.errors.set(index, errorAfter);
      }
      return error === errorCode.NONE;
    });
    if (before.errors.size > 0) refused.push(before);
    if (later.errors.size > 0) after.push(later);
    if (partitions.length > 0) left.push({ ...topic, [asked.partitions]: partitions });
  }
  if (refused.length === 0 && after.length === 0) return undefined;
  fields[asked.topics] = left;
  // A broker with an error to report does not wait for records.
  if (name === "FETCH") fields.maxWaitMs = 0;
  const amend = (answer: Fields): void => {
    for (const topic of refused) addErrors(api, answer, topic);
    for (const topic of after) addErrors(api, answer, { ...topic, errors: ofDoneWork(api, answer, topic) });
  };
  return { isAll: left.length === 0, isChanged: refused.length > 0, amend };
}

/** Keeps an error that the broker itself returned. */
function ofDoneWork(
  { partitions }: RefusableApi,
  answer: Fields,
  { topic, errors }: RefusedTopic,
): Map<number, number> {
  if (partitions === undefined) return errors;
  const { answered } = partitions;
  const place = (answer[answered.topics] as Fields[]).find((each) => each.name === topic || each.topic === topic);
  const done = (place?.[answered.partitions] as Fields[] | undefined)?.filter(
    (each) => each[answered.error] === errorCode.NONE,
  );
  const indexes = new Set(done?.map((each) => each[answered.index]));
  return new Map([...errors].filter(([index]) => indexes.has(index)));
}

function addErrors({ partitions }: RefusableApi, answer: Fields, { topic, errors }: RefusedTopic): void {
  if (partitions === undefined) return;
  const { answered, nothing } = partitions;
  answer[answered.topics] ??= [];
  const topics = answer[answered.topics] as Fields[];
  let place = topics.find((each) => each.name === topic || each.topic === topic);
  if (place === undefined) {
    place = { name: topic, topic, [answered.partitions]: [] };
    topics.push(place);
  }
  const others = (place[answered.partitions] as Fields[]).filter((each) => !errors.has(Number(each[answered.index])));
  const refused = Array.from(errors, ([index, error]) => ({
    [answered.index]: index,
    [answered.error]: error,
    ...nothing,
  }));
  place[answered.partitions] = [...others, ...refused];
}

/**
 * Changes the metadata in responses while partitions have no leader, and the supported API versions. Returns whether
 * anything was changed.
 */
export function rewriteResponse(refusals: Refusals, name: RefusableName, answer: Fields): boolean {
  if (name === "API_VERSIONS") {
    const logins = [apiKey.SASL_HANDSHAKE, apiKey.SASL_AUTHENTICATE];
    const served = answer.apiKeys as Fields[];
    served.push(...logins.map((key) => ({ apiKey: key, minVersion: 0, maxVersion: 1 })));
    // The highest versions with topic names, which refusals refer to.
    const byName = new Map<number, number>([
      [apiKey.FETCH, 12],
      [apiKey.OFFSET_COMMIT, 9],
    ]);
    for (const api of served) api.maxVersion = byName.get(Number(api.apiKey)) ?? api.maxVersion;
    const { transactionVersion: level } = refusals;
    for (const feature of answer.finalizedFeatures as Fields[])
      if (feature.name === "transaction.version" && level !== undefined) feature.maxVersionLevel = level;
    return true;
  }
  if (name !== "METADATA") return false;
  let isChanged = false;
  for (const topic of answer.topics as Fields[]) {
    const ofTopic = refusals.judge(name, topic.name);
    if (ofTopic !== errorCode.NONE) Object.assign(topic, { errorCode: ofTopic, partitions: [] });
    isChanged ||= ofTopic !== errorCode.NONE;
    for (const partition of topic.partitions as Fields[]) {
      const error = refusals.judge(name, `${topic.name}-${partition.partitionIndex}`);
      if (error === errorCode.NONE) continue;
      Object.assign(partition, { errorCode: error, leaderId: -1 });
      isChanged = true;
    }
  }
  return isChanged;
}
