/**
 * Kafka's StandardAuthorizer: super users may do everything, for everybody else the ACLs in the metadata log decide.
 * The newest image of this node counts; before there is one, only super users are authorized.
 */

import { type AclRequest, decideByAcls, isAllowedOnAnyResource } from "@samsa/metadata/acls";
import type { AuthorizerSettings } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import { type Acl, AclIndex } from "@samsa/metadata/image";
import type { AclOperation } from "@samsa/protocol/acl-codes";
import type { AuditLog, AuthorizationDecision } from "./audit-log.ts";
import {
  type AclRequester,
  type AuthorizedResource,
  type Authorizer,
  ownNodePrincipal,
  type PermissionCheckPurpose,
} from "./authorizer.ts";

/** Kafka checks a topic of this name to find out whether any topic is allowed. */
const nameOfAny = "hardcode";

/** The rules that decide if no ACL does, named as in Kafka where it has them. */
const superUser: AuthorizationDecision = { isAllowed: true, rule: "SuperUser" };
const notReady: AuthorizationDecision = { isAllowed: false, rule: "AuthorizerNotReady" };
const defaultAllow: AuthorizationDecision = { isAllowed: true, rule: "DefaultAllow" };
const defaultDeny: AuthorizationDecision = { isAllowed: false, rule: "DefaultDeny" };
const allowedOnAny: AuthorizationDecision = { isAllowed: true, rule: "AuthorizeByResourceType" };

export class StandardAuthorizer implements Authorizer {
  readonly #settings: AuthorizerSettings;
  readonly #audit: AuditLog | undefined;
  #index: AclIndex | undefined;

  constructor(settings: AuthorizerSettings, audit?: AuditLog) {
    this.#settings = settings;
    this.#audit = audit;
  }

  get acls(): Iterable<Acl> {
    return this.#index ?? AclIndex.empty;
  }

  metadataChanged({ security }: MetadataImage): void {
    this.#index = security.acls;
  }

  allows(
    requester: AclRequester,
    operation: AclOperation,
    resource: AuthorizedResource,
    purpose: PermissionCheckPurpose = "use",
  ): boolean {
    const decision = this.#decide(requester, operation, resource);
    if (this.#audit?.isLogged(decision.isAllowed, purpose))
      this.#audit.log({ requester, operation, resource, ...decision });
    return decision.isAllowed;
  }

  close(): void {
    this.#audit?.close();
  }

  #decide(
    { principal, remoteAddress }: AclRequester,
    operation: AclOperation,
    { type, name }: AuthorizedResource,
  ): AuthorizationDecision {
    const user = `${principal.type}:${principal.name}`;
    if (principal === ownNodePrincipal || this.#settings.superUsers.has(user)) return superUser;
    if (this.#index === undefined) return notReady;
    const query = { principal: user, groups: principal.groups, host: remoteAddress, operation, resourceType: type };
    const decision = this.#decideByAcls(this.#index, query, name ?? nameOfAny);
    return name === null && !decision.isAllowed && isAllowedOnAnyResource(this.#index, query) ? allowedOnAny : decision;
  }

  #decideByAcls(index: AclIndex, query: AclRequest, name: string): AuthorizationDecision {
    const { isAllowed = this.#settings.allowsWithoutAcl, acl } = decideByAcls(index, query, name);
    if (acl !== undefined) return { isAllowed, rule: acl };
    return isAllowed ? defaultAllow : defaultDeny;
  }
}
