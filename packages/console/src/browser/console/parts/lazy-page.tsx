/** A view whose code is loaded when it is first opened. */
import { type ComponentType, lazy } from "react";
import { ErrorNotice } from "./notices.tsx";

/** After an update of the server, the files of the open page no longer exist. */
function NotLoaded() {
  return <ErrorNotice error={{ message: "This view could not be loaded. Reload the page." }} />;
}

export function lazyPage<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  return lazy<ComponentType<Props>>(async () => ({ default: await load().catch(() => NotLoaded) }));
}
