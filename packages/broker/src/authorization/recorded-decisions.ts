/**
 * A cluster's ACLs and queries about them, as data: Apache Kafka's own authorizer decides them in the interop suite
 * `permissions`, and some are kept in `testdata` with its decisions.
 */

import { readAuthorizerSettings } from "@samsa/metadata/configuration";
import type { Acl } from "@samsa/metadata/image";
import { emptyMetadataImage, MetadataDelta } from "@samsa/metadata/image";
import { randomUuid } from "@samsa/protocol";
import type { AclOperation, AclResourceType } from "@samsa/protocol/acl-codes";
import { StandardAuthorizer } from "./standard-authorizer.ts";

/** Principal, host, operation and resource. If the name is null, the request is for any resource of the type. */
export type AuthorizationQuery = readonly [
  principalType: string,
  principalName: string,
  host: string,
  operation: AclOperation,
  resourceType: AclResourceType,
  resourceName: string | null,
];

export interface RecordedAclDecisions {
  readonly settings: Readonly<Record<string, string>>;
  readonly acls: readonly Acl[];
  readonly questions: readonly AuthorizationQuery[];
  /** One digit for each question: 1 if allowed, else 0. */
  readonly answers?: string;
}

/** The decisions of our authorizer. */
export function formatAuthorizerDecisions({ settings, acls, questions }: RecordedAclDecisions): string {
  const properties = { "authorizer.class.name": "StandardAuthorizer", ...settings };
  const authorizer = new StandardAuthorizer(readAuthorizerSettings(new Map(Object.entries(properties))) ?? never());
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const [index, acl] of acls.entries()) {
    const id = Buffer.alloc(16);
    id.writeUInt32BE(index + 1);
    delta.replay({ type: "AccessControlEntryRecord", version: 0, message: { id: randomUuid(id), ...acl } });
  }
  authorizer.metadataChanged(delta.apply(emptyMetadataImage.provenance));
  return questions
    .map(([principalType, principalName, remoteAddress, operation, type, name]) => {
      const requester = { principal: { type: principalType, name: principalName }, remoteAddress };
      return authorizer.allows(requester, operation, { type, name }) ? "1" : "0";
    })
    .join("");
}

function never(): never {
  throw new Error("there are settings");
}
