/**
 * Waits until a topic or schema exists, or no longer exists:
 *
 *     ASSERT [NOT EXISTS] TOPIC name [WITH (…)] [TIMEOUT 10 SECONDS]
 *     ASSERT [NOT EXISTS] SCHEMA [SUBJECT name] [ID number] [TIMEOUT 10 SECONDS]
 */

import { printProperties, printTextLiteral, readProperties, readTopicName } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { SyntaxNode, TextLiteral, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";
import { type Duration, printDuration, readDuration } from "../../common/parser/windows.ts";

export interface AssertTopic extends SyntaxNode {
  readonly type: "assert topic";
  readonly isNegated: boolean;
  readonly topic: TextLiteral;
  readonly properties: readonly WithClauseProperty[];
  readonly timeout?: Duration;
}

export interface AssertSchema extends SyntaxNode {
  readonly type: "assert schema";
  readonly isNegated: boolean;
  readonly subject?: TextLiteral;
  readonly id?: string;
  readonly timeout?: Duration;
}

/** Parses what follows ASSERT. */
export function readAssertTopicOrSchema(reader: TokenReader): WithoutTextRange<AssertTopic | AssertSchema> {
  const isNegated = reader.takeWord("NOT", "EXISTS");
  if (reader.takeWord("TOPIC")) {
    const topic = readTopicName(reader);
    const properties = readProperties(reader);
    return { type: "assert topic", isNegated, topic, properties, ...takeTimeout(reader) };
  }
  reader.expectWord("SCHEMA");
  // Subjects are named after topics, and both are case-sensitive.
  const subject = reader.takeWord("SUBJECT") ? { subject: readTopicName(reader) } : {};
  const id = reader.takeWord("ID") ? { id: reader.takeKind("number") ?? reader.fail() } : {};
  return { type: "assert schema", isNegated, ...subject, ...id, ...takeTimeout(reader) };
}

function takeTimeout(reader: TokenReader): { timeout?: Duration } {
  return reader.takeWord("TIMEOUT") ? { timeout: readDuration(reader) } : {};
}

export function printAssertTopic({ isNegated, topic, properties, timeout }: AssertTopic): string {
  return `${printAssert(isNegated)} TOPIC ${printTextLiteral(topic.value)}${printProperties(properties)}${printTimeout(timeout)}`;
}

export function printAssertSchema({ isNegated, subject, id, timeout }: AssertSchema): string {
  const named = subject === undefined ? "" : ` SUBJECT ${printTextLiteral(subject.value)}`;
  const numbered = id === undefined ? "" : ` ID ${id}`;
  return `${printAssert(isNegated)} SCHEMA${named}${numbered}${printTimeout(timeout)}`;
}

function printAssert(isNegated: boolean): string {
  return isNegated ? "ASSERT NOT EXISTS" : "ASSERT";
}

function printTimeout(timeout: Duration | undefined): string {
  return timeout === undefined ? "" : ` TIMEOUT ${printDuration(timeout)}`;
}
