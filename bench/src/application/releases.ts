/** The programs that `application` and `freshness` compare. */
import { join } from "node:path";
import { run } from "@samsa/interop-tests/processes";
import { buildCommit } from "../against/earlier-build.ts";
import { releaseCommits } from "../broker-names.ts";
import { root } from "../brokers.ts";

export const baseline = "0.11";
/** With `-lz4`, the connector compresses its topics. */
export const releaseNames = ["samsa", "samsa-lz4", baseline, `${baseline}-lz4`] as const;
export type ReleaseName = (typeof releaseNames)[number];

export interface Release {
  readonly name: ReleaseName;
  /** The path of its command. */
  readonly entry: string;
  readonly connectorSettings: Readonly<Record<string, string>>;
}

const bundleMsMax = 600_000;
let bundling: Promise<unknown> | undefined;

/** The first use of a bundle builds it. */
export async function prepareRelease(name: ReleaseName, form: "bundle" | "sources"): Promise<Release> {
  const isOwn = name.startsWith("samsa");
  if (isOwn && form === "bundle") {
    bundling ??= run(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { timeoutMs: bundleMsMax });
    await bundling;
  }
  const folder = isOwn ? root : join(buildCommit(releaseCommits[baseline] ?? ""), "../..");
  return {
    name,
    entry: join(folder, form === "bundle" ? "dist/samsa.js" : "packages/samsa/src/main.ts"),
    connectorSettings: name.endsWith("-lz4") ? { "producer.override.compression.type": "lz4" } : {},
  };
}
