/** What the outbox needs of a database library. An adapter uses only public members, and imports no library. */

export interface Adapter<Handle> {
  /** Methods of the library's handles that tell them from those of the other libraries. */
  readonly methods: readonly (keyof Handle & string)[];
  /** True if the library knows that the handle is in a transaction. Otherwise PostgreSQL is asked. */
  isInTransaction(handle: Handle): boolean;
  /** `text` has `$1` once if there is a parameter. */
  run(handle: Handle, text: string, parameters: [] | [string]): PromiseLike<unknown>;
}
