/**
 * Names of subjects. A subject belongs to a context, in which ids are unique: `:.team:orders-value` is `orders-value` in
 * the context `.team`. Names without a context are in the default one.
 */

export const defaultContext = ".";

export interface SubjectName {
  readonly context: string;
  /** Without the context. */
  readonly subject: string;
}

const qualified = /^:(\.[^:]*):(.*)$/s;

export function splitSubject(name: string): SubjectName {
  const [, context, subject] = qualified.exec(name) ?? [];
  return context === undefined || subject === undefined
    ? { context: defaultContext, subject: name }
    : { context, subject };
}

/** The default of `kafkastore.topic`. */
export const schemasTopicDefault = "_schemas";

/** `orders-key` and `orders-value` belong to the topic `orders`, whose permissions apply. Undefined for other subjects. */
export function topicOfSubject(name: string): string | undefined {
  return /^([\w.-]{1,249})-(?:key|value)$/.exec(splitSubject(name).subject)?.[1];
}

/** Returns the name under which a subject is stored. */
export function joinSubject({ context, subject }: SubjectName): string {
  return context === defaultContext ? subject : `:${context}:${subject}`;
}

/** Returns the stored form of a name, which may contain the default context. */
export function storedSubject(name: string): string {
  return joinSubject(splitSubject(name));
}
