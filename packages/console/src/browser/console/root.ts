/**
 * The root path of the console, which differs from "/" behind some proxies. It is derived from the page's icon, whose
 * relative URL is resolved against the root.
 */
const icon = document.querySelector<HTMLLinkElement>('link[rel="icon"]')?.href ?? "";

/** Without a trailing slash: "" or "/samsa". */
export const basePath: string = icon.startsWith("http") ? new URL("..", icon).pathname.replace(/\/$/, "") : "";

/** The segments of the page's path below the root, not decoded. */
export function currentPathSegments(): string[] {
  return location.pathname.slice(basePath.length).split("/").slice(1);
}
