/**
 * Takes pictures of a page, so that developers can look at them: both themes, wide and narrow.
 *   node tools/run.mjs tests/browser/src/pictures.ts http://127.0.0.1:9080/topics DIRECTORY [NAME]
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { launchBrowser } from "./browser.ts";

const widths = { wide: 1440, medium: 1024, narrow: 390 } as const;
const [address, directory = "pictures", name = "page"] = process.argv.slice(2);
if (address === undefined) throw new Error("The address of the page is missing.");
mkdirSync(directory, { recursive: true });
const browser = await launchBrowser();
for (const colorScheme of ["light", "dark"] as const) {
  for (const [width, pixels] of Object.entries(widths)) {
    const page = await browser.newPage({ colorScheme, viewport: { width: pixels, height: 800 } });
    page.on("pageerror", (error) => console.error(error));
    page.on("console", (message) => message.type() === "error" && console.error(message.text()));
    await page.goto(address);
    // Live pages never have an idle network, so this waits a moment after the first responses.
    await page.waitForTimeout(1500);
    const path = join(directory, `${name}-${width}-${colorScheme}.png`);
    await page.screenshot({ path });
    console.log(path);
    await page.close();
  }
}
await browser.close();
