/** `npm run shop`: runs `examples/shop` in a clone, whose dist/ lacks the client for web pages. */
import { join } from "node:path";
import { root } from "./bundling.mjs";
import { buildLiveForPages } from "./live-for-pages.mjs";

await buildLiveForPages(join(root, "dist/page"));
await import("../../../examples/shop/shop.mjs");
