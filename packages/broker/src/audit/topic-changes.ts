/** Describes the requests that change topics and settings. */

import { configKeysOfScope, followerReportKeyPrefix, stripListenerPrefix } from "@samsa/metadata/configuration";
import { configResourceType, type Encodable } from "@samsa/protocol";
import type { AlterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import type { AlterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import type { CreatePartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import type { CreatePartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import type { CreateTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import type { CreateTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import type { DeleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import type { RecoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import { nameOfCode } from "../authorization/audit-log.ts";
import type { RequestedChange } from "./audit-trail.ts";
import { type ChangeDescribers, codesByKey } from "./describe-changes.ts";

interface Setting {
  readonly name: string;
  readonly value: string | null;
  readonly configOperation?: number;
}

export const topicChanges: ChangeDescribers = {
  CREATE_TOPICS(request: CreateTopicsRequest, response: Encodable<CreateTopicsResponse>) {
    const codes = codesByKey(response.topics, ({ name }) => name);
    return request.topics.map(({ name, numPartitions, configs }) => ({
      subject: `topic:${name}`,
      code: codes.get(name),
      details: [...(numPartitions > 0 ? [`partitions=${numPartitions}`] : []), ...configs.map(formatSetting)].join(
        ", ",
      ),
    }));
  },
  DELETE_TOPICS: (_, { responses = [] }: Encodable<DeleteTopicsResponse>, { image }) =>
    responses.map(({ name, topicId = "", errorCode: code }) => ({
      subject: `topic:${name ?? image.topics.topicById(topicId)?.name ?? topicId}`,
      code,
    })),
  CREATE_PARTITIONS(request: CreatePartitionsRequest, response: Encodable<CreatePartitionsResponse>) {
    const codes = codesByKey(response.results, ({ name }) => name);
    return request.topics.map(({ name, count }) => ({
      subject: `topic:${name}`,
      code: codes.get(name),
      details: `partitions=${count}`,
    }));
  },
  RECOVER_TOPICS(_, { errorCode: code, isReading, topics = [] }: Encodable<RecoverTopicsResponse>) {
    if (code) return [{ subject: "cluster", code }];
    return isReading ? [] : topics.map(({ name, errorCode }) => ({ subject: `topic:${name}`, code: errorCode }));
  },
  ALTER_CONFIGS: describeSettings,
  INCREMENTAL_ALTER_CONFIGS: describeSettings,
};

function describeSettings(request: AlterConfigsRequest, response: Encodable<AlterConfigsResponse>): RequestedChange[] {
  const codes = codesByKey(response.responses, subjectOf);
  // A standby cluster reports its progress in these keys every few seconds.
  const isReport = (configs: readonly Setting[]): boolean =>
    configs.length > 0 &&
    configs.every(({ name, configOperation }) => configOperation === 0 && name.startsWith(followerReportKeyPrefix));
  return request.resources
    .filter(({ configs }) => !isReport(configs))
    .map((each) => ({
      subject: subjectOf(each),
      code: codes.get(subjectOf(each)),
      details: each.configs.map(formatSetting).join(", "),
    }));
}

function subjectOf({
  resourceType = 0,
  resourceName,
}: Encodable<{ resourceType: number; resourceName: string }>): string {
  return `${nameOfCode(configResourceType, resourceType).toLowerCase()}:${resourceName || "default"}`;
}

/** By the code of the operation: set, delete, append, subtract. */
const signs = ["=", undefined, "+=", "-="];
const scopes = ["broker", "topic", "group", "client-metrics"] as const;

/** An unknown key may hold a secret, and so may a URL. */
function formatSetting({ name, value, configOperation = 0 }: Setting): string {
  const sign = signs[configOperation];
  if (sign === undefined || value === null) return `${name} removed`;
  const isPublic = scopes.some(
    (scope) => configKeysOfScope(scope).get(stripListenerPrefix(name) ?? name)?.sensitive === false,
  );
  const isShown = isPublic ? !value.includes("://") : /^(true|false|TRACE|DEBUG|INFO|WARN|ERROR|FATAL)$/.test(value);
  return `${name}${sign}${isShown ? value : "[hidden]"}`;
}
