/** What the outbox needs of a database library. An adapter uses only public members, and imports no library. */

export interface Adapter<Handle> {
  /** Methods of the library's handles that tell them from those of the other libraries. */
  readonly methods: readonly (keyof Handle & string)[];
  /**
   * Whether the handle is in a transaction. If that is `unknown`, PostgreSQL is asked. A pool is always `outside`, because
   * PostgreSQL would answer for whichever connection the pool has chosen.
   */
  placeOf(handle: Handle): "inside" | "outside" | "unknown";
  /** `text` has `$1` once if there is a parameter. */
  run(handle: Handle, text: string, parameters: [] | [string]): PromiseLike<unknown>;
}
