/**
 * The same names as in `parts.ts`, for web pages: what a page does not use is not loaded. The arguments of constructors
 * are checked when the part is loaded, so the first call rejects instead.
 */
import { importClientModule } from "../import-client-module.ts";
import { createLazyProxy } from "./lazy-proxy.ts";
import type * as parts from "./parts.ts";

type Given<Part extends abstract new (...given: never) => object> = ConstructorParameters<Part>;

export class Admin {
  constructor(...given: Given<typeof parts.Admin>) {
    const load = (): Promise<parts.Admin> =>
      import("./administration.ts").then(({ Admin: Loaded }) => new Loaded(...given));
    let loading: Promise<parts.Admin> | undefined;
    // biome-ignore lint/correctness/noConstructorReturn: each subject of the administration is a late part.
    return new Proxy(this, {
      get: (_, subject) =>
        createLazyProxy(async () => {
          loading ??= load();
          return (await loading)[subject as keyof parts.Admin];
        }),
    });
  }
}

export class Producer {
  constructor(...[context, types, options]: Given<typeof parts.Producer>) {
    const closed = (): void => context.closed(stand as never);
    const load = () =>
      import("./producing.ts").then(({ createProducer }) => createProducer({ ...context, closed }, types, options));
    const stand = createLazyProxy<parts.Producer<unknown, unknown>>(load, {
      values: { recordsWaiting: 0, lag: undefined },
      closed,
    });
    // biome-ignore lint/correctness/noConstructorReturn: see lazy-proxy.ts
    return stand;
  }
}

export class DeadLetterWriter {
  constructor(...given: Given<typeof parts.DeadLetterWriter>) {
    const load = () =>
      import("../dead-letters/dead-letter-writer.ts").then((loaded) => new loaded.DeadLetterWriter(...given));
    // biome-ignore lint/correctness/noConstructorReturn: see lazy-proxy.ts
    return createLazyProxy<parts.DeadLetterWriter>(load);
  }
}

export class ShareConsumer {
  constructor(...[context, types, options]: Given<typeof parts.ShareConsumer>) {
    const closed = (): void => context.closed(stand as never);
    const load = () =>
      import("./sharing.ts").then(({ createShareConsumer }) =>
        createShareConsumer({ ...context, closed }, types, options),
      );
    const values = { assignment: [], recordsWaiting: 0, lag: undefined };
    const stand = createLazyProxy<parts.ShareConsumer<unknown, unknown>>(load, { values, closed });
    // biome-ignore lint/correctness/noConstructorReturn: see lazy-proxy.ts
    return stand;
  }
}

export class Queue {
  constructor(...[context, name, options]: Given<typeof parts.Queue>) {
    const closed = (): void => context.closed(stand as never);
    const load = () =>
      import("./queueing.ts").then(({ createQueue }) => createQueue({ ...context, closed }, name, options));
    const stand = createLazyProxy<parts.Queue<unknown>>(load, { values: { name }, closed });
    // biome-ignore lint/correctness/noConstructorReturn: see lazy-proxy.ts
    return stand;
  }
}

export const loadTableClass: typeof parts.loadTableClass = async () =>
  (await importClientModule(() => import("./tables.ts"))).TopicTable;

export const loadKeysClass: typeof parts.loadKeysClass = async () =>
  (await importClientModule(() => import("../keys/client-keys.ts"))).ClientKeys;

export const explainWait: typeof parts.explainWait = async (...given) =>
  (await import("./administration.ts")).explainWait(...given);

/** For Samsa's other packages, which run in Node. */
function missing(): never {
  throw new Error("GroupMember and FencedWriter are not available in browsers");
}

export const GroupMember: () => never = missing;
export const FencedWriter: () => never = missing;
