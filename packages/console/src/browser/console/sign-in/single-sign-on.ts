/** The page's way to the identity provider and back to the same view. */
import { beginSignOn, finishSignOn } from "../api.ts";
import { basePath } from "../root.ts";

const redirectPath = `${basePath}/signed-in`;
const storageKey = "samsa-sign-on";

/** Returns why the page cannot go there; null if it is leaving. */
export async function goToProvider(): Promise<string | null> {
  const start = await beginSignOn(redirectPath);
  if ("refusal" in start) return start.refusal;
  sessionStorage.setItem(storageKey, JSON.stringify({ checks: start.checks, view: location.href }));
  location.assign(start.url);
  return null;
}

/** Completes the login if the provider has redirected here. Returns why it was refused, or null. */
export async function returnFromProvider(): Promise<string | null> {
  const { pathname, search } = location;
  if (pathname !== redirectPath) return null;
  const { checks, view = `${basePath}/` }: { checks?: unknown; view?: string } = JSON.parse(
    sessionStorage.getItem(storageKey) ?? "{}",
  );
  sessionStorage.removeItem(storageKey);
  history.replaceState(null, "", view);
  return (await finishSignOn(pathname + search, checks)).refusal;
}
