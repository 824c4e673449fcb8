/** Headless Chromium for every test and screenshot of the console's pages. Throws if there is no browser. */
import { type Browser, chromium } from "playwright-core";

const waitUntilIdle = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: process.env.SAMSA_CHROMIUM ?? "/usr/bin/chromium", args: waitUntilIdle });
}
