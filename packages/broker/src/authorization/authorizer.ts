/** Whether a client is authorized for an operation, and with which error it is refused. */
import type { Acl, MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { type AclOperation, type AclResourceType, aclClusterResourceName } from "@samsa/protocol/acl-codes";

export interface AuthorizedResource {
  readonly type: AclResourceType;
  /** Null for any resource of the type. */
  readonly name: string | null;
}

export const clusterResource: AuthorizedResource = { type: "CLUSTER", name: aclClusterResourceName };

export interface Principal {
  readonly type: string;
  readonly name: string;
  /** Authenticated with a delegation token, with which a client cannot get another one. */
  readonly isTokenAuthenticated?: boolean;
  /** The groups in the user's OAuth token, as ACLs name them: `Group:payments`, or `unknownGroups`. */
  readonly groups?: ReadonlySet<string>;
}

export const anonymousPrincipal: Principal = { type: "User", name: "ANONYMOUS" };

/** Another broker of this node. It is recognized by this object's identity, so no user can get its rights by its name. */
export const ownNodePrincipal: Principal = { type: "Node", name: "local" };

/** The parts of a client that ACLs name: its principal and its host. */
export interface AclRequester {
  readonly principal: Principal;
  /** In the format of `normalizeHostAddress`. */
  readonly remoteAddress: string;
  /** The API of the current request, for the audit log. */
  readonly requestName?: string | undefined;
}

/**
 * Why a permission is checked; the audit log depends on it. `use`: without it something is refused. `choice`: without
 * it the client sees less, or another permission is sufficient as well. `description`: the client requests its
 * authorized operations.
 */
export type PermissionCheckPurpose = "use" | "choice" | "description";

export interface Authorizer {
  /** `purpose` defaults to `use`. */
  allows(
    requester: AclRequester,
    operation: AclOperation,
    resource: AuthorizedResource,
    purpose?: PermissionCheckPurpose,
  ): boolean;
  /** The ACLs that apply; undefined if the authorizer has none. */
  readonly acls?: Iterable<Acl>;
  /** Called for every image, first when the whole metadata log was read. */
  metadataChanged?(image: MetadataImage): void;
  /** Called when the node has stopped. */
  close?(): void;
}

/** The authorizer if `authorizer.class.name` is not set. */
export const allowAllAuthorizer: Authorizer = { allows: () => true };

/** A permission that a client needs for a request as a whole. */
export interface RequiredPermission {
  readonly operation: AclOperation;
  readonly resource: AuthorizedResource;
  /** An alternative that is sufficient as well. */
  readonly or?: RequiredPermission;
}

export interface AuthorizationError {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** The error for each resource type that the client is not authorized for. */
export const authorizationErrors: Readonly<Record<AuthorizedResource["type"], AuthorizationError>> = {
  TOPIC: { errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: "Topic authorization failed." },
  GROUP: { errorCode: errorCode.GROUP_AUTHORIZATION_FAILED, errorMessage: "Group authorization failed." },
  CLUSTER: { errorCode: errorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: "Cluster authorization failed." },
  TRANSACTIONAL_ID: {
    errorCode: errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    errorMessage: "Transactional Id authorization failed.",
  },
  DELEGATION_TOKEN: {
    errorCode: errorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    errorMessage: "Delegation Token authorization failed.",
  },
  USER: {
    errorCode: errorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    errorMessage: "Delegation Token authorization failed.",
  },
};
