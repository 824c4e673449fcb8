/** A view whose code is loaded when it is first opened. */
import { type ComponentType, useId } from "react";
import type { ReadApi } from "../api.ts";
import { useReading } from "../reading.ts";
import { ErrorNotice } from "./notices.tsx";

/** After an update of the server, the files of the open page no longer exist. */
function NotLoaded() {
  return <ErrorNotice error={{ message: "This view could not be loaded. Reload the page." }} />;
}

export function lazyPage<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  let Loaded: ComponentType<Props> | undefined;
  const loadFromRunningServer = async (read: ReadApi): Promise<true> => {
    // A browser never repeats an import that has failed, so none is tried while the server is down.
    await read("describeConsole", {});
    Loaded = await load().catch(() => NotLoaded);
    return true;
  };
  // biome-ignore lint/correctness/noComponentHookFactories: like `lazy` of React, this is only called at the top of a module
  return function LazyPage(props: Props) {
    const { error } = useReading(["code", useId()], Loaded === undefined ? loadFromRunningServer : undefined);
    if (Loaded !== undefined) return <Loaded {...props} />;
    return error !== null && <ErrorNotice error={error} />;
  };
}
