/** Authenticated users, and the authors of queries. */
import type { Kafka } from "@samsa/client";

/** An authenticated user. */
export interface AuthenticatedUser {
  /** The Kafka principal, such as `User:shop`. */
  readonly principal: string;
  /** A client with the user's credentials, so the cluster authorizes each request. */
  readonly kafka: Kafka;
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
}

/** The topics that a query reads and writes. */
export interface TopicAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Returns why the author may not do that, as a sentence; undefined if it is allowed. */
export type TopicAccessAuthorizer = (author: StatementAuthor, use: TopicAccess) => string | undefined;

/**
 * Reads the cluster's ACLs. Authors are checked against these, since they have no connection on which the brokers could
 * authorize them.
 */
export type AclLoader = (kafka: Kafka) => Promise<TopicAccessAuthorizer>;
