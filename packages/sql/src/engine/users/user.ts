/** Authenticated users, and the authors of queries. */
import type { Kafka } from "@samsa/client";

/** An authenticated user. */
export interface AuthenticatedUser {
  /** The Kafka principal, such as `User:shop`. */
  readonly principal: string;
  /** A client with the user's credentials, so the cluster authorizes each request. */
  readonly kafka: Kafka;
  /** Resolves to the groups of the user's current login, such as `Group:payments`. */
  readonly groups?: () => Promise<readonly string[]>;
}

/** The creator of a stream, a table or a query. The user may no longer exist. */
export interface StatementAuthor {
  readonly principal: string;
  /**
   * Why the brokers allow operations without an ACL: the user is in `super.users`, or everybody is allowed what has no
   * ACL.
   */
  readonly beyondRules?: "super user" | "no rule";
  /** The author had SCRAM credentials, so the query stops when these are removed. */
  readonly isScramUser?: true;
  /**
   * The group whose ACLs allow the query. It must allow everything by itself, because the author may have left it: the
   * query must not copy the group's records to a topic that only the author has.
   */
  readonly group?: string;
  /** The groups of the login that created the query. A DENY for one of them stops it, but their ALLOW does not count. */
  readonly groups?: readonly string[];
}

/** The topics that a query reads and writes. */
export interface TopicAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Returns why the author may not do that, as a sentence; undefined if it is allowed. `groups`: those of a current login. */
export type TopicAccessAuthorizer = (
  author: StatementAuthor,
  use: TopicAccess,
  groups?: readonly string[],
) => string | undefined;

/**
 * Reads the cluster's ACLs. Authors are checked against these, since they have no connection on which the brokers could
 * authorize them.
 */
export type AclLoader = (kafka: Kafka) => Promise<TopicAccessAuthorizer>;
