/**
 * Names of subjects. A subject belongs to a context, in which ids are unique: `:.team:orders-value` is `orders-value` in
 * the context `.team`. Names without a context are in the default one.
 */

export const defaultSchemaContext = ".";

export interface QualifiedSubject {
  readonly context: string;
  /** Without the context. */
  readonly subject: string;
}

const qualified = /^:(\.[^:]*):(.*)$/s;

export function parseQualifiedSubject(name: string): QualifiedSubject {
  const [, context, subject] = qualified.exec(name) ?? [];
  return context === undefined || subject === undefined
    ? { context: defaultSchemaContext, subject: name }
    : { context, subject };
}

/** The default of `kafkastore.topic`. */
export const defaultSchemasTopic = "_schemas";

/** `orders-key` and `orders-value` belong to the topic `orders`, whose permissions apply. Undefined for other subjects. */
export function topicOfSubject(name: string): string | undefined {
  return /^([\w.-]{1,249})-(?:key|value)$/.exec(parseQualifiedSubject(name).subject)?.[1];
}

/** Returns the name under which a subject is stored. */
export function formatQualifiedSubject({ context, subject }: QualifiedSubject): string {
  return context === defaultSchemaContext ? subject : `:${context}:${subject}`;
}

/** Returns the stored form of a name, which may contain the default context. */
export function normalizeSubjectName(name: string): string {
  return formatQualifiedSubject(parseQualifiedSubject(name));
}
