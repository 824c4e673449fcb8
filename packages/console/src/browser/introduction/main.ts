/** The entry point of the introduction. It shows one chapter at a time, according to the URL. */
import "../look/look.css";
import "./introduction.css";
import { chapterIdFromHash } from "./address.ts";
import { TutorialFigureElement } from "./figure/figure.ts";
import { OwnClusterDemoElement } from "./live-cluster.ts";
import { DiskBenchmarkElement } from "./live-disk.ts";
import { applyAnimationPreference, areAnimationsOff, toggleAnimations } from "./motion.ts";

customElements.define("samsa-figure", TutorialFigureElement);
customElements.define("samsa-own-cluster", OwnClusterDemoElement);
customElements.define("samsa-own-disk", DiskBenchmarkElement);

function openChapter(): void {
  const requested = chapterIdFromHash(location.hash);
  const chapters = [...document.querySelectorAll<HTMLElement>("main > section")];
  const opened = chapters.find(({ id }) => id === requested) ?? chapters[0];
  for (const chapter of chapters) {
    chapter.hidden = chapter !== opened;
    const figure = chapter.querySelector("samsa-figure");
    if (!(figure instanceof TutorialFigureElement)) continue;
    figure.close();
    if (chapter === opened) figure.open();
  }
  for (const link of document.querySelectorAll<HTMLAnchorElement>("nav a")) {
    if (chapterIdFromHash(link.hash) === opened?.id) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  }
  document.title = `${opened?.querySelector("h1")?.textContent ?? "The log"} – Samsa`;
  scrollTo(0, 0);
}

const motion = document.getElementById("motion");
function showChoice(): void {
  applyAnimationPreference();
  if (motion !== null) motion.textContent = areAnimationsOff() ? "Motion is off" : "Motion is on";
}
motion?.addEventListener("click", () => {
  toggleAnimations();
  showChoice();
});

addEventListener("hashchange", openChapter);
showChoice();
openChapter();
