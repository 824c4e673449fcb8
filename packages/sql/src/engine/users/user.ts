/**
 * The types for a user who has logged in, and for checking the *author* of a query, who is the user that created it.
 */
import type { Kafka } from "@samsa/client";
import type { StatementAuthor } from "../../language/sources/source.ts";

export interface AuthenticatedUser {
  /** The Kafka principal, such as `User:shop`. */
  readonly principal: string;
  /** A client with the user's credentials, so the cluster authorizes each request. */
  readonly kafka: Kafka;
  /** Resolves to the groups of the user's current login, such as `Group:payments`. */
  readonly groups?: () => Promise<readonly string[]>;
}

/** The topics that a query reads and writes. */
export interface TopicAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Returns why the author may not use the topics, or else undefined. `groups` are those of a current login. */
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
