/** A function of the application, for any other library. */
import type { Adapter } from "./adapter.ts";

interface RunStatement {
  (text: string, parameters: string[]): PromiseLike<unknown>;
  readonly call: unknown;
}

export const functionAdapter: Adapter<RunStatement> = {
  methods: ["call"],
  placeOf: () => "unknown",
  run: (run, text, parameters) => run(text, parameters),
};
