/** Headless Chromium, without requests of its own. */
import { type Browser, chromium } from "playwright-core";

const browserArguments = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: process.env.SAMSA_CHROMIUM ?? "/usr/bin/chromium", args: browserArguments });
}
