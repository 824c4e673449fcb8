/** The chapter and the run in the URL: `#log?seed=1&did=1200.append.time`. It also works without a server. */
export interface SimulationUrlState {
  readonly seed: number;
  readonly did: string;
}

export function readSimulationUrl(): SimulationUrlState {
  const [, seed = "1", did = ""] = /\?seed=(\d{1,15})&did=(.*)$/.exec(location.hash) ?? [];
  return { seed: Number(seed), did };
}

/** `did` must already be escaped. The links to the chapter lead to the same run, for those who come back to it. */
export function updateSimulationUrl(chapter: string, seed: number, did: string): void {
  const address = did === "" ? `#${chapter}` : `#${chapter}?seed=${seed}&did=${did}`;
  history.replaceState(null, "", address);
  for (const link of document.querySelectorAll("a")) if (chapterIdFromHash(link.hash) === chapter) link.hash = address;
}

/** The `id` of the chapter to which a link leads. */
export function chapterIdFromHash(hash: string): string {
  return decodeURIComponent(hash.slice(1).split("?")[0] ?? "");
}
