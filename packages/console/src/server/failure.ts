/**
 * An error as the page gets it. An authorization error names the missing permission, and the command that grants it if
 * one is known.
 */

import { KafkaError } from "@samsa/client";
import { messageOf } from "@samsa/env";

export interface ErrorDto {
  readonly code: string;
  readonly message: string;
  /** The arguments of the `samsa` command that solves the problem. */
  readonly cure?: readonly string[];
}

/** The permissions that an operation needs, by resource type. */
export type RequiredPermissions = Readonly<
  Partial<Record<"topic" | "group" | "cluster", readonly [operation: string, name?: string]>>
>;

const notAllowed: Readonly<Record<string, readonly [kind: keyof RequiredPermissions | undefined, message: string]>> = {
  TOPIC_AUTHORIZATION_FAILED: ["topic", "You are not authorized to do this with the topic."],
  GROUP_AUTHORIZATION_FAILED: ["group", "You are not authorized to do this with the group."],
  CLUSTER_AUTHORIZATION_FAILED: ["cluster", "You are not authorized to see or change this part of the cluster."],
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: [undefined, "You are not authorized to see or change this transaction."],
};

const tooLarge = "The record is larger than max.message.bytes of the topic allows.";

/** Brokers send these codes without a message. */
const meanings: Readonly<Record<string, string>> = {
  INVALID_TOPIC_EXCEPTION: "A topic's name may only contain letters, digits, dots, hyphens and underscores.",
  NON_EMPTY_GROUP: "The group has members. Stop its applications first.",
  GROUP_SUBSCRIBED_TO_TOPIC: "Members of the group are subscribed to the topic. Stop them first.",
  TOPIC_DELETION_DISABLED: "The brokers delete no topics, because delete.topic.enable is false.",
};

export function errorMessageOf(error: unknown): string {
  if (!KafkaError.is(error)) return messageOf(error);
  const { code, message } = error;
  if (code === "MESSAGE_TOO_LARGE") return tooLarge;
  const meaning = message.endsWith(code) ? meanings[code] : undefined;
  return notAllowed[code]?.[1] ?? meaning ?? message.replace(` failed with ${code}: `, " failed: ");
}

export function toErrorDto(error: unknown): ErrorDto {
  return { code: KafkaError.is(error) ? error.code : "UNEXPECTED", message: errorMessageOf(error) };
}

/** A user who may write no topic at all is refused a producer id, with the error for the cluster. */
export function asProduceError(error: unknown): unknown {
  if (!KafkaError.is(error) || error.code !== "CLUSTER_AUTHORIZATION_FAILED") return error;
  return new KafkaError("TOPIC_AUTHORIZATION_FAILED", error.message, { cause: error });
}

/** The HTTP status for an operation that has failed with this error. */
export function httpStatusForError(error: unknown): number {
  if (!KafkaError.is(error)) return 500;
  if (Object.hasOwn(notAllowed, error.code)) return 403;
  return error.retriable ? 503 : 422;
}

/** `userName` is the user who was refused, if known. */
export function addPermissionHint(failure: ErrorDto, needs: RequiredPermissions, userName = "NAME"): ErrorDto {
  const [kind] = notAllowed[failure.code] ?? [];
  const [operation, name] = (kind && needs[kind]) ?? [];
  if (kind === undefined || operation === undefined) return failure;
  const resource = name === undefined ? [`--${kind}`] : [`--${kind}`, name];
  return { ...failure, cure: ["acls", "add", "--allow", `User:${userName}`, "--operation", operation, ...resource] };
}
