/** The table of administrative requests, and their recording. */

import type { ApiName, Encodable } from "@samsa/protocol";
import type { RestoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import type { UnregisterBrokerRequest } from "@samsa/protocol/messages/unregister-broker-request";
import type { UnregisterControllerRequest } from "@samsa/protocol/messages/unregister-controller-request";
import type { UpdateFeaturesRequest } from "@samsa/protocol/messages/update-features-request";
import type { UpdateFeaturesResponse } from "@samsa/protocol/messages/update-features-response";
import { snakeToPascalCase } from "../authorization/audit-log.ts";
import type { ClientConnection } from "../handlers/client-connection.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { accessChanges } from "./access-changes.ts";
import type { RequestedChange } from "./audit-trail.ts";
import { type ChangeDescribers, codesByKey, type ItemResult } from "./describe-changes.ts";
import { partitionChanges } from "./partition-changes.ts";
import { topicChanges } from "./topic-changes.ts";

const describers: ChangeDescribers = {
  ...topicChanges,
  ...partitionChanges,
  ...accessChanges,
  UPDATE_FEATURES(request: UpdateFeaturesRequest, response: Encodable<UpdateFeaturesResponse>) {
    const codes = codesByKey(response.results, ({ feature }) => feature);
    return request.featureUpdates.map(({ feature, maxVersionLevel }) => ({
      subject: `feature:${feature}`,
      code: response.errorCode || codes.get(feature),
      details: `level=${maxVersionLevel}`,
    }));
  },
  UNREGISTER_BROKER: ({ brokerId }: UnregisterBrokerRequest, { errorCode: code }: ItemResult) => [
    { subject: `broker:${brokerId}`, code },
  ],
  UNREGISTER_CONTROLLER: ({ controllerId }: UnregisterControllerRequest, { errorCode: code }: ItemResult) => [
    { subject: `controller:${controllerId}`, code },
  ],
  ADD_RAFT_VOTER: describeVoter,
  REMOVE_RAFT_VOTER: describeVoter,
  RESTORE_METADATA(request: RestoreMetadataRequest, { errorCode: code }: ItemResult, { image }) {
    const topic = (id: string): string => `topic:${image.topics.topicById(id)?.name ?? id}`;
    return [
      ...request.topicIdsToDelete.map((id) => ({ subject: topic(id), code, details: "delete" })),
      ...request.topicsToOpen.map(({ topicId }) => ({ subject: topic(topicId), code })),
      ...request.credentials.map(({ name }) => ({ subject: `user:${name}`, code })),
    ];
  },
};

function describeVoter({ voterId }: { readonly voterId: number }, { errorCode: code }: ItemResult): RequestedChange[] {
  return [{ subject: `controller:${voterId}`, code }];
}

export type ResponseRecorder = (response: unknown) => void;

/** Called before a request is handled. Returns undefined if it is not recorded at this node. */
type RequestAuditor = (
  request: unknown,
  connection: ClientConnection,
  services: NodeServices,
) => ResponseRecorder | undefined;

/** Returns undefined for an API that makes no administrative changes. */
export function auditorOf(api: string): RequestAuditor | undefined {
  const describe = describers[api as ApiName];
  if (describe === undefined) return undefined;
  const operation = snakeToPascalCase(api);
  return (request, connection, services) => {
    const { audit } = services;
    const { validateOnly } = request as { readonly validateOnly?: boolean };
    if (!audit.records(operation) || connection.isForwarded === true || validateOnly === true) return undefined;
    const context = { connection, services, image: services.partitions.visible };
    // The table pairs each name with its messages, which the compiler cannot infer.
    return (response) =>
      audit.recordRequest(connection, operation, describe(request as never, response as never, context));
  };
}
