/** What `catch` receives can be any value. */

/** An AggregateError, such as that of a host with several addresses, may have only the messages of its errors. */
export function messageOf(error: unknown): string {
  if (!Error.isError(error)) return String(error);
  const { errors } = error as Partial<AggregateError>;
  return error.message === "" && Array.isArray(errors) ? errors.map(messageOf).join(", ") : error.message;
}

export const toError = (error: unknown): Error => (Error.isError(error) ? error : new Error(String(error)));
